// cluster/operator/audit-step.ts: what the operator needs to know about audits. The audits themselves are tests, and
// are in scenarios/audit/.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Evidence} from '../../history/findings/rule.ts';
import type {AuditAt} from '../../history/findings/rules/audit.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {Recorder} from '../evidence/recorder.ts';
import type {Step, StepOf} from '../setup/steps/steps.ts';

/** The cluster, as the operator hands it to an audit. */
export interface OperatedCluster {
  readonly recorder: Recorder;
  /** The release of all members. */
  readonly release: string;
  /** Names of the voters that run. */
  readonly running: () => readonly string[];
  /** Executes a step of the operator; returns what went wrong. */
  readonly perform: (step: Step) => Fiber<StepFailure | undefined>;
}

/** A wrong answer of etcd. The operator adds the step at which it was given. */
export interface WrongAnswer {
  readonly message: string;
  readonly findingAt: (place: AuditAt & Evidence) => Finding;
}

/** Returns the first wrong answer, or undefined if there was none. */
export type RunAudit = (env: Env, step: StepOf<'audit'>, cluster: OperatedCluster) => Fiber<WrongAnswer | undefined>;
