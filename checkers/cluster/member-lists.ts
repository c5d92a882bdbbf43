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
import type {Finding} from '../../history/findings/finding.ts';

/** A difference without harm: it went away, or no release reads it. */
export interface MemberListNote {
  readonly check: string;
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
    for (const {check, harms, text} of differencesIn(snapshot, run)) {
      const message = `${member} (${release}) ${text}`;
      if (harms === 'at-once' || (harms === 'if-it-stays' && isSettled && atUs === endUs)) {
        setOnce(findings, `${check}/${member}`, {check, kind: 'violation', message, atUs});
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

interface Difference {
  readonly check: string;
  readonly harms: 'at-once' | 'if-it-stays' | 'nobody';
  readonly text: string;
}

function* differencesIn(snapshot: MemberSnapshot, {published, readers}: RunFacts): Generator<Difference> {
  const {members, membersReadFrom, raft} = snapshot;
  const {v2Members, backendMembers} = differingCopies(snapshot);
  if (members === undefined) return;
  const role = raft && raftDifference(members, raft);
  if (role !== undefined) yield {check: 'raft-membership', harms: 'at-once', text: `has a wrong member list: ${role}`};
  const missing = published.missingIn(members, snapshot);
  if (missing !== undefined) {
    yield {check: 'member-attributes', harms: 'if-it-stays', text: `lists ${describeMissing(missing)}`};
  }
  for (const [source, copy] of [
    ['v2store', v2Members],
    ['backend', backendMembers],
  ] as const) {
    if (copy === undefined) continue;
    const lacking = published.missingIn(copy, snapshot);
    const difference = differenceOf(members, copy) ?? (lacking && describeMissing(lacking));
    if (difference === undefined) continue;
    const text = `has a copy of the member list in its ${PLACES[source]} that is outdated: ${difference}`;
    if (source !== membersReadFrom) {
      const releases = readers.get(source) ?? [];
      const readBy = releases.length === 0 ? 'no release on this path reads it' : `${releases.join(', ')} will read it`;
      yield {check: `unread-${source}`, harms: 'nobody', text: `${text}; ${readBy}`};
      continue;
    }
    // Without client URLs only clients that take their endpoints from the member list miss something, until that member starts again.
    const harms =
      lacking?.what === 'client URLs' && differenceOf(members, copy) === undefined ? 'nobody' : 'if-it-stays';
    yield {check: 'membership-equality', harms, text: `${text}; it reads this copy at its next start`};
  }
}

const PLACES = {v2store: 'v2 store', backend: 'backend'} as const;

function readersOf(snapshots: readonly MemberSnapshot[]): ReadonlyMap<MembershipSource, readonly string[]> {
  const releases = (source: MembershipSource) =>
    snapshots.flatMap(({release, membersReadFrom}) => (membersReadFrom === source ? [release] : []));
  return new Map([
    ['v2store', [...new Set(releases('v2store'))]],
    ['backend', [...new Set(releases('backend'))]],
  ]);
}

interface MissingAttributes {
  /** The name that others list, or the id. */
  readonly name: string;
  readonly what: 'name' | 'client URLs';
}

const describeMissing = ({name, what}: MissingAttributes): string =>
  what === 'name' ? `${name} without a name, as if it had never started` : `${name} without client URLs`;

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
export function differenceOf(a: MemberList, b: MemberList, known?: ReadonlySet<string>): string | undefined {
  const others = new Map(b.members.map((member) => [member.id, member]));
  for (const member of sorted(a.members)) {
    const other = others.get(member.id);
    if (other === undefined) return `${nameOf(member)} is in the first only`;
    others.delete(member.id);
    const difference = memberDifference(member, other);
    if (difference !== undefined) return `${nameOf(member)} has ${difference}`;
  }
  for (const member of sorted([...others.values()])) return `${nameOf(member)} is in the second only`;
  const [removed, otherRemoved] = [new Set(a.removed), new Set(b.removed)];
  const counts = (id: string) => known === undefined || known.has(id);
  for (const id of [...removed].sort())
    if (!otherRemoved.has(id) && counts(id)) return `${id} is removed in the first only`;
  for (const id of [...otherRemoved].sort())
    if (!removed.has(id) && counts(id)) return `${id} is removed in the second only`;
  return undefined;
}

function memberDifference(a: ListedMember, b: ListedMember): string | undefined {
  if (a.isLearner !== b.isLearner) return `learner ${a.isLearner} and ${b.isLearner}`;
  if (a.name !== b.name && a.name !== '' && b.name !== '') return `the names "${a.name}" and "${b.name}"`;
  const [peers, otherPeers] = [urls(a.peerUrls), urls(b.peerUrls)];
  if (peers !== otherPeers) return `the peer URLs ${peers} and ${otherPeers}`;
  if (a.clientUrls.length === 0 || b.clientUrls.length === 0) return undefined;
  const [clients, otherClients] = [urls(a.clientUrls), urls(b.clientUrls)];
  return clients === otherClients ? undefined : `the client URLs ${clients} and ${otherClients}`;
}

const urls = (list: readonly string[]): string => `[${[...list].sort().join(', ')}]`;

const nameOf = ({id, name, peerUrls}: ListedMember): string => (name === '' ? `${id} (${peerUrls.join(', ')})` : name);

const sorted = (members: readonly ListedMember[]): readonly ListedMember[] =>
  [...members].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));

/** `3 members (1 learner), 1 removed`. */
export function describeList({members, removed}: MemberList): string {
  const learners = members.filter(({isLearner}) => isLearner).length;
  const some = `${members.length} ${members.length === 1 ? 'member' : 'members'}`;
  return (
    some + (learners > 0 ? ` (${learners} learner)` : '') + (removed.length > 0 ? `, ${removed.length} removed` : '')
  );
}

function raftDifference(
  list: MemberList,
  raft: {readonly voters: readonly string[]; readonly learners: readonly string[]},
): string | undefined {
  const roles = new Map<string, string>();
  for (const id of raft.voters) roles.set(id, 'voter');
  for (const id of raft.learners) roles.set(id, 'learner');
  for (const member of sorted(list.members)) {
    const role = member.isLearner ? 'learner' : 'voter';
    const other = roles.get(member.id);
    if (other !== role) {
      return `${nameOf(member)} is listed as a ${role}, but is ${other === undefined ? 'no member' : `a ${other}`} in raft`;
    }
    roles.delete(member.id);
  }
  for (const [id, role] of roles) return `raft has the ${role} ${id}, the list does not`;
  return undefined;
}
