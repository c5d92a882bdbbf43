// explain/explain-experiment.ts: the story of an experiment that has failed. It is small already, and says why it fails.
import {must} from '../base/assert.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {disturbs} from '../cluster/experiments/experiment-schema.ts';
import {heldStacksOf} from '../cluster/experiments/line-traps.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {type Diagnosis, type FailedRun, isHidden, mainFinding} from './cause/failure.ts';
import type {Explanation} from './explain.ts';
import {causeOf} from './story/cause-of.ts';
import {listedMoves} from './story/listed-requests.ts';
import {storyOf} from './story/tell.ts';

/** Undefined: it does not fail a second time. */
export function explainExperiment({plan, seed, engine, plant}: FailedRun, command: string): Explanation | undefined {
  const experiments = must(plan.experiments, 'the plan has experiments');
  const steps = new StepRecording();
  const {record} = runPlan(plan, {engine, seed, plant, steps});
  const finding = mainFinding(record) ?? record.differences?.[0];
  if (finding === undefined) return undefined;
  const failure: Diagnosis = {plant, cure: undefined, certainty: 'unknown'};
  const moves = experiments.list.flatMap((one) => one.moves);
  const size = {
    faults: moves.filter((move) => move.do === 'fault').length + experiments.list.filter(({hold}) => hold).length,
    steps: moves.filter((move) => move.do !== 'fault' && disturbs(move)).length,
    members: record.members.length,
    operations: record.statistics.operationCount,
  };
  const story = storyOf(
    {record, steps, finding},
    {
      cause: causeOf(failure),
      variants: [],
      harmsClients: !isHidden(finding),
      originalRun: record,
      needed: {flags: {}, steps: true},
      command,
      original: size,
      small: {...size, trials: 1, cpuSeconds: 0},
    },
  );
  const comments = experiments.list.flatMap(({unexpected}) =>
    unexpected ? `${unexpected.what} ${unexpected.otherwise}` : [],
  );
  const [stack] = heldStacksOf(record);
  const found = story.events.findLast(({isBad}) => isBad);
  const events = story.events.some((one) => one.stack !== undefined)
    ? story.events
    : story.events.map((one) => (one === found && stack !== undefined ? {...one, stack} : one));
  const why = comments.length === 0 ? story.why : [comments.join(' ')];
  return {
    story: {...story, why, events, requests: listedMoves(experiments, true)},
    failure,
    small: record,
    sample: {runs: 1, failing: [0]},
  };
}
