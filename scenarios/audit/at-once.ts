// scenarios/audit/at-once.ts: requests that an audit awaits together, so that they share their syncs and their waits.

import {after, type Fiber, select} from '../../base/env/fiber.ts';
import type {Auditor} from './auditor.ts';

/** Cancels and returns those that still run when the patience ends. Throws the WrongResult of any other. */
export function* unfinishedAmong<One>(
  auditor: Auditor,
  all: readonly One[],
  requestsOf: (one: One) => Fiber<unknown>,
): Fiber<One[]> {
  const {env, cluster} = auditor;
  const started = all.map((one) => ({one, ...auditor.start(requestsOf(one))}));
  const late = after(env.clock, cluster.waits.patienceUs);
  for (const {fiber} of started) yield* select(env, {ended: fiber.ended, late});
  const unfinished = started.filter(({fiber}) => !fiber.ended.ready());
  for (const {fiber} of unfinished) fiber.cancel();
  for (const each of started) if (!unfinished.includes(each)) yield* each.awaited();
  return unfinished.map(({one}) => one);
}
