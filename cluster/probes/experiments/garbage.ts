// cluster/probes/experiments/garbage.ts: makes a Go program collect its garbage, after which its profile of the heap is exact.
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {NetworkError} from '../../../base/env/network.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Machine} from '../../../sim/machine.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';

const LOOK_EVERY_US = 1_000;
const LOOKS_MAX = 1_000;

/** The program must listen on the client port. False: it has ended, or has not done it. Throws InputError if its Go is not known. */
export function* collectGarbage(env: Env, {name, inspector, kernel}: Machine): Fiber<boolean> {
  const {process} = inspector;
  const heap = process?.heap;
  if (process === undefined || heap === undefined) return false;
  const isCollecting = (): boolean =>
    process.goroutines()?.some((one) => one.stack().some((frame) => frame.name === 'runtime.GC')) === true;
  const startUs = kernel.nowUs;
  const isAccepted = (): boolean => process.opened().some((one) => one.name === env.name && one.atUs >= startUs);
  heap.collectAtConnections(true);
  try {
    const connection = yield* (env.network.carrier ?? env.network).dial(`${name}:${CLIENT_PORT}`, SECOND_US);
    // The collection begins a moment after the connection is accepted.
    for (let count = 0, wasAccepted = false; count < LOOKS_MAX && inspector.process === process; count++) {
      if (wasAccepted && !isCollecting()) {
        connection.close();
        return true;
      }
      wasAccepted ||= connection.ending !== undefined || isAccepted();
      yield* sleepUs(env.clock, LOOK_EVERY_US);
    }
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
  } finally {
    if (inspector.process === process) heap.collectAtConnections(false);
  }
  return false;
}
