// commands/fidelity/compare/shrink.ts: makes a plan with a difference as small as the budget allows. First the plan is cut after the
// difference, then only its last operations are tried, then parts are omitted, and at last fast-check provides smaller
// versions of each operation. Every try runs on fresh clusters, so tries are counted and timed.
// Guarantee: the result shows a difference of the same RPC. It is the smallest plan that was tried, not the smallest
// possible one.

import {partsByHalves, withoutPart} from '../../../base/halves.ts';
import type {Op} from '../../../cluster/generator/call-sequence.ts';
import type {DrawnOp} from '../../../cluster/generator/draw-plan.ts';

export interface ShrinkBudget {
  readonly triesMax: number;
  readonly msMax: number;
}

const SHRINK_BUDGET: ShrinkBudget = {triesMax: 60, msMax: 60_000};

export interface Shrunk {
  readonly plan: readonly DrawnOp[];
  readonly tries: number;
  /** The budget ended before the search was finished. */
  readonly stoppedEarly: boolean;
}

interface Search {
  best: readonly DrawnOp[];
  tries: number;
  stopped: boolean;
  /** Takes the candidate as the best one if it still fails. */
  attempt(candidate: readonly DrawnOp[]): Promise<boolean>;
}

/** How many of the last operations are tried alone first. */
const TAILS = [4, 12, 40, 120, 400];

/** `fails` runs a plan and returns whether the difference still appears; `now` is in milliseconds. */
export async function shrinkPlan(
  plan: readonly DrawnOp[],
  fails: (plan: readonly Op[]) => Promise<boolean>,
  now: () => number,
  {triesMax, msMax}: ShrinkBudget = SHRINK_BUDGET,
): Promise<Shrunk> {
  const startedMs = now();
  const search: Search = {
    best: plan,
    tries: 0,
    stopped: false,
    async attempt(candidate) {
      if (search.tries >= triesMax || now() - startedMs >= msMax) search.stopped = true;
      if (search.stopped) return false;
      search.tries++;
      const failed = await fails(candidate.map(({op}) => op));
      if (failed) search.best = candidate;
      return failed;
    },
  };
  await tryTails(search);
  await leaveOut(search);
  await openGroups(search);
  await simplify(search);
  return {plan: search.best, tries: search.tries, stoppedEarly: search.stopped};
}

async function tryTails(search: Search): Promise<void> {
  const {best} = search;
  for (const count of TAILS) {
    if (count >= best.length) return;
    if (await search.attempt(best.slice(-count))) return;
  }
}

/** Omits smaller and smaller parts, the earliest first; the last operation, which shows the difference, stays. */
async function leaveOut(search: Search): Promise<void> {
  const options = {isEarliestFirst: true, isOnePass: true, isOver: () => search.stopped};
  for (const part of partsByHalves(() => search.best.length - 1, options))
    await search.attempt(withoutPart(search.best, part));
}

/** Groups become single operations, so that some of them can be omitted. */
async function openGroups(search: Search): Promise<void> {
  if (search.best.every(({op}) => op.op !== 'group')) return;
  const opened = search.best.flatMap((drawn) =>
    drawn.op.op === 'group' ? drawn.op.ops.map((op): DrawnOp => ({op, smaller: () => []})) : [drawn],
  );
  if (await search.attempt(opened)) await leaveOut(search);
}

/** Tries smaller versions of each operation, the last first, because it shows the difference. */
async function simplify(search: Search): Promise<void> {
  for (let at = search.best.length - 1; at >= 0; at--) {
    for (let progress = true; progress && !search.stopped; ) {
      progress = false;
      for (const smaller of search.best[at]?.smaller() ?? []) {
        progress = await search.attempt(search.best.map((drawn, index) => (index === at ? smaller : drawn)));
        if (progress || search.stopped) break;
      }
    }
  }
}
