// explain/repeat/budget.ts: how much work a search may do. Work is counted in simulated events and never in time, so
// a slow or busy machine makes the same runs and gives the same answer. Only the user's `--time` can end it earlier.

import type {Engine} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';

/** About what one core simulates in a second. */
export const EVENTS_PER_SECOND = 40_000;
/** What it costs to set up and to judge a run, however short it is. */
const EVENTS_OF_START = 300;
/** Each member copies and checksums a value several times, so this many bytes cost as much as one event. */
const BYTES_PER_EVENT = 1_000;

/** The work of all experiments of this thread. A thread does one search at a time. */
let eventCount = 0;

let isOutOfTime = (): boolean => false;

/** From now on, all budgets of this thread are spent as soon as `isOver` says so. */
export function endSearchesWhen(isOver: () => boolean): void {
  isOutOfTime = isOver;
}

/** The first runs of a thread are slow, which must not hurry a search that has time enough. */
const WARM_UP_MS = 2_000;

/** Of the search that has a time limit. `due`: the least that `eventCount` may be by now. */
let pace: {readonly due: () => number; isBehind: boolean; isCutShort: boolean} | undefined;

/**
 * Fits a search into a time: while it runs, each second costs at least so many events. All its phases then get less, where a
 * deadline would leave nothing to the last ones. `isHurried` says whether that has ended a phase early.
 */
export async function atPace<T>(eventsPerSecond: number, search: (isHurried: () => boolean) => Promise<T>): Promise<T> {
  const [start, startedMs] = [eventCount, performance.now() + WARM_UP_MS];
  const due = (): number => start + (eventsPerSecond * (performance.now() - startedMs)) / 1000;
  const own = {due, isBehind: false, isCutShort: false};
  pace = own;
  try {
    return await search(() => own.isCutShort);
  } finally {
    pace = undefined;
  }
}

/** Charges an experiment to every budget that is in use. */
export function spend(events: number): void {
  eventCount += events;
  if (pace === undefined || eventCount >= pace.due()) return;
  eventCount = Math.round(pace.due());
  pace.isBehind = true;
}

/** What a run costs, as a number of events. `bytes`: of its requests, times the members that store them. */
export const costOfRun = (events: number, bytes: number): number =>
  EVENTS_OF_START + events + Math.round(bytes / BYTES_PER_EVENT);

/** What it costs to repeat a recorded run. */
export function costOf({statistics, operations, members}: RunRecord): number {
  const bytes = operations.reduce((sum, {request}) => sum + (request.kind === 'put' ? request.value.length : 0), 0);
  return costOfRun(statistics.eventCount, bytes * members.length);
}

/** An amount of work, counted from its creation. A run that has begun is finished, so it can be exceeded by one run. */
export class Budget {
  private readonly events: number;
  private readonly start: number;

  constructor(events: number, start = eventCount) {
    this.events = events;
    this.start = start;
  }

  get used(): number {
    return eventCount - this.start;
  }

  get isSpent(): boolean {
    if (pace?.isBehind === true && this.used >= this.events) pace.isCutShort = true;
    return this.used >= this.events || (Number.isFinite(this.events) && isOutOfTime());
  }

  /** A budget that is spent as soon as that share of this one is. What earlier phases have not used is left to it. */
  until(share: number): Budget {
    return new Budget(this.events * share, this.start);
  }

  /** The same budget, in which these events of the past count for at most that share. */
  withRefund(events: number, share: number): Budget {
    return new Budget(this.events, this.start + Math.max(0, events - this.events * share));
  }

  /** That share of what is left now. */
  shareOfRest(share: number): Budget {
    return new Budget((this.events - this.used) * share);
  }

  /** Throws BudgetSpent, for a search that cannot stop half-way with a result. */
  demand(): void {
    if (this.isSpent) throw new BudgetSpent();
  }
}

export class BudgetSpent extends Error {}

/** Every search also has a limit on its number of runs, so it ends with this budget too. */
export const UNLIMITED: Budget = new Budget(Number.POSITIVE_INFINITY);

/** The work for the explanation of one failure, whichever command asks for it. */
export const EXPLANATION_EVENTS: number = 30 * EVENTS_PER_SECOND;

/** An event of a binary costs about four of the model, so these are about 40, 50 and 90 CPU seconds. */
export const REDUCTION_EVENTS = 400_000;
export const COMPARISON_EVENTS = 500_000;
const BINARY_EXPLANATION_EVENTS = 900_000;

export const explanationEvents = ({program}: Pick<Engine, 'program'>): number =>
  program === 'model' ? EXPLANATION_EVENTS : BINARY_EXPLANATION_EVENTS;

/** To try the failure of a binary on the model. */
export const MODEL_CAUSE_EVENTS: number = 10 * EVENTS_PER_SECOND;

/** To count how many other seeds of a reproduction fail, whatever the search before it has used. */
export const RATE_EVENTS = 120_000;
