// server-core/membership/conf-change-check.ts: is a membership change still valid when its entry is applied?
// etcd: RaftCluster.ValidateConfigurationChange. Every member must come to the same result; a rejected change reaches
// raft as one without effect.

import {panic} from '../../base/env/program-panic.ts';
import type {MemberId} from '../../base/ids.ts';
import type {ConfChange} from '../raftpb/types.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_MEMBER_EXISTS,
  ERR_MEMBER_NOT_FOUND,
  ERR_MEMBER_NOT_LEARNER,
  ERR_PEER_URL_EXISTS,
  ERR_TOO_MANY_LEARNERS,
} from '../rpctypes/errors.ts';
import type {MembershipBehaviours} from './behaviours.ts';
import type {Member} from './member.ts';
import {decodeConfChangeContext, decodeMember, jsonText} from './member.ts';
import {ServerEnded} from './process-end.ts';
import type {MembersAndRemoved} from './v2-members.ts';

/** Why the change is rejected; undefined if it is executed. */
export function confChangeError(
  change: ConfChange,
  known: MembersAndRemoved,
  options: {readonly behaviours: MembershipBehaviours; readonly learnersMax: number},
): RpcError | undefined {
  const {members, removed} = known;
  const id = change.nodeId;
  if (removed.has(id)) return ERR_MEMBER_NOT_FOUND;
  switch (change.type) {
    case 'ConfChangeAddLearnerNode':
      if (!options.behaviours.knowsLearners) {
        throw new ServerEnded('ConfChange type should be either AddNode, RemoveNode or UpdateNode');
      }
      return additionError(change, members, options.learnersMax);
    case 'ConfChangeAddNode':
      return additionError(change, members, options.learnersMax);
    case 'ConfChangeRemoveNode':
      return members.has(id) ? undefined : ERR_MEMBER_NOT_FOUND;
    case 'ConfChangeUpdateNode': {
      if (!members.has(id)) return ERR_MEMBER_NOT_FOUND;
      const others = [...members.values()].filter((member) => member.id !== id);
      return urlTaken(decodeMember(contextOf(change)), others) ? ERR_PEER_URL_EXISTS : undefined;
    }
  }
}

function additionError(
  change: ConfChange,
  members: ReadonlyMap<MemberId, Member>,
  learnersMax: number,
): RpcError | undefined {
  const {member, isPromote} = decodeConfChangeContext(contextOf(change));
  const existing = members.get(change.nodeId);
  if (isPromote) {
    if (existing === undefined) return ERR_MEMBER_NOT_FOUND;
    return existing.isLearner ? undefined : ERR_MEMBER_NOT_LEARNER;
  }
  if (existing !== undefined) return ERR_MEMBER_EXISTS;
  const all = [...members.values()];
  if (urlTaken(member, all)) return ERR_PEER_URL_EXISTS;
  const learners = all.filter(({isLearner}) => isLearner).length;
  return member.isLearner && learners + 1 > learnersMax ? ERR_TOO_MANY_LEARNERS : undefined;
}

const urlTaken = ({peerUrls}: Member, others: readonly Member[]): boolean =>
  others.some((other) => other.peerUrls.some((url) => peerUrls.includes(url)));

export function contextOf(change: ConfChange): string {
  if (change.context === undefined) panic('failed to unmarshal confChangeContext', {id: change.nodeId});
  return jsonText(change.context);
}
