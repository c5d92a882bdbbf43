// deployment/steps/failure.ts: the first thing that goes wrong in one upgrade, as a rule and its fields.
import {InvariantError, must} from '../../base/assert.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {ruleOfStepFailure} from '../../history/findings/rules/operator.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {identityOf, isExit} from '../../history/findings/same-failure.ts';
import {subjectOf} from '../../history/findings/step-failure.ts';
import {EtcdError} from '../../library/run/etcd-error.ts';
import type {CaseOutcome} from '../../library/run/outcome.ts';
import {StepFailed} from '../../library/run/step-failed.ts';

/** What the operator or a client of an upgrade throws. */
export class UpgradeFailed extends Error {
  readonly finding: Finding;
  constructor(finding: Finding) {
    super(finding.message);
    this.finding = finding;
  }
}

/** How far the upgrade has come. */
export interface Position {
  /** The index of the stage to which the members were going. */
  readonly stage: number;
  /** How many members had its release already. */
  readonly done: number;
}

/** The first thing that a user notices. */
export interface WalkFailure extends Position, Identity {
  readonly member?: string | undefined;
  /** If a member exited: its release and the last line of its log. */
  readonly exit?: {readonly release: string; readonly message: string};
  /** A check has no result, or the step does not exist in this world: it says nothing about etcd. */
  readonly isUndecided?: true;
  /** The folder with the logs of real members. */
  readonly logs?: string;
  /** The known bugs that have taken their wrong branch for what has failed. Absent: none. */
  readonly acted?: readonly string[];
}

/** Of a run that has failed. `thrown`: what ended its steps. Throws an Error if etcdsim itself failed. */
export function walkFailureOf({verdict, findings}: CaseOutcome, thrown: unknown, position: Position): WalkFailure {
  const first = must(
    findings.find(({kind}) => kind === verdict),
    'a failed run has a finding',
  );
  if (verdict === 'error') throw new InvariantError(`${first.check}: ${first.message}`);
  if (verdict === 'unknown') return {...position, ...identityOf(first), isUndecided: true};
  // A member that has exited explains why a step got no answer.
  const exit = thrown instanceof StepFailed ? findings.find(isExit) : undefined;
  const found = exit ?? (first.rule === 'case-failed' ? {...first, ...fieldsOf(thrown, first)} : first);
  const {member, release = '', error = ''} = found;
  return {...position, ...identityOf(found), member, ...(isExit(found) ? {exit: {release, message: error}} : {})};
}

/** The steps of an upgrade are no user's code, so what they throw has a rule of its own. */
function fieldsOf(thrown: unknown, caught: Finding): Partial<Finding> {
  const check = 'cluster-life';
  if (isExit(caught)) return {check: 'panic', rule: 'member-exited'};
  if (thrown instanceof UpgradeFailed) return {...thrown.finding, message: caught.message};
  if (thrown instanceof StepFailed)
    return {check, rule: ruleOfStepFailure(thrown.failure), ...subjectOf(thrown.failure)};
  return thrown instanceof EtcdError ? {check, rule: 'step-rejected', error: thrown.message} : {};
}
