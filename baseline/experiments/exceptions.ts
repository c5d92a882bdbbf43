// baseline/experiments/exceptions.ts: the results that need not be those of any order of two actions, because etcd does not promise
// it. They matter only without a baseline.
import type {Move} from '../../cluster/experiments/experiment-schema.ts';
import type {Outcome} from '../../cluster/experiments/outcome.ts';
import type {Draft} from './draft.ts';

export function withoutDocumented(outcome: Outcome, _draft: Draft): Outcome {
  return outcome;
}
export type M = Move;
