// runs/baseline/experiments/actions/action.ts: what the tables of actions contain, and the small parts that they are made of.
import type {Move, MoveOf} from '../../../../cluster/experiments/experiment-schema.ts';
import {SETTLE_US} from '../../../../cluster/experiments/experimenter.ts';
import type {PlannedCall} from '../../../../cluster/requests/request-schema.ts';

/** What exists in every short history before an action that concerns it, and is looked at afterwards. Keys always do. */
export type Subject =
  | 'keys'
  | 'large values'
  | 'history'
  | 'watches'
  | 'leases'
  | 'short leases'
  | 'locks'
  | 'users'
  | 'members';

export interface Action {
  /** A noun phrase. */
  readonly name: string;
  /** The RPC, or the kind of fault or step. Actions of one kind mostly take the same path. */
  readonly kind: string;
  readonly subjects: readonly Subject[];
  readonly moves: readonly Move[];
  /** 0: it stands for its kind, and meets every history. 1: another form. 2: a rare or expensive one. */
  readonly rank: 0 | 1 | 2;
  readonly isRead?: boolean;
  /** Together, those with this mark change and observe every key in every way. */
  readonly meetsAllKeys?: boolean;
  readonly needsPeers?: boolean;
  /** Members must take raft snapshots after a few entries. */
  readonly needsSnapshots?: boolean;
  /** It leaves a cluster that later experiments cannot use. */
  readonly usesUpCluster?: boolean;
}

export const requests = (name: string, ...calls: PlannedCall[]): MoveOf<'requests'> => ({do: 'requests', name, calls});

export const onAll = (move: MoveOf<'requests'>): MoveOf<'requests'> => ({...move, member: 'all'});

export const pause = (us: number): Move => ({
  do: 'wait',
  name: `a pause of ${us < 1_000_000 ? `${us / 1_000} ms` : `${us / 1_000_000} s`}`,
  us,
});

/** Until etcd has done what it does in the background. */
export const SETTLE: Move = pause(SETTLE_US);

/** Two moves of one experiment need different names, because those name their results. */
export const renamed = (moves: readonly Move[], rename: (name: string) => string): Move[] =>
  moves.map((move) => (move.do === 'requests' || move.do === 'step' ? {...move, name: rename(move.name)} : move));
