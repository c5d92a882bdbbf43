// library/journal/replay.ts: runs a case again from its seed and its inputs, without the user's code: same events, same digest.
import {assert} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {LoggedLine, SimulatedOptions} from '../../cluster/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/simulated/simulated-cluster.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {Turns} from '../run/turns.ts';
import {Driver} from './driver.ts';
import type {JournalEntry} from './inputs.ts';
import {readCasePlan, worldOf} from './record.ts';

/** Runs the entries and stops after that kernel event; returns the world as it is then. */
export function replayInputs(
  options: SimulatedOptions,
  entries: readonly JournalEntry[],
  lastEvent: number,
): SimulatedCluster {
  const port = new SimulatedCluster(options);
  const driver = new Driver({port, time: new Turns(port.sim.kernel, Number.POSITIVE_INFINITY, true)});
  const {kernel} = port.sim;
  const runTo = (event: number): void => {
    while (kernel.eventCount < event) assert(kernel.step(), 'a replay ended before its inputs', {event});
  };
  for (const {event, atUs, input} of entries) {
    if (event > lastEvent) break;
    runTo(event);
    kernel.advanceTo(atUs);
    performAgain(driver, input);
  }
  runTo(lastEvent);
  return port;
}

export interface ReplayOptions {
  readonly traced?: boolean;
  /** Stop after this kernel event; default: the end. */
  readonly lastEvent?: number;
  /** Receives what the members log. */
  readonly log?: (line: LoggedLine) => void;
  /** Records each step of the members, for a picture. */
  readonly steps?: StepRecording;
}

/** Replays the record of a case. Throws InputError if it is not one. */
export function replayCase(record: RunRecord, place: string, options: ReplayOptions): SimulatedCluster {
  const plan = readCasePlan(record.plan, place);
  const {traced = false, lastEvent = plan.eventCount, log, steps} = options;
  return replayInputs({...worldOf(record, plan), traced, log, steps}, plan.journal, lastEvent);
}

/** An input that was rejected is in the journal too, and its caller may have continued. */
export function performAgain(driver: Driver, input: JournalEntry['input']): void {
  try {
    ignoreRejections(driver.perform(input));
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
  }
}

/** Nothing waits for the results of a replay. */
export function ignoreRejections(result: unknown): void {
  const promises = result instanceof Promise ? [result] : Object.values(Object(result) as object);
  for (const promise of promises) if (promise instanceof Promise) promise.catch(() => undefined);
}
