// history/failed-start.ts: whether a run has failed before it tested anything.
import {isIndependentViolation} from './findings/independent.ts';
import type {RunRecord} from './run-record.ts';

/** Has any request succeeded? */
export const hasServed = ({operations, calls = []}: Pick<RunRecord, 'operations' | 'calls'>): boolean =>
  [operations, calls].some((all) => all.some(({outcome}) => outcome.kind === 'ok'));

/** No request has succeeded, or the operator has not got past the first step. */
export function hasFailedAtStart(record: RunRecord): boolean {
  const {verdict, findings, timeline} = record;
  if (findings.every(isIndependentViolation)) return false;
  if (verdict !== 'violation' && !findings.some(({rule}) => rule === 'thread-spins')) return false;
  const [first, second] = timeline.filter((event) => event.kind === 'note' && event.about?.kind === 'step');
  const isInFirstStep = first !== undefined && second === undefined && findings[0]?.step === 'wait-healthy';
  return isInFirstStep || !hasServed(record);
}
