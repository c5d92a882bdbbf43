// checkers/cluster/member-lists.ts: every member works with the right member list, and reads the right one at its next start.
// etcd keeps copies of the list in the v2 store and in the backend. A release reads one of them at a start and after a received snapshot
// (etcd: RaftCluster.Recover). The other copy may be wrong for years without harm, until a release that reads it starts there.
// - raft-membership: the list in use has the voters and learners of raft's configuration;
// - member-attributes: the list in use has the name and the client URLs of each member that has published them;
// - membership-equality: the copy that the member reads at its next start agrees with the list in use.
// A rolling upgrade may break the last two for a while, because each member publishes itself again when it starts. They are findings only if
// they are still broken when the run has settled. All other differences are notes.

import type {
  ClusterLog,
  ListedMember,
  MemberList,
  MemberSnapshot,
  MembershipSource,
} from '../../history/cluster-log.ts';
import {differingCopies} from '../../history/cluster-log.ts';
import type {CheckName} from '../../history/findings/checks.ts';
import {
  describeCopy,
  type ListDifference,
  type MissingAttributes,
  type RoleDifference,
} from '../../history/findings/describe-members.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';

/** A difference without harm: it went away, or no release reads it. */
export interface MemberListNote {
  readonly check: CheckName | 'unread-backend' | 'unread-v2store';
  readonly atUs: number;
  readonly member: string;
  readonly text: string;
}

export interface MemberListJudgement {
  /** At most one for each member and check. */
  readonly findings: readonly Finding[];
  /** At most one for each member, release and check. */
  readonly notes: readonly MemberListNote[];
}

/** Judges the lists of all snapshots. */
export function judgeMemberLists({
  snapshots,
  isSettled = false,
}: Pick<ClusterLog, 'snapshots' | 'isSettled'>): MemberListJudgement {
  const findings = new Map<string, Finding>();
  const notes = new Map<string, MemberListNote>();
  const run = {published: new PublishedMembers(snapshots), readers: readersOf(snapshots)};
  const endUs = snapshots.at(-1)?.atUs;
  for (const snapshot of snapshots) {
    const {member, release, atUs, isCaughtUp} = snapshot;
    if (!isCaughtUp) continue;
    for (const difference of differencesIn(snapshot, run)) {
      const {check, message} = difference.found;
      const {harms} = difference;
      if (harms === 'at-once' || (harms === 'if-it-stays' && isSettled && atUs === endUs)) {
        setOnce(findings, `${check}/${member}`, difference.found);
      } else setOnce(notes, `${check}/${member}/${release}`, {check, atUs, member, text: message});
    }
  }
  return {findings: [...findings.values()], notes: [...notes.values()]};
}

function setOnce<Value>(map: Map<string, Value>, key: string, value: Value): void {
  if (!map.has(key)) map.set(key, value);
}

/** What the snapshots of a run have in common. */
interface RunFacts {
  readonly published: PublishedMembers;
  /** Releases of the run that read each copy. */
  readonly readers: ReadonlyMap<MembershipSource, readonly string[]>;
}

type Difference =
  | {readonly harms: 'at-once' | 'if-it-stays'; readonly found: Finding}
  | {readonly harms: 'nobody'; readonly found: Pick<MemberListNote, 'check'> & Pick<Finding, 'message'>};

function* differencesIn(snapshot: MemberSnapshot, {published, readers}: RunFacts): Generator<Difference> {
  const {member, release, atUs, members, membersReadFrom, raft} = snapshot;
  const own = {member, release, atUs};
  const {v2Members, backendMembers} = differingCopies(snapshot);
  if (members === undefined) return;
  const role = raft && raftDifference(members, raft);
  if (role !== undefined) yield {harms: 'at-once', found: finding('list-differs-from-raft', {...own, role})};
  const missing = published.missingIn(members, snapshot);
  if (missing !== undefined) {
    yield {harms: 'if-it-stays', found: finding('attributes-missing', {...own, missing})};
  }
  for (const [source, copy] of [
    ['v2store', v2Members],
    ['backend', backendMembers],
  ] as const) {
    if (copy === undefined) continue;
    const lacking = published.missingIn(copy, snapshot);
    const difference = differenceOf(members, copy) ?? lacking;
    if (difference === undefined) continue;
    if (source !== membersReadFrom) {
      const releases = readers.get(source) ?? [];
      const readBy = releases.length === 0 ? 'no release on this path reads it' : `${releases.join(', ')} will read it`;
      const message = `${member} (${release}) ${describeCopy({source, difference})}; ${readBy}`;
      yield {harms: 'nobody', found: {check: `unread-${source}`, message}};
      continue;
    }
    // Without client URLs only clients that take their endpoints from the member list miss something, until that member starts again.
    const rule = difference === lacking ? 'stored-attributes-missing' : 'stored-list-outdated';
    const harms = difference === lacking && lacking.what === 'client URLs' ? 'nobody' : 'if-it-stays';
    yield {harms, found: finding(rule, {...own, source, difference})};
  }
}

function readersOf(snapshots: readonly MemberSnapshot[]): ReadonlyMap<MembershipSource, readonly string[]> {
  const releases = (source: MembershipSource) =>
    snapshots.flatMap(({release, membersReadFrom}) => (membersReadFrom === source ? [release] : []));
  return new Map([
    ['v2store', [...new Set(releases('v2store'))]],
    ['backend', [...new Set(releases('backend'))]],
  ]);
}

/**
 * Members that have published their name and client URLs. Until then etcd stores only their raft attributes, and lists them without client
 * URLs and perhaps without a name (membership/store.go: mustSaveMemberToStore).
 */
class PublishedMembers {
  /** By epoch and id: the name, and the first index at which some member lists the client URLs. */
  private readonly first = new Map<string, {readonly name: string; readonly index: number}>();

  constructor(snapshots: readonly MemberSnapshot[]) {
    for (const {epoch = 0, appliedIndex: index, members} of snapshots) {
      for (const {id, name, clientUrls} of members?.members ?? []) {
        const known = this.first.get(`${epoch}/${id}`);
        if (name === '' || clientUrls.length === 0 || (known !== undefined && known.index <= index)) continue;
        this.first.set(`${epoch}/${id}`, {name, index});
      }
    }
  }

  /** What a list at the place of that snapshot lacks of a member that had published itself before. */
  missingIn({members}: MemberList, {epoch = 0, appliedIndex}: MemberSnapshot): MissingAttributes | undefined {
    const missing: MissingAttributes[] = [];
    for (const member of members) {
      const known = this.first.get(`${epoch}/${member.id}`);
      if (known === undefined || known.index > appliedIndex) continue;
      if (member.name === '') missing.push({name: known.name, what: 'name'});
      else if (member.clientUrls.length === 0) missing.push({name: known.name, what: 'client URLs'});
    }
    return missing.find(({what}) => what === 'name') ?? missing[0];
  }
}

/**
 * What differs between two lists; undefined if they agree. A name or client URLs that only one of them has are no difference: the member has
 * perhaps not published them yet. Removed ids count only if they are among `known`: a restored cluster may inherit others.
 */
export function differenceOf(a: MemberList, b: MemberList, known?: ReadonlySet<string>): ListDifference | undefined {
  const others = new Map(b.members.map((member) => [member.id, member]));
  for (const member of sorted(a.members)) {
    const other = others.get(member.id);
    if (other === undefined) return {kind: 'only', in: 'first', member};
    others.delete(member.id);
    const kind = differingField(member, other);
    if (kind !== undefined) return {kind, member, other};
  }
  for (const member of sorted([...others.values()])) return {kind: 'only', in: 'second', member};
  const [removed, otherRemoved] = [new Set(a.removed), new Set(b.removed)];
  const counts = (id: string) => known === undefined || known.has(id);
  for (const id of [...removed].sort())
    if (!otherRemoved.has(id) && counts(id)) return {kind: 'removed', in: 'first', id};
  for (const id of [...otherRemoved].sort())
    if (!removed.has(id) && counts(id)) return {kind: 'removed', in: 'second', id};
  return undefined;
}

function differingField(a: ListedMember, b: ListedMember) {
  if (a.isLearner !== b.isLearner) return 'isLearner';
  if (a.name !== b.name && a.name !== '' && b.name !== '') return 'name';
  if (!areEqual(a.peerUrls, b.peerUrls)) return 'peerUrls';
  if (a.clientUrls.length === 0 || b.clientUrls.length === 0) return undefined;
  return areEqual(a.clientUrls, b.clientUrls) ? undefined : 'clientUrls';
}

const areEqual = (a: readonly string[], b: readonly string[]): boolean => [...a].sort().join() === [...b].sort().join();

const sorted = (members: readonly ListedMember[]): readonly ListedMember[] =>
  [...members].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));

function raftDifference(
  list: MemberList,
  raft: {readonly voters: readonly string[]; readonly learners: readonly string[]},
): RoleDifference | undefined {
  const roles = new Map<string, string>();
  for (const id of raft.voters) roles.set(id, 'voter');
  for (const id of raft.learners) roles.set(id, 'learner');
  for (const member of sorted(list.members)) {
    const role = member.isLearner ? 'learner' : 'voter';
    const other = roles.get(member.id);
    if (other !== role) return {id: member.id, member, role: other};
    roles.delete(member.id);
  }
  for (const [id, role] of roles) return {id, member: undefined, role};
  return undefined;
}
