// library/run/outcome.ts: what one run of a case says, and whether that is what the case announces for its release.

import {AssertionError} from 'node:assert';
import {basename} from 'node:path';
import {inspect, stripVTControlCharacters} from 'node:util';
import {printable} from '../../base/printable.ts';
import type {Engine} from '../../history/engine.ts';
import {type Excuse, excused} from '../../history/findings/excuse.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isWait, ruleOfStepFailure} from '../../history/findings/rules/operator.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {verdictOf, withoutAccepted} from '../../history/verdict.ts';
import type {CaseOptions, CaseRun} from '../api/case.ts';
import {ExitedAtStart, NeedsSimulation} from './errors.ts';
import {EtcdError} from './etcd-error.ts';
import {isMistake} from './mistake.ts';
import {placeOf} from './source-place.ts';
import {StepFailed, WaitedInVain} from './step-failed.ts';

export interface CaseOutcome {
  readonly verdict: VerdictKind;
  /** What counts; the failure of the case's own code first, except if a member that exited explains it. */
  readonly findings: readonly Finding[];
  /** Why the case failed, in one line; '' if it passed. */
  readonly reason: string;
  /** Findings that the case accepts, with the reason that it gives. */
  readonly accepted: readonly string[];
}

/** Errors that only a mistake of this project throws. */
const OWN_ERRORS: readonly string[] = ['InvariantError', 'CaseStuck'];

/** The case has received an answer that is not etcd's, so what its code has thrown says nothing about etcd. */
export const voidsFailure = (findings: readonly Finding[]): boolean =>
  findings.some(({rule}) => rule === 'not-simulated');

/** The outcome, with the findings that the case accepts taken out. */
export function outcomeOf(
  run: Pick<CaseRun, 'failure' | 'virtualUs'> & {
    readonly findings: readonly Finding[];
    readonly excuse?: Excuse;
    readonly engine?: Engine;
    readonly endOfCodeUs?: number;
  },
  {accept = []}: CaseOptions,
): CaseOutcome {
  const {findings: counted, accepted} = withoutAccepted(run.findings, accept);
  // After a failure of the simulator, the code of the case may have thrown anything.
  const hasFailed = run.findings.some(({rule}) => rule === 'simulator-failed');
  const thrown =
    hasFailed || voidsFailure(counted) ? undefined : failureFinding(run.failure, run.endOfCodeUs ?? run.virtualUs);
  const own = thrown && excused(thrown, run.excuse);
  const causes = isWithoutAnswer(run.failure) ? counted.filter(({check}) => check === 'panic') : [];
  const hasSelection = run.engine?.clock === 'virtual' && run.engine.only !== undefined;
  const selected = hasSelection ? counted.filter(isIndependent) : [];
  const others = counted.filter((finding) => !causes.includes(finding) && !selected.includes(finding));
  const findings = [...selected, ...causes, ...(own === undefined ? [] : [own]), ...others];
  const verdict = verdictOf(findings);
  const first = findings.find(({kind}) => kind === verdict);
  // `brokenAs` can name the step that failed because of the exit.
  const isExplained = own !== undefined && first === causes[0] && !(run.failure instanceof EtcdError);
  return {verdict, findings, reason: reasonOf(first) + (isExplained ? `; then: ${own.message}` : ''), accepted};
}

/** A call or a step has failed, or a wait has ended without its result. An assertion about an answer is something else. */
function isWithoutAnswer(failure: unknown): boolean {
  if (failure instanceof EtcdError || failure instanceof StepFailed || failure instanceof WaitedInVain) return true;
  return failure instanceof Error && failure.cause instanceof EtcdError;
}

/** Can slow members alone cause this failure? Late heartbeats cause elections, during which etcd answers `Unavailable`. */
export function isTimeout(failure: unknown): boolean {
  if (failure instanceof EtcdError) return ['DeadlineExceeded', 'Unavailable'].includes(failure.code);
  if (failure instanceof StepFailed) return isWait(ruleOfStepFailure(failure.failure));
  if (failure instanceof WaitedInVain) return true;
  return failure instanceof Error && failure.cause instanceof EtcdError && isTimeout(failure.cause);
}

/** What the case expected says enough; other checks are named. */
function reasonOf(finding: Finding | undefined): string {
  if (finding === undefined) return '';
  return finding.check === EXPECTATION ? finding.message : `${finding.check}: ${finding.message}`;
}

/** The check of findings that the case's own code makes. */
const EXPECTATION = 'expectation';

/** What the case's own code threw, in one line: assertions print their values over several. */
function failureFinding(failure: unknown, atUs: number): Finding | undefined {
  if (failure === undefined) return undefined;
  if (failure instanceof Error && OWN_ERRORS.includes(failure.name)) return simulatorFailure(failure, atUs);
  const place = placeOf(failure);
  return finding(ruleFor(failure), {
    thrown: lineOf(failure),
    source: place && printable(`${basename(place.path)}:${place.line}`),
    ...(failure instanceof ExitedAtStart ? failure.exit : {}),
    atUs,
  });
}

function ruleFor(failure: unknown): 'case-needs-simulation' | 'case-mistake' | 'case-failed' {
  if (failure instanceof NeedsSimulation) return 'case-needs-simulation';
  return isMistake(failure) ? 'case-mistake' : 'case-failed';
}

/** The finding for an error of this project that was thrown at the code of a case. */
export const simulatorFailure = (error: Error, atUs: number): Finding =>
  finding('simulator-failed', {thrown: lineOf(error), atUs, stack: error.stack});

/** What was thrown, on one line. */
export function lineOf(failure: unknown): string {
  const text = failure instanceof AssertionError && failure.generatedMessage ? textOfAssertion(failure) : undefined;
  const said = stripVTControlCharacters(text ?? (failure instanceof Error ? failure.message : String(failure)));
  return printable(said.replaceAll(/\s+/g, ' ').trim());
}

/** What node:assert says by itself has neither the line of the case nor, for long values, the values. */
function textOfAssertion({actual, expected, operator, message, stack = ''}: AssertionError): string {
  const place = LINE_OF_CASE.exec(stack)?.[1];
  const isEqual = operator === 'strictEqual' || operator === 'deepStrictEqual';
  const said = isEqual ? `expected ${shown(expected)}, received ${shown(actual)}` : message;
  return place === undefined ? said : `${said} (${place})`;
}

const LINE_OF_CASE = /([^/\\\s()]+\.case\.\w+:\d+):\d+/;
const SHOWN_MAX = 120;

function shown(value: unknown): string {
  const text = inspect(value, {breakLength: Number.POSITIVE_INFINITY, depth: 4});
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX)}…`;
}

/** Does the outcome agree with `brokenIn` and `brokenAs`? `isBroken`: the release is in the range. */
export function isAnnounced(
  {verdict, reason}: Pick<CaseOutcome, 'verdict' | 'reason'>,
  isBroken: boolean,
  {brokenAs}: CaseOptions,
): boolean {
  if (!isBroken) return verdict === 'ok';
  if (verdict !== 'violation') return false;
  return brokenAs === undefined || (typeof brokenAs === 'string' ? reason.includes(brokenAs) : brokenAs.test(reason));
}
