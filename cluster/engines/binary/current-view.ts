// cluster/engines/binary/current-view.ts: hands a view to the next cluster of binaries, also through the code of a user's case.
import {Abandoned, type RunView} from '../../evidence/specification/run-view.ts';

let current: RunView | undefined;

/** For a cluster of binaries that is being made. A thread makes one run at a time. */
export function takeView(): RunView | undefined {
  const view = current;
  current = undefined;
  return view;
}

/** Fills the view with the first run that `run` makes. Undefined: that was abandoned at `untilUs`. */
export async function withView<T>(view: RunView | undefined, run: () => Promise<T>): Promise<T | undefined> {
  current = view;
  try {
    return await run();
  } catch (error) {
    if (error instanceof Abandoned) return undefined;
    throw error;
  } finally {
    current = undefined;
  }
}
