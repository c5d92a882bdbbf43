// explain/shrink/on-trust.ts: most failures come with every seed, and a confirmation of each change would triple the cost
// of shrinking. So each change takes one run, and only the result is confirmed.

import type {BestPlan} from './best-plan.ts';

/** Only the last result needs a rate. A plan that fails with six of ten seeds passes the sample alone too often. */
const isConfirmed = (search: BestPlan, isLast: boolean): boolean =>
  isLast && !search.isCostly ? search.hasFirmRate : !search.seemsNarrow && search.failsTwice;

/**
 * For a plan that fails with most seeds. `work` ends at that share of the limits.
 * `undone`: the result has failed too rarely, and the best plan is the last one that was found to be reliable.
 */
export function shrinkOnTrust(search: BestPlan, share: number, work: () => void): 'finished' | 'unfinished' | 'undone' {
  let isFinished = false;
  const first = search.best;
  const accepted = search.onTrust(() => {
    isFinished = search.within(share, work);
  });
  if (accepted.length === 0 || isConfirmed(search, isFinished)) return isFinished ? 'finished' : 'unfinished';
  // A failure that has become rare stays so, which allows a binary search.
  let [reliable, narrow] = [-1, accepted.length - 1];
  while (narrow - reliable > 1) {
    const half = Math.ceil((reliable + narrow) / 2);
    search.returnTo(accepted[half] ?? first);
    if (search.seemsNarrow) narrow = half;
    else reliable = half;
  }
  search.returnTo(accepted[reliable] ?? first);
  return 'undone';
}
