// library/journal/replay.ts: runs a case again from its seed and its inputs, without the user's code: same events, same digest.
import {assert} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {LoggedLine, SimulatedOptions, StacksRequest} from '../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {Turns} from '../run/turns.ts';
import {Driver} from './driver.ts';
import type {Input, JournalEntry} from './inputs.ts';
import {readCasePlan, worldOf} from './record.ts';
import {inputsOf} from './recorded-inputs.ts';

/** A trace is held in memory. */
const TRACED_EVENTS_MAX = 5_000_000;

/** When an input came: after so many kernel events, at that virtual time. */
type Moment = Pick<JournalEntry, 'event' | 'atUs'>;

/** A new world that takes the inputs of a journal. Everything that replays a journal does so with this class. */
export class JournalPlayer {
  readonly port: SimulatedCluster;
  readonly time: Turns;
  readonly driver: Driver;

  /** `write`: receives the inputs in place of the driver's journal, which would keep them in memory. */
  constructor(options: SimulatedOptions, write?: (entry: JournalEntry) => void) {
    const port = new SimulatedCluster(options);
    this.port = port;
    this.time = new Turns(port.sim.kernel, Number.POSITIVE_INFINITY, true);
    this.driver = new Driver({port, time: this.time, ...(write === undefined ? {} : {write})});
  }

  /**
   * The one rule for when an input is due: at its time. The number of events only decides its place among the events of
   * the same microsecond, because another version or a fixed bug has other numbers. Returns false if the run has reached
   * `lastEvent` before that.
   */
  reach({event, atUs}: Moment, lastEvent = Number.POSITIVE_INFINITY): boolean {
    const {kernel} = this.port.sim;
    for (;;) {
      const nextUs = kernel.nextTimeUs();
      if (nextUs === undefined || nextUs > atUs || (nextUs === atUs && kernel.eventCount >= event)) break;
      if (kernel.eventCount >= lastEvent) return false;
      kernel.step();
    }
    kernel.advanceTo(atUs);
    return true;
  }

  /** An input that was rejected is in the journal too, and its caller may have continued. */
  perform(input: Input): void {
    try {
      ignoreRejections(this.driver.perform(input));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
    }
  }

  /** Performs each entry when it is due, up to that kernel event. */
  play(entries: Iterable<JournalEntry>, lastEvent = Number.POSITIVE_INFINITY): void {
    for (const entry of entries) {
      if (entry.event > lastEvent || !this.reach(entry, lastEvent)) return;
      this.perform(entry.input);
    }
  }
}

/** Runs the entries and stops after that kernel event; returns the world as it is then. */
export function replayInputs(
  options: SimulatedOptions,
  entries: Iterable<JournalEntry>,
  lastEvent: number,
): SimulatedCluster {
  const player = new JournalPlayer(options, () => undefined);
  try {
    player.play(entries, lastEvent);
    const {kernel} = player.port.sim;
    while (kernel.eventCount < lastEvent) assert(kernel.step(), 'a replay ended before its last event', {lastEvent});
  } finally {
    player.port.close();
  }
  return player.port;
}

export interface ReplayOptions {
  readonly traced?: boolean;
  /** Stop after this kernel event; default: the end. */
  readonly lastEvent?: number;
  readonly stacks?: StacksRequest;
  /** Receives what the members log. */
  readonly log?: (line: LoggedLine) => void;
  /** Records each step of the members, for a picture. */
  readonly steps?: StepRecording;
  readonly transcript?: Transcript;
}

/** Replays the record of a case. Throws InputError if it is not one. */
export function replayCase(record: RunRecord, place: string, options: ReplayOptions): SimulatedCluster {
  const plan = readCasePlan(record.plan, place);
  const {traced = false, lastEvent = plan.eventCount, log, stacks, steps, transcript} = options;
  if (traced && record.excerpt !== undefined && lastEvent > TRACED_EVENTS_MAX)
    throw new InputError(
      `--trace: this run is too long for it; add --until-event ${TRACED_EVENTS_MAX}, or use the command logs`,
    );
  // Observers change no event, and the history that they collect would fill the memory.
  const observed = record.excerpt === undefined ? {} : {isObserved: false};
  return replayInputs(
    {...worldOf(record, plan), ...observed, traced, log, stacks, steps, transcript},
    inputsOf(record, place),
    lastEvent,
  );
}

/** Nothing waits for the results of a replay. */
export function ignoreRejections(result: unknown): void {
  const promises = result instanceof Promise ? [result] : Object.values(Object(result) as object);
  for (const promise of promises) if (promise instanceof Promise) promise.catch(() => undefined);
}
