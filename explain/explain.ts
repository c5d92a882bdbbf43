// explain/explain.ts: explains a failed run: its cause by experiment, a small run that fails for the same reason, what it does to clients,
// and what makes it pass. The result is one document, which all outputs print.

import {isDeepStrictEqual} from 'node:util';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {RunSize, Story} from '../reports/story.ts';
import {shrinkText} from '../reports/story-text.ts';
import type {Plan} from '../scenarios/plan.ts';
import {runPlan} from '../scenarios/run-plan.ts';
import {causeOf} from './cause-of.ts';
import type {Diagnosis, FailedRun} from './failure.ts';
import {
  confirmFailure,
  FailureTrials,
  findFailure,
  findingLike,
  hasSameCause,
  isEnoughFor,
  isExplainedBy,
  isHidden,
  isNew,
  singleCause,
  without,
} from './failure.ts';
import {findHarm, withMissedRead} from './harm.ts';
import {lostWriteIn} from './lost-write.ts';
import {neededFlags} from './needed-flags.ts';
import type {ShrinkLimits, ShrunkPlan} from './shrink-plan.ts';
import {MANY_OPERATIONS, shrinkPlan} from './shrink-plan.ts';
import {storyOf} from './tell.ts';
import {confirmingRuns, FAILING_MIN, untilFailure, variantsOf, WITHOUT_LEARNERS} from './variants.ts';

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

/** Shares of the CPU time. What one part does not use is left for the next. */
const FIRST_CUTS = 0.3;
const CAUSE = 0.6;
const HARM = 0.5;
const SHRINKING = 0.7;
const MISSED_READ = 0.8;
const PROOF = 0.95;

/** A run with so few events is repeated in about a tenth of a second. */
const CHEAP_EVENT_COUNT = 4_000;

/** The time of one explanation. */
interface Clock {
  readonly limits: ExplainLimits;
  /** Is less than this share of the time used? */
  readonly hasTime: (share: number) => boolean;
  readonly secondsUntil: (share: number) => number;
}

function clockOf(limits: ExplainLimits): Clock {
  const {cpuSeconds, cpuSecondsMax} = limits;
  const startedAt = cpuSeconds();
  const secondsUntil = (share: number) => cpuSecondsMax * share - (cpuSeconds() - startedAt);
  return {limits, secondsUntil, hasTime: (share) => secondsUntil(share) > 0};
}

/** Makes the run smaller until that share of the time is used. */
function shrunk(
  run: FailedRun,
  failure: Diagnosis | undefined,
  {limits, secondsUntil}: Clock,
  {
    share,
    tried = 0,
    isEnough,
  }: {readonly share: number; readonly tried?: number; readonly isEnough?: ShrinkLimits['isEnough']},
): (ShrunkPlan & FailedRun) | undefined {
  const trials = new FailureTrials(run, failure);
  const {trialsMax, cpuSeconds, onProgress} = limits;
  const small = shrinkPlan(run.plan, run.seed, trials.repeat, {
    // The first cuts must leave trials for the rest.
    trialsMax: failure === undefined ? Math.ceil(trialsMax * share) : trialsMax - tried,
    cpuSecondsMax: secondsUntil(share),
    cpuSeconds,
    isEnough,
    onProgress: (count, {plan, record}) => onProgress?.(shrinkText(tried + count, trialsMax, sizeOf(record, plan))),
  });
  const finding = small && trials.findingIn(small.record);
  return small && finding && {...run, ...small, finding};
}

/** Names the cause, and returns it with the run in which it was found: a smaller one costs less to repeat. Undefined: the run does not fail again. */
async function findCause(
  run: FailedRun,
  clock: Clock,
): Promise<{readonly failure: Diagnosis; readonly run: FailedRun; readonly trials: number} | undefined> {
  const hasTime = () => clock.hasTime(CAUSE);
  const {plant} = run;
  const defect: Diagnosis = {plant, cure: {kind: 'no-defect'}, certainty: 'proven'};
  const isDefect = plant !== undefined && isExplainedBy(run, defect);
  if (isDefect) return {failure: defect, run, trials: 1};
  if (isNew(run)) return {failure: {plant, cure: undefined, certainty: 'unknown'}, run, trials: 1};
  const small = shrunk(run, undefined, clock, {
    share: FIRST_CUTS,
    isEnough: ({statistics}) => statistics.eventCount < CHEAP_EVENT_COUNT,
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

/** Explains the run; `command` makes it again. Returns undefined if it does not fail a second time. */
export async function explainRun(
  run: FailedRun,
  {command, limits}: {readonly command: string; readonly limits: ExplainLimits},
): Promise<Explanation | undefined> {
  const {onProgress} = limits;
  const clock = clockOf(limits);
  onProgress?.('looking for the cause');
  const found = await findCause(run, clock);
  if (found === undefined) return undefined;
  onProgress?.('looking for what clients notice');
  const harmful = isHidden(found.run.finding)
    ? findHarm(found.run, run, found.failure, () => clock.hasTime(HARM))
    : found.run;
  const small = shrunk(harmful ?? found.run, found.failure, clock, {share: SHRINKING, tried: found.trials});
  if (small === undefined) return undefined;
  const shrinkSeconds = limits.cpuSecondsMax - clock.secondsUntil(1);
  const hasTime = () => clock.hasTime(MISSED_READ);
  const withRead = withMissedRead(small, found.failure, hasTime);
  // The read that misses a lost write can come after the finding.
  const isLost = lostWriteIn(withRead.record, withRead.finding) !== undefined;
  const shown = isLost ? withRead : untilFailure(withRead, found.failure, hasTime);
  onProgress?.('confirming the cause');
  const {failure: confirmed, known} = await confirmFailure(found.failure, shown, () => clock.hasTime(PROOF));
  const steps = new StepRecording();
  const {record} = runPlan(shown.plan, {seed: shown.seed, plant: confirmed.plant, steps});
  const finding = findingLike(shown.finding, record);
  if (finding === undefined) return undefined;
  onProgress?.('looking for what makes it pass');
  const flags = small.isEarly ? {} : neededFlags(shown, () => clock.hasTime(1));
  const tried = variantsOf(shown, confirmed, () => clock.hasTime(1));
  const variants = tried.length < 2 && known !== undefined ? confirmingRuns(known) : tried;
  const isProven =
    variants.some(({note, failed}) => note === 'the cause' && failed === 0) &&
    (variants[0]?.failed ?? 0) >= FAILING_MIN;
  const failure: Diagnosis = isProven ? {...confirmed, certainty: 'proven'} : confirmed;
  const story = storyOf(
    {record, steps, finding},
    {
      cause: causeOf(failure),
      variants,
      harmsClients: !isHidden(finding),
      originalRun: run.record,
      needed: {
        flags,
        steps: small.hasNeededSteps || variants.some(({change, failed}) => change === WITHOUT_LEARNERS && failed === 0),
      },
      command,
      original: sizeOf(run.record, run.plan),
      small: {
        ...sizeOf(record, shown.plan),
        trials: found.trials + small.trials,
        cpuSeconds: Math.round(shrinkSeconds),
        isUnfinished: small.isEarly && record.statistics.operationCount > MANY_OPERATIONS,
      },
    },
  );
  return {story, failure, small: record};
}

/** Members that steps add count, too. */
const sizeOf = ({statistics, members}: RunRecord, {faults, steps}: Plan): RunSize => ({
  faults: faults.length,
  steps: steps.length,
  members: members.length,
  operations: statistics.operationCount,
});
