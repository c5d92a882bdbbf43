// explain/explain-experiment.ts: shrinks an experiment that has failed, and tells its story.
import {must} from '../base/assert.ts';
import {Transcript} from '../cluster/control/members/transcript.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {allMovesOf, disturbs} from '../cluster/probes/experiments/experiment-schema.ts';
import {heldStacksOf} from '../cluster/probes/experiments/line-traps.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {RunSize} from '../reports/story/story.ts';
import {shrinkText} from '../reports/story/story-text.ts';
import type {Plan} from '../scenarios/plan/plan.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {type Diagnosis, type FailedRun, isHidden, mainFinding} from './cause/failure.ts';
import type {ExplainLimits, Explanation} from './explain.ts';
import {sameFailureIn, shrinkExperiment} from './shrink/shrink-experiment.ts';
import {causeOf} from './story/cause-of.ts';
import {storyOf} from './story/tell.ts';

/** Each run starts binaries, which its events do not show. */
const TRIALS_MAX = 70;

const COUNTED = 'Here revisions count from the first put of the experiment, which has revision 1.';

function sizeOf(plan: Plan, {members, statistics}: RunRecord): RunSize {
  const {opening, list} = must(plan.experiments, 'the plan has experiments');
  const moves = [...opening, ...list.flatMap(allMovesOf)];
  const calls = moves.flatMap((move) => (move.do === 'requests' ? move.calls : []));
  return {
    faults: moves.filter((move) => move.do === 'fault').length + list.filter(({hold}) => hold).length,
    steps: moves.filter((move) => move.do !== 'fault' && disturbs(move)).length,
    members: members.length,
    operations: statistics.operationCount,
    requests: calls.reduce((sum, call) => sum + (call.op === 'call' ? (call.times ?? 1) : 1), 0),
  };
}

/** Undefined: it does not fail a second time. */
export function explainExperiment(
  given: FailedRun,
  command: string,
  {budget, onProgress}: ExplainLimits,
): Explanation | undefined {
  const {seed, engine, plant} = given;
  const {record: original} = runPlan(given.plan, {engine, seed, plant});
  const first = mainFinding(original) ?? original.differences?.[0];
  if (first === undefined) return undefined;
  const {best, trials, isEarly} = shrinkExperiment(
    {...given, record: original, finding: first},
    {trialsMax: TRIALS_MAX, budget, isBinary: true, onProgress: (count) => onProgress?.(shrinkText(count, TRIALS_MAX))},
  );
  const [steps, transcript] = [new StepRecording(), new Transcript()];
  const {record} = runPlan(best.plan, {engine, seed, plant, steps, transcript});
  const finding = sameFailureIn(first, record);
  if (finding === undefined) return undefined;
  const failure: Diagnosis = {plant, cure: undefined, certainty: 'unknown'};
  const size = sizeOf(best.plan, record);
  const story = storyOf(
    {record, steps, finding},
    {
      cause: causeOf(failure),
      variants: [],
      harmsClients: !isHidden(finding),
      originalRun: original,
      needed: {flags: {}, steps: true},
      command,
      transcript,
      original: sizeOf(given.plan, original),
      small: {...size, trials, cpuSeconds: 0, isUnfinished: isEarly},
    },
  );
  const [stack] = heldStacksOf(record);
  const found = story.events.findLast(({isBad}) => isBad);
  const events = story.events.some((one) => one.stack !== undefined)
    ? story.events
    : story.events.map((one) => (one === found && stack !== undefined ? {...one, stack} : one));
  const hadHold = given.plan.experiments?.list.some(({hold}) => hold !== undefined) === true;
  const note = hadHold && stack === undefined ? [' It was found with a hold, but does not need one.'] : [];
  // The sentence of a broken guarantee names moves that may be removed now, and the finding says the rest.
  const comments = (given.plan.experiments?.list ?? []).flatMap(({unexpected}) =>
    unexpected?.rule === finding.rule ? [`${unexpected.what} ${unexpected.otherwise}`] : [],
  );
  const why = [...(comments.length === 0 ? story.why : [`${comments.join(' ')} ${COUNTED}`]), ...note];
  return {story: {...story, why, events}, failure, small: record};
}
