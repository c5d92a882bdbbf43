// cluster/generator/call-sequence.ts: a sequence of operations for both clusters, as plain data. Values that only exist during a run are
// written as references ({$: 'lease', slot: 3}): values that a server chooses (lease ids, tokens, lock keys) differ
// between the clusters, and revisions near the current one depend on earlier operations. A reference without a value
// yet has a fixed value that no server chooses. So any part of a sequence is also one, which makes it possible to shrink
// it.
import type {Plain} from './codec.ts';

/** Whose token a call carries. `auto` is root's while authentication is enabled. */
export type Caller = 'auto' | 'nobody' | 'root' | 'alice' | 'bob' | 'forged' | 'stale';

/** The value of a response that later operations use, and its slot. */
export interface Binding {
  readonly kind: 'lease' | 'token' | 'member' | 'lock' | 'leader';
  readonly slot: number | string;
}

/** A reference inside a request. */
export type Reference =
  | {readonly $: 'lease'; readonly slot: number}
  | {readonly $: 'rev'; readonly from: 'head' | 'compacted'; readonly plus: number}
  | {readonly $: 'member'; readonly index: number}
  /** The index of the v2 store. */
  | {readonly $: 'v2-index'; readonly plus: number}
  | {readonly $: 'added'; readonly slot: number}
  | {readonly $: 'url'; readonly of: number}
  | {readonly $: 'lock'; readonly slot: number}
  | {readonly $: 'leader'; readonly slot: number}
  | {readonly $: 'repeat'; readonly text: string; readonly count: number};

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
