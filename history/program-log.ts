// history/program-log.ts: the user's program in a run record: what was started, how it ended, and what it printed last.
// The moments that it has marked are notes of the timeline.
import {z} from 'zod';

/** In the timeline, the notes of the user's program have this name in place of a member. */
export const PROGRAM = 'program';

/** Clients from this number on are the user's programs. It is above the clients of a case and of its traffic. */
export const FIRST_PROGRAM_CLIENT = 10_000;

/** The connections and logins of the requests that a plan lists count from here. */
export const FIRST_PLANNED_CLIENT = 5_000;

/** The client that makes the calls of faults, such as a compaction. */
export const FAULT_CLIENT = FIRST_PROGRAM_CLIENT - 1;

/** A record keeps this many characters of the output. */
export const PROGRAM_OUTPUT_MAX = 8_000;

export const programLogSchema = z.strictObject({
  command: z.array(z.string()),
  /** Absent: it still ran at the end. */
  endedUs: z.int().min(0).optional(),
  /** It has at most one of these two. It has neither if it did not end by itself. */
  exitCode: z.int().optional(),
  signal: z.string().optional(),
  /** Present: it has reported a data race. True: that is the only reason for its exit code. */
  hasOnlyRaced: z.boolean().optional(),
  /** The calls and options that it has used, and that are not emulated. Absent: none. */
  unsupported: z.array(z.string()).optional(),
  /** The end of its standard output and standard error, in the order in which they came. */
  output: z.string(),
});

export type ProgramLog = Readonly<z.infer<typeof programLogSchema>>;

/** The machines of the program of a plan. */
export const replicaNames = (count = 1): string[] =>
  count === 1 ? [PROGRAM] : Array.from({length: count}, (_, index) => `${PROGRAM}-${index + 1}`);
