// server-core/server/act-at-exit.ts: reports the act of a known bug that consists in an exit which a fixed release avoids.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {ServerEnded} from '../membership/process-end.ts';

/** Runs the fiber. If it ends the server, that is an act of the bug; undefined: no bug applies here. */
export function* actAtExit<T>({trace}: Env, change: string | undefined, fiber: Fiber<T>): Fiber<T> {
  try {
    return yield* fiber;
  } catch (error) {
    if (change !== undefined && error instanceof ServerEnded) trace.act(change);
    throw error;
  }
}
