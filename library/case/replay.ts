// library/case/replay.ts: runs a case again from its seed and its inputs, without the user's code: same events, same digest.
import {assert} from '../../base/assert.ts';
import type {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {findPlant} from '../../cluster/plants.ts';
import {SimulatedCluster} from '../../cluster/simulated/simulated-cluster.ts';
import type {LoggedLine, SimulatedOptions} from '../../cluster/simulated/simulated-options.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {Driver, fromBase64} from './driver.ts';
import type {JournalEntry} from './inputs.ts';
import {readCasePlan} from './record.ts';
import {Turns} from './turns.ts';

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
    ignoreRejections(driver.perform(input));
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
export function replayCase({plan, plant, seed}: RunRecord, place: string, options: ReplayOptions): SimulatedCluster {
  const {journal, keyFiles, eventCount} = readCasePlan(plan, place);
  const {traced = false, lastEvent = eventCount, log, steps} = options;
  const files = new Map(Object.entries(keyFiles).map(([path, base64]) => [path, fromBase64(base64)]));
  const defects = plant === undefined ? {} : {defects: findPlant(plant).defects};
  return replayInputs({seed, traced, keyFiles: files, log, steps, ...defects}, journal, lastEvent);
}

/** Nothing waits for the results of a replay. */
export function ignoreRejections(result: unknown): void {
  const promises = result instanceof Promise ? [result] : Object.values(Object(result) as object);
  for (const promise of promises) if (promise instanceof Promise) promise.catch(() => undefined);
}
