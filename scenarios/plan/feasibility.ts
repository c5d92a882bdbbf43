// scenarios/plan/feasibility.ts: can a cluster make progress with the settings of a plan? If not, a run says nothing about etcd.
// impossibleSettings() is strict: it names settings with which no run can succeed, and plans with them are rejected before the run.
// slowSettings() is not: with these settings a correct cluster is perhaps too slow, so a run that made no progress is `unknown`.

import {requestBytesMax} from '../../cluster/control/end/documented-errors.ts';
import type {Problem} from '../../cluster/setup/problems.ts';
import {quorumIsStopped} from '../operations/step-problems.ts';
import type {Plan} from './plan-schema.ts';
import {initialNames} from './plan-schema.ts';

/** etcd rejects longer election timeouts, and those below five heartbeat intervals. embed.Config.Validate. */
const ELECTION_MS_MAX = 50_000;
const ELECTION_TICKS_MIN = 5;
/** Split votes and lost heartbeats cost some elections, each up to two election timeouts. */
export const ELECTIONS_MIN = 10;
/** etcd's tuning guide: an election timeout is at least ten round trips. */
const ROUND_TRIPS_MIN = 10;
/** A lost frame is sent again after this time; sim/link.ts. */
const RETRANSMIT_US = 200_000;
/** Losses that are rarer than this do not decide how long a round trip takes. */
const RARE_LOSS_ONE_IN = 10;

/** `3 ms`, `40 s`. */
const time = (us: number): string => (us >= 1_000_000 ? `${us / 1_000_000} s` : `${us / 1_000} ms`);

/** Every setting with which no cluster can make progress. `releases`: all that members run in the course of the plan. */
export function impossibleSettings(plan: Plan, releases: readonly string[]): Problem[] {
  return [
    ...trafficProblems(plan, releases),
    ...electionProblems(plan),
    ...(quorumIsStopped(initialNames(plan), plan.steps)
      ? [{at: 'steps', message: 'they stop a majority of the members and do not start it again; add start steps'}]
      : []),
  ];
}

function* trafficProblems(plan: Plan, releases: readonly string[]): Generator<Problem> {
  const {cluster, traffic, world} = plan;
  const {weights, requestTimeoutUs, valueSizeBytes} = traffic;
  if (Object.values(weights).every((weight) => weight === 0)) {
    yield {at: 'traffic.weights', message: 'all weights are 0, so clients have nothing to send; set one above 0'};
  }
  // A lone member before 3.4.21 and 3.5.5 answers before its log is on disk (#14370).
  const fsyncUs = cluster.memberCount === 1 ? 0 : world.fsyncUsMin;
  const writeUsMin = 2 * world.linkLatencyUsMin + fsyncUs;
  if (requestTimeoutUs <= writeUsMin) {
    const path = 'a round trip and an fsync on the links and disks of this plan';
    const message = `${time(requestTimeoutUs)} is too short: ${path} take at least ${time(writeUsMin)}; use ${enoughForWrites(plan)} or more`;
    yield {at: 'traffic.requestTimeoutUs', message};
  }
  for (const release of releases) {
    const bytesMax = requestBytesMax(release, cluster.flags);
    if (valueSizeBytes < bytesMax) continue;
    const message = `etcd ${release} rejects requests above ${bytesMax} bytes (--max-request-bytes); use smaller values or raise the flag`;
    yield {at: 'traffic.valueSizeBytes', message};
    return;
  }
}

function* electionProblems({cluster, world, livenessUs}: Plan): Generator<Problem> {
  const {tickMs, electionTicks, memberCount} = cluster;
  const electionMs = tickMs * electionTicks;
  if (electionTicks < ELECTION_TICKS_MIN) {
    const message = `etcd does not start with an election timeout below ${ELECTION_TICKS_MIN} heartbeat intervals; use ${ELECTION_TICKS_MIN} or more`;
    yield {at: 'cluster.electionTicks', message};
  }
  if (electionMs > ELECTION_MS_MAX) {
    const most = Math.floor(ELECTION_MS_MAX / electionTicks);
    const message = `etcd does not start with an election timeout (tickMs x electionTicks) of ${time(electionMs * 1_000)}; the limit is ${time(ELECTION_MS_MAX * 1_000)}, so use ${most} or less`;
    yield {at: 'cluster.tickMs', message};
    return;
  }
  const livenessUsMin = ELECTIONS_MIN * electionMs * 1_000;
  if (livenessUs < livenessUsMin) {
    const limits = `${time(livenessUs)} are too short for an election timeout of ${time(electionMs * 1_000)}`;
    yield {at: 'livenessUs', message: `${limits}; use ${livenessUsMin} or more, or lower cluster.tickMs`};
  }
  // A candidate begins a new election after two election timeouts at the latest, and forgets the votes of the one before.
  const voteUsMin = 2 * world.linkLatencyUsMin + world.fsyncUsMin;
  if (memberCount > 1 && voteUsMin >= 2 * electionMs * 1_000) {
    const message = `votes take at least ${time(voteUsMin)} on the links and disks of this plan, so an election timeout of ${time(electionMs * 1_000)} elects no leader`;
    yield {at: 'cluster.tickMs', message: `${message}; use faster links and disks or raise it`};
  }
}

/** How long a message, its answer and the waits of the processes may take without any fault. */
function roundTripUsMax({world}: Pick<Plan, 'world'>): number {
  const {linkLatencyUsMin, linkLatencyUsSpread, linkLossOneIn, schedulingDelayUsMax} = world;
  const resentUs = linkLossOneIn > 0 && linkLossOneIn < RARE_LOSS_ONE_IN ? RETRANSMIT_US : 0;
  return 2 * (linkLatencyUsMin + linkLatencyUsSpread + resentUs + 2 * schedulingDelayUsMax);
}

const fsyncUsMaxOf = ({world}: Pick<Plan, 'world'>): number => world.fsyncUsMin + world.fsyncUsSpread;

/** A write through a follower: three round trips, and an fsync on the leader and on a follower. */
export const enoughForWrites = (plan: Pick<Plan, 'world'>): number => 3 * roundTripUsMax(plan) + 2 * fsyncUsMaxOf(plan);

/** Settings that may be too slow for a correct cluster. */
export interface SlowSettings {
  /** Why clients may give up before a write is done; undefined: they wait long enough. */
  readonly requests: string | undefined;
  /** Why elections may fail; undefined: the election timeout is long enough. */
  readonly elections: string | undefined;
}

/** Names the settings that may keep a correct cluster from making progress. */
export function slowSettings(plan: Pick<Plan, 'cluster' | 'traffic' | 'world'>): SlowSettings {
  const {cluster, traffic} = plan;
  const writeUs = enoughForWrites(plan);
  const electionUs = cluster.tickMs * cluster.electionTicks * 1_000;
  const votesUs = ROUND_TRIPS_MIN * roundTripUsMax(plan) + fsyncUsMaxOf(plan);
  return {
    requests:
      traffic.requestTimeoutUs < writeUs
        ? `traffic.requestTimeoutUs is ${time(traffic.requestTimeoutUs)}, but a write may take ${time(writeUs)} on the links and disks of this plan`
        : undefined,
    elections:
      electionUs < votesUs
        ? `the election timeout is ${time(electionUs)}, but ten round trips and an fsync may take ${time(votesUs)} on the links and disks of this plan`
        : undefined,
  };
}
