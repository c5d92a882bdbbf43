// explain/shrink/shrink-plan.ts: makes the plan of a failed run smaller, as long as the run still fails for the same reason. The changes that save most come
// first, because they make all later trials fast. ddmin for faults and steps (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input").
// Guarantee: the result was run, and failed for the same reason. It is the smallest plan that was tried, not the smallest possible one.

import {isDeepStrictEqual} from 'node:util';
import {partsByHalves, withoutPart} from '../../base/halves.ts';
import {isRaceOfProgram} from '../../history/findings/data-race.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isExit} from '../../history/findings/same-failure.ts';
import {notesAbout} from '../../history/notes.ts';
import {programIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isRepeated} from '../../scenarios/plan/repetitions.ts';
import {membersIn, walkStep} from '../../scenarios/plan/walk-plan.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import {isAboutUsers} from '../cause/failure.ts';
import type {ShrinkLimits, Trial, Witness} from './best-plan.ts';
import {BestPlan} from './best-plan.ts';
import type {Effort} from './efforts.ts';
import {ListedPhases} from './listed-phases.ts';
import {makeReliable, narrowStalls, untilFailure} from './make-reliable.ts';
import {withPinnedFunctions} from './pin-functions.ts';
import type {Change} from './plan-changes.ts';
import {
  allOf,
  atEarlierHit,
  EARLIER,
  electionUsOf,
  forAnyTiming,
  LESS_PATIENT,
  LESS_TRAFFIC,
  lower,
  moreChances,
  REST_US,
  SHORTER,
  SIMPLER,
  set,
  simplerFault,
  singleFaults,
  untilLastFault,
  WITHOUT_WRITES,
  withEarlySnapshots,
  withKills,
  withLittleTraffic,
  withoutCounting,
  withoutRestore,
  withoutTheRest,
  withSlowFsync,
} from './plan-changes.ts';
import {withMemberCount, withShortGaps} from './plan-moves.ts';
import {singleProgramFaults} from './program-changes.ts';
import {callsOf, withSilentClients} from './request-changes.ts';
import {cutToFailedPart, shrinkAudits} from './shrink-audit.ts';
import {shrinkAuditCalls} from './shrink-audit-calls.ts';
import {RequestShrinker} from './shrink-requests.ts';
import {cutThrough, shrinkThrough} from './shrink-through.ts';
import {cutTls, shrinkTls} from './shrink-tls.ts';
import {endsInCrash, withNextCrash} from './without-chance.ts';

export interface ShrunkPlan extends Witness {
  readonly trials: number;
  /** A limit ended the search. */
  readonly isEarly: boolean;
  /** Without any one of the steps, the run does not fail. */
  readonly hasNeededSteps: boolean;
}

const ROUNDS_MAX = 4;
/** Each cut loses the seeds that would fail later, so it must be worth it. */
const CUT_SHARE = 0.85;
/** On binaries, a plan with no more calls is worth another round only if one of them has become simpler. */
const READABLE_CALLS = 10;
const SHORT_GAP_US = 100_000;
const RATES = [1, 2, 5, 10, 20, 50, 100];
/** For a failure that needs minutes. */
const RATES_OF_LONG = [0.01, 0.1];
/** A case with more operations is too long to read. */
export const MANY_OPERATIONS = 50;

/** Shrinks the plan; undefined: the run no longer fails. */
export function shrinkPlan(plan: Plan, seed: number, trial: Trial, limits: ShrinkLimits): ShrunkPlan | undefined {
  const record = trial(plan, seed);
  return record === undefined ? undefined : new Shrinker(new BestPlan({plan, seed, record}, trial, limits)).run();
}

class Shrinker {
  private hasNeededSteps = false;
  /** The result of the last removeIntermediaries(). */
  private withFewestIntermediaries: Plan | undefined;
  private readonly search: BestPlan;

  constructor(search: BestPlan) {
    this.search = search;
  }

  run(): ShrunkPlan {
    const {search} = this;
    const {program, findings} = this.record;
    const isOfProgram = (one: Finding): boolean => one.check === 'program' || isRaceOfProgram(one, this.record);
    // Other independent findings have nothing to do with the failure that is shrunk.
    const own = findings.filter((one, at) => at === 0 || !isIndependent(one));
    cutThrough(search);
    cutTls(search);
    if (program !== undefined && own.every(isOfProgram)) this.shrinkForProgram();
    else if ((this.plan.requests ?? []).length > 0) this.shrinkListed();
    else if (this.plan.steps.some(({kind}) => kind === 'audit')) this.shrinkAudited();
    else this.shrinkDrawn();
    if (this.plan !== this.withFewestIntermediaries) this.removeIntermediaries();
    return {...search.best, trials: search.trials, isEarly: search.isEarly, hasNeededSteps: this.hasNeededSteps};
  }

  /** Runs of a program cost too much for several seeds, and its author asks for faults, not for settings of etcd. */
  private shrinkForProgram(): void {
    const {search} = this;
    search.withOneSeed(() => {
      if (this.plan.faults.length > 1) this.firstOf(singleProgramFaults(this.plan, this.record, this.endUs));
      if (this.plan.faults.length > 1) search.attempt((plan) => withoutTheRest(plan, this.endUs + 1));
      // With a profile, a run without faults has passed.
      if (this.plan.faults.length > 1 || programIn(this.record.overrides ?? [])?.profile === undefined)
        this.removeFrom('faults');
      this.removeFrom('steps');
      search.attempt((plan) => withMemberCount(plan, 1));
      this.removeWorkloads();
    });
  }

  /**
   * For a plan that lists its requests. They need no luck to be drawn, so most failures of binaries come with any seed,
   * and one seed is enough to find what they need. Further seeds only help a failure that depends on timing.
   */
  private shrinkListed(): void {
    const {search} = this;
    const requests = new RequestShrinker(search);
    // Otherwise chance decides whether a database is read while it is wrong.
    const isStored = this.record.findings.some(({rule}) => rule === 'stored-state-differs');
    const reading = isStored ? [set('cluster', {readsEverySync: true})] : [];
    // None of these touches the past of the failure, so they need no trial of their own.
    const safe = allOf([...reading, withPinnedFunctions(this.record), (plan) => untilFailure(plan, this.endUs)]);
    const cutLargeParts = (): void => {
      requests.removeCluster(safe, () => this.endUs);
      if (!search.isBinary) this.removeLastSteps();
      narrowStalls(search, this.endUs);
      if (!this.record.findings.some(isExit)) requests.removeEnd();
      requests.removeBeginning();
    };
    new ListedPhases(search, {
      cutLargeParts,
      removeSubjects: () => requests.removeSubjects(),
      removeFaults: () => this.removeFrom('faults'),
      removeRequests: () => requests.remove(),
      removeAll: () => this.roundsOfListed(requests),
      endUs: () => this.endUs,
    }).run();
  }

  private roundsOfListed(requests: RequestShrinker): void {
    const {search} = this;
    for (let round = 0; round < ROUNDS_MAX && !search.isEarly; round++) {
      const before = this.plan;
      this.each([[(plan) => ({...plan, faults: []})], [withoutRestore]], 'once');
      this.removeMembers();
      this.removeFrom('steps');
      this.hasNeededSteps ||= !search.isEarly;
      this.removeFrom('faults');
      this.firstOf([1, 3].map((count) => (plan) => withMemberCount(plan, count)));
      this.each(this.plan.faults.map((_, index) => atEarlierHit(index)));
      this.removeGaps();
      requests.remove();
      // The simpler requests of the last round have made nothing needless, so the rest would fail again.
      if (search.isBinary && round > 0 && this.plan === before) break;
      search.attempt(withSilentClients);
      if (this.plan.traffic.operationsPerSecond >= 1) this.removeTraffic();
      search.attempt(withKills);
      this.removeGaps();
      const {requests: complex} = this.plan;
      requests.simplify();
      const isSimpler = !isDeepStrictEqual(this.plan.requests, complex);
      const simpler = [...this.plan.faults.flatMap((_, index) => simplerFault(index)), ...SIMPLER];
      this.each(search.isBinary ? simpler.map((choices) => choices.map(forAnyTiming)) : simpler);
      if (this.plan.repeat === undefined && this.endUs + REST_US < CUT_SHARE * this.plan.safetyUs)
        search.attempt((plan) => untilFailure(plan, this.endUs), 'once');
      // Other settings hardly ever make a fault or a request needless.
      if (this.plan === before || (search.isBinary && !isSimpler && callsOf(this.plan).length <= READABLE_CALLS)) break;
    }
    // Later, each of these changes would need a confirmation of its own.
    if (search.isBinary) this.removeIntermediaries();
  }

  private removeIntermediaries(): void {
    shrinkThrough(this.search);
    shrinkTls(this.search);
    this.withFewestIntermediaries = this.plan;
  }

  /** Between two moves, a failure needs no time, the time for a restart, or that for an election. */
  private removeGaps(): void {
    if (this.plan.steps.length > 0) return;
    // Without time for its restart, a member would miss the next repetition.
    const restarts = this.plan.faults.some((fault) => isRepeated(fault, this.plan) && endsInCrash(fault));
    const gaps = [...(restarts ? [] : [SHORT_GAP_US]), 3 * electionUsOf(this.plan)];
    this.firstOf(
      gaps.map((gapUs) => (plan) => {
        const short = withShortGaps(plan, this.endUs, gapUs);
        return short.safetyUs < CUT_SHARE * plan.safetyUs ? short : undefined;
      }),
    );
  }

  /** An audit has no faults, and no other client matters while it lasts. */
  private shrinkAudited(): void {
    const {search} = this;
    search.withOneSeed(() => {
      if (cutToFailedPart(search)) return;
      search.attempt(withSilentClients);
      this.removeLastSteps();
    });
    shrinkAudits(search);
    search.withOneSeed(() => {
      this.each([[withoutRestore]]);
      this.removeMembers();
      this.removeFrom('steps');
      this.hasNeededSteps ||= !search.isEarly;
      search.attempt(withSilentClients);
      this.each(SIMPLER);
      shrinkAuditCalls(search);
    });
  }

  /** For a plan whose clients draw their requests. */
  private shrinkDrawn(): void {
    const {search} = this;
    search.attempt(withPinnedFunctions(this.record), 'much');
    // The budget of binaries has few trials, so faults go first: their restarts make each trial expensive.
    if (search.isBinary) search.attempt((plan) => withoutTheRest(plan, this.endUs + REST_US), 'much');
    if (hasSideFinding(this.record)) this.firstOf(WITHOUT_WRITES, 'once');
    if (this.plan.faults.length === 0) this.each([lower('cluster', 'memberCount', [1])], 'once');
    if (search.isBinary) this.firstOf(singleFaults(this.plan, this.endUs), 'much');
    this.cutTraffic();
    this.cutEnd();
    this.removeLastSteps();
    if (this.isLong && this.plan.faults.length > 0) this.removeTraffic();
    for (let round = 0; round < ROUNDS_MAX && !search.isEarly; round++) {
      const before = this.plan;
      this.removeFaultsAndTime();
      this.makeFirm();
      // A few requests less are not worth a failure that is too rare for a proof.
      if (this.isLong || !search.isRare) this.removeTraffic();
      else this.removeWorkloads();
      this.makeFirm();
      this.removeFrom('steps');
      this.hasNeededSteps ||= !search.isEarly;
      this.each([...this.plan.faults.flatMap((_, index) => simplerFault(index)), ...SIMPLER]);
      if (this.plan === before) break;
    }
    if (search.isBinary && !search.isEarly) makeReliable(search, this.endUs);
  }

  private get plan(): Plan {
    return this.search.best.plan;
  }

  private get record(): RunRecord {
    return this.search.best.record;
  }

  private get isLong(): boolean {
    return this.record.statistics.operationCount > MANY_OPERATIONS;
  }

  /** A guess: a member has received one before the failure. */
  private get needsSnapshot(): boolean {
    return notesAbout(this.record.timeline, 'snapshot-installed').some(({atUs}) => atUs <= this.endUs);
  }

  /** When the failure has shown with each witness. */
  private get endUs(): number {
    const endOf = ({plan, record}: Witness): number => {
      const {findings, statistics} = record;
      const times = findings.map(({atUs}) => atUs ?? statistics.simulatedUs);
      // A run that continues is about what follows its first finding.
      if (plan.continues === true) return Math.max(...times);
      return plan.requests === undefined ? Math.min(...times) : withNextCrash(record, Math.min(...times));
    };
    return Math.max(...this.search.witnesses.map(endOf));
  }

  /** The faults after the end stay: without them, all random draws are others. */
  private cutEnd(): void {
    const safetyUs = this.endUs + REST_US;
    if (safetyUs < CUT_SHARE * this.plan.safetyUs) this.search.attempt((plan) => ({...plan, safetyUs}), 'once');
  }

  private removeFaultsAndTime(): void {
    const {search} = this;
    this.each([[(plan) => ({...plan, faults: []})], [withoutRestore]], 'once');
    this.removeMembers();
    this.firstOf(lower('cluster', 'memberCount', [1, 2, 3, 5]));
    if (this.record.findings.some(({check}) => check === 'liveness')) this.firstOf(LESS_PATIENT);
    this.firstOf(singleFaults(this.plan, this.endUs), 'much');
    const {endUs} = this;
    if (this.plan.faults.some(({atUs}) => atUs >= endUs + REST_US))
      search.attempt((plan) => withoutTheRest(plan, endUs + REST_US), 'much');
    // With steps, a run lasts until they are done.
    if (this.plan.steps.length === 0) this.firstOf(SHORTER);
    this.removeFrom('faults');
    search.attempt(withKills);
    this.firstOf(EARLIER, 'much');
    if (this.isLong || !search.isRare) search.attempt(untilLastFault);
    this.cutEnd();
  }

  /** Most failures need one kind of clients at most. Such runs cost little, even if they pass. */
  private cutTraffic(): void {
    const {plan, record} = this;
    const {workloads, operationsPerSecond, clientCount} = plan.traffic;
    const rate = plan.steps.length > 0 ? 2 : Math.min(10, operationsPerSecond || 10);
    if (clientCount <= 2 && operationsPerSecond <= rate && Object.keys(workloads).length <= 1) return;
    // Less traffic may need more time.
    const short = {...plan, safetyUs: Math.min(plan.safetyUs, 2 * this.endUs + REST_US)};
    const eager = allOf([withoutCounting, ...(this.needsSnapshot ? [withEarlySnapshots] : [])]);
    const little: Change = (one) => eager(withLittleTraffic(one, rate));
    const fromShort =
      (...changes: readonly Change[]): Change =>
      () =>
        allOf(changes)(short);
    const [likely = [], ...others] = clientsToTry(plan, record).map((clients) => [fromShort(little, clients)]);
    if (this.firstOf(likely, 'much') || this.firstOf(others.flat(), 'once')) return;
    // A race needs a longer window, or many requests. Rare kinds of requests fail more often if they are the only ones.
    const {weights, keyCount, watcherCount} = plan.traffic;
    const rare = Object.entries(weights).flatMap(([kind, weight]) => (weight > 0 && kind !== 'get' ? [[kind, 1]] : []));
    const busy: Change = (one) => withLittleTraffic(one, operationsPerSecond);
    const allKinds = set('traffic', {
      weights: {...NO_WEIGHTS, ...Object.fromEntries(rare)},
      keyCount,
      valueSizeBytes: 8,
      watcherCount: Math.min(1, watcherCount),
    });
    if (!this.search.attempt(() => withSlowFsync(withLittleTraffic(short, 2 * rate)), 'much'))
      this.firstOf([fromShort(busy), fromShort(busy, allKinds)]);
    // Of all workloads, this one costs most.
    const {largeWriters: _, ...light} = this.plan.traffic.workloads;
    this.search.attempt(set('traffic', {workloads: light}));
  }

  /** Gives a rare failure more chances in each run. */
  private makeFirm(): void {
    if (this.search.isRare) this.firstOf(moreChances(this.record.findings), 'firmer');
  }

  private removeTraffic(): void {
    const {search} = this;
    // What steps find needs no other requests, mostly.
    const least = allOf([set('traffic', {workloads: {}}), ...LESS_TRAFFIC.flatMap((choices) => choices.slice(0, 1))]);
    if (this.plan.steps.length > 0) search.attempt(allOf([least, ...lower('traffic', 'operationsPerSecond', [1])]));
    this.removeWorkloads();
    this.each(LESS_TRAFFIC);
    search.attempt(withoutCounting);
    if (this.needsSnapshot && this.isLong) search.attempt(withEarlySnapshots, 'much');
    this.lowerRate();
  }

  /** The first of these changes that keeps the failure. False: none does. */
  private firstOf(choices: readonly Change[], effort?: Effort): boolean {
    return choices.some((change) => this.search.attempt(change, effort));
  }

  private each(groups: readonly (readonly Change[])[], effort?: Effort): void {
    for (const choices of groups) this.firstOf(choices, effort);
  }

  /** The lowest number of requests per second that keeps the failure, found by halving. */
  private lowerRate(): void {
    const now = this.plan.traffic.operationsPerSecond;
    // 0 is no limit: each client sends its next request at once.
    for (let rates = RATES.filter((rate) => rate < now || now === 0); rates.length > 0;) {
      const half = Math.floor((rates.length - 1) / 2);
      const slower = set('traffic', {operationsPerSecond: rates[half] ?? now});
      rates = this.search.attempt(slower, this.isLong ? 'much' : 'usual')
        ? rates.slice(0, half)
        : rates.slice(half + 1);
    }
    if (this.plan.traffic.operationsPerSecond === 1 && this.isLong)
      this.firstOf(lower('traffic', 'operationsPerSecond', RATES_OF_LONG));
  }

  /** All of them, or else each one alone. The rest gets one client each. */
  private removeWorkloads(): void {
    const keep = (change: (all: [string, number][]) => [string, number][]): Change[] => [
      (plan) => set('traffic', {workloads: Object.fromEntries(change(Object.entries(plan.traffic.workloads)))})(plan),
    ];
    this.each([
      keep(() => []),
      ...Object.keys(this.plan.traffic.workloads).map((name) => keep((all) => all.filter(([one]) => one !== name))),
      keep((all) => all.map(([name]) => [name, 1])),
    ]);
  }

  /** Steps that come after the failure, found by halving. */
  private removeLastSteps(): void {
    let needed = 0;
    while (needed < this.plan.steps.length && !this.search.isEarly) {
      const kept = Math.floor((needed + this.plan.steps.length) / 2);
      if (!this.search.attempt((plan) => ({...plan, steps: plan.steps.slice(0, kept)}), 'once')) needed = kept + 1;
    }
  }

  /** All steps of one member at a time: most of them make no sense alone. */
  private removeMembers(): void {
    const names = membersIn(this.plan.steps, walkStep);
    const without = (name: string): Change[] => [
      (plan) => ({...plan, steps: plan.steps.filter((step) => !membersIn([step], walkStep).includes(name))}),
    ];
    this.each(names.toReversed().map(without));
  }

  /** Halves first, then smaller parts, at last each one alone. */
  private removeFrom(list: 'faults' | 'steps'): void {
    const {search} = this;
    const without =
      (start: number, end: number): Change =>
      (plan) => ({...plan, [list]: withoutPart<unknown>(plan[list], {start, end})});
    for (const {start, end} of partsByHalves(() => this.plan[list].length, {isOver: () => search.isEarly})) {
      // Without a fault all draws are others, so it needs more seeds than a step.
      const effort = list === 'steps' ? 'usual' : 'much';
      search.attempt(without(start, end), effort);
    }
  }
}

/** Only a later finding is about requests. Without writes it can disappear, and with it a reason to fail on a fixed release. */
const hasSideFinding = ({findings: [first, ...others]}: RunRecord): boolean =>
  first?.operations === undefined && others.some((one) => one.operations !== undefined && !isIndependent(one));

/** The clients that join those of little traffic, one kind at a time. Those that the findings are about come first. */
function clientsToTry({traffic}: Plan, {findings}: RunRecord): Change[] {
  const names = Object.keys(traffic.workloads);
  const users = findings.some(isAboutUsers) && names.includes('users') ? {users: 1} : {};
  const isOfLease = findings[0]?.lease !== undefined;
  const isOfWatch = findings.some(({watch}) => watch !== undefined);
  const watcherCount = Math.min(1, traffic.watcherCount);
  // Few watches or leases are of the right kind and member. So all of them stay at first.
  const kinds: readonly (readonly [isLikely: boolean, Partial<Plan['traffic']>])[] = [
    ...names.map((name) => {
      const isLikely = name in users || (isOfLease && name === 'leaseHolders');
      const count = isLikely && isOfLease ? (traffic.workloads.leaseHolders ?? 1) : 1;
      return [isLikely, {watcherCount, workloads: {...users, [name]: count}}] as const;
    }),
    [isOfLease && traffic.leaseHolderCount > 0, {leaseHolderCount: traffic.leaseHolderCount}],
    [isOfWatch && watcherCount > 0, {watcherCount: traffic.watcherCount}],
  ];
  const those = (isLikely: boolean) => kinds.flatMap(([is, clients]) => (is === isLikely ? [clients] : []));
  return [...those(true), {}, ...those(false)].map((clients) => set('traffic', clients));
}
