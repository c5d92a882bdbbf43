// base/env/program-panic.ts: how a simulated program ends itself where the real one does: log.Fatal, panic, a nil pointer.
// The difference decides a verdict. A ProgramPanic is the behaviour of the simulated release, and a DiskFault or NetworkError is a fault
// that the world injected. Every other error that ends a program is a mistake of this project and says nothing about etcd.
import {withDetails} from '../assert.ts';
import {DiskFault} from './disk.ts';
import {NetworkError} from './network.ts';

/** The simulated program exits or panics, as the real one would. */
export class ProgramPanic extends Error {
  override readonly name: string = 'panic';
  /** The message without the details. */
  readonly text: string;
  readonly facts: unknown;
  /** `message`: what the real program logs, if known. `details` are appended to it. */
  constructor(message: string, details?: unknown) {
    super(withDetails(message, details));
    this.text = message;
    this.facts = details;
  }
}

/** Panics as the real program does at this place. */
export function panic(message: string, details?: unknown): never {
  throw new ProgramPanic(message, details);
}

/** What Go prints for a nil pointer. */
export const NIL_POINTER = 'runtime error: invalid memory address or nil pointer dereference';

/** Panics unless the condition holds: for checks that the real program has too. For our own checks use assert(). */
export function panicUnless(condition: boolean, message: string, details?: unknown): asserts condition {
  if (!condition) throw new ProgramPanic(message, details);
}

/** True if the simulated program or an injected fault is the reason; false if this project has failed. */
export const isSimulatedFailure = (error: unknown): boolean =>
  error instanceof ProgramPanic || error instanceof DiskFault || error instanceof NetworkError;
