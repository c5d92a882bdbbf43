// cluster/protocol/generator/call-sequence.ts: a sequence of operations for both clusters, as plain data. Values that only exist during a run are
// written as references ({$: 'lease', slot: 3}): values that a server chooses (lease ids, tokens, lock keys) differ
// between the clusters, and revisions near the current one depend on earlier operations. A reference without a value
// yet has a fixed value that no server chooses. So any part of a sequence is also one, which makes it possible to shrink
// it.
import {z} from 'zod';
import type {Plain} from './codec.ts';

/** Whose token a call carries. `auto` is root's while authentication is enabled. */
export const CALLERS = ['auto', 'nobody', 'root', 'alice', 'bob', 'dave', 'forged', 'stale', 'nameless'] as const;
export type Caller = (typeof CALLERS)[number];

/** The value of a response that later operations use, and its slot. */
export interface Binding {
  readonly kind: 'lease' | 'token' | 'member' | 'lock' | 'leader';
  readonly slot: number | string;
}

const place = z.int().min(0).max(999);
/** More than gRPC lets etcd receive. */
const REPEATED_MAX = 4_000_000;

/** A reference inside a request. */
export const referenceSchema = z.discriminatedUnion('$', [
  z.strictObject({$: z.literal('lease'), slot: place}),
  z.strictObject({$: z.literal('rev'), from: z.enum(['head', 'compacted']), plus: z.int()}),
  z.strictObject({$: z.literal('member'), index: place}),
  // The index of the v2 store.
  z.strictObject({$: z.literal('v2-index'), plus: z.int()}),
  z.strictObject({$: z.literal('added'), slot: place}),
  z.strictObject({$: z.literal('url'), of: place}),
  z.strictObject({$: z.literal('lock'), slot: place}),
  z.strictObject({$: z.literal('leader'), slot: place}),
  z.strictObject({$: z.literal('repeat'), text: z.string().max(16), count: z.int().min(0).max(REPEATED_MAX)}),
  // The text, followed by a number that no earlier request had.
  z.strictObject({$: z.literal('numbered'), text: z.string()}),
  // Among the requests of one call with `times`, the first has `plus`, and each further one a number more.
  z.strictObject({$: z.literal('turn'), plus: z.int()}),
]);

export type Reference = Readonly<z.infer<typeof referenceSchema>>;

interface ToMember {
  readonly rpc: string;
  readonly member: number;
  readonly as: Caller;
  readonly request: Plain;
  /** Sends `hasleader` like a client that requires a leader; on a stream the first message decides. */
  readonly requireLeader?: true;
}

/** One unary call; its response comes before the next operation. */
export interface CallOp extends ToMember {
  readonly op: 'call';
  readonly bind?: Binding;
}
/** A call that may block: it stays open and is checked after every later operation. */
export interface BeginOp extends ToMember {
  readonly op: 'begin';
  readonly slot: number;
  readonly bind?: Binding;
}
/** A message on the stream of this RPC and slot, which is opened if necessary. */
export interface SendOp extends ToMember {
  readonly op: 'send';
  readonly stream: number;
}
export interface CancelOp {
  readonly op: 'cancel';
  readonly slot: number;
}
export interface CloseOp {
  readonly op: 'close';
  readonly rpc: string;
  readonly stream: number;
  readonly how: 'half' | 'cancel';
}
export interface SleepOp {
  readonly op: 'sleep';
  readonly ms: number;
}
export interface HttpOp {
  readonly op: 'http';
  readonly member: number;
  readonly port: 'client' | 'peer';
  readonly path: string;
}
/** A request of the v2 API. With a slot, its response stays open, and is compared after every later operation. */
export interface V2Op {
  readonly op: 'v2';
  readonly member: number;
  readonly method: string;
  /** `/v2/keys/a`. */
  readonly path: string;
  /** Name and password; absent: no user. */
  readonly user?: string;
  /** Values of the form, or the JSON of the body. */
  readonly content: {readonly form?: Readonly<Record<string, Plain>>; readonly json?: Plain; readonly id?: Plain};
  readonly slot?: number;
}
/** A member ends and starts again on its data. Open streams and calls are ended before. */
export interface RestartOp {
  readonly op: 'restart';
  readonly member: number;
  readonly how: 'stop' | 'kill';
  /** The release that the member runs from now on; absent: as before. */
  readonly release?: string;
}
/** Operations that are only useful together, in this order. */
export interface GroupOp {
  readonly op: 'group';
  readonly why: string;
  readonly ops: readonly SingleOp[];
}

export type SingleOp = CallOp | BeginOp | SendOp | CancelOp | CloseOp | SleepOp | HttpOp | V2Op | RestartOp;
export type Op = SingleOp | GroupOp;
export type CallSequence = readonly Op[];

/** The row of the table for an operation. */
export function rowOf(op: SingleOp): string {
  switch (op.op) {
    case 'call':
    case 'begin':
    case 'send':
    case 'close':
      return op.rpc;
    case 'http':
      return `HTTP ${op.port} ${op.path.split('?')[0]}`;
    case 'v2':
      return `${op.method} ${/^\/v2\/\w+/.exec(op.path)?.[0] ?? '/v2'}${op.slot === undefined ? '' : ', open'}`;
    case 'cancel':
    case 'sleep':
    case 'restart':
      return '(no RPC)';
  }
}

/** A plan without groups. */
export function flatten(plan: CallSequence): SingleOp[] {
  return plan.flatMap((op) => (op.op === 'group' ? op.ops : [op]));
}

/** How many operations a plan has. */
export function countOps(plan: CallSequence): number {
  return plan.reduce((count, op) => count + (op.op === 'group' ? op.ops.length : 1), 0);
}
