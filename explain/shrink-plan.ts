// explain/shrink-plan.ts: makes the plan of a failed run smaller, as long as the run still fails for the same reason. ddmin for faults and steps
// (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input"), then simpler values for everything else.
// Guarantee: the result was run, and failed for the same reason. It is the smallest plan that was tried, not the smallest possible one.

import {DEFAULTS} from '../base/defaults.ts';
import {partsByHalves, withoutPart} from '../base/halves.ts';
import {InputError} from '../base/input-error.ts';
import type {RunRecord} from '../history/run-record.ts';
import {NO_WEIGHTS} from '../scenarios/draw.ts';
import type {Plan} from '../scenarios/plan.ts';
import {isAboutUsers} from './failure.ts';
import {validPlan} from './valid-plan.ts';

/** Runs the plan with the seed. Returns the record if it fails for the same reason. A run with more events than `eventCountMax` does not count. */
export type Trial = (plan: Plan, seed: number, eventCountMax?: number) => RunRecord | undefined;

export interface ShrinkLimits {
  readonly trialsMax: number;
  readonly cpuSecondsMax: number;
  /** CPU time that this process has used until now. */
  readonly cpuSeconds: () => number;
  /** Called before each trial. */
  readonly onProgress?: ((trials: number, best: Pick<ShrunkPlan, 'plan' | 'record'>) => void) | undefined;
  /** A hint that these trials follow, unless an earlier one decides. */
  readonly expect?: ((plan: Plan, seeds: readonly number[], eventCountMax: number) => void) | undefined;
  /** True ends the search: the run is small enough. */
  readonly isEnough?: ((best: RunRecord) => boolean) | undefined;
}

export interface ShrunkPlan {
  readonly plan: Plan;
  readonly seed: number;
  readonly record: RunRecord;
  readonly trials: number;
  /** A limit ended the search. */
  readonly isEarly: boolean;
  /** Without any one of the steps, the run does not fail. */
  readonly hasNeededSteps: boolean;
}

/** A change of a plan; undefined: there is nothing to change. */
type Change = (plan: Plan) => Plan | undefined;

/** How many seeds of a plan fail. */
type Frequency = 'rare' | 'firm' | 'certain';

/** Other seeds that are tried for a changed plan, because a change moves all random draws. Small runs cost little, so more of them; long ones have none. */
const OTHER_SEEDS = [1, 2];
const OTHER_SEEDS_OF_SMALL = [1, 2, 3, 4];
const TINY_EVENT_COUNT = 2_000;
const SMALL_EVENT_COUNT = 8_000;
const LONG_EVENT_COUNT = 40_000;
/** Time that a cluster needs before anything can fail. */
const EARLIEST_US = 300_000;
const ROUNDS_MAX = 4;
const RATES = [1, 2, 5, 10, 20, 50, 100];
/** For a failure that needs minutes. */
const RATES_OF_LONG = [0.01, 0.1];
/** A case with more operations is too long to read. */
export const MANY_OPERATIONS = 50;
/** A small plan that fails with FIRM of FIRM_SEEDS seeds is firm: each smaller one must be firm, too. One that fails rarely explains nothing. */
const FIRM_SEEDS = 8;
const FIRM = 3;
/** Time that is left after the failure. */
const REST_US = 200_000;
/** How much longer a run may become by one change. */
const GROWTH_MAX = 1.5;
/** A smaller plan never has more operations than the original one, or than this. */
const FEW_OPERATIONS = 20;

/** Shrinks the plan; undefined: the run no longer fails. */
export function shrinkPlan(plan: Plan, seed: number, trial: Trial, limits: ShrinkLimits): ShrunkPlan | undefined {
  const record = trial(plan, seed);
  return record === undefined ? undefined : new Shrinker({plan, seed, record}, trial, limits).run();
}

class Shrinker {
  private best: {readonly plan: Plan; readonly seed: number; readonly record: RunRecord};
  /** Undefined while runs are long. */
  private isFirm: boolean | undefined;
  /** It failed with each seed that was tried, so a changed plan that passes needs no other seeds. */
  private isCertain = false;
  private readonly operationsMax: number;
  private trials = 1;
  private isEarly = false;
  private hasNeededSteps = false;
  private readonly tried = new Set<string>();
  private readonly startedAt: number;
  private readonly firstSeed: number;
  private readonly trial: Trial;
  private readonly limits: ShrinkLimits;

  constructor(best: Shrinker['best'], trial: Trial, limits: ShrinkLimits) {
    [this.best, this.trial, this.limits] = [best, trial, limits];
    this.firstSeed = best.seed;
    this.operationsMax = Math.max(FEW_OPERATIONS, best.record.statistics.operationCount);
    this.startedAt = limits.cpuSeconds();
  }

  run(): ShrunkPlan {
    if (hasSideFinding(this.best.record)) WITHOUT_WRITES.some((change) => this.attempt(change, {otherSeeds: false}));
    this.cutTraffic();
    // Faults after the end matter too: without them, all random draws are others.
    const endUs = this.endUs + REST_US;
    this.attempt((plan) => (endUs < plan.safetyUs ? {...plan, safetyUs: endUs} : undefined), {otherSeeds: false});
    this.removeLastSteps();
    for (let round = 0; round < ROUNDS_MAX && !this.isEarly; round++) {
      const before = this.best.plan;
      this.attempt((plan) => withoutTheRest(plan, this.endUs));
      // A shorter run and less traffic first: all later trials are faster then. With steps, a run lasts until they are done.
      if (before.steps.length === 0) this.firstOf(SHORTER);
      if (this.best.record.findings.some(({check}) => check === 'liveness')) this.firstOf(LESS_PATIENT);
      if (this.isFirm === false) this.attempt(withSlowFsync);
      this.attempt((plan) => ({...plan, faults: []}), {otherSeeds: false});
      this.attempt(withoutRestore);
      this.removeMembers();
      this.firstOf(lower('cluster', 'memberCount', [1, 2, 3, 5]));
      this.removeFrom('faults');
      this.attempt(withKills);
      this.firstOf(EARLIER);
      this.attempt(untilLastFault);
      this.removeWorkloads();
      for (const choices of LESS_TRAFFIC) this.firstOf(choices);
      this.lowerRate();
      this.removeFrom('steps');
      this.hasNeededSteps ||= !this.isEarly;
      for (const choices of SIMPLER) this.firstOf(choices);
      for (const [index] of this.best.plan.faults.entries())
        for (const choices of SIMPLER_FAULTS) this.firstOf(choices.map((change) => (plan) => change(plan, index)));
      if (this.best.plan === before) break;
    }
    return {...this.best, trials: this.trials, isEarly: this.isEarly, hasNeededSteps: this.hasNeededSteps};
  }

  /** Most failures need one kind of clients at most. Such runs cost little, even if they pass, and make all later trials fast. */
  private cutTraffic(): void {
    const {plan, record} = this.best;
    const {workloads, operationsPerSecond, clientCount} = plan.traffic;
    const rate = plan.steps.length > 0 ? 2 : Math.min(10, operationsPerSecond || 10);
    if (clientCount <= 2 && operationsPerSecond <= rate && Object.keys(workloads).length <= 1) return;
    const little = withLittleTraffic(plan, rate);
    const watcherCount = Math.min(1, plan.traffic.watcherCount);
    const isOfUsers = record.findings.some(isAboutUsers);
    const names = Object.keys(workloads).toSorted((a, b) => Number(b === 'users') - Number(a === 'users'));
    const single = names.map((name) =>
      set('traffic', {
        watcherCount,
        workloads: {...(isOfUsers && names.includes('users') ? {users: 1} : {}), [name]: 1},
      })(little),
    );
    const plans = [little, ...single, set('traffic', {watcherCount})(little)];
    if (plans.some((one) => this.attempt(() => one, {otherSeeds: false}))) return;
    // A race needs a longer window, or many requests. Rare kinds of requests fail more often if they are the only ones.
    const busy = withLittleTraffic(plan, operationsPerSecond);
    const rare = Object.entries(plan.traffic.weights).flatMap(([kind, weight]) =>
      weight > 0 && kind !== 'get' ? [[kind, 1]] : [],
    );
    this.firstOf([
      () => withSlowFsync(withLittleTraffic(plan, 2 * rate)),
      () => busy,
      () =>
        set('traffic', {
          weights: {...NO_WEIGHTS, ...Object.fromEntries(rare)},
          keyCount: plan.traffic.keyCount,
          valueSizeBytes: 8,
          watcherCount,
        })(busy),
    ]);
    // Of all workloads, this one costs most.
    const {largeWriters: _, ...light} = this.best.plan.traffic.workloads;
    this.attempt(set('traffic', {workloads: light}));
  }

  /** When the failure showed. */
  private get endUs(): number {
    const {findings, statistics} = this.best.record;
    const times = findings.map(({atUs}) => atUs ?? statistics.simulatedUs);
    // A run that continues is about what follows its first finding.
    return this.best.plan.continues === true ? Math.max(...times) : Math.min(...times);
  }

  /** The first of these changes that keeps the failure. */
  private firstOf(choices: readonly Change[]): void {
    for (const change of choices) if (this.attempt(change)) return;
  }

  /** The lowest number of requests per second that keeps the failure, found by halving. */
  private lowerRate(): void {
    const now = this.best.plan.traffic.operationsPerSecond;
    // 0 is no limit: each client sends its next request at once.
    for (let rates = RATES.filter((rate) => rate < now || now === 0); rates.length > 0; ) {
      const half = Math.floor((rates.length - 1) / 2);
      const isEnough = this.attempt(set('traffic', {operationsPerSecond: rates[half] ?? now}));
      rates = isEnough ? rates.slice(0, half) : rates.slice(half + 1);
    }
    if (
      this.best.plan.traffic.operationsPerSecond === 1 &&
      this.best.record.statistics.operationCount > MANY_OPERATIONS
    )
      this.firstOf(lower('traffic', 'operationsPerSecond', RATES_OF_LONG));
  }

  /** All of them, or else each one alone. The rest gets one client each. */
  private removeWorkloads(): void {
    const keep = (change: (all: [string, number][]) => [string, number][]) =>
      this.attempt((plan) =>
        set('traffic', {workloads: Object.fromEntries(change(Object.entries(plan.traffic.workloads)))})(plan),
      );
    keep(() => []);
    for (const name of Object.keys(this.best.plan.traffic.workloads))
      keep((all) => all.filter(([one]) => one !== name));
    keep((all) => all.map(([name]) => [name, 1]));
  }

  /** Steps that come after the failure, found by halving. */
  private removeLastSteps(): void {
    let needed = 0;
    while (needed < this.best.plan.steps.length && !this.isEarly) {
      const kept = Math.floor((needed + this.best.plan.steps.length) / 2);
      if (!this.attempt((plan) => ({...plan, steps: plan.steps.slice(0, kept)}), {otherSeeds: false}))
        needed = kept + 1;
    }
  }

  /** All steps of one member at a time: most of them make no sense alone. */
  private removeMembers(): void {
    const names = new Set(JSON.stringify(this.best.plan.steps).match(/"m\d+"/g));
    for (const name of [...names].toReversed())
      this.attempt((plan) => ({...plan, steps: plan.steps.filter((step) => !JSON.stringify(step).includes(name))}));
  }

  /** Halves first, then smaller parts, at last each one alone. */
  private removeFrom(list: 'faults' | 'steps'): void {
    for (const part of partsByHalves(() => this.best.plan[list].length, {isOver: () => this.isEarly}))
      this.attempt((plan) => ({...plan, [list]: withoutPart<unknown>(plan[list], part)}));
  }

  /** Runs the changed plan. True: it fails in the same way and is the best one now. */
  private attempt(change: Change, {otherSeeds = true} = {}): boolean {
    const changed = change(this.best.plan);
    const text = JSON.stringify(changed);
    if (changed === undefined || this.tried.has(text) || text === JSON.stringify(this.best.plan)) return false;
    this.tried.add(text);
    const plan = validPlan(changed);
    if (plan === undefined) return false;
    const {eventCount} = this.best.record.statistics;
    const isSmall = eventCount < SMALL_EVENT_COUNT;
    if (this.isOver()) return false;
    if (isSmall && this.isFirm === undefined) this.rate(this.frequencyOf(this.best.plan));
    const others = isSmall ? OTHER_SEEDS_OF_SMALL : OTHER_SEEDS;
    const hasOthers = otherSeeds && !this.isCertain && eventCount < LONG_EVENT_COUNT;
    const seeds = new Set([this.best.seed, ...(hasOthers ? [this.firstSeed, ...others] : [])]);
    this.limits.expect?.(plan, [...seeds], this.eventCountMax);
    for (const seed of seeds) {
      if (this.isOver()) return false;
      const record = this.runTrial(plan, seed);
      if (record === undefined || record.statistics.operationCount > this.operationsMax) continue;
      if (this.isFirm !== undefined && !this.rate(this.frequencyOf(plan))) return false;
      this.best = {plan, seed, record};
      return true;
    }
    return false;
  }

  private isOver(): boolean {
    const {cpuSeconds, cpuSecondsMax, trialsMax, isEnough} = this.limits;
    this.isEarly ||=
      this.trials >= trialsMax ||
      cpuSeconds() - this.startedAt >= cpuSecondsMax ||
      isEnough?.(this.best.record) === true;
    return this.isEarly;
  }

  /** Notes how often the next best plan fails. False: it must not replace a firm one. */
  private rate(frequency: Frequency): boolean {
    if (this.isFirm === true && frequency === 'rare') return false;
    [this.isFirm, this.isCertain] = [frequency !== 'rare', frequency === 'certain'];
    return true;
  }

  private frequencyOf(plan: Plan): Frequency {
    // Other seeds each time: else the plan would be fitted to a few of them.
    const seeds = Array.from({length: FIRM_SEEDS}, (_, index) => this.trials + 1 + index);
    this.limits.expect?.(plan, seeds, this.eventCountMax);
    let failing = 0;
    for (const [index, seed] of seeds.entries()) {
      if (failing + FIRM_SEEDS - index < FIRM || this.isOver()) break;
      if (this.runTrial(plan, seed) !== undefined) failing++;
      const hasPassed = failing <= index;
      if (!hasPassed && failing === (this.isCertain ? FIRM - 1 : FIRM)) return 'certain';
      if (hasPassed && failing >= FIRM) return 'firm';
    }
    return 'rare';
  }

  /** A simpler plan can give a longer run: with fewer requests per second, clients need more time to prove that the cluster recovered. */
  private get eventCountMax(): number {
    return Math.max(TINY_EVENT_COUNT, Math.ceil(this.best.record.statistics.eventCount * GROWTH_MAX));
  }

  private runTrial(plan: Plan, seed: number): RunRecord | undefined {
    this.trials++;
    this.limits.onProgress?.(this.trials, this.best);
    try {
      return this.trial(plan, seed, this.eventCountMax);
    } catch (error) {
      // Some steps show only in the run that they cannot work.
      if (error instanceof InputError) return undefined;
      throw error;
    }
  }
}

/** Only a later finding is about requests. Without writes it can disappear, and with it a reason to fail on a fixed release. */
const hasSideFinding = ({findings: [first, ...others]}: RunRecord): boolean =>
  first?.operations === undefined && others.some(({operations}) => operations !== undefined);

/** Ends soon after the failure. */
function withoutTheRest(plan: Plan, endUs: number): Plan | undefined {
  const faults = plan.faults.filter(({atUs}) => atUs < endUs);
  const safetyUs = Math.min(plan.safetyUs, endUs + REST_US);
  return faults.length === plan.faults.length && safetyUs === plan.safetyUs ? undefined : {...plan, faults, safetyUs};
}

/** The members of the first restore as the initial ones. No single step of a restore can be removed, because the later ones name its members. */
const withoutRestore: Change = (plan) => {
  const at = plan.steps.findIndex(({kind}) => kind === 'snapshot-restore');
  const restore = plan.steps[at];
  if (restore?.kind !== 'snapshot-restore') return undefined;
  const {members, release} = restore;
  const renamed = (_: string, value: unknown): unknown =>
    typeof value === 'string' && members.includes(value) ? `m${members.indexOf(value) + 1}` : value;
  const {steps, faults}: Pick<Plan, 'steps' | 'faults'> = JSON.parse(
    JSON.stringify({steps: plan.steps.slice(at + 1), faults: plan.faults}),
    renamed,
  );
  return {...plan, history: 'fresh', cluster: {...plan.cluster, memberCount: members.length, release}, steps, faults};
};

/** Ends soon after the last fault has started. */
const untilLastFault: Change = (plan) =>
  plan.faults.length === 0 ? undefined : withoutTheRest(plan, Math.max(...plan.faults.map(({atUs}) => atUs)) + 1);

/** A failure that needs no special moment shows in a shorter run, too. */
const SHORTER: readonly Change[] = [0.25, 0.5].map(
  (share) => (plan) => withoutTheRest(plan, Math.round(plan.safetyUs * share)),
);

type Section = 'cluster' | 'world' | 'traffic';

/** The plan with other values in one section; undefined if they are the present ones. */
const set =
  <S extends Section>(section: S, values: Partial<Plan[S]>): Change =>
  (plan) => ({...plan, [section]: {...plan[section], ...values}});

/** Smaller numbers for one field, the smallest first. */
const lower = <S extends Section>(section: S, field: keyof Plan[S] & string, values: readonly number[]): Change[] =>
  values.map((value) => (plan) => {
    const now = plan[section][field] as number;
    return value < now ? {...plan, [section]: {...plan[section], [field]: value}} : undefined;
  });

const kindCount = (weights: object): number => Object.values(weights).filter((weight) => weight > 0).length;

/** Only these kinds of requests, if they are fewer than before. */
const weights =
  (some: Partial<Plan['traffic']['weights']>): Change =>
  (plan) =>
    kindCount(some) < kindCount(plan.traffic.weights)
      ? set('traffic', {weights: {...NO_WEIGHTS, ...some}})(plan)
      : undefined;

/** The first flags are tried one by one. */
const withoutFlag =
  (index: number): Change =>
  (plan) => {
    const {flags} = plan.cluster;
    const name = Object.keys(flags)[index];
    if (name === undefined) return undefined;
    const {[name]: _flag, ...rest} = flags;
    return {...plan, cluster: {...plan.cluster, flags: rest}};
  };

/** The plan with at most two clients, which read and write one key. */
export function withLittleTraffic(plan: Plan, operationsPerSecond: number): Plan {
  const clientCount = Math.min(plan.traffic.clientCount, 2);
  const others = {workloads: {}, watcherCount: 0, leaseHolderCount: 0};
  const weights = {...NO_WEIGHTS, put: 1, get: 1};
  return {...plan, traffic: {...plan.traffic, ...others, operationsPerSecond, clientCount, keyCount: 1, weights}};
}

const SLOW_FSYNC_US = 40_000;

/** A power cut rarely comes during an fsync of a fast disk. With a slow one, the same failure needs few writes and few seeds. */
export const withSlowFsync: Change = (plan) =>
  JSON.stringify(plan.faults).includes('power-off') && plan.world.fsyncUsMin < SLOW_FSYNC_US
    ? set('world', {fsyncUsMin: SLOW_FSYNC_US, linkLatencyUsMin: Math.min(plan.world.linkLatencyUsMin, 1_000)})(plan)
    : undefined;

/** kill -9 in place of each power cut. It is the simpler fault: the page cache stays, so bugs that need a missing fsync cannot show. */
export const withKills: Change = (plan) =>
  plan.faults.some(({kind}) => kind === 'power-off')
    ? {...plan, faults: plan.faults.map((fault) => (fault.kind === 'power-off' ? {...fault, kind: 'kill'} : fault))}
    : undefined;

/** Clients of a cluster that does not recover repeat their requests until the time is over. */
const LESS_PATIENT: readonly Change[] = [5_000_000, 10_000_000].map(
  (livenessUs) => (plan) => (livenessUs < plan.livenessUs ? {...plan, livenessUs} : undefined),
);

/** Without the time before the first fault. */
const EARLIER: readonly Change[] = [1_500_000, 2_500_000].map((firstUs) => (plan) => {
  const byUs = Math.min(...plan.faults.map(({atUs}) => atUs)) - firstUs;
  if (byUs <= 0 || byUs >= plan.safetyUs) return undefined;
  const faults = plan.faults.map((fault) => ({...fault, atUs: fault.atUs - byUs}));
  return {...plan, faults, safetyUs: plan.safetyUs - byUs};
});

/** For each part of a plan: what is simpler, the simplest first. */
const LESS_TRAFFIC: readonly (readonly Change[])[] = [
  lower('traffic', 'clientCount', [1, 2, 3]),
  lower('traffic', 'watcherCount', [0, 1]),
  lower('traffic', 'leaseHolderCount', [0, 1]),
  [weights({put: 1}), weights({put: 1, get: 1}), weights({put: 1, get: 1, delete: 1}), weights({put: 1, multiTxn: 1})],
];

const WITHOUT_WRITES: readonly Change[] = [
  set('traffic', {operationsPerSecond: 0.01}),
  set('traffic', {weights: {...NO_WEIGHTS, get: 1}}),
];

const SIMPLER: readonly (readonly Change[])[] = [
  lower('traffic', 'keyCount', [1, 2]),
  lower('traffic', 'valueSizeBytes', [8]),
  [set('cluster', {flags: {}})],
  ...Array.from({length: 10}, (_, index): Change[] => [withoutFlag(index)]),
  [set('cluster', {bootstrap: 'static'})],
  [
    set('cluster', {
      tickMs: DEFAULTS.cluster.tickMs,
      electionTicks: DEFAULTS.cluster.electionTicks,
      walSegmentBytes: DEFAULTS.cluster.walSegmentBytes,
      backendBatchLimit: DEFAULTS.cluster.backendBatchLimit,
    }),
  ],
  [
    set('cluster', {
      snapshotCount: DEFAULTS.cluster.snapshotCount,
      snapshotCatchUpEntries: DEFAULTS.cluster.snapshotCatchUpEntries,
    }),
  ],
  [set('world', {linkLossOneIn: 0, starvedOneIn: 0, linkLatencyUsSpread: 0, fsyncUsSpread: 0})],
  [set('world', {linkLossOneIn: 0, starvedOneIn: 0})],
];

type Fault = Plan['faults'][number];
type FaultChange = (plan: Plan, index: number) => Plan | undefined;

const ofFault =
  (change: (fault: Fault) => Fault | undefined): FaultChange =>
  (plan, index) => {
    const fault = plan.faults[index];
    const changed = fault && change(fault);
    return changed && {...plan, faults: plan.faults.with(index, changed)};
  };

/** For each part of a fault: what is simpler, the simplest first. */
const SIMPLER_FAULTS: readonly (readonly FaultChange[])[] = [
  [ofFault((fault) => (fault.when === undefined ? undefined : withoutWait(fault)))],
  [100_000, 500_000, 1_000_000].map((durationUs) =>
    ofFault((fault) => (fault.durationUs > durationUs ? {...fault, durationUs} : undefined)),
  ),
  [0.25, 0.5, 0.75].map((share) =>
    ofFault((fault) => {
      const atUs = Math.max(EARLIEST_US, Math.round((fault.atUs * share) / 1_000) * 1_000);
      return atUs < fault.atUs ? {...fault, atUs} : undefined;
    }),
  ),
];

function withoutWait(fault: Fault): Fault {
  const {when: _when, ...rest} = fault;
  return rest as Fault;
}
