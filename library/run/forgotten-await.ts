// library/run/forgotten-await.ts: finds checks that are still open at the end of a case, and that nothing has waited for.
import {InputError} from '../../base/input-error.ts';
import {userLineForLater} from './source-place.ts';

export class OpenChecks {
  private readonly lines = new Map<object, () => string | undefined>();

  /** Returns the same promise: a wrapper would change the order of the case's turns. */
  add<T>(start: (onSuccess: () => void) => Promise<T>): Promise<T> {
    const key = {};
    const forget = (): void => void this.lines.delete(key);
    this.lines.set(key, userLineForLater());
    // `await`, then() and Promise.race() all read this property first.
    const get = (): PromiseConstructor => {
      forget();
      return Promise;
    };
    return Object.defineProperty(start(forget), 'constructor', {get});
  }

  /** Throws InputError. */
  requireNone(): void {
    for (const lineOf of this.lines.values()) {
      const line = lineOf();
      throw new InputError(
        `the case ended before eventually()${line === undefined ? '' : ` at ${line}`} had its result; write await: await cluster.eventually(…)`,
      );
    }
  }
}
