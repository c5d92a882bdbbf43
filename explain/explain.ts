// explain/explain.ts: explains a failed run: its cause by experiment, a small run that fails for the same reason, what it does to clients,
// and what makes it pass. The result is one document, which all outputs print.

import {isDeepStrictEqual} from 'node:util';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {RunSize, Story} from '../reports/story.ts';
import {shrinkText} from '../reports/story-text.ts';
import type {Plan} from '../scenarios/plan.ts';
import {runPlan} from '../scenarios/run-plan.ts';
import type {Diagnosis, FailedRun} from './cause/failure.ts';
import {
  findFailure,
  findingLike,
  findingsWith,
  hasSameCause,
  isEnoughFor,
  isExplainedBy,
  isHidden,
  isNew,
  singleCause,
  suspectsIn,
  withFirstFinding,
  without,
} from './cause/failure.ts';
import {lastAnswer} from './cause/later-release.ts';
import {neededFlags} from './cause/needed-flags.ts';
import {proved, repeatableOf, sampleOf, untilFailure, variantsOf, WITHOUT_LEARNERS} from './cause/variants.ts';
import {REMAINS} from './cause/verdict.ts';
import {costOf, workSeconds} from './repeat/experiments.ts';
import type {ShrinkLimits} from './shrink/best-plan.ts';
import type {Demands} from './shrink/failure-trials.ts';
import {FailureTrials, isRegressionTest, sameFinding} from './shrink/failure-trials.ts';
import {findHarm, withLaterHarm, withMissedRead} from './shrink/harm.ts';
import type {ShrunkPlan} from './shrink/shrink-plan.ts';
import {MANY_OPERATIONS, shrinkPlan} from './shrink/shrink-plan.ts';
import {causeOf} from './story/cause-of.ts';
import {lostWriteIn} from './story/lost-write.ts';
import {withSecondFinding} from './story/second-finding.ts';
import {storyOf} from './story/tell.ts';

export interface ExplainLimits {
  /** Runs of the shrinker, and CPU time for everything. */
  readonly trialsMax: number;
  readonly cpuSecondsMax: number;
  /** CPU time that this process has used until now. */
  readonly cpuSeconds: () => number;
  readonly onProgress?: ((text: string) => void) | undefined;
}

export interface Explanation {
  readonly story: Story;
  readonly failure: Diagnosis;
  /** The small run; replaying it shows the failure. */
  readonly small: RunRecord;
}

/** Shares of the time. What one part does not use is left for the next. */
const FIRST_CUTS = 0.15;
const CAUSE = 0.55;
const HARM = 0.45;
const SHRINKING = 0.5;
const MISSED_READ = 0.7;
const SAMPLE = 0.8;
const PROOF = 0.95;

/** A run with so few events is repeated in about a fifth of a second. */
const CHEAP_EVENT_COUNT = 8_000;

/** The time of one explanation. It counts work, so that every machine gives the same answer; the CPU time counts only where it is more. */
interface Clock {
  readonly limits: ExplainLimits;
  readonly seconds: () => number;
  /** Is less than this share of the time used? */
  readonly until: (share: number) => () => boolean;
  /** Runs that cost no time again; see Demands. */
  readonly made: Demands['made'];
}

function clockOf(limits: ExplainLimits): Clock {
  const {cpuSeconds, cpuSecondsMax} = limits;
  const [cpuBefore, workBefore] = [cpuSeconds(), workSeconds()];
  const seconds = () => Math.max(cpuSeconds() - cpuBefore, workSeconds() - workBefore);
  return {limits, seconds, made: new Map(), until: (share) => () => seconds() < cpuSecondsMax * share};
}

/** `trials`: of all searches for it. */
type Small = FailedRun & Pick<ShrunkPlan, 'trials' | 'isEarly' | 'hasNeededSteps'>;

interface Shrinking extends Demands {
  readonly share: number;
  readonly tried?: number;
  readonly isEnough?: ShrinkLimits['isEnough'];
}

/** Makes the run smaller until that share of the time is used. */
function shrunk(
  run: FailedRun,
  failure: Diagnosis | undefined,
  {limits, seconds, made}: Clock,
  given: Shrinking,
): Small | undefined {
  const {share, tried = 0, isEnough} = given;
  const trials = new FailureTrials(run, failure, {...given, made});
  const {trialsMax, onProgress} = limits;
  const small = shrinkPlan(run.plan, run.seed, trials.failsAlike, {
    // The first cuts must leave trials for the rest.
    trialsMax: failure === undefined ? Math.ceil(trialsMax * share) : trialsMax - tried,
    cpuSecondsMax: limits.cpuSecondsMax * share - seconds(),
    cpuSeconds: seconds,
    isEnough,
    expect: trials.expect,
    hasCause: trials.hasCause,
    onProgress: (count, {plan, record}) => onProgress?.(shrinkText(tried + count, trialsMax, sizeOf(record, plan))),
  });
  const found = small && trials.failedRun(small.plan, small.record);
  return small && found && {...small, ...found, trials: tried + small.trials};
}

/** Names the cause, and returns it with the run in which it was found: a smaller one costs less to repeat. Undefined: the run does not fail again. */
async function findCause(
  run: FailedRun,
  clock: Clock,
): Promise<{readonly failure: Diagnosis; readonly run: FailedRun; readonly trials: number} | undefined> {
  const hasTime = clock.until(CAUSE);
  const {plant} = run;
  const defect: Diagnosis = {plant, cure: {kind: 'no-defect'}, certainty: 'proven'};
  const isDefect = plant !== undefined && isExplainedBy(run, defect);
  if (isDefect) return {failure: defect, run, trials: 1};
  if (isNew(run)) return {failure: {plant, cure: undefined, certainty: 'unknown'}, run, trials: 1};
  // One suspect needs few runs.
  const only = suspectsIn(run).length === 1 ? await findFailure(run, hasTime) : undefined;
  if (only?.cure !== undefined) return {failure: only, run, trials: 1};
  const small = shrunk(run, undefined, clock, {
    share: FIRST_CUTS,
    isEnough: (record) => costOf(record) < CHEAP_EVENT_COUNT,
  });
  if (small === undefined) return undefined;
  const {trials} = small;
  const failure = await findFailure(small, hasTime);
  const single = singleCause(run, failure);
  if (single !== undefined) return {failure: single, run, trials};
  if (hasSameCause(run, failure) || isEnoughFor(run, failure)) return {failure, run: small, trials};
  // Another bug can have the same effect in a smaller run, and its fix can make the original one pass by chance.
  const own = await findFailure(run, hasTime);
  const isOther = own.cure !== undefined && !isDeepStrictEqual(without(own), without(failure));
  return isOther || !isExplainedBy(run, failure) ? {failure: own, run, trials} : {failure, run: small, trials};
}

/** The story of a known cause is that of the harm; without a cause, the broken rule says most. */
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
  return findingLike(kept, findingsWith({...run, finding: kept}, without(failure))) === undefined
    ? run
    : {...run, kept: undefined};
}

/** The small case of a run whose cause was searched. */
function smallCase(run: FailedRun, failure: Diagnosis, tried: number, clock: Clock): Small | undefined {
  const small = shrunk(run, failure, clock, {share: SHRINKING, tried});
  if (small === undefined) return undefined;
  const hasTime = clock.until(MISSED_READ);
  const withRead = withMissedRead(small, failure, hasTime);
  // The read that misses a lost write can come after the finding.
  const isLost = lostWriteIn(withRead.record, withRead.finding) !== undefined;
  return {...small, ...(isLost ? withRead : untilFailure(withRead, failure, hasTime))};
}

/** The verdict about the cause. Before it is `unknown`, later releases are tried. */
async function verdictAbout(small: FailedRun, suspected: Diagnosis, clock: Clock): Promise<Diagnosis> {
  const hasTime = clock.until(PROOF);
  const sample = sampleOf(small, clock.until(SAMPLE));
  const failure = proved(small, suspected, sample, hasTime);
  // The fix of a known bug can help in most runs, although it is not the one that the failure needs.
  const isPartial = failure.doubt === REMAINS;
  if (failure.cure !== undefined && !isPartial) return failure;
  clock.limits.onProgress?.('trying later releases');
  const found = {plant: small.plant, ...(await lastAnswer(repeatableOf(small), sample, hasTime))};
  const answer = proved(small, found, sample, clock.until(1));
  if (isPartial) return answer.certainty === 'proven' ? answer : failure;
  return answer.cure === undefined && failure.isUndecided === true && !isNew(small) ? failure : answer;
}

/** Trials for a small case that must be changed again. */
const REPAIR_TRIALS = 80;

/** The small case as it is shown: one that passes on a fixed release, or one with the harm of an unknown cause. */
function finished(small: Small, failure: Diagnosis, clock: Clock): Small {
  const hasTime = clock.until(PROOF);
  if (failure.cure === undefined || failure.cure.kind === 'later-release') {
    const isHarmless = isHidden(small.finding) && small.kept === undefined;
    const harmful = isHarmless ? withLaterHarm(small, hasTime) : small;
    if (failure.cure === undefined || isRegressionTest(harmful, failure)) return {...small, ...harmful};
  }
  if (!hasTime() || isRegressionTest(small, failure)) return small;
  const limits = {...clock.limits, trialsMax: small.trials + REPAIR_TRIALS};
  const isEnough = (best: RunRecord): boolean => best !== small.record;
  const clean = shrunk(
    small,
    failure,
    {...clock, limits},
    {share: PROOF, tried: small.trials, mustPass: true, isEnough},
  );
  return clean === undefined || clean.record === small.record
    ? small
    : {...clean, isEarly: small.isEarly, hasNeededSteps: small.hasNeededSteps};
}

/** Explains the run in the calling thread; `command` makes it again. Returns undefined if it does not fail a second time. */
export async function explainRun(
  given: FailedRun,
  {command, limits}: {readonly command: string; readonly limits: ExplainLimits},
): Promise<Explanation | undefined> {
  const clock = clockOf(limits);
  const {onProgress} = limits;
  const run = withFirstFinding(given);
  onProgress?.('looking for the cause');
  const found = await findCause(run, clock);
  if (found === undefined) return undefined;
  onProgress?.('looking for what clients notice');
  const caused = withLeading(withOneCause(found.run, found.failure), found.failure);
  const seeksHarm = isHidden(caused.finding) && found.failure.cure !== undefined;
  const harmful = seeksHarm ? findHarm(caused, run, found.failure, clock.until(HARM)) : undefined;
  let small = smallCase(harmful ?? caused, found.failure, found.trials, clock);
  if (small === undefined) return undefined;
  const shrinkSeconds = clock.seconds();
  onProgress?.('confirming the cause');
  let failure = await verdictAbout(small, found.failure, clock);
  if (failure.cure === undefined) small = {...small, ...withLeading(small, failure)};
  onProgress?.('looking for what makes it pass');
  const shown = finished(small, failure, clock);
  const hasTime = clock.until(1);
  // The table and the verdict must be about the same runs.
  if (shown.plan !== small.plan && failure.cure !== undefined) failure = await verdictAbout(shown, failure, clock);
  const steps = new StepRecording();
  const {record} = runPlan(shown.plan, {seed: shown.seed, plant: failure.plant, steps});
  const finding = sameFinding(shown.finding, record);
  if (finding === undefined) return undefined;
  const flags = shown.isEarly ? {} : neededFlags(shown, hasTime);
  // Until its first finding, a run that continues is the same as one that stops.
  const varied = failure.cure === undefined ? small : shown;
  const variants = variantsOf(varied, failure, sampleOf(varied, clock.until(1)), hasTime);
  onProgress?.('writing the story');
  const story = storyOf(
    {record, steps, finding},
    {
      cause: causeOf(failure),
      variants,
      harmsClients: !isHidden(finding) || (shown.kept !== undefined && !isHidden(shown.kept)),
      originalRun: run.record,
      needed: {
        flags,
        steps: shown.hasNeededSteps || variants.some(({change, failed}) => change === WITHOUT_LEARNERS && failed === 0),
      },
      command,
      original: sizeOf(run.record, run.plan),
      small: {
        ...sizeOf(record, shown.plan),
        trials: shown.trials,
        cpuSeconds: Math.round(shrinkSeconds),
        isUnfinished: shown.isEarly && record.statistics.operationCount > MANY_OPERATIONS,
      },
    },
  );
  return {story: withSecondFinding(story, finding, shown.kept), failure, small: record};
}

/** Members that steps add count, too. */
const sizeOf = ({statistics, members}: RunRecord, {faults, steps}: Plan): RunSize => ({
  faults: faults.length,
  steps: steps.length,
  members: members.length,
  operations: statistics.operationCount,
});
