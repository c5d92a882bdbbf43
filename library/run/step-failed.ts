// library/run/step-failed.ts: a failed step of the operator, as an error for the code of a case. Its class is not published.
import {describeStepFailure, type StepFailure} from '../../history/findings/step-failure.ts';
import {EtcdError} from './etcd-error.ts';

/** A step of the operator did not work, and etcd has not said why. */
export class StepFailed extends Error {
  readonly failure: StepFailure;
  constructor(failure: StepFailure) {
    super(describeStepFailure(failure));
    this.failure = failure;
  }
}

/** What the case has waited for did not happen in time. */
export class WaitedInVain extends Error {}

/** How a failure reaches the code of a case. */
export const errorOf = (failure: StepFailure): Error =>
  failure.kind === 'step-rejected' && !/^\d/.test(failure.code) // the v2 API has a status of HTTP instead
    ? new EtcdError(failure.code, failure.error, 'unknown')
    : new StepFailed(failure);
