// cluster/operator/procedures.ts: what an operator does in several moves, written once for plans, cases and `upgrade`.
// They differ only in their hands: a plan's act through its supervisor, in a fiber (supervised.ts); a case's write each move to its journal.
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {isOf0} from '../../server-core/release/release.ts';
import type {ListedMember, MigrateSpec, RestoreSpec} from '../port.ts';
import type {MemberChange} from './cluster-changes.ts';
import {refusalOf} from './cluster-changes.ts';

/** A removed member exits on its own once it notices its removal; an operator does not wait long for that. */
const REMOVED_US_MAX = 5_000_000;

/** Work that yields what it waits for. Returns what went wrong; undefined: nothing. */
export type Work<Wait, Result = StepFailure | undefined> = Generator<Wait, Result, void>;

export interface OperatedMember extends ListedMember {
  readonly release: string;
}

/** How the first members of a new cluster are started. */
export interface NewCluster {
  /** Undefined: each keeps its binary. */
  readonly release?: string | undefined;
  /** --force-new-cluster. */
  readonly isForced: boolean;
}

/** The single moves of an operator. */
export interface Hands<Member extends OperatedMember, Wait> {
  /** The members of the cluster now. */
  members(): readonly Member[];
  isUp(member: Member): boolean;
  /** Requests the change until it has taken effect. */
  change(member: Member, change: MemberChange): Work<Wait>;
  /** Notes the place of the member in the cluster, after a change has succeeded. */
  place(member: Member, membership: 'voter' | 'learner' | 'outside'): void;
  awaitEnd(member: Member, limitUs: number): Work<Wait, void>;
  /** SIGKILL, for a member that is not part of the cluster any more. */
  retire(member: Member): Work<Wait, void>;
  /** The data of these members begins another history. */
  startCluster(members: readonly Member[], how: NewCluster): Work<Wait>;
  /** The only member gets its own address in the member list. */
  giveAddress(member: Member): Work<Wait>;
  migrate(member: Member, spec: MigrateSpec): Work<Wait>;
  /** The same members continue with data that a tool has changed. */
  dataChanged(): void;
}

/** `through`: the member that gets the request. `refused`: the error that it must get. */
type Request = Pick<MemberChange, 'through' | 'refused'>;

/** MemberAdd. The start of the new member is a step of its own. */
export function* addMember<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  member: M,
  {learner, ...request}: Request & {readonly learner: boolean},
): Work<W> {
  const kind = learner ? 'add-learner' : 'add';
  const failure = yield* hands.change(member, {kind, peerUrl: member.peerUrl, ...request});
  if (failure === undefined && request.refused === undefined) hands.place(member, learner ? 'learner' : 'voter');
  return failure;
}

export function* promoteMember<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  member: M,
  request: Request = {},
): Work<W> {
  const failure = yield* hands.change(member, {kind: 'promote', peerUrl: member.peerUrl, ...request});
  if (failure === undefined && request.refused === undefined) hands.place(member, 'voter');
  return failure;
}

/** MemberRemove, and the end of the process. */
export function* removeMember<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  member: M,
  request: Request = {},
): Work<W> {
  const failure = yield* hands.change(member, {kind: 'remove', peerUrl: member.peerUrl, ...request});
  if (failure !== undefined || request.refused !== undefined) return failure;
  hands.place(member, 'outside');
  yield* hands.awaitEnd(member, REMOVED_US_MAX);
  if (hands.isUp(member)) yield* hands.retire(member);
  return undefined;
}

export const updatePeerUrl = <M extends OperatedMember, W>(
  hands: Hands<M, W>,
  member: M,
  newPeerUrl: string,
): Work<W> => hands.change(member, {kind: 'update', peerUrl: member.peerUrl, newPeerUrl});

/** All other members end for good, and these begin a new cluster with the data that they have. */
function* replaceCluster<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  members: readonly M[],
  how: NewCluster,
): Work<W> {
  for (const old of hands.members()) if (!members.includes(old)) yield* hands.retire(old);
  return yield* hands.startCluster(members, how);
}

export interface Restoring<M, W> extends Pick<RestoreSpec, 'bumpRevision' | 'markCompacted'> {
  /** Of the tool and of the new members. Undefined: the binary that each machine has. */
  readonly release: string | undefined;
  /** The error that the tool must report. The old cluster then stays. */
  readonly refused?: string | undefined;
  /** `etcdutl snapshot restore` of the snapshot that is meant for this member. */
  readonly tool: (member: M, spec: RestoreSpec) => Work<W>;
}

/** Restores a snapshot on each of these machines, and starts them in place of the cluster. */
export function* restoreSnapshot<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  members: readonly M[],
  {release, bumpRevision, markCompacted, refused, tool}: Restoring<M, W>,
): Work<W> {
  const initialCluster = members.map(({name, peerUrl}) => ({name, peerUrl}));
  let first: StepFailure | undefined;
  for (const member of members) {
    const failure = yield* tool(member, {
      release: release ?? member.release,
      initialCluster,
      bumpRevision,
      markCompacted,
    });
    first ??= failure;
  }
  if (refused !== undefined) return refusalOf(first?.kind === 'tool-failed' ? first.error : undefined, refused);
  return first ?? (yield* replaceCluster(hands, members, {release, isForced: false}));
}

/** A new cluster of this member alone, which is down, with the data that it has. */
export function* forceNewCluster<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  member: M,
  release?: string,
): Work<W> {
  if (hands.isUp(member)) return {kind: 'member-runs-already', member: member.name};
  return yield* replaceCluster(hands, [member], {release, isForced: true});
}

/** A new cluster of one member that has the files of a backup. --force-new-cluster lists it as http://localhost:2380. */
export function* startOnBackup<M extends OperatedMember, W>(hands: Hands<M, W>, member: M, release?: string): Work<W> {
  return (yield* forceNewCluster(hands, member, release)) ?? (yield* hands.giveAddress(member));
}

/** `etcdctl migrate` for each of these members, with the tool of its release. All members must be down. */
export function* migrateData<M extends OperatedMember, W>(
  hands: Hands<M, W>,
  members: readonly M[],
  noTtl: boolean,
): Work<W> {
  const running = hands.members().find((member) => hands.isUp(member));
  if (running !== undefined) return {kind: 'data-in-use', member: running.name};
  for (const member of members) {
    const {name, release} = member;
    if (isOf0(release)) return {kind: 'no-v3-store', member: name, release};
    const failure = yield* hands.migrate(member, {release, noTtl});
    if (failure !== undefined) return failure;
  }
  hands.dataChanged();
  return undefined;
}
