// explain/failure.ts: why a run failed, as an experiment: the change that makes it pass. Only known bugs and deliberate defects can be
// removed from a simulated release; everything else is a new failure, and is recognized by its signature.

import type {BugAct} from '../history/acts.ts';
import type {Finding} from '../history/findings/finding.ts';
import {isAlike, isWrongData, signatureOf, symptomOf} from '../history/findings/same-failure.ts';
import type {RunRecord} from '../history/run-record.ts';
import {guaranteeOf} from '../reports/guarantees.ts';
import type {Certainty} from '../reports/story.ts';
import {fixableBugsIn} from '../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../scenarios/plan.ts';
import {releasesOf} from '../scenarios/plan.ts';
import type {RunOptions} from '../scenarios/run-plan.ts';
import {runPlan} from '../scenarios/run-plan.ts';
import type {IsSameBefore, KnownCause, Repeat} from './prove-cause.ts';
import {causeAmong, confirmCause} from './prove-cause.ts';

/** A failed run of a plan. */
export interface FailedRun {
  readonly plan: Plan;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly record: RunRecord;
  /** What is explained. A run of an old release can have findings of several bugs. */
  readonly finding: Finding;
}

/** The change that makes the run pass. */
export type Cure =
  | {
      readonly kind: 'fixes';
      readonly ids: readonly string[];
      /** See FoundCause, also for `evidence`. */
      readonly needs: readonly string[];
      readonly evidence: 'exact' | 'likely';
    }
  | {readonly kind: 'no-defect'}
  /** `release` is the first one without the failure; it replaces `from`. `change`: the id of the ledger's change that is enough on `from`. */
  | {
      readonly kind: 'later-release';
      readonly from: string;
      readonly release: string;
      readonly change?: string | undefined;
    };

/** Why a run failed. */
export interface Diagnosis {
  readonly plant?: string | undefined;
  /** Undefined: no known bug, defect or later release explains it. */
  readonly cure: Cure | undefined;
  /** `unknown` if and only if there is no cure. */
  readonly certainty: Certainty;
  /** The moment at which the bug took its wrong branch, in the run that was examined last. */
  readonly act?: BugAct | undefined;
  /** The run passes without some known bugs, but it is not clear which of them matters, or the time ended before all were tried. */
  readonly isUndecided?: boolean;
}

/** Ends a search for a cause whose time is over. */
class TimeIsUp extends Error {}

/** Wrong data first, then other failures that clients notice. */
const RANKS: Readonly<Record<string, number>> = {
  durability: 0,
  panic: 2,
  'member-death': 3,
  liveness: 3,
  'cluster-life': 3,
  // What the code of a case noticed; the checks say more.
  expectation: 3.5,
};

/** A broken rule that only members notice. */
const HIDDEN = 4;

/** From 0, wrong data, to HIDDEN. */
const severityOf = (finding: Finding): number =>
  guaranteeOf(finding).isForClients ? (RANKS[finding.check] ?? 1) : HIDDEN;

/** The finding that users care about most: wrong data, then a cluster that does not serve them, then a broken rule between members. */
export function mainFinding({findings}: Pick<RunRecord, 'findings'>): Finding | undefined {
  return findings.filter(({kind}) => kind === 'violation').toSorted((a, b) => severityOf(a) - severityOf(b))[0];
}

/** The finding of a run that has the symptom of `like`, whatever else went wrong in it. */
export function findingLike(like: Finding, {findings}: Pick<RunRecord, 'findings'>): Finding | undefined {
  return mainFinding({findings: findings.filter((finding) => isAlike(like, finding))});
}

/** The run of a record with its main finding; undefined: it did not fail. */
export function failedRunIn(record: RunRecord, plan: Plan): FailedRun | undefined {
  const {seed, plant, verdict} = record;
  const finding = mainFinding(record);
  return verdict === 'violation' && finding !== undefined ? {plan, seed, plant, record, finding} : undefined;
}

type Changes = Pick<RunOptions, 'plant' | 'fixes'>;

/** Without the cause. */
export const without = ({plant, cure}: Diagnosis): Changes => {
  if (cure === undefined) return {plant};
  if (cure.kind === 'later-release') return {plant, fixes: cure.change === undefined ? [] : [cure.change]};
  return cure.kind === 'no-defect' ? {} : {plant, fixes: cure.ids};
};

/** With the cause alone, and what it needs: without all other known bugs. */
const withOnly = ({plant, cure}: Pick<Diagnosis, 'plant' | 'cure'>, releases: readonly string[]): Changes => {
  const ids = cure?.kind === 'fixes' ? [...cure.ids, ...cure.needs] : [];
  return {plant, fixes: fixableBugsIn(releases).filter((id) => !ids.includes(id))};
};

/** A run that passes lasts longer than one that fails, because clients must prove afterwards that the cluster works. */
const PATIENCE = 2;

/** Search, proof and variants need many of the same runs. */
const KNOWN_RUNS = new WeakMap<Plan, Map<string, Pick<RunRecord, 'findings'>>>();

/** What a run of the plan finds. Each run is made once. */
export function findingsOf(
  plan: Plan,
  options: Changes & Pick<RunOptions, 'seed' | 'untilEvent'>,
): Pick<RunRecord, 'findings'> {
  const {seed, plant, fixes = [], untilEvent} = options;
  const known = KNOWN_RUNS.get(plan) ?? new Map<string, Pick<RunRecord, 'findings'>>();
  KNOWN_RUNS.set(plan, known);
  const whole = [seed, plant, ...fixes].join();
  const part = `${whole} until ${untilEvent}`;
  const found = known.get(whole) ?? known.get(part);
  if (found !== undefined) return found;
  const {findings, statistics} = runPlan(plan, options).record;
  known.set(statistics.eventCount === untilEvent ? part : whole, {findings});
  return {findings};
}

/**
 * Does the run fail in the same way if its only bug is the cause of that failure, and not without it? Then it has the same cause. A run that only passes
 * without that cause proves less: see prove-cause.ts. One that fails in both ways has another reason, such as a step that cannot work.
 */
export const hasSameCause = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure !== undefined &&
  isExplainedBy(run, failure) &&
  (failure.cure.kind === 'no-defect' || failsWith(run, withOnly(failure, releasesOf(run.plan))));

/** Does the run fail in the same way with this change? A history is checked at the end, so only a run that stopped at its failure can be cut short. */
function failsWith(run: FailedRun, changes: Changes): boolean {
  const {plan, seed, record, finding} = run;
  const untilEvent = stopsAtFailure(run) && !isWrongData(finding) ? PATIENCE * record.statistics.eventCount : undefined;
  return findingLike(finding, findingsOf(plan, {seed, ...changes, untilEvent})) !== undefined;
}

/** True: no known bug is the cause. */
export const isNew = (run: FailedRun): boolean =>
  failsWith(run, withOnly({plant: run.plant, cure: undefined}, releasesOf(run.plan)));

/** Does the failure of the run disappear without that cause? */
export const isExplainedBy = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure !== undefined && !failsWith(run, without(failure));

/** Is that known bug alone enough for the failure? Its fix then does not help if a second bug has the same effect later in the run. */
export const isEnoughFor = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure?.kind === 'fixes' && failsWith(run, withOnly(failure, releasesOf(run.plan))) && !isNew(run);

/** Of a cause that consists of several bugs, one whose fix is enough for this run; undefined: there is none. */
export function singleCause(run: FailedRun, {plant, cure}: Diagnosis): Diagnosis | undefined {
  if (cure?.kind !== 'fixes' || cure.ids.length === 1) return undefined;
  return cure.ids
    .map((id): Diagnosis => ({plant, cure: {...cure, ids: [id], evidence: 'likely'}, certainty: 'possible'}))
    .find((one) => isExplainedBy(run, one));
}

/** Names the cause of a failed run by repeating it a dozen times or more. Without time the cause remains undecided. */
export async function findFailure(run: FailedRun, hasTime: () => boolean): Promise<Diagnosis> {
  const {plan, plant, finding} = run;
  if (plant !== undefined && !failsWith(run, {})) return {plant, cure: {kind: 'no-defect'}, certainty: 'proven'};
  try {
    const candidates = fixableBugsIn(releasesOf(plan));
    const found = await causeAmong(candidates, symptomOf(finding), repeatOf(run, hasTime), sameBeforeOf(run));
    if (found?.evidence === 'open') return {plant, cure: undefined, certainty: 'unknown', isUndecided: true};
    if (found === undefined) return {plant, cure: undefined, certainty: 'unknown'};
    const certainty = found.evidence === 'exact' ? 'proven' : 'possible';
    return {plant, cure: {kind: 'fixes', ...found, evidence: found.evidence}, certainty};
  } catch (error) {
    if (!(error instanceof TimeIsUp)) throw error;
    return {plant, cure: undefined, certainty: 'unknown', isUndecided: true};
  }
}

/** Variations have other seeds. Throws TimeIsUp. */
const repeatOf =
  (run: FailedRun, hasTime: () => boolean): Repeat =>
  async (fixes, variation) => {
    if (!hasTime()) throw new TimeIsUp();
    const seed = variation === 0 ? run.seed : variation;
    return failsWith({...run, seed}, {plant: run.plant, fixes}) ? symptomOf(run.finding) : undefined;
  };

/** False: the failure was found in the history after the run. */
const stopsAtFailure = ({record, finding}: FailedRun): boolean => finding.atEvent === record.statistics.eventCount;

/** Undefined: the failure was found in the history after the run, so there is no event to compare with. */
function sameBeforeOf(run: FailedRun): IsSameBefore | undefined {
  if (!stopsAtFailure(run)) return undefined;
  const {plan, seed, plant, record} = run;
  const before = {seed, plant, untilEvent: record.statistics.eventCount - 1};
  let digest: string | undefined;
  return async (fixes) => {
    digest ??= runPlan(plan, before).record.digest;
    return runPlan(plan, {...before, fixes}).record.digest === digest;
  };
}

/**
 * The failure, if its cause holds for many seeds; else as a new one. `known`: the runs that confirmed it. `run` is a small run that fails for the same
 * reason.
 */
export async function confirmFailure(
  failure: Diagnosis,
  run: FailedRun,
  hasTime: () => boolean,
): Promise<{readonly failure: Diagnosis; readonly known?: KnownCause}> {
  const {cure} = failure;
  if (cure?.kind !== 'fixes' || cure.evidence === 'exact') return {failure};
  const own = {candidates: fixableBugsIn(releasesOf(run.plan)), failure: symptomOf(run.finding)};
  try {
    const confirmed = await confirmCause(cure.ids, own, repeatOf(run, hasTime));
    return confirmed === undefined
      ? {failure: {...failure, cure: undefined, certainty: 'unknown'}}
      : {failure, known: confirmed};
  } catch (error) {
    if (!(error instanceof TimeIsUp)) throw error;
    return {failure};
  }
}

/** Is it about a user, or does an error of etcd speak of one? */
export const isAboutUsers = ({check, user, error = ''}: Finding): boolean =>
  user !== undefined || ['permission', 'login', 'auth-answers'].includes(check) || /\b(user|auth)\b/.test(error);

/** Did only members notice it? */
export const isHidden = (finding: Finding): boolean => severityOf(finding) === HIDDEN;

const SLOW_DISK_SEEDS = 20;

/** Runs changed plans, and recognizes the failure. */
export class FailureTrials {
  private readonly original: FailedRun;
  private readonly failure: Diagnosis | undefined;
  /** Plans with a symptom whose cause was checked: their other seeds need no second run. */
  private readonly checked = new Set<string>();
  private isSlowDiskSafe: boolean | undefined;

  /** Without `failure`, the cause is not known yet. It must then be checked with the original run later. */
  constructor(original: FailedRun, failure?: Diagnosis) {
    this.original = original;
    this.failure = failure;
  }

  /** The finding of a trial that stands for the original one. */
  findingIn(record: RunRecord): Finding | undefined {
    const {finding, plan} = this.original;
    // No experiment can show the cause of a new failure, so its signature must stay the same.
    if (this.isUnexplained) return record.findings.find((one) => signatureOf(one) === signatureOf(finding));
    const same = findingLike(finding, record);
    // One problem of an upgrade shows in several ways, and some of them need far fewer steps.
    if (same !== undefined || plan.steps.length === 0) return same;
    const other = mainFinding(record);
    return other !== undefined && !isHidden(other) && severityOf(other) <= severityOf(finding) ? other : undefined;
  }

  private get isUnexplained(): boolean {
    return this.failure !== undefined && this.failure.cure === undefined;
  }

  /** Runs the plan; returns the record if it fails for the same reason. */
  readonly repeat = (plan: Plan, seed: number, eventCountMax?: number): RunRecord | undefined => {
    const {original} = this;
    const {plant} = original;
    if (plan === original.plan && seed === original.seed) return original.record;
    // With too little time to recover, a cluster fails without any bug.
    if (this.isUnexplained && plan.livenessUs < original.plan.livenessUs) return undefined;
    if (plan.world.fsyncUsMin > original.plan.world.fsyncUsMin && !this.allowsSlowDisk(plan)) return undefined;
    const {record} = runPlan(plan, {seed, plant, untilEvent: eventCountMax});
    const finding = record.verdict === 'violation' ? this.findingIn(record) : undefined;
    if (finding === undefined || record.statistics.eventCount === eventCountMax) return undefined;
    const key = JSON.stringify([plan, symptomOf(finding)]);
    if (!this.checked.has(key) && !this.hasCause({plan, seed, plant, record, finding})) return undefined;
    this.checked.add(key);
    return record;
  };

  /** A slower disk can show another bug with the same symptom, which has no part in the original run. */
  private allowsSlowDisk(plan: Plan): boolean {
    const {failure, original} = this;
    if (failure?.cure === undefined) return false;
    const isOther = (seed: number) => findingLike(original.finding, findingsOf(plan, {seed, ...without(failure)}));
    this.isSlowDiskSafe ??= !Array.from({length: SLOW_DISK_SEEDS}, (_, at) => at + 1).some(isOther);
    return this.isSlowDiskSafe;
  }

  private hasCause(run: FailedRun): boolean {
    const {failure, original} = this;
    const isSame = symptomOf(run.finding) === symptomOf(original.finding);
    if (failure === undefined) return isSame || !isNew(run);
    return this.isUnexplained || (isSame ? isExplainedBy(run, failure) : hasSameCause(run, failure));
  }
}
