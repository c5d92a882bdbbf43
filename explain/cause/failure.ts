// explain/cause/failure.ts: why a run failed, as an experiment: the change that makes it pass. Known bugs and deliberate defects can be removed from a
// simulated release, and a later release can replace it; every other failure is recognized by its signature.

import type {BugAct} from '../../history/acts.ts';
import {checkNamed, rankOf} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isAlike, isWrongData, symptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Certainty} from '../../reports/story.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../../scenarios/plan.ts';
import {releasesOf} from '../../scenarios/plan.ts';
import type {RunOptions} from '../../scenarios/run-plan.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import type {Experiment, Observed} from '../repeat/experiments.ts';
import {expectExperiments, runExperiment} from '../repeat/experiments.ts';
import type {Move} from './other-release.ts';
import {movedPlan} from './other-release.ts';
import type {OwnCondition} from './own-condition.ts';
import type {IsSameBefore, Repeat} from './prove-cause.ts';
import {causeAmong} from './prove-cause.ts';
import {type Result, resultOf} from './reach.ts';
import {conditionAmong} from './verdict.ts';

/** A failed run of a plan. */
export interface FailedRun {
  readonly plan: Plan;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly record: RunRecord;
  /** What is explained. A run of an old release can have findings of several bugs. */
  readonly finding: Finding;
  /** A second finding of the same failure, which every smaller run must have too. */
  readonly kept?: Finding | undefined;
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
  /** See Cause, in reports/story.ts. */
  readonly doubt?: string | undefined;
  readonly alsoIn?: readonly string[] | undefined;
  readonly hiddenBy?: string | undefined;
}

/** Ends a search for a cause whose time is over. */
class TimeIsUp extends Error {}

/** The finding that users care about most: wrong data, then a cluster that does not serve them, then a broken rule between members. */
export function mainFinding({findings}: Pick<RunRecord, 'findings'>): Finding | undefined {
  return findings.filter(({kind}) => kind === 'violation').toSorted((a, b) => rankOf(a.check) - rankOf(b.check))[0];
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

/**
 * The run with what is explained: its first finding, which `run` prints. The rule between members that stopped it leads if there is one, because it is
 * nearer to the cause.
 */
export function withFirstFinding(run: FailedRun): FailedRun {
  const violations = run.record.findings.filter(({kind}) => kind === 'violation');
  const [first = run.finding] = violations;
  // That the keys differ says no more than the wrong data itself.
  const rule = violations.find((one) => isHidden(one) && one.atEvent !== undefined && one.rule !== 'keys-differ');
  return rule === undefined || isHidden(first) || !isWrongData(first)
    ? {...run, finding: first}
    : {...run, finding: rule, kept: first};
}

export type Changes = Pick<RunOptions, 'plant' | 'fixes'> & {readonly move?: Move | undefined};

/** Without the cause. */
export const without = ({plant, cure}: Diagnosis): Changes => {
  if (cure === undefined) return {plant};
  if (cure.kind === 'later-release')
    return cure.change === undefined
      ? {plant, move: {from: cure.from, to: cure.release}}
      : {plant, fixes: [cure.change]};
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
const KNOWN_RUNS = new WeakMap<Plan, Map<string, Result>>();

type Options = Changes & Pick<RunOptions, 'seed' | 'untilEvent'>;

const keyOf = ({seed, plant, move, fixes = []}: Options, untilEvent?: number): string =>
  [seed, plant, move?.from, move?.to, untilEvent, ...fixes].join();

const knownRun = (plan: Plan, options: Options): Result | undefined =>
  KNOWN_RUNS.get(plan)?.get(keyOf(options)) ?? KNOWN_RUNS.get(plan)?.get(keyOf(options, options.untilEvent));

/** A plan that the other release cannot run stays as it is, so it shows no cure. */
const experimentOf = (plan: Plan, {move, ...options}: Options): Experiment => ({
  plan: (move && movedPlan(plan, move)) ?? plan,
  ...options,
});

/** What a run of the plan finds. Each run is made once. */
export function findingsOf(plan: Plan, options: Options): Result {
  const found = knownRun(plan, options);
  if (found !== undefined) return found;
  const {record} = runExperiment(experimentOf(plan, options));
  const {statistics} = record;
  const result = resultOf(record);
  const known = KNOWN_RUNS.get(plan) ?? new Map<string, Result>();
  KNOWN_RUNS.set(plan, known);
  known.set(keyOf(options, statistics.eventCount === options.untilEvent ? options.untilEvent : undefined), result);
  return result;
}

/** A hint that findingsOf() is called for these runs next. */
export function expectRuns(plan: Plan, runs: readonly Options[]): void {
  expectExperiments(runs.filter((one) => knownRun(plan, one) === undefined).map((one) => experimentOf(plan, one)));
}

/** A record has no acts. */
const OBSERVED = new WeakMap<RunRecord, Observed>();

/** Did one of these bugs take its wrong branch in the run, for the thing that its failure is about? */
export function conditionIn(
  {plan, seed, plant, record, finding, kept}: FailedRun,
  ids: readonly string[],
): OwnCondition {
  const observed = OBSERVED.get(record) ?? runExperiment({plan, seed, plant});
  OBSERVED.set(record, observed);
  return conditionAmong(ids, kept === undefined ? [finding] : [finding, kept], observed);
}

/**
 * Does the run fail in the same way if its only bug is the cause of that failure, and not without it? Then it has the same cause. A run that only passes
 * without that cause proves less: see prove-cause.ts. One that fails in both ways has another reason, such as a step that cannot work.
 */
export const hasSameCause = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure !== undefined &&
  isExplainedBy(run, failure) &&
  (failure.cure.kind === 'no-defect' || failsWith(run, withOnly(failure, releasesOf(run.plan)))) &&
  mayHaveActed(run, failure);

/** What the run finds with this change. A history is checked at the end, so only a run that stopped at its failure can be cut short. */
export function findingsWith(run: FailedRun, changes: Changes): Pick<RunRecord, 'findings'> {
  const {plan, seed, record, finding} = run;
  const untilEvent = stopsAtFailure(run) && !isWrongData(finding) ? PATIENCE * record.statistics.eventCount : undefined;
  return findingsOf(plan, {seed, ...changes, untilEvent});
}

const failsWith = (run: FailedRun, changes: Changes): boolean =>
  findingLike(run.finding, findingsWith(run, changes)) !== undefined;

const passesWith = (run: FailedRun, changes: Changes): boolean =>
  !failsWith(run, changes) && !isBroken(findingsWith(run, changes));

/** True: no known bug is the cause. */
export const isNew = (run: FailedRun): boolean =>
  failsWith(run, withOnly({plant: run.plant, cure: undefined}, releasesOf(run.plan)));

/** Does the failure of the run disappear without that cause? */
export const isExplainedBy = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure !== undefined && passesWith(run, without(failure));

/** False: the cause is a known bug that did not act in this run, so its fix can only hide the failure. */
const mayHaveActed = (run: FailedRun, {cure}: Diagnosis): boolean =>
  cure?.kind !== 'fixes' || conditionIn(run, cure.ids).kind !== 'absent';

/** Is that known bug alone enough for the failure? Its fix then does not help if a second bug has the same effect later in the run. */
export const isEnoughFor = (run: FailedRun, failure: Diagnosis): boolean =>
  failure.cure?.kind === 'fixes' &&
  failsWith(run, withOnly(failure, releasesOf(run.plan))) &&
  !isNew(run) &&
  mayHaveActed(run, failure);

/** Of a cause that consists of several bugs, one whose fix is enough for this run; undefined: there is none. */
export function singleCause(run: FailedRun, {plant, cure}: Diagnosis): Diagnosis | undefined {
  if (cure?.kind !== 'fixes' || cure.ids.length === 1) return undefined;
  return cure.ids
    .map((id): Diagnosis => ({plant, cure: {...cure, ids: [id], evidence: 'likely'}, certainty: 'possible'}))
    .find((one) => isExplainedBy(run, one));
}

/** The known bugs that may have acted in the run. */
export const suspectsIn = (run: FailedRun): string[] =>
  fixableBugsIn(releasesOf(run.plan)).filter((id) => conditionIn(run, [id]).kind !== 'absent');

/** Names the cause of a failed run by repeating it a dozen times or more. Without time the cause remains undecided. */
export async function findFailure(run: FailedRun, hasTime: () => boolean): Promise<Diagnosis> {
  const {plant, finding} = run;
  if (plant !== undefined && passesWith(run, {})) return {plant, cure: {kind: 'no-defect'}, certainty: 'proven'};
  try {
    const found = await causeAmong(suspectsIn(run), symptomOf(finding), repeatOf(run, hasTime), sameBeforeOf(run));
    if (found?.evidence === 'open') return {plant, cure: undefined, certainty: 'unknown', isUndecided: true};
    if (found === undefined) return {plant, cure: undefined, certainty: 'unknown'};
    const condition = conditionIn(run, found.ids);
    const act = condition.kind === 'occurred' ? condition.act : undefined;
    const certainty = found.evidence === 'exact' && act !== undefined ? 'proven' : 'possible';
    return {plant, cure: {kind: 'fixes', ...found, evidence: found.evidence}, certainty, act};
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
    return passesWith({...run, seed}, {plant: run.plant, fixes}) ? undefined : symptomOf(run.finding);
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
    digest ??= runExperiment({plan, ...before}).record.digest;
    return runExperiment({plan, ...before, fixes}).record.digest === digest;
  };
}

/** Is it about a user, or does an error of etcd speak of one? */
export const isAboutUsers = ({check, user, error = ''}: Finding): boolean =>
  user !== undefined || checkNamed(check).topic === 'auth' || /\b(user|auth)\b/.test(error);

/** Did only members notice it? */
export const isHidden = (finding: Finding): boolean => checkNamed(finding.check).harm === 'hidden';
