// reports/operator-steps.ts: the steps of the operator in a record. The timeline has them as notes, among others; a case has a journal.

import type {RunRecord} from '../history/run-record.ts';
import {INNER_STEP} from '../history/timeline.ts';
import {type CaseEntry, caseSteps} from './case-steps.ts';
import {orderedTimeline} from './timeline-view.ts';
import type {NotedStep} from './view-types.ts';

/**
 * The steps that were started, in order. They are the notes that describe the steps of the plan in the plan's order; describeStep in
 * cluster/steps/steps.ts begins each text with the kind of the step.
 */
export function operatorSteps({plan, timeline}: Pick<RunRecord, 'plan' | 'timeline'>): NotedStep[] {
  if (Array.isArray(plan['journal'])) return caseSteps(plan['journal'] as readonly CaseEntry[]);
  const planned = Array.isArray(plan['steps']) ? (plan['steps'] as readonly {readonly kind?: unknown}[]) : [];
  const steps: NotedStep[] = [];
  let next = 0;
  for (const event of orderedTimeline(timeline)) {
    if (event.kind !== 'note') continue;
    const {atUs, member} = event;
    const text = event.text.replace(INNER_STEP, '');
    if (text === event.text) {
      const kind = String(planned[next]?.kind ?? '');
      const name = kind === 'spend-revisions' ? 'spend' : kind;
      if (kind === '' || !new RegExp(`^${name}(?![\\w-])`).test(text)) continue;
      next++;
    }
    steps.push({atUs, member, text, isWait: /^(wait|traffic)\b/.test(text)});
  }
  return steps;
}
