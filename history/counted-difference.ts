// history/counted-difference.ts: a difference from the model does not change the verdict of a run. To shrink, compare
// or bisect one, the engine names it (`--fail-on difference`), and then it is a violation like any other.
import type {Finding} from './findings/finding.ts';
import {differenceOverride} from './overrides.ts';
import type {RunRecord} from './run-record.ts';
import {verdictOf} from './verdict.ts';

/** The findings with the first of the differences that have this `expectation`. */
export function withDifference(
  {findings, differences = []}: Pick<RunRecord, 'findings' | 'differences'>,
  about: string | undefined,
): readonly Finding[] {
  const counted = about === undefined ? undefined : differences.find(({expectation}) => expectation === about);
  return counted === undefined ? findings : [...findings, counted];
}

/** The record that the same run gives if that difference counts. */
export function failedByDifference(record: RunRecord, about: string): RunRecord {
  const findings = withDifference(record, about);
  const overrides = [...(record.overrides ?? []), differenceOverride(about)];
  return {...record, findings, verdict: verdictOf(findings), overrides};
}
