// tools/mutants/measure.ts: takes mutants one after the other, some at the same time, each in a copy of the checkout.
import {Stopper} from '../../runs/stopper.ts';
import type {Defect} from './mutant.ts';
import type {Progress, SearchLimits} from './search.ts';
import {hasEnded, MutantCopy, NOT_STARTED} from './search.ts';
import {keyOf, StateFile} from './state.ts';

export interface MeasureOptions {
  readonly jobCount: number;
  readonly limits: SearchLimits;
  /** The code under test, if not that of this checkout. */
  readonly checkout?: string;
}

/** What can be done with one mutant. */
export interface Bench {
  readonly copy: MutantCopy;
  readonly isStopped: () => boolean;
  /** Searches with campaigns, or continues. Undefined: interrupted. */
  readonly search: (defect: Defect) => Promise<Progress | undefined>;
}

/**
 * Calls `judge` for each mutant and `report` with its result as soon as there is one. `judge` returns undefined if it was interrupted. Returns what
 * has interrupted the measurement.
 */
export async function measure<M, R>(
  mutants: readonly M[],
  {jobCount, limits, checkout}: MeasureOptions,
  judge: (mutant: M, bench: Bench) => Promise<R | undefined>,
  report: (result: R) => void,
): Promise<string | undefined> {
  const state = new StateFile<Progress>('searches', checkout);
  const stopper = new Stopper();
  const isStopped = () => stopper.reason !== undefined;
  const waiting = [...mutants];
  const work = async () => {
    const copy = new MutantCopy(checkout);
    const search = async (defect: Defect) => {
      const key = keyOf(defect);
      const options = {from: state.get(key) ?? NOT_STARTED, limits, isStopped};
      const progress = await copy.search(defect, options, (now) => state.set(key, now));
      return hasEnded(progress, limits) ? progress : undefined;
    };
    try {
      for (let mutant = waiting.shift(); mutant !== undefined && !isStopped(); mutant = waiting.shift()) {
        const result = await judge(mutant, {copy, isStopped, search});
        if (result !== undefined) report(result);
      }
    } finally {
      copy.remove();
    }
  };
  try {
    await Promise.all(Array.from({length: Math.min(jobCount, mutants.length)}, work));
  } finally {
    stopper.close();
  }
  return stopper.reason;
}
