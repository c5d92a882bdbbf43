// cluster/engines/binary/branches/decision.ts: a branch of etcd's source, or a call without a result, and its machine code.
import type {SourcePlace} from './etcd-source.ts';

/** An instruction that leads into a branch, or makes a call. */
export interface Entrance {
  readonly address: number;
  readonly length: number;
  /** True: it is a conditional jump, and the branch is taken when it does not jump. */
  readonly fallsIn: boolean;
  /** When this instruction runs, the branch is taken or the call is made. */
  readonly witness: number;
}

export interface Decision {
  /** The same in each binary of this source. */
  readonly id: number;
  readonly kind: 'branch' | 'call';
  /** Of the condition, or of the call. */
  readonly place: SourcePlace;
  /** Of a branch: the first line of its body. */
  readonly bodyLine?: number;
  /** In all copies of its code. */
  readonly entrances: readonly Entrance[];
}
