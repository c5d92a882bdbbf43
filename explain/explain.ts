// explain/explain.ts: explains a failed run: its cause by experiment, a small run that fails for the same reason, what it does to clients,
// and what makes it pass. The result is one document, which all outputs print.

import {isDeepStrictEqual} from 'node:util';
import {Transcript} from '../cluster/control/members/transcript.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {isRaceOfProgram} from '../history/findings/data-race.ts';
import {isIndependent, isSeenThrough} from '../history/findings/independent.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {Story} from '../reports/story/story.ts';
import {shrinkText} from '../reports/story/story-text.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {diagnose, findSuspect, suspectedDefect} from './cause/diagnose.ts';
import type {Diagnosis, FailedRun} from './cause/failure.ts';
import {findingLike, isHidden, withFirstFinding} from './cause/failure.ts';
import {passingVariations} from './cause/nearest-variations.ts';
import {neededFlags} from './cause/needed-flags.ts';
import type {Needed} from './cause/needs.ts';
import {
  findingsSoon,
  hasSameCause,
  isEnoughFor,
  isExplainedBy,
  isNew,
  planRepeatable,
  RATE_SEED_COUNT,
  rateOf,
} from './cause/plan-runs.ts';
import type {Sample} from './cause/proof.ts';
import {without} from './cause/repeatable.ts';
import {candidatesIn} from './cause/suspects.ts';
import {planVariants, variantsOf, WITHOUT_LEARNERS} from './cause/variants.ts';
import {failureOfMember} from './cause/whose-bug.ts';
import {Budget, costOf, EVENTS_PER_SECOND, RATE_EVENTS} from './repeat/budget.ts';
import {passesOnModel} from './repeat/experiments.ts';
import {loggingTo, type MemberLogs} from './repeat/member-logs.ts';
import {observationOf} from './repeat/observed-run.ts';
import type {ShrinkLimits} from './shrink/best-plan.ts';
import type {Demands} from './shrink/failure-trials.ts';
import {FailureTrials, isRegressionTest, sameFinding} from './shrink/failure-trials.ts';
import {findHarm, withLaterHarm, withMissedRead} from './shrink/harm.ts';
import {isLarger, sizeOf} from './shrink/run-size.ts';
import type {ShrunkPlan} from './shrink/shrink-plan.ts';
import {shrinkPlan} from './shrink/shrink-plan.ts';
import {untilFailure} from './shrink/until-failure.ts';
import {causeOf} from './story/cause-of.ts';
import {conditionKindsIn} from './story/conditions.ts';
import {failedRpcOf} from './story/lead.ts';
import {lostWriteIn} from './story/lost-write.ts';
import {withSecondFinding} from './story/second-finding.ts';
import {storyOf} from './story/tell.ts';

export interface ExplainLimits {
  /** Runs of the shrinker. */
  readonly trialsMax: number;
  /** For all runs together. */
  readonly budget: Budget;
  readonly onProgress?: ((text: string) => void) | undefined;
  /** What reducedRun() has found for the run. The shrinker continues from there. */
  readonly reduced?: Pick<FailedRun, 'plan' | 'seed'> | undefined;
  /** The run has passed without its client or proxy. Default: its record blames that program. */
  readonly needsIntermediary?: boolean | undefined;
}

export interface Explanation {
  readonly story: Story;
  readonly failure: Diagnosis;
  /** The small run; replaying it shows the failure. */
  readonly small: RunRecord;
  /** Of its members, if they are binaries. */
  readonly logs?: MemberLogs;
  /** Absent: no other seeds were tried. */
  readonly rate?: RunRecord['rate'];
}

/** Each phase ends when this share of the budget is used, so what one phase does not need is left for the next. */
const FIRST_CUTS = 0.15;
const CAUSE = 0.55;
const HARM = 0.45;
const SHRINKING = 0.5;
const MISSED_READ = 0.7;
const REPAIR = 0.95;
/** Listed requests can need repetitions. What the shrinker uses beyond SHRINKING is added to the budget. */
const SHRINKING_OF_LISTED = 1.25;
/** Binaries need no runs for a proof. */
const SHRINKING_OF_BINARIES = 0.85;
const MISSED_READ_OF_BINARIES = 0.9;

/** If fewer seeds fail, a variation can pass by chance. */
const FIRM_RATE = 0.9;

/** A run with so few events is repeated in about a fifth of a second. */
const CHEAP_EVENT_COUNT = 8_000;

/** What the phases of one explanation share. */
interface Search extends ExplainLimits {
  readonly made: Demands['made'];
}

/** `trials`: of all searches for it. */
type Small = FailedRun & Pick<ShrunkPlan, 'trials' | 'isEarly' | 'hasNeededSteps'> & Pick<Needed, 'failedUnder'>;

interface Shrinking extends Demands {
  readonly share: number;
  readonly tried?: number;
  readonly isEnough?: ShrinkLimits['isEnough'];
}

/** Makes the run smaller until that share of the budget is used. */
function shrunk(run: FailedRun, failure: Diagnosis | undefined, search: Search, given: Shrinking): Small | undefined {
  const {trialsMax, budget, onProgress, made} = search;
  const {share, tried = 0, isEnough} = given;
  const trials = new FailureTrials(run, failure, {...given, made});
  const small = shrinkPlan(run.plan, run.seed, trials.failsAlike, {
    // The first cuts must leave trials for the rest.
    trialsMax: failure === undefined ? Math.ceil(trialsMax * share) : trialsMax - tried,
    budget: budget.until(share),
    isEnough,
    isBinary: run.engine.program === 'binary',
    hasCause: trials.hasCause,
    observe: (record) => observationOf(record, record === run.record),
    isRight: passesOnModel,
    onProgress: (count, {plan, record}) => onProgress?.(shrinkText(tried + count, trialsMax, sizeOf(record, plan))),
  });
  const found = small && trials.failedRun(small.plan, small.record);
  return small && found && {...small, ...found, trials: tried + small.trials, failedUnder: trials.failedUnder};
}

const listsRequests = ({plan}: FailedRun): boolean => (plan.requests ?? []).length > 0;

/** The runs of the shrinker for one failure. Binaries and listed requests confirm each change with further seeds. */
export const trialsMaxOf = (run: FailedRun): number =>
  run.engine.program === 'model' && !listsRequests(run) ? 300 : 600;

/** A run of binaries with so few events takes about a second. */
const CHEAP_ON_BINARIES = 12_000;

/**
 * A cheaper run of binaries with the same signature, without a search for the cause. It is not the smallest one, which
 * often fails with fewer seeds. Undefined: the run does not fail again.
 */
export function reducedRun(run: FailedRun, budget: Budget): FailedRun | undefined {
  const isEnough = (record: RunRecord): boolean => record !== run.record && costOf(record) < CHEAP_ON_BINARIES;
  const search = {trialsMax: trialsMaxOf(run), budget, made: undefined};
  return shrunk(run, {cure: undefined, certainty: 'unknown'}, search, {share: 1, isEnough});
}

interface Suspected {
  readonly failure: Diagnosis;
  /** The original run, or a smaller one that has the same cause. */
  readonly run: FailedRun;
  readonly trials: number;
}

/**
 * The suspect that guides the shrinker. If there are several candidates, the run is first cut down a little, because
 * a smaller run costs less to repeat. Undefined: the run does not fail again.
 */
async function suspectFor(run: FailedRun, search: Search): Promise<Suspected | undefined> {
  const budget = search.budget.until(CAUSE);
  const original = planRepeatable(run);
  const defect = await suspectedDefect(original);
  if (defect !== undefined) return {failure: defect, run, trials: 1};
  // A binary has no bug that could be switched off, so that run would only repeat the failed one.
  if (original.bugs.length === 0 || isNew(run))
    return {failure: {plant: run.plant, cure: undefined, certainty: 'unknown'}, run, trials: 1};
  const only = candidatesIn(original).length === 1 ? await findSuspect(original, budget) : undefined;
  if (only?.cure !== undefined) return {failure: only, run, trials: 1};
  const small = shrunk(run, undefined, search, {
    share: FIRST_CUTS,
    isEnough: (record) => costOf(record) < CHEAP_EVENT_COUNT,
  });
  if (small === undefined) return undefined;
  const {trials} = small;
  const failure = await findSuspect(planRepeatable(small), budget);
  const single = singleCause(run, failure);
  if (single !== undefined) return {failure: single, run, trials};
  if (hasSameCause(run, failure) || isEnoughFor(run, failure)) return {failure, run: small, trials};
  // Another bug can have the same effect in a smaller run, and its fix can make the original one pass by chance.
  const own = await findSuspect(original, budget);
  const isOther = own.cure !== undefined && !isDeepStrictEqual(without(own.cure), without(failure.cure));
  return isOther || !isExplainedBy(run, failure) ? {failure: own, run, trials} : {failure, run: small, trials};
}

/** If a smaller run needs the fixes of several bugs: the one whose fix is enough for this run, if there is one. */
function singleCause(run: FailedRun, {plant, cure}: Diagnosis): Diagnosis | undefined {
  if (cure?.kind !== 'fixes' || cure.ids.length === 1) return undefined;
  return cure.ids
    .map((id): Diagnosis => ({plant, cure: {...cure, ids: [id], evidence: 'likely'}, certainty: 'possible'}))
    .find((one) => isExplainedBy(run, one));
}

/**
 * Chooses which of two findings the story is about. If the cause is known, the reader wants to see how it harms a
 * client. If it is not, the broken rule of raft leads, because it is the best hint at where the bug is.
 */
function withLeading(run: FailedRun, {cure}: Diagnosis): FailedRun {
  const {finding, kept} = run;
  if (kept === undefined || isHidden(kept) === isHidden(finding)) return run;
  return isHidden(finding) === (cure === undefined) ? run : {...run, finding: kept, kept: finding};
}

/** A second finding that remains without the cause belongs to another bug. */
function withOneCause(run: FailedRun, failure: Diagnosis): FailedRun {
  const {finding, kept} = run;
  if (kept === undefined || failure.cure === undefined) return run;
  // The wrong data is the first finding. The rule that stopped the run was only needed to find the cause.
  if (isHidden(finding) && run.record.findings[0] === kept) return {...run, finding: kept, kept: undefined};
  return findingLike(kept, findingsSoon({...run, finding: kept}, without(failure.cure))) === undefined
    ? run
    : {...run, kept: undefined};
}

/** The small case of a run whose cause was searched, and the budget for the rest of its explanation. */
async function smallCase(
  run: FailedRun,
  failure: Diagnosis,
  tried: number,
  search: Search,
): Promise<{readonly small: Small; readonly rest: Budget} | undefined> {
  const isModel = run.engine.program === 'model';
  const ofModel = listsRequests(run) ? SHRINKING_OF_LISTED : SHRINKING;
  const small = shrunk(run, failure, search, {share: isModel ? ofModel : SHRINKING_OF_BINARIES, tried});
  if (small === undefined) return undefined;
  const rest = isModel && listsRequests(run) ? search.budget.withRefund(search.budget.used, SHRINKING) : search.budget;
  const budget = rest.until(isModel ? MISSED_READ : MISSED_READ_OF_BINARIES);
  const withRead = withMissedRead(small, failure, budget);
  // The read that misses a lost write can come after the finding.
  const isLost = lostWriteIn(withRead.record, withRead.finding) !== undefined;
  return {small: {...small, ...(isLost ? withRead : await untilFailure(withRead, failure, budget))}, rest};
}

/** Trials for a small case that must be changed again. */
const REPAIR_TRIALS = 80;

/** The small case as it is shown: one that passes on a fixed release, or one with the harm of an unknown cause. */
function finished(small: Small, failure: Diagnosis, search: Search): Small {
  const budget = search.budget.until(REPAIR);
  if (failure.cure === undefined || failure.cure.kind === 'later-release') {
    // An independent finding has not ended the run, so its harm would have shown already.
    const isHarmless = isHidden(small.finding) && !isIndependent(small.finding) && small.kept === undefined;
    const harmful = isHarmless && small.plan.repeat === undefined ? withLaterHarm(small, budget) : small;
    if (failure.cure === undefined || isRegressionTest(harmful, failure)) return {...small, ...harmful};
  }
  if (budget.isSpent || isRegressionTest(small, failure)) return small;
  const isEnough = (best: RunRecord): boolean => best !== small.record;
  const clean = shrunk(
    small,
    failure,
    {...search, trialsMax: small.trials + REPAIR_TRIALS},
    {share: REPAIR, tried: small.trials, mustPass: true, isEnough},
  );
  return clean === undefined || clean.record === small.record
    ? small
    : {...clean, isEarly: small.isEarly, hasNeededSteps: small.hasNeededSteps};
}

interface Confirmed {
  /** The run that the story tells. */
  readonly shown: Small;
  readonly failure: Diagnosis;
  readonly variants: Story['variants'];
  readonly sample: Sample;
}

/** Tests the suspect with the small case, and finishes that case for the cause that is found. */
async function confirmed(small: Small, suspect: Diagnosis, search: Search): Promise<Confirmed> {
  const {budget, onProgress} = search;
  onProgress?.('confirming the cause');
  let tested = small;
  let verdict = await diagnose(planRepeatable(small), budget, suspect);
  onProgress?.('looking for what makes it pass');
  const hasCause = verdict.diagnosis.cure !== undefined;
  let shown = finished(
    hasCause ? small : {...small, ...withLeading(small, verdict.diagnosis)},
    verdict.diagnosis,
    search,
  );
  if (hasCause && shown.plan !== small.plan) {
    // The verdict must be about the run that is shown. A finished case is not worth the loss of the proof.
    const again = await diagnose(planRepeatable(shown), budget, verdict.diagnosis);
    if (again.diagnosis.certainty !== 'proven' && verdict.diagnosis.certainty === 'proven') shown = small;
    else {
      tested = shown;
      verdict = again;
    }
  }
  const variants = variantsOf(verdict, await planVariants(tested, verdict.sample, budget));
  return {shown, failure: verdict.diagnosis, variants, sample: verdict.sample};
}

/** Explains the run in the calling thread; `command` makes it again. Returns undefined if it does not fail a second time. */
export async function explainRun(
  given: FailedRun,
  {command, limits}: {readonly command: string; readonly limits: ExplainLimits},
): Promise<Explanation | undefined> {
  const first: Search = {...limits, made: new Map()};
  const {onProgress} = limits;
  // The caller may have used the budget already, which is no cost of this explanation.
  const usedBefore = limits.budget.used;
  const run = withFirstFinding(given);
  onProgress?.('looking for the cause');
  const start = startOf(run, limits);
  // A campaign has made these long runs already. The small run is tried without its intermediary in any case.
  const {needsIntermediary = given.record.blamed?.program !== undefined} = limits;
  const ofMember = needsIntermediary ? undefined : failureOfMember(start, limits.budget.until(FIRST_CUTS));
  const found = await suspectFor(ofMember ?? start, first);
  if (found === undefined) return undefined;
  // A few experiments with a long run can cost the shrinker its whole share, and only a shrunk run is cheap to prove.
  const usedForSuspect = limits.budget.used - usedBefore;
  const budget = limits.budget.withRefund(usedForSuspect, FIRST_CUTS);
  const search: Search = {...first, budget};
  onProgress?.('looking for what clients notice');
  const caused = withLeading(withOneCause(found.run, found.failure), found.failure);
  const seeksHarm = isHidden(caused.finding) && found.failure.cure !== undefined;
  const harmful = seeksHarm ? findHarm(caused, run, found.failure, budget.until(HARM)) : undefined;
  const made = await smallCase(harmful ?? caused, found.failure, found.trials, search);
  if (made === undefined) return undefined;
  const {rest} = made;
  // The run in sequence, or with its harm, can begin larger than the original, and stay so if the budget ends.
  const isWorse = listsRequests(run) && isLarger(made.small, run);
  const best = isWorse ? {...made.small, ...caused, hasNeededSteps: false, isEarly: true} : made.small;
  // A race in a member can pass with the few seeds that the whole run was worth.
  const small = {...best, ...failureOfMember(best, new Budget(RATE_EVENTS), RATE_SEED_COUNT / 2)};
  const shrinkEvents = limits.budget.used - usedBefore;
  const {shown, failure, variants, sample} = await confirmed(small, found.failure, {...search, budget: rest});
  const {record, steps, transcript, logs} = lastRun(shown, failure);
  const finding = sameFinding(shown.finding, record);
  if (finding === undefined) return undefined;
  const rate = rateOf(shown, Math.max(sample.runs - 1, RATE_SEED_COUNT), new Budget(RATE_EVENTS));
  const flags = shown.isEarly ? {} : neededFlags(shown, rest);
  const call = {transcript, rpc: failedRpcOf({record, steps, finding}, transcript)};
  const isFirm = !shown.isEarly && rate.runCount > 0 && rate.failedCount >= FIRM_RATE * rate.runCount;
  const variations = isFirm ? passingVariations({...shown, record, finding}, call, rest) : undefined;
  onProgress?.('writing the story');
  const story = storyOf(
    {record, steps, finding},
    {
      cause: causeOf(failure),
      variants,
      variations,
      harmsClients: !isHidden(finding) || (shown.kept !== undefined && !isHidden(shown.kept)),
      originalRun: run.record,
      needed: {
        flags,
        failedUnder: [conditionKindsIn(run.record.timeline), ...(small.failedUnder ?? [])],
        steps: shown.hasNeededSteps || variants.some(({change, failed}) => change === WITHOUT_LEARNERS && failed === 0),
      },
      command,
      transcript: finding.check === 'program' || isRaceOfProgram(finding, record) ? undefined : transcript,
      original: sizeOf(run.record, run.plan),
      small: {
        ...sizeOf(record, shown.plan),
        trials: shown.trials,
        cpuSeconds: Math.round(shrinkEvents / EVENTS_PER_SECOND),
        isUnfinished: shown.isEarly,
      },
    },
  );
  const isOfMember = isSeenThrough(run.finding) && !isSeenThrough(finding);
  return {
    story: withSecondFinding(story, finding, shown.kept),
    failure: isOfMember ? {...failure, isOfMember} : failure,
    small: record,
    logs,
    rate,
  };
}

/** The run that is shown, with all that its story needs. */
function lastRun({plan, engine, seed}: FailedRun, {plant}: Diagnosis) {
  const [steps, transcript] = [new StepRecording(), new Transcript()];
  const logs: MemberLogs = new Map();
  const log = engine.program === 'binary' && {log: loggingTo(logs)};
  return {record: runPlan(plan, {engine, seed, plant, steps, transcript, ...log}).record, steps, transcript, logs};
}

function startOf(run: FailedRun, {reduced}: ExplainLimits): FailedRun {
  if (reduced === undefined) return run;
  const trials = new FailureTrials(run);
  const record = trials.failsAlike(reduced.plan, reduced.seed);
  return (record && trials.failedRun(reduced.plan, record)) ?? run;
}
