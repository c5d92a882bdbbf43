// explain/shrink/best-plan.ts: the smallest plan until now, and the runs that decide whether a changed plan replaces it.
// A change moves the random draws, so one run says little about a failure that depends on timing. The best plan therefore has witnesses: a few seeds that
// fail. A changed plan runs with them first, then with new seeds, and needs new witnesses. The less its runs cost, the more seeds it gets.

import {InputError} from '../../base/input-error.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {Moments} from '../../cluster/evidence/moments.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {validPlan} from '../../scenarios/plan/valid-plan.ts';
import {RATE_SEED_COUNT, seedOfVariation} from '../cause/plan-runs.ts';
import {Budget, costOf} from '../repeat/budget.ts';
import {
  COST_BEFORE,
  type Effort,
  type Frequency,
  PASSES_BEFORE,
  PASSES_COST,
  PASSES_MAX,
  PASSES_MIN,
} from './efforts.ts';
import type {Change} from './plan-changes.ts';
import {differenceOf, hasSameSchedule, lacksAid, partsOf, sendsFewerTimes} from './plan-differences.ts';
import {withoutEmptyRepeat} from './plan-moves.ts';
import {failureUsOf} from './run-size.ts';

/** Runs the plan with the seed. Returns the record if it fails in the same way. A run with more events than `eventCountMax` does not count. */
export type Trial = (plan: Plan, seed: number, eventCountMax?: number) => RunRecord | undefined;

/** A run that shows the failure. */
export interface Witness {
  readonly plan: Plan;
  readonly seed: number;
  readonly record: RunRecord;
}

export interface Observation {
  readonly transcript: Transcript;
  readonly moments: Moments;
}

export interface ShrinkLimits {
  readonly trialsMax: number;
  readonly budget: Budget;
  /** Called before each trial. */
  readonly onProgress?: ((trials: number, best: Witness) => void) | undefined;
  /** The last question before a run becomes the best one: does it fail for the same reason? */
  readonly hasCause?: ((plan: Plan, record: RunRecord) => boolean) | undefined;
  /** The members are binaries. Even their shortest runs have many events, and a comparison needs a frequent failure. */
  readonly isBinary?: boolean | undefined;
  /** Repeats a run, to learn what exactly it has sent, and for which moments its faults could wait. */
  readonly observe?: ((record: RunRecord) => Observation) | undefined;
  /** Does the plan pass on the model of a correct etcd? */
  readonly isRight?: ((plan: Plan, seed: number) => boolean) | undefined;
  /** True ends the search: the run is small enough. */
  readonly isEnough?: ((best: RunRecord) => boolean) | undefined;
}

const SAMPLE_SIZE = 6;
const RELIABLE_RATE = 0.8;
const FREQUENT_RATE = 0.6;

const WITNESSES = 3;
const WITNESSES_WITHOUT_AID = 9;
/** A run that costs SMALL_COST or more needs one witness less; from MEDIUM_COST on, a single one is enough. */
const SMALL_COST = 4_000;
const MEDIUM_COST = 10_000;

/** With which seeds a changed plan runs. */
type Seeds = 'witnesses' | 'one' | 'new' | 'one new';

interface Found {
  readonly witnesses: readonly Witness[];
  readonly frequency: Frequency;
}

/** New seeds of one plan. */
interface Sample {
  readonly witnesses: readonly Witness[];
  readonly passedCount: number;
  readonly rate: number;
}

/** New seeds begin after those of the proof, which must not be chosen because they fail. */
const FIRST_NEW_SEED = 1_000;
/** More than one plan ever gets. */
const SEEDS_MAX = 24;

/** For binaries, all numbers of events in this file count this many times. */
const SCALE_OF_BINARIES = 3;

const TINY_EVENT_COUNT = 2_000;
/** A run with repetitions ends here, and counts as passed. */
const REPEATED_EVENT_COUNT_MAX = 25_000;
/** How much longer a run may become by one change. */
const GROWTH_MAX = 1.5;
const GROWTH_OF_FIRMER = 2.5;
/** The user's program chooses its own requests, and sends more of them with each fault that no longer holds it up. */
const GROWTH_OF_PROGRAM = 5;
/** A change that did not work is tried again when a run costs this share, or has fewer faults, steps and requests. */
const RETRY_SHARE = 0.5;
/** A smaller plan never has more operations than the original one, or than this. */
const FEW_OPERATIONS = 20;

const operationsOf = ({record}: Witness): number => record.statistics.operationCount;
/** With repetitions, the shortest run is the one that needs the fewest of them. */
const lengthOf = (run: Witness): number =>
  run.plan.repeat === undefined ? operationsOf(run) : failureUsOf(run.record);
const shortestFirst = (runs: readonly Witness[]): Witness[] => runs.toSorted((a, b) => lengthOf(a) - lengthOf(b));

export class BestPlan {
  /** Of the witnesses, the one with the fewest operations. */
  best: Witness;
  /** With `best`, which is the first. */
  witnesses: readonly Witness[];
  trials = 1;
  /** A limit ended the search. */
  isEarly = false;
  private frequency: Frequency = 'unknown';
  private newSeed = FIRST_NEW_SEED;
  private seeds: Seeds = 'witnesses';
  private share = 1;
  private spareCost = 0;
  private readonly samples = new WeakMap<Plan, Sample>();
  private readonly accepted: Witness[] = [];
  private readonly twice = new WeakMap<Plan, boolean>();
  private readonly tried = new Set<string>();
  /** By what a change has set: the size of the plan with which it did not work. */
  private readonly rejected = new Map<string, {readonly cost: number; readonly parts: number}>();
  private readonly operationsMax: number;
  private readonly scale: number;
  private readonly hasProgram: boolean;
  private readonly trial: Trial;
  private readonly limits: ShrinkLimits;

  constructor(first: Witness, trial: Trial, limits: ShrinkLimits) {
    this.best = first;
    this.witnesses = [first];
    this.trial = trial;
    this.limits = limits;
    this.scale = limits.isBinary === true ? SCALE_OF_BINARIES : 1;
    this.hasProgram = first.record.program !== undefined;
    // A crash ends a run of binaries, and one that comes a moment later lets more requests in.
    const operationCount = operationsOf(first) * (this.isBinary ? GROWTH_MAX : 1);
    this.operationsMax = this.hasProgram ? Number.POSITIVE_INFINITY : Math.max(FEW_OPERATIONS, operationCount);
  }

  /** Runs the changed plan. True: it is the best one now. */
  attempt(change: Change, effort: Effort = 'usual'): boolean {
    const candidate = this.candidateOf(change, effort);
    if (candidate === undefined || this.isOver()) return false;
    const {plan, text, difference} = candidate;
    if (this.seeds === 'witnesses') this.measureFrequency();
    this.tried.add(text);
    this.rejected.set(difference, {cost: this.cost, parts: partsOf(this.best.plan)});
    const found =
      this.seeds === 'witnesses'
        ? this.search(plan, effort)
        : this.seeds === 'one'
          ? this.runOnce(plan)
          : this.runNewSeeds(plan);
    const [best, ...others] = found?.witnesses ?? [];
    if (found === undefined || best === undefined) return false;
    if (plan.repeat === undefined && operationsOf(best) > this.operationsMax) return false;
    if (this.limits.hasCause?.(plan, best.record) === false) return false;
    this.rejected.delete(difference);
    if (this.seeds === 'one new') this.accepted.push(best);
    this.best = best;
    this.witnesses = [best, ...others];
    this.frequency = found.frequency;
    return true;
  }

  /** For a change after which a plan may fail without any bug. */
  attemptIfRight(change: Change): boolean {
    const changed = this.isOver() ? undefined : change(this.best.plan);
    const plan = changed && validPlan(changed);
    return plan !== undefined && this.limits.isRight?.(plan, this.best.seed) === true && this.attempt(() => plan);
  }

  /** Each attempt of `work` takes a single run, with the seed of the best plan. Nothing is known of other seeds afterwards. */
  withOneSeed(work: () => void): void {
    this.withSeeds('one', work);
  }

  /** For a plan that fails with most seeds: each attempt of `work` must fail with new ones, so that it stays so. */
  withNewSeeds(work: () => void): void {
    this.withSeeds('new', work);
  }

  /** Each attempt of `work` takes a single run with a new seed. See on-trust.ts. Returns the plans that it has accepted. */
  onTrust(work: () => void): Witness[] {
    const known = this.accepted.length;
    this.withSeeds('one new', work);
    return this.accepted.slice(known);
  }

  returnTo(earlier: Witness): void {
    Object.assign(this, {best: earlier, witnesses: [earlier], frequency: 'unknown'});
  }

  private withSeeds(seeds: Seeds, work: () => void): void {
    const before = this.seeds;
    this.seeds = seeds;
    work();
    this.seeds = before;
  }

  /** The first seed must fail, and at most one of the next may pass. */
  private runNewSeeds(plan: Plan): Found | undefined {
    const witnesses: Witness[] = [];
    // Runs with repetitions cost more, and more repetitions can make up for a change that was accepted by luck.
    const isTrusted = this.seeds === 'one new' && !sendsFewerTimes(plan, this.best.plan);
    const usual = isTrusted ? 1 : plan.repeat === undefined ? WITNESSES : WITNESSES - 1;
    const wanted = lacksAid(plan, this.best.plan) ? WITNESSES_WITHOUT_AID : usual;
    for (let passes = 0; witnesses.length < wanted;) {
      const run = this.run(plan, this.newSeed++, 'once');
      if (run !== undefined) witnesses.push(run);
      else if (witnesses.length === 0 || ++passes > 1) return undefined;
    }
    return {witnesses: shortestFirst(witnesses), frequency: 'unknown'};
  }

  /** Within withOneSeed(): the change gets further seeds, as long as they cost less than a run of the best plan. */
  attemptLargeCut(change: Change): boolean {
    this.spareCost = this.cost;
    const isKept = this.attempt(change);
    this.spareCost = 0;
    return isKept;
  }

  private runOnce(plan: Plan): Found | undefined {
    const spare = new Budget(this.spareCost);
    let run = this.run(plan, this.best.seed, 'once');
    for (let count = 1; run === undefined && count < WITNESSES && !spare.isSpent; count++)
      run = this.run(plan, this.newSeed++, 'once');
    // One seed can hit the moment in some repetition by luck, even without what makes that moment likely.
    const failsAgain = (): boolean => this.run(plan, this.newSeed++, 'once') !== undefined;
    if (run === undefined || (plan.repeat !== undefined && !(failsAgain() || failsAgain()))) return undefined;
    return {witnesses: [run], frequency: 'unknown'};
  }

  /** Of the best run; undefined: there is no way or no budget to repeat it. */
  observe(): Observation | undefined {
    return this.isOver() ? undefined : this.limits.observe?.(this.best.record);
  }

  /** Do most seeds of the best plan fail? */
  get isReliable(): boolean {
    return this.rate >= RELIABLE_RATE;
  }

  /** As `!isReliable`, but a costly plan gets only two seeds. */
  get seemsNarrow(): boolean {
    return this.isCostly ? !this.failsTwice : !this.isReliable;
  }

  /** Does the best plan fail with the next two seeds? */
  get failsTwice(): boolean {
    const {plan} = this.best;
    const fails = (): boolean => !this.isOver() && this.run(plan, this.newSeed++, 'once') !== undefined;
    return this.twice.getOrInsertComputed(plan, () => fails() && fails());
  }

  /** Do nine of ten seeds of the best plan fail? They are those of its rate, which then needs no runs of its own. */
  get hasFirmRate(): boolean {
    const {plan, seed: own} = this.best;
    let passes = 0;
    for (let variation = 1; variation <= RATE_SEED_COUNT && passes <= 1; variation++) {
      // A result that the limits leave unconfirmed is better than an earlier, larger one.
      if (this.isOver()) break;
      if (this.run(plan, seedOfVariation(own, variation), 'firmer') === undefined) passes++;
    }
    return passes <= 1;
  }

  /** Do so many fail that a single new seed says something? */
  get isFrequent(): boolean {
    return !this.isCostly && this.rate >= FREQUENT_RATE;
  }

  /** A few samples of its seeds would use up the budget. */
  get isCostly(): boolean {
    return this.cost > MEDIUM_COST;
  }

  /** The changed plan becomes the best one if more of its seeds fail. */
  attemptMoreOften(change: Change, rate = this.rate): boolean {
    const candidate = this.candidateOf(change, 'firmer');
    if (candidate === undefined) return false;
    this.tried.add(candidate.text);
    const sample = this.sampleOf(candidate.plan, rate);
    const [best] = sample.witnesses;
    if (best === undefined || sample.rate <= rate || this.limits.hasCause?.(best.plan, best.record) === false)
      return false;
    this.best = best;
    this.witnesses = sample.witnesses;
    this.frequency = 'unknown';
    this.samples.set(best.plan, sample);
    return true;
  }

  private get rate(): number {
    return this.sample.rate;
  }

  /** Of the best plan. */
  get sample(): Sample {
    const {plan} = this.best;
    const sample = this.samples.get(plan) ?? this.sampleOf(plan, 0);
    if (this.isEarly) return sample;
    this.samples.set(plan, sample);
    // The seed that fails in the earliest repetition gives the shortest story.
    if (plan.repeat !== undefined) [this.best = this.best] = shortestFirst([this.best, ...sample.witnesses]);
    return sample;
  }

  /** It ends early if the first seeds agree, or if the rate cannot exceed `rateMin` any more. */
  private sampleOf(plan: Plan, rateMin: number): Sample {
    const witnesses: Witness[] = [];
    let count = 0;
    // One run with repetitions is worth several without.
    const passesMax = plan.repeat === undefined ? WITNESSES : WITNESSES - 1;
    const isCertain = (): boolean => count > WITNESSES && witnesses.length === count;
    const isDecided = (): boolean =>
      (count >= passesMax && witnesses.length === 0) ||
      isCertain() ||
      witnesses.length + SAMPLE_SIZE - count <= rateMin * SAMPLE_SIZE;
    for (; count < SAMPLE_SIZE && !isDecided() && !this.isOver(); count++) {
      const run = this.run(plan, this.newSeed++, 'firmer');
      if (run !== undefined) witnesses.push(run);
    }
    const rate = isCertain() ? 1 : witnesses.length / SAMPLE_SIZE;
    return {witnesses: shortestFirst(witnesses), passedCount: count - witnesses.length, rate};
  }

  /** `work` ends when that share of the limits is used, and the search then goes on. False: it has not come to its end. */
  within(share: number, work: () => void): boolean {
    this.share = share;
    work();
    const isFinished = !this.isEarly;
    this.share = 1;
    this.isEarly = false;
    this.isOver();
    return isFinished;
  }

  get isBinary(): boolean {
    return this.limits.isBinary === true;
  }

  private get cost(): number {
    return costOf(this.best.record);
  }

  /** Undefined: the change is not worth a run. */
  private candidateOf(change: Change, effort: Effort) {
    const changed = change(this.best.plan);
    if (changed === undefined) return undefined;
    const set = differenceOf(this.best.plan, changed);
    const how = this.seeds === 'witnesses' ? effort : this.seeds;
    const text = `${how} ${JSON.stringify(changed)}`;
    const difference = `${how} ${set}`;
    const before = this.rejected.get(difference);
    const hasFewerParts = before !== undefined && partsOf(this.best.plan) < before.parts;
    const isHopeless = before !== undefined && this.cost > RETRY_SHARE * before.cost && !hasFewerParts;
    const plan = set === '' || isHopeless || this.tried.has(text) ? undefined : validPlan(withoutEmptyRepeat(changed));
    return plan && {plan, text, difference};
  }

  /** Does the best plan fail with few seeds? */
  get isRare(): boolean {
    this.measureFrequency();
    return this.frequency === 'rare';
  }

  /** Finds out how often the best plan fails, as soon as that costs little. */
  private measureFrequency(): void {
    if (this.frequency !== 'unknown' || this.cost >= this.scale * SMALL_COST || this.isOver()) return;
    ({witnesses: this.witnesses, frequency: this.frequency} = this.gather(this.best, 0, 'usual'));
  }

  private newSeeds(): number[] {
    return Array.from({length: SEEDS_MAX}, () => this.newSeed++);
  }

  /** Undefined: the plan fails too rarely. */
  private search(plan: Plan, effort: Effort): Found | undefined {
    const seeds = [...this.witnesses.map(({seed}) => seed), ...this.newSeeds()];
    const {first, passes: before} = this.firstFailure(plan, seeds, effort);
    if (first === undefined) return undefined;
    const {frequency} = this;
    const isPlain = before === 0 && effort !== 'firmer';
    // A setting that has no effect on this run needs no other seeds.
    if (isPlain && isSameRun(first, this.best)) return {witnesses: [first, ...this.witnesses.slice(1)], frequency};
    if (isPlain && frequency === 'rare' && effort !== 'much') return {witnesses: [first], frequency};
    const found = this.gather(first, before, effort);
    const mustBeFirm = frequency === 'firm' || frequency === 'certain' || effort === 'firmer';
    // One failure among many seeds can be luck.
    if (found.frequency === 'rare' && (mustBeFirm || (before > 0 && found.witnesses.length === 1))) return undefined;
    return {...found, witnesses: shortestFirst(found.witnesses)};
  }

  private firstFailure(plan: Plan, seeds: readonly number[], effort: Effort) {
    const {runs, events} = COST_BEFORE[effort];
    const costMax = Math.max(this.scale * events, runs * this.cost);
    const work = new Budget(costMax);
    const passesMax = PASSES_BEFORE[this.frequency][effort];
    let passes = 0;
    for (const seed of seeds.slice(0, passesMax)) {
      // The next run will cost about as much as those before it.
      if (this.isOver() || (passes > 0 && work.used + work.used / passes > costMax)) break;
      const first = this.run(plan, seed, effort);
      if (first !== undefined) return {first, passes};
      passes++;
    }
    return {first: undefined, passes};
  }

  /**
   * Looks for further witnesses of a changed plan. It takes new seeds, because otherwise the plan would be fitted to
   * the same few. `before`: the number of seeds that passed before `first` failed.
   */
  private gather(first: Witness, before: number, effort: Effort): Found {
    const {plan, record} = first;
    const cost = costOf(record);
    if (cost >= this.scale * MEDIUM_COST) return {witnesses: [first], frequency: 'unknown'};
    const affordable = Math.floor(Math.max(this.scale * PASSES_COST, COST_BEFORE[effort].runs * this.cost) / cost);
    const passesMax = Math.max(before + 1, Math.min(PASSES_MAX[effort], Math.max(PASSES_MIN, affordable)));
    const seeds = this.newSeeds();
    const witnesses = [first];
    let passes = before;
    const mayBeCertain = (): boolean => passes === 0 && (this.frequency === 'certain' || this.frequency === 'unknown');
    const wanted = (): number => {
      if (mayBeCertain()) return this.frequency === 'certain' ? WITNESSES - 1 : WITNESSES;
      return cost < this.scale * SMALL_COST || passes > PASSES_MIN ? WITNESSES : WITNESSES - 1;
    };
    for (const seed of seeds) {
      if (witnesses.length >= wanted() || passes > passesMax || this.isOver()) break;
      const next = this.run(plan, seed, effort);
      if (next === undefined) passes++;
      else witnesses.push(next);
    }
    return {witnesses, frequency: witnesses.length < wanted() ? 'rare' : mayBeCertain() ? 'certain' : 'firm'};
  }

  private isOver(): boolean {
    const {budget, trialsMax, isEnough} = this.limits;
    this.isEarly ||=
      this.trials >= trialsMax * this.share ||
      budget.until(this.share).isSpent ||
      isEnough?.(this.best.record) === true;
    return this.isEarly;
  }

  /** A simpler plan can give a longer run: with fewer requests per second, clients need more time to prove that the cluster recovered. */
  private eventCountMax(plan: Plan, effort: Effort): number {
    if (plan.repeat !== undefined) return this.scale * REPEATED_EVENT_COUNT_MAX;
    const longest = Math.max(...this.witnesses.map(({record}) => record.statistics.eventCount));
    const usual = effort === 'firmer' ? GROWTH_OF_FIRMER : GROWTH_MAX;
    return Math.max(this.scale * TINY_EVENT_COUNT, Math.ceil(longest * (this.hasProgram ? GROWTH_OF_PROGRAM : usual)));
  }

  /** Undefined: it passes, or is no better. */
  private run(plan: Plan, seed: number, effort: Effort): Witness | undefined {
    this.trials++;
    this.limits.onProgress?.(this.trials, this.best);
    try {
      const record = this.trial(plan, seed, this.eventCountMax(plan, effort));
      const run = record && {plan, seed, record};
      return run === undefined || (effort !== 'firmer' && this.isMuchSlower(run)) ? undefined : run;
    } catch (error) {
      // Some steps show only in the run that they cannot work.
      if (error instanceof InputError) return undefined;
      throw error;
    }
  }

  /**
   * Resetting a setting to its default simplifies the plan, but removes no fault, step or request. Such a change is
   * rejected if the run then costs much more, because every later trial would pay for it.
   */
  private isMuchSlower(run: Witness): boolean {
    const isSmaller = partsOf(run.plan) < partsOf(this.best.plan) || operationsOf(run) < operationsOf(this.best);
    const costMax = GROWTH_MAX * Math.max(...this.witnesses.map(({record}) => costOf(record)));
    // With repetitions, the cost depends on how soon a seed fails.
    if (run.plan.repeat !== undefined) return false;
    return run.plan !== this.best.plan && !isSmaller && costOf(run.record) > costMax;
  }
}

const isSameRun = (run: Witness, best: Witness): boolean =>
  run.record.digest === best.record.digest && hasSameSchedule(run.plan, best.plan);
