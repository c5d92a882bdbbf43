// commands/fidelity/compare/shrink.ts: makes a plan with a difference as small as the budget allows. First the plan is cut after the
// difference. Then only its last operations are tried, or those about the same key, then parts are omitted, and at last
// each operation is simplified. Every try runs on fresh clusters, so tries are counted and timed.
// Guarantee: the result shows a difference of the same RPC. It is the smallest plan that was tried, not the smallest
// possible one.

import {partsByHalves, withoutPart} from '../../../base/halves.ts';
import {onlyReads, serviceOf} from '../../../base/rpcs.ts';
import {fieldsOf} from '../../../cluster/protocol/generator/bindings.ts';
import {flatten, type Op, type SingleOp} from '../../../cluster/protocol/generator/call-sequence.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import type {DrawnOp} from '../../../cluster/protocol/generator/draw-plan.ts';
import {touches} from '../../../explain/shrink/likely-requests.ts';
import {operationsIn, simplerMessages} from '../../../explain/shrink/simpler-message.ts';

export interface ShrinkBudget {
  readonly triesMax: number;
  readonly msMax: number;
}

const SHRINK_BUDGET: ShrinkBudget = {triesMax: 200, msMax: 180_000};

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
  if (!(await tryTails(search, TAILS.slice(0, 1)))) {
    await tryRelated(search);
    await tryTails(search, TAILS.slice(1));
  }
  await leaveOut(search);
  await openGroups(search);
  const before = search.best;
  await simplify(search);
  // A simpler request can do without an earlier one, such as the grant of its lease.
  if (search.best !== before) await leaveOut(search);
  return {plan: search.best, tries: search.tries, stoppedEarly: search.stopped};
}

async function tryTails(search: Search, counts: readonly number[]): Promise<boolean> {
  const {best} = search;
  for (const count of counts) if (count < best.length && (await search.attempt(best.slice(-count)))) return true;
  return false;
}

/** What the difference needs can be far before it. So first only what is about its key is tried, and then all that is no read. */
async function tryRelated(search: Search): Promise<void> {
  const {best} = search;
  const last = flatten(best.slice(-1).map(({op}) => op)).filter((op) => 'request' in op);
  const services = new Set(['KV', 'Lease', ...last.map(({rpc}) => serviceOf(rpc))]);
  const keys = last.flatMap(({request}) => keysIn(request));
  const isWrite = (op: SingleOp): boolean => op.op !== 'http' && !(op.op === 'call' && onlyReads(op.rpc));
  const isRelated = (op: SingleOp): boolean => {
    if (!('request' in op) || !isWrite(op) || !services.has(serviceOf(op.rpc))) return false;
    return keysIn(op.request).length === 0 || keys.length === 0 || keys.some((key) => touches(op.request, key));
  };
  for (const isKept of [isRelated, isWrite]) {
    const kept = best.filter(({op}, at) => at === best.length - 1 || flatten([op]).some(isKept));
    if (kept.length < best.length && (await search.attempt(kept))) return;
  }
}

function keysIn(request: Plain): string[] {
  if (typeof request !== 'object' || request === null) return [];
  return Object.entries(request).flatMap(([name, part]) =>
    name === 'key' && typeof part === 'string' ? [part] : keysIn(part),
  );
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
  if (!(await search.attempt(opened))) return;
  // The difference can be in the middle of the last group.
  while (search.best.length > 1) if (!(await search.attempt(search.best.slice(0, -1)))) break;
  await leaveOut(search);
}

/** Tries smaller versions of each operation, the last first, because it shows the difference. */
async function simplify(search: Search): Promise<void> {
  for (let at = search.best.length - 1; at >= 0; at--) {
    for (let progress = true; progress && !search.stopped;) {
      progress = false;
      for (const smaller of smallerThan(search.best[at])) {
        progress = await search.attempt(search.best.map((drawn, index) => (index === at ? smaller : drawn)));
        if (progress || search.stopped) break;
      }
    }
  }
}

/** A request loses its fields one by one. fast-check, which takes many more tries, shrinks the other operations. */
function smallerThan(drawn: DrawnOp | undefined): Iterable<DrawnOp> {
  const op = drawn?.op;
  if (op === undefined || !('request' in op)) return drawn?.smaller() ?? [];
  const request = fieldsOf(op.request) ?? {};
  const simpler: Op[] = [
    ...(op.rpc === 'KV/Txn' ? operationsIn(request).map((operation) => ({...op, ...operation})) : []),
    ...(op.as === 'auto' ? [] : [{...op, as: 'auto' as const}]),
    ...simplerMessages(request).map((fields) => ({...op, request: fields})),
  ];
  return simpler.map((one) => ({op: one, smaller: () => []}));
}
