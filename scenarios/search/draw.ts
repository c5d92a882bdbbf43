// scenarios/search/draw.ts: arbitraries (fast-check) for the parts of a plan. One seed and one arbitrary give one plan, for one version of
// fast-check. Values are drawn around those of base/defaults.ts, so that short runs see snapshots, WAL cuts, and slow links and disks.

import * as fc from 'fast-check';
import {xorshift128plus} from 'pure-rand/generator/xorshift128plus';
import {DEFAULTS} from '../../base/defaults.ts';
import {hashText} from '../../base/digest.ts';
import {InputError, OptionError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/control/faults/fault-schema.ts';
import {BETWEEN_PEERS} from '../../cluster/control/faults/fault-scope.ts';
import {newestOf} from '../../server-core/release/released.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {PLAN_VERSION} from '../plan/plan-schema.ts';
import {operationsPerSecondMax} from '../plan/plan-size.ts';
import type {DrawChoice, Scenario} from '../scenario.ts';

/** The release of scenarios without a path of releases. */
const NEWEST_DRAWN = newestOf();

/** One in so many choices prefers small and extreme values, as in the first run of a property. */
const BIAS = 2;

/** The first value of fc.sample() for this seed, without its promise. */
export function drawOne<T>(arbitrary: fc.Arbitrary<T>, seed: number): T {
  const source = xorshift128plus(seed | 0);
  source.jump();
  return arbitrary.generate(new fc.Random(source), BIAS).value;
}

/** Returns the plan that an arbitrary draws for a seed. */
export function drawPlan(arbitrary: fc.Arbitrary<Plan>, seed: number): Plan {
  return drawOne(arbitrary, hashText(`plan:${seed}`));
}

/** Whole numbers from min to max, each equally likely. */
export const between = (min: number, max: number) => fc.noBias(fc.integer({min, max}));

const clusterArbitrary = (memberCounts: readonly number[]): fc.Arbitrary<Plan['cluster']> =>
  fc.record({
    memberCount: fc.constantFrom(...memberCounts),
    release: fc.constant(NEWEST_DRAWN),
    tickMs: fc.constant(DEFAULTS.cluster.tickMs),
    electionTicks: fc.constant(DEFAULTS.cluster.electionTicks),
    // Small enough that snapshots, catching up from them, and WAL cuts happen in a short run.
    snapshotCount: fc.constantFrom(50, 200, 10_000),
    snapshotCatchUpEntries: fc.constantFrom(5, 20, 100),
    walSegmentBytes: fc.constantFrom(32 * 1024, 256 * 1024, 64_000_000),
    backendBatchLimit: fc.constantFrom(10, 100, 10_000),
    flags: fc.constant({}),
    bootstrap: fc.constant('static'),
  });

const worldArbitrary: fc.Arbitrary<Plan['world']> = fc.record({
  schedulingDelayUsMax: fc.constantFrom(4, 8, 50),
  starvedOneIn: fc.constantFrom(0, 500, 5_000),
  starvedUsMax: fc.constantFrom(1_000, 20_000),
  linkLatencyUsMin: fc.constantFrom(50, 200, 1_000, 10_000),
  linkLatencyUsSpread: fc.constantFrom(50, 300, 2_000, 20_000),
  linkLossOneIn: fc.constantFrom(0, 0, 1_000, 100),
  fsyncUsMin: fc.constantFrom(100, 500, 3_000),
  fsyncUsSpread: fc.constantFrom(100, 2_000, 20_000),
});

/** Clients that watch. */
export const watcherCount = between(0, 3);

/** Clients that send nothing, to begin with. */
export const NO_WEIGHTS = {
  put: 0,
  get: 0,
  serializableGet: 0,
  range: 0,
  pastRange: 0,
  delete: 0,
  deleteRange: 0,
  compareAndSwap: 0,
  multiTxn: 0,
  readOnlyTxn: 0,
};

export const trafficArbitrary: fc.Arbitrary<Plan['traffic']> = fc.record({
  // Many clients with a request each leave a long tail in the log of a leader that is cut off.
  clientCount: fc.oneof({weight: 3, arbitrary: between(2, 8)}, between(16, 24)),
  keyCount: between(1, 8),
  operationsPerSecond: fc.constantFrom(50, 100, 200),
  valueSizeBytes: fc.constantFrom(8, 100, 1_000),
  requestTimeoutUs: fc.constantFrom(1 * SECOND_US, 3 * SECOND_US),
  weights: fc.record({
    put: between(10, 50),
    get: between(10, 50),
    serializableGet: between(0, 10),
    range: between(0, 10),
    pastRange: between(0, 5),
    delete: between(0, 10),
    deleteRange: between(0, 5),
    compareAndSwap: between(0, 20),
    multiTxn: between(0, 10),
    readOnlyTxn: between(0, 5),
  }),
  watcherCount: fc.constant(0),
  leaseHolderCount: fc.constant(0),
  workloads: fc.constant({}),
});

export const leader: Target = {who: 'leader'};
export const allMembers: Target = {who: 'all'};

/** What a scenario draws; the shape is that of a plan. */
export interface PlanParts {
  readonly scenario: string;
  /** The sizes that are drawn. The user may choose another one, from the smallest of them to 9. */
  readonly memberCounts: readonly number[];
  /** Length of the phase with faults unless the user gives one. */
  readonly safetyUs: number;
  /** The faults of a phase of that length. */
  readonly faults: fc.Arbitrary<Fault[]>;
  readonly traffic?: fc.Arbitrary<Plan['traffic']>;
  /** The plan gets steps that take about this long. `faults` are those of this time, and the number of members changes. */
  readonly stepsUs?: number;
}

/** What a scenario says about itself. */
export type Named = Pick<Scenario, 'name' | 'summary' | 'promise' | 'hasPlainTraffic'>;

/** A whole plan without steps; faults in order of time. What the user fixed takes the place of what is drawn, and all else stays. */
export function planArbitrary(parts: PlanParts, choice: DrawChoice): fc.Arbitrary<Plan> {
  const {scenario, memberCounts, traffic = trafficArbitrary} = parts;
  const {safetyUs = parts.safetyUs, memberCount, release = NEWEST_DRAWN} = choice;
  const {stepsUs} = parts;
  if (choice.path !== undefined || choice.history !== undefined) {
    const option = choice.path === undefined ? '--cluster-history' : '--path';
    throw new OptionError(
      option,
      (name) => `${name}: ${scenario} has no path of releases; rolling-upgrade has one (all: etcdsim scenarios)`,
    );
  }
  const memberCountMin = Math.min(...memberCounts);
  if (memberCount !== undefined && memberCount < memberCountMin) {
    throw new InputError(`--members ${memberCount}: ${scenario} needs at least ${memberCountMin} members`);
  }
  const plans = fc
    .record({
      planVersion: fc.constant(PLAN_VERSION),
      scenario: fc.constant(scenario),
      cluster: clusterArbitrary(memberCounts).map((drawn) => ({
        ...drawn,
        release,
        memberCount: memberCount ?? drawn.memberCount,
      })),
      world: worldArbitrary,
      traffic,
      faults: inEachPart(parts.faults, stepsUs ?? parts.safetyUs, Math.max(safetyUs, stepsUs ?? 0)),
      history: fc.constant('fresh'),
      steps: fc.constant<Plan['steps']>([]),
      safetyUs: fc.constant(safetyUs),
      livenessUs: fc.constant(DEFAULTS.livenessUs),
    })
    .map((plan) => {
      const isAlone = plan.cluster.memberCount === 1 && stepsUs === undefined;
      const faults = isAlone ? plan.faults.map(forLoneMember) : [...plan.faults];
      faults.sort((a, b) => a.atUs - b.atUs || (a.kind < b.kind ? -1 : 1));
      return withinMemory({...plan, faults});
    });
  if (parts.traffic !== undefined) return plans;
  // Drawn last, so that a seed keeps the rest of the plan that it had before there were watchers.
  return fc.tuple(plans, watcherCount).map(([plan, count]) => {
    return {...plan, traffic: {...plan.traffic, watcherCount: count}};
  });
}

/**
 * Faults for a phase of any length: each part as long as the usual phase has faults of its own, so a long phase has as many a minute as the
 * usual one, and starts with the same.
 */
function inEachPart(faults: fc.Arbitrary<Fault[]>, partUs: number, lengthUs: number): fc.Arbitrary<Fault[]> {
  const parts = Array.from({length: Math.ceil(lengthUs / partUs)}, () => faults);
  return fc
    .tuple(...parts)
    .map((lists) =>
      lists
        .flatMap((list, part) => list.map((fault) => ({...fault, atUs: fault.atUs + part * partUs})))
        .filter(({atUs}) => atUs < lengthUs),
    );
}

/** A cluster of one member has no followers to hit, and no links but those to clients: other faults would do nothing. */
function forLoneMember(fault: Fault): Fault {
  const {kind, atUs, durationUs} = fault;
  if (fault.target.who === 'replica' || fault.target.who === 'lock-holder') return fault;
  const target: Target = fault.target.who === 'leader' ? fault.target : {who: 'members', count: 1};
  if (!BETWEEN_PEERS.includes(kind)) return {...fault, target};
  return {kind: 'partition', atUs, durationUs, target, shape: 'isolate', clientsToo: true};
}

/** Long runs, and runs with large values, have fewer operations a second, so that their record fits into memory. */
export function withinMemory(plan: Plan): Plan {
  const operationsPerSecond = Math.min(plan.traffic.operationsPerSecond, operationsPerSecondMax(plan));
  return {...plan, traffic: {...plan.traffic, operationsPerSecond}};
}
