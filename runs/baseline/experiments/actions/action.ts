// runs/baseline/experiments/actions/action.ts: what the tables of actions contain, and the small parts that they are made of.

import {hasOperation} from '../../../../cluster/clients/requests/request-contents.ts';
import {type ApiCall, isApiCall, type PlannedCall} from '../../../../cluster/clients/requests/request-schema.ts';
import type {Move, MoveOf} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import type {Through} from '../../../../history/through.ts';

/** What exists in every short history before an action that concerns it, and is looked at afterwards. Keys always do. */
export type Subject = 'keys' | 'history' | 'watches' | 'leases' | 'short leases' | 'locks' | 'users' | 'members';

/** `nobody` has not logged in, dave has no rights, bob has a few, and alice may use all usual keys. `forged` has an invalid token. */
export const CALLERS = ['nobody', 'dave', 'bob', 'alice', 'root', 'forged'] as const;
export type Caller = (typeof CALLERS)[number];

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
  /** The fields in which its request differs from the usual form. */
  readonly fields?: readonly string[];
  /** Absent: root, if the cluster has users. */
  readonly caller?: Caller;
  /** No token is valid afterwards. */
  readonly expiresTokens?: boolean;
  /** Together, those with this mark change and observe every key in every way. */
  readonly meetsAllKeys?: boolean;
  readonly needsPeers?: boolean;
  /** Members must take raft snapshots after a few entries. */
  readonly needsSnapshots?: boolean;
  /** It leaves a cluster that later experiments cannot use. */
  readonly usesUpCluster?: boolean;
  /** Its requests go through this client or proxy of etcd. */
  readonly through?: Through | undefined;
}

const FIRST_CALLER_STREAM = 10;

export const onAll = (move: MoveOf<'requests'>): MoveOf<'requests'> => ({...move, member: 'all'});

/** Two moves of one experiment need different names, because those name their results. */
export const renamed = (moves: readonly Move[], rename: (name: string) => string): Move[] =>
  moves.map((move) => (move.do === 'requests' || move.do === 'step' ? {...move, name: rename(move.name)} : move));

export const callsOf = ({moves}: Pick<Action, 'moves'>): ApiCall[] =>
  moves.flatMap((move) => (move.do === 'requests' ? move.calls.filter(isApiCall) : []));

/** The same action under another name, with a change to each of its moves of requests. */
export const varied = (
  action: Action,
  words: string,
  change: (move: MoveOf<'requests'>) => MoveOf<'requests'>,
): Action => ({
  ...action,
  name: `${action.name} ${words}`,
  moves: renamed(action.moves, (name) => `${name} ${words}`).map((move) =>
    move.do === 'requests' ? change(move) : move,
  ),
});

/** A stream keeps the token with which it was opened, so each caller has another. */
export function byCaller(action: Action, caller: Caller): Action {
  const stream = FIRST_CALLER_STREAM + CALLERS.indexOf(caller);
  const own = (call: PlannedCall): PlannedCall =>
    isApiCall(call) ? {...call, as: caller, ...(call.op === 'send' && {stream})} : call;
  const words =
    caller === 'nobody' ? 'without a login' : caller === 'forged' ? 'with an invalid token' : `by ${caller}`;
  const sent = varied(action, words, (move) => ({...move, calls: move.calls.map(own)}));
  return {...sent, caller, subjects: [...action.subjects, 'users'], meetsAllKeys: false};
}

/** Does it take something away that other requests need? */
export const isRemoval = (action: Action): boolean =>
  /Delete|Remove|Revoke|Resign|Unlock|cancel/.test(action.kind) ||
  callsOf(action).some(({request}) => hasOperation(request, 'request_delete_range'));

/** They make etcd reject other requests, or send them elsewhere. */
const CHANGES_THE_CLUSTER = /Compact|Alarm|MoveLeader|Downgrade|AuthDisable/;

/** Reads, watches, writes and then removals, so that each finds as much of the past as possible. */
export function inHarmlessOrder(actions: readonly Action[]): Action[] {
  const stages = [
    ({isRead}: Action): boolean => isRead === true,
    ({kind}: Action): boolean => kind.startsWith('Watch/') && !kind.includes('cancel'),
    (action: Action): boolean => !isRemoval(action) && !CHANGES_THE_CLUSTER.test(action.kind),
    // A permission can only be revoked while its role and its user exist.
    (action: Action): boolean => isRemoval(action) && !action.kind.includes('Delete'),
    isRemoval,
    (): boolean => true,
  ];
  const stageOf = (action: Action): number => stages.findIndex((fits) => fits(action));
  return actions.toSorted((a, b) => stageOf(a) - stageOf(b));
}
