// library/run/incarnation.ts: which program of a case runs the present code. After a kill none of its code runs, and while it is paused it waits, whatever
// it waits for: a client, the cluster or a timer. Every promise that the world gives to a case passes through here.
import {AsyncLocalStorage} from 'node:async_hooks';

/** One run of a program's code. */
export interface Incarnation {
  isKilled: boolean;
  /** Settled when it may continue; undefined while it is not paused. */
  held: {readonly promise: Promise<void>; readonly resume: () => void} | undefined;
  /** Numbers of the clients that it has opened. */
  readonly clients: number[];
}

/** Code of a killed program has called the world. The program does not see this error for long: whatever it waits for next never comes. */
class ProgramKilled extends Error {
  override readonly name = 'ProgramKilled';
}

const NEVER = new Promise<never>(() => undefined);
const running = new AsyncLocalStorage<Incarnation | undefined>();

/** Runs code, and everything that it starts, as part of this program. Undefined: as part of no program. */
export const runAs = <T>(incarnation: Incarnation | undefined, act: () => T): T => running.run(incarnation, act);

/** The program whose code runs now; undefined in the case itself. */
export const currentProgram = (): Incarnation | undefined => running.getStore();

/** Throws ProgramKilled if the code belongs to a killed program. */
export function checkAlive(): void {
  if (currentProgram()?.isKilled === true) throw new ProgramKilled('the program was killed');
}

/** The promise as the running program sees it: it never settles after a kill, and waits while the program is paused. */
export function asSeenByProgram<T>(promise: Promise<T>): Promise<T> {
  const incarnation = currentProgram();
  return incarnation === undefined ? promise : guarded(promise, incarnation);
}

async function guarded<T>(promise: Promise<T>, incarnation: Incarnation): Promise<T> {
  try {
    return await promise;
  } finally {
    await incarnation.held?.promise;
    if (incarnation.isKilled) await NEVER;
  }
}
