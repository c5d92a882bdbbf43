// history/counted-findings.ts: which independent findings (findings/independent.ts) count in the verdict of a run, and
// the separate failures that its violations are. To shrink, compare or bisect one, the engine selects it.

import {checkNamed} from './findings/checks.ts';
import type {Finding} from './findings/finding.ts';
import {isDifference, isIndependent, isIndependentViolation, isSeenThrough, isWarning} from './findings/independent.ts';
import {type Identity, signatureOf, symptomOf} from './findings/same-failure.ts';
import {
  type PlanOverride,
  type Selection,
  selectionOverride,
  selectionsIn,
  type WarningChoice,
  warningChoiceIn,
  withoutSelections,
} from './overrides.ts';
import type {RunRecord} from './run-record.ts';
import {verdictOf} from './verdict.ts';

/** What the user has chosen. An engine with the virtual clock has these fields. */
export interface Counting {
  /** Of the independent findings, only these count. Absent: all count that fail a run by default. */
  readonly only?: readonly Selection[] | undefined;
  readonly warnings?: WarningChoice | undefined;
}

export function countingIn(overrides: readonly PlanOverride[]): Counting {
  const [only, warnings] = [selectionsIn(overrides), warningChoiceIn(overrides)];
  return {...(only.length > 0 && {only}), ...(warnings !== undefined && {warnings})};
}

/** What selects this finding and those that are the same failure. Undefined: it is not independent. */
export function selectionOf(finding: Identity): Selection | undefined {
  if (!isIndependent(finding)) return undefined;
  const {selectedAs} = checkNamed(finding.check);
  return selectedAs === undefined
    ? {as: 'finding', about: symptomOf(finding)}
    : {as: selectedAs, about: finding.expectation ?? ''};
}

function isSelected(finding: Finding, {as, about}: Selection): boolean {
  const own = selectionOf(finding);
  return own?.as === as && own.about === about;
}

export interface CountedFindings {
  /** They decide the verdict. Independent ones come last, unless they are selected: then they come first. */
  readonly findings: Finding[];
  /** The warnings that do not count. */
  readonly warnings: Finding[];
}

export function countFindings(all: readonly Finding[], {only, warnings}: Counting): CountedFindings {
  const {fails = false, off = []} = warnings ?? {};
  const others = all.filter((one) => !isIndependent(one));
  const independent = all.filter((one) => isIndependent(one) && !(isWarning(one) && off.includes(one.rule)));
  const failing = independent.filter((one) => isIndependentViolation(one) || (fails && isWarning(one)));
  const selected = only?.flatMap((selection) => independent.find((one) => isSelected(one, selection)) ?? []);
  const findings = selected === undefined ? [...others, ...failing] : [...selected, ...others];
  return {findings, warnings: independent.filter((one) => isWarning(one) && !findings.includes(one))};
}

/** The record that the same run gives if only this one of its independent findings counts. */
export function failedBy(record: RunRecord, selection: Selection | undefined): RunRecord {
  if (selection === undefined) return record;
  const overrides = [...withoutSelections(record.overrides ?? []), selectionOverride(selection)];
  return withFindings({...record, overrides}, []);
}

/** The record with these findings too, all counted as its overrides say. */
export function withFindings(record: RunRecord, more: readonly Finding[]): RunRecord {
  const {warnings: warned = [], ...rest} = record;
  const {differences = [], overrides = []} = record;
  // A difference that counts is among the `differences` too.
  const all = [...record.findings.filter((one) => !isDifference(one)), ...differences, ...warned, ...more];
  const {findings, warnings} = countFindings(all, countingIn(overrides));
  return {...rest, findings, ...(warnings.length > 0 && {warnings}), verdict: verdictOf(findings)};
}

/** What another system has taken from a member breaks many rules for each client behind it. */
export const isOwnFailure = (finding: Identity): boolean =>
  isIndependent(finding) && !(finding.system !== undefined && isSeenThrough(finding));

/** Each independent violation is a failure of its own. All others together are one, which comes first. */
export function failuresAmong<One extends Identity>(violations: readonly One[]): (readonly One[])[] {
  const others = violations.filter((one) => !isOwnFailure(one));
  const independent = Map.groupBy(violations.filter(isOwnFailure), signatureOf);
  return [...(others.length === 0 ? [] : [others]), ...independent.values()];
}

interface Judged {
  readonly verdict: RunRecord['verdict'];
  readonly findings?: readonly Pick<Finding, 'check' | 'rule'>[] | undefined;
}

/** Has the run passed, apart from its independent findings? Then it has gone on to its end, like any that passes. */
export const passesOtherwise = ({verdict, findings}: Judged): boolean =>
  verdict === 'ok' || (verdict === 'violation' && findings?.every(isIndependent) === true);
