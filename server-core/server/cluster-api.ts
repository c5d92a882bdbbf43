// server-core/server/cluster-api.ts: the Cluster service, and the plain HTTP requests between members about the
// cluster.
// etcd: v3rpc/member.go; server.go AddMember, RemoveMember, PromoteMember, UpdateMember; etcdhttp/peer.go. Only the
// leader can check whether a learner is ready, so a follower forwards a promotion over HTTP.
import {addressOf} from '../../base/address.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select, sleepUs} from '../../base/env/fiber.ts';
import type {Cell} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import {NO_MEMBER, toMemberId} from '../../base/ids.ts';
import type {GuardedCall} from '../auth/behaviours.ts';
import type {
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberPromoteRequest,
  MemberRemoveRequest,
  MembersResponse,
  MemberUpdateRequest,
} from '../etcdserverpb/cluster-messages.ts';
import type {ResponseHeader} from '../etcdserverpb/types.ts';
import type {MembershipBehaviours} from '../membership/behaviours.ts';
import type {Cluster} from '../membership/cluster.ts';
import {addedMemberIdOf} from '../membership/identity.ts';
import type {Member} from '../membership/member.ts';
import {encodeMember, encodePromotion, jsonBytes} from '../membership/member.ts';
import {parsePeerUrls} from '../membership/peer-urls.ts';
import type {ReconfigView} from '../membership/reconfig-check.ts';
import {additionRefusal, isLearnerReady, promotionRefusal, removalRefusal} from '../membership/reconfig-check.ts';
import type {PeerHttpReply, PeerHttpRequest} from '../rafthttp/peer-http.ts';
import {askPeer, textReply} from '../rafthttp/peer-http.ts';
import type {ConfChange, ConfChangeType} from '../raftpb/types.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {
  ERR_LEARNER_NOT_READY,
  ERR_MEMBER_BAD_URLS,
  ERR_MEMBER_NOT_FOUND,
  ERR_MEMBER_NOT_LEARNER,
  ERR_NO_LEADER,
  ERR_NOT_LEADER,
  ERR_TIMEOUT,
  ownText,
} from '../rpctypes/errors.ts';
import {membersBody, parseMembersBody} from '../version/bodies.ts';
import type {ClusterProposals} from './cluster-proposals.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';
import type {RaftLoop} from './raft-loop.ts';

/** HealthInterval: how long a peer must have been connected to be considered healthy. */
const HEALTH_INTERVAL_US = 5_000_000;
const PROMOTE_PREFIX = '/members/promote/';

export interface ClusterApiParts {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly id: MemberId;
  readonly cluster: Cluster;
  readonly proposals: ClusterProposals;
  readonly raft: RaftLoop;
  readonly leader: Cell<MemberId>;
  /** Since when a peer's streams are up; undefined while they are not. */
  readonly activeSinceUs: (id: MemberId) => number | undefined;
  readonly confirmRead: () => Fiber<RpcError | undefined>;
  /** Waits until this member has applied everything that it has as committed. */
  readonly waitApplied: () => Fiber<RpcError | undefined>;
  readonly permit: (call: GuardedCall, token: string | undefined) => Fiber<RpcError | undefined>;
  readonly header: () => Omit<ResponseHeader, 'revision'>;
}

export class ClusterApi {
  private readonly parts: ClusterApiParts;
  private readonly behaviours: MembershipBehaviours;

  constructor(parts: ClusterApiParts) {
    this.parts = parts;
    this.behaviours = parts.cluster.behaviours;
  }

  /** Cluster.MemberList; linearizable if the release supports that and it is requested. */
  *memberList({linearizable}: MemberListRequest, token?: string): Fiber<Answer<MembersResponse>> {
    const refused = yield* this.parts.permit('member-list', token);
    if (refused !== undefined) return refused;
    if (linearizable && this.behaviours.listsLinearizably) {
      const unconfirmed = yield* this.parts.confirmRead();
      if (unconfirmed !== undefined) return unconfirmed;
    }
    return this.respond(this.parts.cluster.members());
  }

  /** Cluster.MemberAdd. The id is derived from the URLs and the time of the request in seconds. */
  *memberAdd({peerUrls, isLearner}: MemberAddRequest, token?: string): Fiber<Answer<MemberAddResponse>> {
    const {behaviours} = this;
    const urls = parsePeerUrls(peerUrls);
    if (urls === undefined) return ERR_MEMBER_BAD_URLS;
    const refused = yield* this.parts.permit('member-change', token);
    if (refused !== undefined) return refused;
    const asLearner = isLearner && behaviours.knowsLearners;
    if (this.parts.config.strictReconfigCheck) {
      const unready = additionRefusal(behaviours, this.view(), asLearner);
      if (unready !== undefined && !behaviours.addNeedsQuorum) {
        const fixed = additionRefusal({...behaviours, addNeedsQuorum: true}, this.view(), asLearner);
        if (fixed === undefined) this.parts.env.trace.act('21667');
      }
      if (unready !== undefined) return unready;
    }
    const id = addedMemberIdOf(urls, Math.floor(this.parts.env.clock.wallUs() / 1_000_000));
    const member: Member = {id, peerUrls: urls, isLearner: asLearner, name: '', clientUrls: []};
    const type = asLearner ? 'ConfChangeAddLearnerNode' : 'ConfChangeAddNode';
    const members = yield* this.change(type, id, encodeMember(member));
    if ('kind' in members) return members;
    return {
      kind: 'ok',
      response: {header: this.header(), member: messageOf(member), members: this.told(members).map(messageOf)},
    };
  }

  /** Cluster.MemberRemove. */
  *memberRemove({id}: MemberRemoveRequest, token?: string): Fiber<Answer<MembersResponse>> {
    const refused = yield* this.parts.permit('member-change', token);
    if (refused !== undefined) return refused;
    if (this.parts.config.strictReconfigCheck) {
      const {id: localId, activeSinceUs} = this.parts;
      const isActive = (peer: MemberId) => activeSinceUs(peer) !== undefined;
      const unready = removalRefusal(this.behaviours, {...this.view(), localId, isActive}, id);
      if (unready !== undefined) return unready;
    }
    return this.respondToChange(yield* this.change('ConfChangeRemoveNode', id, undefined));
  }

  /** Cluster.MemberUpdate. etcd looks at the URLs only when a peer's are changed in the transport. */
  *memberUpdate({id, peerUrls}: MemberUpdateRequest, token?: string): Fiber<Answer<MembersResponse>> {
    const refused = yield* this.parts.permit('member-change', token);
    if (refused !== undefined) return refused;
    const member: Member = {id, peerUrls, isLearner: false, name: '', clientUrls: []};
    return this.respondToChange(yield* this.change('ConfChangeUpdateNode', id, encodeMember(member)));
  }

  /** Cluster.MemberPromote: here if this member leads, else at the leader. */
  *memberPromote({id}: MemberPromoteRequest, token?: string): Fiber<Answer<MembersResponse>> {
    const members = yield* this.promoteHere(id, token);
    if (members !== ERR_NOT_LEADER) return this.respond(members);
    this.parts.env.trace.mark('cluster: promotion forwarded to the leader');
    return this.respond(yield* this.promoteAtLeader(id, token));
  }

  private *promoteHere(id: MemberId, token: string | undefined): Fiber<readonly Member[] | RpcError> {
    const refused = (yield* this.parts.permit('member-change', token)) ?? (yield* this.learnerRefusal(id));
    if (refused !== undefined) return refused;
    if (this.parts.config.strictReconfigCheck) {
      const unready = promotionRefusal(this.behaviours, this.view());
      if (unready !== undefined) return unready;
    }
    return yield* this.change('ConfChangeAddNode', id, encodePromotion(id));
  }

  /** isLearnerReady: the leader compares logs. */
  private *learnerRefusal(id: MemberId): Fiber<RpcError | undefined> {
    const {raft, id: localId} = this.parts;
    const {promotesUnknownLearner} = this.behaviours;
    if (!promotesUnknownLearner) {
      const late = yield* this.parts.waitApplied();
      if (late !== undefined) return late;
    }
    if (raft.node.role !== 'leader') return ERR_NOT_LEADER;
    const {progress} = raft.node.status();
    const learner = progress.find((member) => member.id === id);
    if (learner === undefined && promotesUnknownLearner) this.parts.env.trace.act('15096', {peer: id});
    if (learner === undefined) return promotesUnknownLearner ? undefined : ERR_MEMBER_NOT_FOUND;
    const leaderMatch = progress.find((member) => member.id === localId)?.match ?? 0;
    return isLearnerReady(learner.match, leaderMatch) ? undefined : ERR_LEARNER_NOT_READY;
  }

  /** Repeatedly as long as a request may take, unless the leader's response is final. */
  private *promoteAtLeader(id: MemberId, token: string | undefined): Fiber<readonly Member[] | RpcError> {
    const {env, config, cluster, leader} = this.parts;
    const endUs = env.clock.monotonicUs() + requestTimeoutUs(config);
    while (env.clock.monotonicUs() < endUs) {
      const leftUs = endUs - env.clock.monotonicUs();
      yield* select(env, {known: leader.satisfies((now) => now !== NO_MEMBER), deadline: after(env.clock, leftUs)});
      const urls = cluster.member(leader.value)?.peerUrls ?? [];
      if (urls.length === 0) return ERR_NO_LEADER;
      for (const url of urls) {
        const outcome = yield* this.askLeader(url, {id, token}, Math.max(1, endUs - env.clock.monotonicUs()));
        if (outcome !== undefined) return outcome;
      }
      // etcd repeats immediately; here an error costs no time, and virtual time must advance.
      yield* sleepUs(env.clock, config.tickMs * 1000);
    }
    return ERR_TIMEOUT;
  }

  /** promoteMemberHTTP: undefined where it is worth another try. The token is the body here; etcd has a header for it. */
  private *askLeader(
    url: ByteString,
    {id, token}: {readonly id: MemberId; readonly token: string | undefined},
    timeoutUs: number,
  ): Fiber<readonly Member[] | RpcError | undefined> {
    const path = `${PROMOTE_PREFIX}${BigInt(`0x${id}`)}`;
    const isSent = token !== undefined && this.behaviours.forwardsPromotionToken;
    const body = new TextEncoder().encode(isSent ? token : '');
    const reply = yield* askPeer(this.parts.env, addressOf(url), {method: 'POST', path, body}, timeoutUs);
    if (reply === undefined) return undefined;
    if (reply.status === 500 && token !== undefined && !this.behaviours.forwardsPromotionToken) {
      this.parts.env.trace.act('20792', {peer: id});
    }
    if (reply.status === 200) return parseMembersBody(reply.body);
    if (reply.status === 404) return ERR_MEMBER_NOT_FOUND;
    const text = new TextDecoder().decode(reply.body);
    if (reply.status !== 412) return undefined;
    if (text.includes(ownText(ERR_LEARNER_NOT_READY))) return ERR_LEARNER_NOT_READY;
    return text.includes(ownText(ERR_MEMBER_NOT_LEARNER)) ? ERR_MEMBER_NOT_LEARNER : undefined;
  }

  /** GET /members on the peer port. */
  membersBody(): string {
    return membersBody(this.parts.cluster.members());
  }

  /** POST /members/promote/<id> on the peer port. */
  *handlePromote({path, method, body}: PeerHttpRequest): Fiber<PeerHttpReply> {
    if (method !== 'POST') return textReply(405, 'Method Not Allowed\n');
    const text = path.slice(PROMOTE_PREFIX.length);
    if (!/^\d{1,20}$/.test(text)) return textReply(404, `member ${text} not found in cluster\n`);
    const id = toMemberId(BigInt(text).toString(16));
    const answer = yield* this.promoteForPeer(id, new TextDecoder().decode(body) || undefined);
    if (!('kind' in answer)) return textReply(200, membersBody(answer));
    // Clients get one error for ErrIDNotFound and ErrIDRemoved, but only the first has a status here.
    const isRemoved = this.behaviours.promotesUnknownLearner && this.parts.cluster.isRemoved(id);
    if (answer === ERR_MEMBER_NOT_FOUND && !isRemoved) return textReply(404, `${ownText(answer)}\n`);
    if (answer === ERR_MEMBER_NOT_LEARNER || answer === ERR_LEARNER_NOT_READY) {
      return textReply(412, `${ownText(answer)}\n`);
    }
    return textReply(500, '{"message":"Internal Server Error"}');
  }

  private *promoteForPeer(id: MemberId, token: string | undefined): Fiber<readonly Member[] | RpcError> {
    const members = yield* this.promoteHere(id, token);
    return members === ERR_NOT_LEADER ? yield* this.promoteAtLeader(id, token) : members;
  }

  private *change(
    type: ConfChangeType,
    nodeId: MemberId,
    context: string | undefined,
  ): Fiber<readonly Member[] | RpcError> {
    const change: Omit<ConfChange, 'id'> = {
      type,
      nodeId,
      context: context === undefined ? undefined : jsonBytes(context),
    };
    const outcome = yield* this.parts.proposals.proposeChange(change);
    if ('kind' in outcome) return outcome;
    return outcome.error ?? outcome.members;
  }

  private view(): ReconfigView {
    const {env, cluster, id, activeSinceUs} = this.parts;
    const sinceUs = env.clock.monotonicUs() - HEALTH_INTERVAL_US;
    return {
      members: cluster.members(),
      isConnected: (peer) => peer === id || (activeSinceUs(peer) ?? Number.POSITIVE_INFINITY) < sinceUs,
    };
  }

  private respondToChange(members: readonly Member[] | RpcError): Answer<MembersResponse> {
    return this.respond('kind' in members ? members : this.told(members));
  }

  /** The members in the response to a change, depending on the release. */
  private told(members: readonly Member[]): readonly Member[] {
    return this.behaviours.returnsMembers ? members : [];
  }

  private respond(members: readonly Member[] | RpcError): Answer<MembersResponse> {
    if ('kind' in members) return members;
    return {kind: 'ok', response: {header: this.header(), members: members.map(messageOf)}};
  }

  /** Without a revision: v3rpc/member.go makes its own header. */
  private header(): ResponseHeader {
    return {...this.parts.header(), revision: 0};
  }
}

const messageOf = ({id, name, peerUrls, clientUrls, isLearner}: Member) => ({
  id,
  name,
  peerUrls,
  clientUrls,
  isLearner,
});
