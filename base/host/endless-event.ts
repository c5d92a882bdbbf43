// base/host/endless-event.ts: notices that one event of a simulation does not end. Virtual time stands still then, so no check inside the run can
// report it, and a campaign would wait until its CI job is cancelled.

/** The longest events of correct code, such as the snapshot of a large database, take a few seconds. */
const EVENT_SECONDS_MAX = 20;
const LOOKS_PER_SECOND = 2;

/** The error of a run in which a simulated program loops without ever waiting. */
export class EndlessEvent extends Error {
  override readonly name = 'EndlessEvent';
}

export interface EventWatch {
  /** For showEventsIn() in the thread that simulates. */
  readonly shared: Int32Array;
  readonly stop: () => void;
}

/** Calls `report` once if the same event has been running for `secondsMax`, both of real time and of CPU time: the machine may be busy or asleep. */
export function watchEvents(report: (error: EndlessEvent) => void, secondsMax = EVENT_SECONDS_MAX): EventWatch {
  const shared = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  let seen = {event: 0, lookCount: 0, cpu: process.cpuUsage()};
  const timer = setInterval(() => {
    const event = Atomics.load(shared, 0);
    if (event === 0 || event !== seen.event) seen = {event, lookCount: 0, cpu: process.cpuUsage()};
    const seconds = Math.min(seen.lookCount++ / LOOKS_PER_SECOND, process.cpuUsage(seen.cpu).user / 1_000_000);
    if (seconds < secondsMax) return;
    clearInterval(timer);
    report(new EndlessEvent(`a simulated program has been busy with event ${event} for ${secondsMax} s`));
  }, 1_000 / LOOKS_PER_SECOND).unref();
  return {shared, stop: () => clearInterval(timer)};
}
