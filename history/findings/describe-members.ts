// history/findings/describe-members.ts: member lists, and how they differ, in a few words, for findings.
import type {ListedMember, MemberList, MembershipSource} from '../cluster-log.ts';

/** A member that has published its attributes, and is listed without them. */
export interface MissingAttributes {
  /** The name that others list, or the id. */
  readonly name: string;
  readonly what: 'name' | 'client URLs';
}

/** The first difference between two member lists. */
export type ListDifference =
  | {readonly kind: 'only'; readonly in: 'first' | 'second'; readonly member: ListedMember}
  | {readonly kind: 'removed'; readonly in: 'first' | 'second'; readonly id: string}
  | {
      readonly kind: 'isLearner' | 'name' | 'peerUrls' | 'clientUrls';
      readonly member: ListedMember;
      readonly other: ListedMember;
    };

/** A member whose role in raft is not the listed one. `member` undefined: it is not listed. `role` undefined: raft does not have it. */
export interface RoleDifference {
  readonly id: string;
  readonly member: ListedMember | undefined;
  readonly role: string | undefined;
}

/** A stored copy of the member list that differs from the list in use. */
export interface OutdatedCopy {
  readonly source: MembershipSource;
  readonly difference: ListDifference | MissingAttributes;
}

const PLACES = {v2store: 'v2 store', backend: 'backend'} as const;

export const describeCopy = ({source, difference}: OutdatedCopy): string =>
  `has a copy of the member list in its ${PLACES[source]} that is outdated: ${'what' in difference ? describeMissing(difference) : describeListDifference(difference)}`;

/** Which field of a list is wrong, for the detail of a finding. */
export function fieldOfList(difference: ListDifference | MissingAttributes): string {
  if ('what' in difference) return difference.what;
  return difference.kind === 'only' ? 'members' : difference.kind;
}

export const describeMissing = ({name, what}: MissingAttributes): string =>
  what === 'name' ? `${name} without a name, as if it had never started` : `${name} without client URLs`;

export function describeListDifference(difference: ListDifference): string {
  if (difference.kind === 'removed') return `${difference.id} is removed in the ${difference.in} only`;
  const name = nameOf(difference.member);
  if (difference.kind === 'only') return `${name} is in the ${difference.in} only`;
  const {kind, member, other} = difference;
  if (kind === 'isLearner') return `${name} has learner ${member.isLearner} and ${other.isLearner}`;
  if (kind === 'name') return `${name} has the names "${member.name}" and "${other.name}"`;
  return `${name} has the ${kind === 'peerUrls' ? 'peer' : 'client'} URLs ${urls(member[kind])} and ${urls(other[kind])}`;
}

export function describeRole({id, member, role}: RoleDifference): string {
  if (member === undefined) return `raft has the ${role} ${id}, the list does not`;
  const listed = member.isLearner ? 'learner' : 'voter';
  return `${nameOf(member)} is listed as a ${listed}, but is ${role === undefined ? 'no member' : `a ${role}`} in raft`;
}

/** `3 members (1 learner), 1 removed`. */
export function describeList({members, removed}: MemberList): string {
  const learners = members.filter(({isLearner}) => isLearner).length;
  const some = `${members.length} ${members.length === 1 ? 'member' : 'members'}`;
  return (
    some + (learners > 0 ? ` (${learners} learner)` : '') + (removed.length > 0 ? `, ${removed.length} removed` : '')
  );
}

const urls = (list: readonly string[]): string => `[${[...list].sort().join(', ')}]`;

const nameOf = ({id, name, peerUrls}: ListedMember): string => (name === '' ? `${id} (${peerUrls.join(', ')})` : name);
