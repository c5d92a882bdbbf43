// sim/linux/tracing/call-memory.ts: the layout of the memory through which a process and the supervisor exchange system
// calls. It begins with the clock page, and all offsets count from there.
import {PAGE_BYTES} from '../calls/abi.ts';

/** Only descriptors below this number have answers. */
export const ANSWER_COUNT = 256;
/** An answer is the number of a call, or -1, and its result. */
export const ANSWER = {call: 0, result: 8, bytes: 16} as const;
/** An entry of the log: a call, its first and third argument, and its result. The log is filled from its end. */
export const LOGGED = {call: 0, first: 8, third: 16, result: 24, bytes: 32} as const;
export const LOG_ENTRIES = 64;
/** The most that a prepared read gives. */
export const READ_BYTES = PAGE_BYTES;

/** `room`: how many more calls the log takes. `skipsSleep`: 1 if the next sleep takes no time. */
export const PREPARED = {room: 112, skipsSleep: 120, log: 128, answers: PAGE_BYTES, reads: 2 * PAGE_BYTES} as const;

/** `site`: the address at which the thread continues. Six arguments follow `call`. */
export const MAILBOX = {state: 2304, site: 2312, result: 2320, call: 2328, arguments: 2336} as const;
export const MAILBOX_STATE = {empty: 0, posted: 1, answered: 2} as const;

/** A copy of some of the process's memory: the offsets of its address, its length and its bytes, and how many fit. */
export interface Attachment {
  readonly address: number;
  readonly length: number;
  readonly bytes: number;
  readonly bytesMax: number;
}

/** What a call writes or gets, or the word of a futex. */
export const DATA: Attachment = {
  address: 2384,
  length: 2392,
  bytes: PREPARED.reads + ANSWER_COUNT * READ_BYTES,
  bytesMax: 8 * PAGE_BYTES,
};
export const TIMEOUT: Attachment = {address: 2400, length: 2408, bytes: 2416, bytesMax: 16};

export const CALL_MEMORY_BYTES = DATA.bytes + DATA.bytesMax;
