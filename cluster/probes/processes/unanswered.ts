// cluster/probes/processes/unanswered.ts: tells an error that may pass from a decision of the service.
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import * as errors from '../../../server-core/rpctypes/errors.ts';

/** Any other error is a decision of the service, such as a full quota. */
const WITHOUT_ANSWER: readonly string[] = ['Unavailable', 'DeadlineExceeded', 'Canceled', 'Unknown'];

/** Lock and Election pass on the errors of their own requests with the code Unknown, and some methods forget to map one. */
const DECISIONS = new Set(
  Object.values(errors).flatMap((one) =>
    typeof one === 'object' && !WITHOUT_ANSWER.includes(one.code) ? [one.message, errors.asOwn(one).message] : [],
  ),
);

export const isWithoutAnswer = ({code, message}: RpcError): boolean =>
  WITHOUT_ANSWER.includes(code) && !DECISIONS.has(message);
