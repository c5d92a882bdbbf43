// history/watch-log.ts: the request of each watch, everything that it received, in order, and where it resumed when its
// stream broke. A watch is one watch as seen by its user: it may use several streams one after the other. These types
// are separate from server-core's on purpose, as in history/operation.ts. Times are whole microseconds of virtual time;
// keys and values are byte strings. The zod definition below is the optional field `watches:
// z.array(watchLogSchema).optional()` of history/run-record.ts. To save space, optional fields may be omitted if they
// have etcd's default (0, false, '', no list).
import {z} from 'zod';
import type {ByteString} from '../base/byte-string.ts';
import {leaseIdSchema} from './lease-log.ts';
import type {KeyValue} from './operation.ts';

export type WatchFilter = 'no-put' | 'no-delete';

/** etcdserverpb.WatchCreateRequest with the values that the user passed. */
export interface WatchLogRequest {
  readonly key: ByteString;
  /** Absent or '': the one key; "\0": all keys from `key` on. */
  readonly rangeEnd?: ByteString | undefined;
  /** The start revision; 0 or absent: events after the watch was created. */
  readonly startRevision?: number | undefined;
  readonly filters?: readonly WatchFilter[] | undefined;
  readonly prevKv?: boolean | undefined;
  readonly progressNotify?: boolean | undefined;
  /** The server may split a response. */
  readonly fragment?: boolean | undefined;
}

/** mvccpb.Event. A deletion has only a key and a mod revision; its other numbers are 0 and its value is empty. */
export interface WatchLogEvent {
  readonly type: 'put' | 'delete';
  readonly key: ByteString;
  readonly value: ByteString;
  readonly modRevision: number;
  readonly createRevision: number;
  readonly version: number;
  /** Id of the lease, 16 hex digits; absent: none. */
  readonly lease?: string | undefined;
  readonly prevKv?: KeyValue | undefined;
}

/** One message that a watch received, or an event of its stream. `revision` is the header's. */
export type WatchLogEntry =
  /** The server has created the watch. */
  | {readonly kind: 'created'; readonly atUs: number; readonly revision: number}
  /**
   * `fragment`: the rest of this response follows in the next entry. An incomplete response is treated as not received.
   */
  | {
      readonly kind: 'events';
      readonly atUs: number;
      readonly revision: number;
      readonly events: readonly WatchLogEvent[];
      readonly fragment?: boolean | undefined;
    }
  /** A bookmark: everything up to `revision` has been delivered. */
  | {readonly kind: 'progress'; readonly atUs: number; readonly revision: number}
  /**
   * The stream broke and the watch was requested again, from `startRevision` on (as sent over the wire), at this
   * endpoint.
   */
  | {
      readonly kind: 'resumed';
      readonly atUs: number;
      readonly startRevision: number;
      readonly endpoint?: string | undefined;
    }
  /** The end: the requested revision was compacted; `compactRevision` is the oldest available revision. */
  | {
      readonly kind: 'compacted';
      readonly atUs: number;
      readonly revision: number;
      readonly compactRevision: number;
    }
  /** The end for another reason: the message of the server or of the client. */
  | {
      readonly kind: 'cancelled';
      readonly atUs: number;
      readonly revision?: number | undefined;
      readonly reason: string;
    };

/** One watch. `id` counts from 0 over all watches of a run; `client` counts from 0. */
export interface WatchLog {
  readonly id: number;
  readonly client: number;
  /** Name of the client's user; absent: it has none. */
  readonly user?: string | undefined;
  readonly request: WatchLogRequest;
  readonly openedUs: number;
  /** The endpoint of the first request. */
  readonly endpoint?: string | undefined;
  /** When its user cancelled it or it ended; undefined: open when the run ended. */
  readonly closedUs?: number | undefined;
  readonly entries: readonly WatchLogEntry[];
  /** Only while a long history is checked in parts: no event up to this revision is missing, and `entries` may lack them. */
  readonly checkedThrough?: number | undefined;
}

const timeUs = z.int().min(0);
const count = z.int().min(0);
const bytes = z.string();
const lease = leaseIdSchema.optional();

/** The schema of a key-value pair in a run record. */
export const keyValueSchema = z.strictObject({
  key: bytes,
  value: bytes,
  createRevision: count,
  modRevision: count,
  version: count,
  lease,
});

const event = z.strictObject({
  type: z.enum(['put', 'delete']),
  key: bytes,
  value: bytes,
  modRevision: count,
  createRevision: count,
  version: count,
  lease,
  prevKv: keyValueSchema.optional(),
});

const entry = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('created'), atUs: timeUs, revision: count}),
  z.strictObject({
    kind: z.literal('events'),
    atUs: timeUs,
    revision: count,
    events: z.array(event),
    fragment: z.boolean().optional(),
  }),
  z.strictObject({kind: z.literal('progress'), atUs: timeUs, revision: count}),
  // etcd up to 3.5.21 treats a negative start revision as "from the current revision".
  z.strictObject({kind: z.literal('resumed'), atUs: timeUs, startRevision: z.int(), endpoint: z.string().optional()}),
  z.strictObject({kind: z.literal('compacted'), atUs: timeUs, revision: count, compactRevision: count}),
  z.strictObject({kind: z.literal('cancelled'), atUs: timeUs, revision: count.optional(), reason: z.string()}),
]);

/** The schema of one watch in a run record. */
export const watchLogSchema = z.strictObject({
  id: count,
  client: count,
  user: z.string().optional(),
  request: z.strictObject({
    key: bytes,
    rangeEnd: bytes.optional(),
    startRevision: z.int().optional(),
    filters: z.array(z.enum(['no-put', 'no-delete'])).optional(),
    prevKv: z.boolean().optional(),
    progressNotify: z.boolean().optional(),
    fragment: z.boolean().optional(),
  }),
  openedUs: timeUs,
  endpoint: z.string().optional(),
  closedUs: timeUs.optional(),
  entries: z.array(entry),
});
