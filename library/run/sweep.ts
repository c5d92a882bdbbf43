// library/run/sweep.ts: one case over many releases or seeds: "since which release does it fail?" without a bisection.
import type {Case, SweepOptions, SweptRun} from '../api/case.ts';
import {sweepOutcomes} from './sweep-outcomes.ts';

/** Runs the case for each release and seed, in order. */
export async function* sweep(what: Case, options: SweepOptions = {}): AsyncGenerator<SweptRun, void, void> {
  yield* sweepOutcomes(what, options);
}
