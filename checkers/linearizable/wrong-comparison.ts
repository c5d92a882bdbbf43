// checkers/linearizable/wrong-comparison.ts: the comparisons of a transaction, or of a nested one, that has taken the wrong branch.
import type {ComparedPairs} from '../../history/findings/describe-difference.ts';
import type {KvStep, StepResponse} from '../../history/operation.ts';
import {comparedPairs, holds} from '../models/etcd-kv.ts';
import type {KvSnapshot} from '../models/range-answer.ts';

/** Those that can be to blame, with what the store had before the request. Undefined: every branch is the right one. */
export function wrongComparisons(
  store: KvSnapshot,
  request: KvStep | undefined,
  actual: StepResponse | undefined,
  expected: StepResponse | undefined,
): ComparedPairs[] | undefined {
  if (request?.kind !== 'txn' || actual?.kind !== 'txn' || expected?.kind !== 'txn') return undefined;
  if (actual.succeeded !== expected.succeeded)
    return request.compare
      .map((compare) => ({compare, kvs: comparedPairs(store, compare), holds: holds(store, compare)}))
      .filter((one) => one.holds === expected.succeeded);
  return (actual.succeeded ? request.success : request.failure)
    .map((step, at) => wrongComparisons(store, step, actual.responses[at], expected.responses[at]))
    .find((found) => found !== undefined);
}
