// cluster/clients/requests/request-schema.ts: the requests that a plan lists one by one. Like a fault, each group has a time, can wait
// for a step or a state, and has a target. Any part of the list is a valid list, so a search can add and remove single calls.
import {z} from 'zod';
import {LIMITS} from '../../../base/limits.ts';
import {targetSchema, whenSchema} from '../../control/faults/fault-schema.ts';
import type {Fields} from '../../protocol/generator/bindings.ts';
import {CALLERS} from '../../protocol/generator/call-sequence.ts';
import {HOUR_US, TIME_US_MAX, whole} from '../../setup/limits.ts';

const TIMES_MAX = 10_000;
const REPEATS_MAX = 100_000_000;
const bytes = z.string().regex(/^[^\u0100-\uffff]*$/, 'write one character up to \\u00ff for each byte');
const slot = whole(0, 999);
const rpc = z.string().meta({examples: ['KV/Put', 'Watch/Watch']});

const message = {
  rpc,
  /** request-problems.ts checks it against the API's schema. */
  request: z.record(z.string(), z.unknown() as z.ZodType<Fields[string]>).optional(),
  as: z.enum(CALLERS).optional(),
  requireLeader: z.literal(true).optional(),
};

const bind = z.strictObject({
  kind: z.enum(['lease', 'token', 'member', 'lock', 'leader']),
  slot: z.union([slot, z.string()]),
});

export const callSchema = z.discriminatedUnion('op', [
  z
    .strictObject({
      op: z.literal('call'),
      ...message,
      bind: bind.optional(),
      times: whole(1, TIMES_MAX).optional(),
      timeoutUs: whole(1, HOUR_US).optional(),
      detached: z.literal(true).optional(),
    })
    .describe(
      'one request; times: so many at once; timeoutUs: the client cancels it then; detached: the next call does not wait for it',
    ),
  z
    .strictObject({
      op: z.literal('send'),
      ...message,
      stream: slot,
      times: whole(1, TIMES_MAX).optional(),
      windowBytes: whole(1, 1_000_000_000).optional(),
    })
    .describe(
      'a message on this stream of the member, which is opened if necessary; times: so many in a row; with windowBytes, the client then takes only that much until a `read`',
    ),
  z
    .strictObject({op: z.literal('read'), rpc, stream: slot, bytes: whole(1, 1_000_000_000)})
    .describe('the client takes that many more bytes of a stream with windowBytes'),
  z
    .strictObject({op: z.literal('close'), rpc, stream: slot, how: z.enum(['half', 'cancel'])})
    .describe('the client ends its side of a stream, or cancels the stream'),
  z.strictObject({op: z.literal('http'), path: z.string().startsWith('/')}).describe('GET on the client port'),
  z
    .strictObject({
      op: z.literal('connect'),
      listener: z.enum(['client', 'http', 'peer', 'metrics']),
      tls: z.enum(['none', 'h2', 'http/1.1']).optional(),
      sends: z.array(z.union([bytes, z.strictObject({text: bytes.min(1).max(100), count: whole(1, REPEATS_MAX)})])),
      then: z.enum(['read', 'ignore', 'close', 'reset']),
    })
    .describe(
      'only for --binary: a new connection to the listener client, http, peer or metrics sends these bytes; then: read takes all responses, ignore takes none, and close or reset ends it; tls: to the listener with TLS, after a handshake for this protocol',
    ),
  z.strictObject({op: z.literal('sleep'), us: whole(1, HOUR_US)}).describe('a pause before the next call'),
]);

export const requestGroupSchema = z.strictObject({
  atUs: whole(0, TIME_US_MAX),
  when: whenSchema.optional(),
  /** With `when.state`: each time that a member reaches the state, and not only the first time. */
  repeats: z.literal(true).optional(),
  /** Each member of the target gets all calls. */
  target: targetSchema,
  /** Only the first call goes to the target, and each later one to the next member, as behind a load balancer. */
  roams: z.literal(true).optional(),
  /** With `checksProcesses`: the calls are repeated after the run to look for leaks of memory, also at a member that is cut off from its peers. */
  measuresMemory: z.enum(['healthy', 'cut-off']).optional(),
  /** Each is sent when the one before it has ended. */
  calls: z.array(callSchema).max(LIMITS.planRequests.value),
});

export type PlannedCall = z.infer<typeof callSchema>;
export type CallOf<Op extends PlannedCall['op']> = Extract<PlannedCall, {op: Op}>;
/** A call that sends a message of the API. */
export type ApiCall = CallOf<'call' | 'send'>;
export type RequestGroup = z.infer<typeof requestGroupSchema>;

type WithCalls = {readonly calls: readonly PlannedCall[]};

export const isApiCall = (call: PlannedCall): call is ApiCall => call.op === 'call' || call.op === 'send';

export const apiCallsOf = (groups: readonly WithCalls[] = []): ApiCall[] =>
  groups.flatMap(({calls}) => calls.filter(isApiCall));

/** How many messages the groups send to one member each. */
export const requestCountOf = (groups: readonly WithCalls[] = []): number =>
  apiCallsOf(groups).reduce((count, call) => count + (call.times ?? 1), 0);
