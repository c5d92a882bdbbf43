// commands/fidelity/gateway/testing/listeners.ts: which port has which page, if HTTP and metrics have ports of their own. For 3.4 and 3.5, which have the v2 API.
import type {Probe} from '../../boundaries/probe.ts';

const PATHS = ['/v2/keys', '/version', '/health', '/livez', '/metrics', '/v3/kv/range'];

/** For each port, the statuses of PATHS; 0: no response. */
export const SEPARATE_PORTS: Probe = {
  members: 2,
  flags: {
    'enable-v2': true,
    'listen-client-http-urls': 'http://127.0.0.1:12379',
    'listen-metrics-urls': 'http://127.0.0.1:2381',
  },
  show: async ({cluster, client}) => {
    await cluster.healthy();
    await client.put('a', '1');
    const statuses: Record<string, number[]> = {};
    for (const port of [undefined, 2381, 2382, 12379]) {
      const answers = PATHS.map((path) =>
        cluster.members[0].http(path, port === undefined ? {} : {port}).catch(() => ({status: 0})),
      );
      statuses[port ?? 'client'] = (await Promise.all(answers)).map(({status}) => status);
    }
    return statuses;
  },
};
