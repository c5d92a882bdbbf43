// commands/upgrade/cost.ts: what clients notice of the recommended route, from one more simulated upgrade, and the memory that the raft log needs.
// That run has a new cluster, not the user's data, and never changes the verdict.

import {Clients} from '../../deployment/steps/clients.ts';
import {Executor} from '../../deployment/steps/execute.ts';
import {flagsOnRoute} from '../../deployment/steps/flags.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {modelFor} from '../../deployment/steps/route.ts';
import type {StepOptions} from '../../deployment/steps/steps.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import {availabilityOf} from '../../history/availability.ts';
import type {Client} from '../../library/api/client.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {runCase} from '../../library/run/simulate.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {KeptLog} from './raft-log.ts';
import {keptLog} from './raft-log.ts';

/** One client with all members as endpoints. It sends at this rate, also while earlier writes wait. */
const LOAD = {writesPerSecond: 50, timeoutSeconds: 5} as const;
/** As in a cluster that is in use, members take snapshots between two upgrades. */
const SNAPSHOT_COUNT = 50;
/** No operator is faster. Without it, all members restart before the client has reconnected to the first. */
const PAUSE = '2s';

/** What the client and the members observed from the first step to the last. */
export interface Interruption {
  readonly memberCount: number;
  readonly load: typeof LOAD;
  readonly leaderChangeCount: number;
  readonly leaderlessUs: number;
  readonly requestCount: number;
  /** Writes that returned an error, after the retries of the client. */
  readonly rejectedCount: number;
  readonly slowestUs: number;
}

export interface Cost {
  /** From the present release on. */
  readonly route?: readonly Stage[];
  readonly interruption?: Interruption;
  /** Why there is no `interruption`. */
  readonly unmeasured?: string;
  /** `entryBytes`: the mean of the user's entries. */
  readonly raftLog?: {readonly before: KeptLog; readonly after: KeptLog; readonly entryBytes?: number};
}

/** `route`: from the present release on. */
export async function costOf(
  route: readonly [Stage, ...Stage[]],
  options: StepOptions,
  memberCount: number,
  entryBytes?: number,
): Promise<Cost> {
  if (route.some(({release}) => isV2Only(release))) return {unmeasured: 'the load needs the v3 API on all releases'};
  const [first] = route;
  const kept = ({release}: Stage): KeptLog => keptLog(release, options.flags, entryBytes);
  const raftLog = {
    before: kept(first),
    after: kept(route.at(-1) ?? first),
    ...(entryBytes === undefined ? {} : {entryBytes}),
  };
  try {
    return {interruption: await interruptionOf(route, options, memberCount), raftLog};
  } catch (error) {
    return {unmeasured: `the run under load did not end: ${error instanceof Error ? error.message : error}`, raftLog};
  }
}

async function interruptionOf(
  route: readonly [Stage, ...Stage[]],
  options: StepOptions,
  memberCount: number,
): Promise<Interruption> {
  const releases = route.map(({release}) => release);
  const flags = {'snapshot-count': SNAPSHOT_COUNT, ...flagsOnRoute(releases, options.flags, false)};
  let result: (Writes & {readonly endUs: number}) | undefined;
  const setup = {members: memberCount, release: route[0].release, flags, engine: modelFor(route)};
  const run = await runCase(setup, async ({cluster}) => {
    const executor = new Executor(cluster, new Clients(cluster, 'plain'), options.flags);
    const meanwhile = {isLeaderFirst: false, afterMember: () => cluster.sleep(PAUSE)};
    await cluster.healthy();
    const writes = await underLoad(cluster, async () => {
      for (const {steps} of stepsOf(route, options)) await executor.execute(steps, meanwhile);
    });
    result = {...writes, endUs: cluster.port.nowUs()};
  });
  if (result === undefined) throw run.failure;
  const {endUs, ...writes} = result;
  const timeline = run.evidence.timeline.filter(({atUs}) => atUs <= endUs);
  const {leaderChangeCount, leaderlessUs} = availabilityOf({timeline, operations: [], endUs});
  return {memberCount, load: LOAD, leaderChangeCount, leaderlessUs, ...writes};
}

type Writes = Pick<Interruption, 'requestCount' | 'rejectedCount' | 'slowestUs'>;

async function underLoad(cluster: Cluster, work: () => Promise<void>): Promise<Writes> {
  const seen = {requestCount: 0, rejectedCount: 0, slowestUs: 0};
  // If machines are replaced, the client gets the new endpoints.
  const clients = new Map<string, Client>();
  const write = async (): Promise<void> => {
    const members = cluster.members.map(({name}) => name).join();
    const client = clients.getOrInsertComputed(members, () => cluster.client({timeout: `${LOAD.timeoutSeconds}s`}));
    const startUs = cluster.port.nowUs();
    await client.put('load', `${++seen.requestCount}`).catch(() => seen.rejectedCount++);
    seen.slowestUs = Math.max(seen.slowestUs, cluster.port.nowUs() - startUs);
  };
  const writes: Promise<void>[] = [];
  let isWorking = true;
  const send = async (): Promise<void> => {
    while (isWorking) {
      writes.push(write());
      await cluster.sleep(`${1000 / LOAD.writesPerSecond}ms`);
    }
  };
  await Promise.all([send(), work().finally(() => (isWorking = false))]);
  await Promise.all(writes);
  return seen;
}
