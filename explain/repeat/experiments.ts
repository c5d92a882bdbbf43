// explain/repeat/experiments.ts: makes the runs of an explanation, and counts their work. A second thread can make those that are expected next.
// Guarantee: results and work are the same with and without that thread.

import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan.ts';
import type {RunOptions, RunOutcome} from '../../scenarios/run-plan.ts';
import {runPlan} from '../../scenarios/run-plan.ts';
import {brokenRecord, noteError} from './broken-runs.ts';

/** Plain data, because it is sent to another thread. */
export interface Experiment extends Pick<RunOptions, 'seed' | 'plant' | 'fixes' | 'untilEvent'> {
  readonly plan: Plan;
}

export type Observed = Pick<RunOutcome, 'record' | 'acts'>;

/** Makes runs before they are needed. */
export interface Lookahead {
  /** These come next, in this order, unless an earlier one decides the question. They replace those that were expected before. */
  readonly expect: (experiments: readonly Experiment[]) => void;
  /** Undefined: the caller must make the run. */
  readonly take: (experiment: Experiment) => Observed | undefined;
}

/** What a run costs, in events of a warm engine. */
const EVENTS_PER_SECOND = 40_000;
const EVENTS_OF_START = 300;
/** Each member copies and checksums a value several times. */
const BYTES_PER_EVENT = 1_000;

let lookahead: Lookahead | undefined;
let eventCount = 0;

/** For all experiments of this thread, from now on. */
export function useLookahead(next: Lookahead | undefined): void {
  lookahead = next;
}

/** The work of all experiments until now, as the seconds that a usual machine needs. Unlike CPU time, it is the same everywhere. */
export const workSeconds = (): number => eventCount / EVENTS_PER_SECOND;

/** The same as a number of events. */
export const workEvents = (): number => eventCount;

/** What it costs to repeat a run, as a number of events. */
export function costOf({statistics, operations, members}: RunRecord): number {
  const bytes = operations.reduce((sum, {request}) => sum + (request.kind === 'put' ? request.value.length : 0), 0);
  return EVENTS_OF_START + statistics.eventCount + Math.round((bytes * members.length) / BYTES_PER_EVENT);
}

/** The run alone, in any thread. */
export function observe({plan, ...options}: Experiment): Observed {
  try {
    const {record, acts} = runPlan(plan, options);
    return {record, acts};
  } catch (error) {
    return {record: brokenRecord(plan, options.seed, error), acts: []};
  }
}

export function runExperiment(experiment: Experiment): Observed {
  const observed = lookahead?.take(experiment) ?? observe(experiment);
  eventCount += costOf(observed.record);
  noteError(observed.record);
  return observed;
}

/** A hint; see Lookahead. */
export function expectExperiments(experiments: readonly Experiment[]): void {
  if (experiments.length > 1) lookahead?.expect(experiments);
}
