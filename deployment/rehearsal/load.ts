// deployment/rehearsal/load.ts: the same load on real members before and after an upgrade, and what it costs them.
// Each side begins with new processes on the same data, so that neither inherits the log or the heap of the other.
import {connect} from 'node:http2';
import {must} from '../../base/assert.ts';
import {cpuTicksOf, peakBytesOf, procNumberOf, TICKS_PER_SECOND} from '../../base/host/process-usage.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {callOn} from '../../cluster/engines/real/endpoint.ts';
import type {PrivateSite} from '../../cluster/engines/real/private-site.ts';
import {RealCluster} from '../../cluster/engines/real/real-cluster.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {stepsOf} from '../steps/steps.ts';
import {failureOf, type Walk} from '../steps/walk.ts';

export const LOAD = {roundCount: 5, keyCount: 1_000, valueBytes: 1_024, inFlight: 30};
const VALUE = 'x'.repeat(LOAD.valueBytes);

export interface LoadCost {
  readonly release: string;
  /** Of each member, since its start. */
  readonly peakBytes: readonly number[];
  /** Of all members together, in each round. */
  readonly cpuUsPerRequest: readonly number[];
}

export type LoadResult = LoadCost | {readonly release: string; readonly failure: string};

interface Reply {
  readonly header: {readonly revision: number};
}

async function loadOn({port, members}: Cluster, requestCount: number, site?: PrivateSite): Promise<LoadCost> {
  const real = must(port instanceof RealCluster ? port : undefined, 'a load needs real time');
  const pids = members.map(({name}) => procNumberOf(must(real.pidOf(name), 'each member runs')));
  const targets = members.map(({name}) => ({
    session: connect(real.urls(name).clientUrl).on('error', () => undefined), // its streams get the same error
    token: site?.tokenFor(name),
  }));
  let revision = 0;
  const send = (at: number, method: Method, fields: object): Promise<void> => {
    const {session, token} = must(targets[at % targets.length], 'there is a member');
    return callOn<Reply>(session, {method, fields, token}, ({header}) => {
      revision = Math.max(revision, header.revision);
    });
  };
  const ticks = (): number => pids.reduce((sum, pid) => sum + cpuTicksOf(pid, 'own'), 0);
  const round = async (count: number): Promise<number> => {
    const before = ticks();
    let next = 0;
    const client = async (_: unknown, at: number): Promise<void> => {
      while (next < count) {
        const key = `etcdsim-load/${(next >> 1) % LOAD.keyCount}`;
        await (next++ % 2 === 0
          ? send(at, '/etcdserverpb.KV/Put', {key, value: VALUE})
          : send(at, '/etcdserverpb.KV/Range', {key}));
      }
    };
    await Promise.all(Array.from({length: LOAD.inFlight}, client));
    await send(0, '/etcdserverpb.KV/Compact', {revision, physical: true});
    return ((ticks() - before) * SECOND_US) / TICKS_PER_SECOND / count;
  };
  try {
    // It creates the keys, and compacts what the data had before.
    await round(2 * LOAD.keyCount);
    const cpuUsPerRequest: number[] = [];
    for (let i = 0; i < LOAD.roundCount; i++)
      cpuUsPerRequest.push(await round(Math.ceil(requestCount / LOAD.roundCount)));
    return {release: members[0].release, peakBytes: pids.map(peakBytesOf), cpuUsPerRequest};
  } finally {
    for (const {session} of targets) session.destroy();
  }
}

/** Follows the route on real servers, and then sends the load. */
export async function loadAfter(
  walk: Walk,
  requestCount: number,
  options: {readonly etcd: Readonly<Record<string, string>>; readonly site?: PrivateSite},
): Promise<LoadResult> {
  let left = stepsOf(walk.route, walk).length;
  let cost: LoadCost | undefined;
  const afterSection = async (cluster: Cluster): Promise<void> => {
    if (--left !== 0) return;
    cost = await cluster.real(() => loadOn(cluster, requestCount, options.site));
    // Nobody asks these members for their status, so the end of the run would wait in vain until they are idle.
    for (const member of cluster.members) await member.kill();
  };
  const setting = {...walk.setting, writes: 'few', skipsExamination: true} as const;
  // The checks after the load do not know its writes, so only an earlier failure counts.
  const failure = await failureOf({...walk, setting}, {...options, isBare: true, afterSection});
  return (
    cost ?? {release: walk.route.at(-1)?.release ?? '', failure: must(failure, 'the route has ended early').message}
  );
}
