// explain/story/case-story.ts: explains the failed run of a case. Its small case file is made by explain/shrink/small-case.ts.

import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {CasePlan} from '../../library/journal/record.ts';
import {isServedPlan, readCasePlan} from '../../library/journal/record.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {operatorSteps} from '../../reports/run/operator-steps.ts';
import type {Cause, RunSize, Story} from '../../reports/story/story.ts';
import {mainFinding} from '../cause/failure.ts';
import type {Verdict} from '../cause/proof.ts';
import {variantsOf} from '../cause/variants.ts';
import {transcriptOf} from '../script/transcript-of.ts';
import {causeOf} from './cause-of.ts';
import {storyOf} from './tell.ts';

export interface CaseToExplain {
  /** The run that the user made. */
  readonly original: RunRecord;
  /** A smaller run that fails in the same way, or the original one if there is none. */
  readonly small: RunRecord;
  /** Undefined: no cause was searched. */
  readonly known: Verdict | undefined;
  /** The file of the case, if it is missing: then no cause was searched. */
  readonly missingFile?: string | undefined;
  /** None of its steps can be removed. */
  readonly isMinimal: boolean;
  /** It costs one more replay. */
  readonly listsActions?: boolean;
  /** How often the case was run to make it small. */
  readonly trials: number;
  /** The command that makes the original run again. */
  readonly command: string;
  /** The record of the small run, for messages. */
  readonly place: string;
}

const NEW: Cause = {kind: 'new', certainty: 'unknown'};

/** The story; undefined: the run has no violation. */
export function caseStory(given: CaseToExplain): Story | undefined {
  const {original, small, known, missingFile, isMinimal, trials, command, place} = given;
  const finding = mainFinding(small);
  if (finding === undefined) return undefined;
  const steps = new StepRecording();
  // The steps of a long run do not fit into memory, so its story has only what the record shows.
  if (small.excerpt === undefined) replayCase(small, place, {steps});
  const unknown: Cause = {kind: 'undecided', certainty: 'unknown', missingFile};
  const unsearched = missingFile === undefined && !isServedPlan(original.plan) ? NEW : unknown;
  const cause = known === undefined ? unsearched : causeOf(known.diagnosis);
  // Cases restore a snapshot to get data of an older release, which is no condition of the failure.
  const isRestored = operatorSteps(small).some(({step}) => step.kind === 'restore');
  return storyOf(
    {record: small, steps, finding},
    {
      cause,
      variants: known === undefined ? [] : variantsOf(known),
      harmsClients: true,
      originalRun: original,
      // The flags of a case are a part of it, and no run was made without them.
      needed: {flags: {}, steps: isMinimal && finding.check !== 'expectation' && !isRestored},
      command,
      transcript: given.listsActions && small.excerpt === undefined ? transcriptOf(small, place) : undefined,
      title:
        finding.check === 'expectation'
          ? {title: `The case "${caseTitle(original)}" failed`, emphasis: 'failed'}
          : undefined,
      original: sizeOf(original),
      small: {
        ...sizeOf(small),
        trials,
        cpuSeconds: 0,
        isUnfinished: trials > 0 && !isMinimal,
      },
    },
  );
}

const caseTitle = (record: RunRecord): string => readCasePlan(record.plan, 'the record').title;

function sizeOf(record: RunRecord): RunSize {
  const {journal}: CasePlan = readCasePlan(record.plan, 'the record');
  const faults =
    record.excerpt === undefined
      ? journal.filter(({input}) => input.do === 'begin-fault')
      : record.timeline.filter(({kind}) => kind === 'fault');
  return {
    faults: faults.length,
    steps: stepCountOf(record),
    members: record.members.length,
    operations: record.statistics.operationCount,
  };
}

/** A call that is sent again and again until etcd accepts it is one step for the reader. */
function stepCountOf(record: RunRecord): number {
  const steps = operatorSteps(record).flatMap(({step, isWait}) => (isWait ? [] : [step]));
  return steps.filter(({kind, method}, at) => kind !== 'call' || method !== steps[at - 1]?.method).length;
}
