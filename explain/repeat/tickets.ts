// explain/repeat/tickets.ts: how the two threads of an explanation (second-thread.ts) agree on who makes a run: the first one that claims its ticket.

import type {Experiment, Observed} from './experiments.ts';

/** What both threads have. */
export interface Line {
  /** The name of a BroadcastChannel, for tickets and answers. */
  readonly channel: string;
  readonly shared: Int32Array;
}

export interface Ticket {
  /** From 1 on. */
  readonly id: number;
  readonly experiment: Experiment;
}

export interface Answer {
  readonly id: number;
  /** Undefined: the run has thrown an error. */
  readonly observed: Observed | undefined;
}

/** The place in the shared memory that counts answers. Each other one has the id of a ticket that is not claimed, or 0. */
export const ANSWERS = 0;
/** More than are ever expected at once. */
const PLACES = 4_096;

const placeOf = (id: number): number => 1 + (id % PLACES);

export const newTickets = (): Int32Array =>
  new Int32Array(new SharedArrayBuffer((1 + PLACES) * Int32Array.BYTES_PER_ELEMENT));

export function offer({shared}: Line, id: number): void {
  Atomics.store(shared, placeOf(id), id);
}

/** True for one caller only. */
export const claim = ({shared}: Line, id: number): boolean =>
  Atomics.compareExchange(shared, placeOf(id), id, 0) === id;
