// Real members behind real ports: gRPC and HTTP reach them, faults act, the checks judge them, and the record replays.
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {replayCase} from '../../../library/journal/replay.ts';
import {call, get, put, recordAt, served} from './testing/served.ts';

const binary = findRealBinaries().get('3.5.16');
const LIMIT_MS = 600_000;
/** Its response does not fit into one frame of the virtual network. */
const LARGE = 'x'.repeat(400_000);

describe.runIf(binary !== undefined)('serve with a binary', () => {
  test(
    'serves gRPC and the gateway through the loss of its leader, and replays',
    async () => {
      const cluster = await served({
        binary,
        release: '3.5',
        flags: {'heartbeat-interval': 100, 'election-timeout': 500},
      });
      await put(cluster.endpoints[0], 'large', LARGE);
      const leader = await cluster.leader();
      await leader.kill();
      const {clientUrl} = cluster.urls((await cluster.leader({not: leader})).name);
      const request = {method: 'POST', body: JSON.stringify({key: btoa('large')})};
      const {kvs} = await (await fetch(`${clientUrl}/v3/kv/range`, request)).json();
      expect(atob(kvs[0].value)).toBe(LARGE);
      // Only a Go program has this metric.
      expect(await (await fetch(`${clientUrl}/metrics`)).text()).toContain('go_goroutines');
      const {members} = await call(clientUrl, 'Cluster/MemberList');
      expect(members.flatMap(({clientUrls}) => clientUrls).sort()).toEqual([...cluster.endpoints].sort());
      await leader.start();

      const run = await cluster.close();
      expect(run).toMatchObject({verdict: 'ok', findings: []});
      const record = recordAt(run.record);
      const ofClients = record.operations.filter(({client}) => client >= 10_000);
      expect(ofClients.map(({request, outcome}) => `${request.kind} ${outcome.kind}`)).toEqual(['put ok', 'range ok']);
      expect(replayCase(record, 'the record', {}).fingerprint.digest).toBe(run.digest);
    },
    LIMIT_MS,
  );

  test(
    'a member that has lost its data is a violation',
    async () => {
      const cluster = await served({binary, release: '3.5', members: 1});
      const [url] = cluster.endpoints;
      await put(url, 'a', '1');
      await cluster.members[0].kill();
      await cluster.members[0].wipe();
      await cluster.members[0].start();
      expect(await get(url, 'a')).toBeUndefined();
      expect((await cluster.close()).verdict).toBe('violation');
    },
    LIMIT_MS,
  );
});
