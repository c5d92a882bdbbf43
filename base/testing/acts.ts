// base/testing/acts.ts: collects the acts of known bugs in tests that have no simulated world.
import type {ReportAct} from '../act.ts';

/** Adds the id of each bug that acts to the list. */
export const actsInto =
  (ids: string[]): ReportAct =>
  (change) => {
    ids.push(change);
    return () => void ids.splice(ids.lastIndexOf(change), 1);
  };
