// reports/run/operator-steps.ts: the steps of the operator in a record.

import {notesAbout} from '../../history/notes.ts';
import {describeStep, type OperatorStepKind} from '../../history/operator-step.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {orderedTimeline} from './timeline-view.ts';
import type {NotedStep} from './view-types.ts';

const WAITS: readonly OperatorStepKind[] = [
  'wait',
  'wait-healthy',
  'wait-downgrade-ready',
  'wait-corrupt-alarm',
  'traffic',
];

/** The steps that were started, in order. */
export const operatorSteps = ({timeline}: Pick<RunRecord, 'timeline'>): NotedStep[] =>
  notesAbout(orderedTimeline(timeline), 'step').map(({atUs, member, about: {step}}) => ({
    atUs,
    member,
    step,
    text: describeStep(step),
    isWait: WAITS.includes(step.kind),
  }));
