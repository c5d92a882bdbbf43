// checkers/models/steps-made.ts: which parts of a request took effect, according to its response.
import type {KvStep, StepResponse} from '../../history/operation.ts';

/** The request itself, or the steps in the chosen branches of its transactions, in the order of execution. */
export function* stepsMade(request: KvStep, response: StepResponse): Generator<KvStep> {
  if (request.kind !== 'txn') return yield request;
  if (response.kind !== 'txn') return;
  for (const [i, step] of (response.succeeded ? request.success : request.failure).entries()) {
    const answer = response.responses[i];
    if (answer !== undefined) yield* stepsMade(step, answer);
  }
}
