// server-core/server/proposer.ts: a request into raft and its outcome back. etcd: v3_server.go processInternalRaftRequestOnce.

import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import type {Measures} from '../../base/env/measures.ts';
import {measuresOf} from '../../base/env/measures.ts';
import type {Promised} from '../../base/env/sync.ts';
import type {RaftRequestBody} from '../etcdserverpb/raft-request.ts';
import {encodeInternalRaftRequest, raftRequest} from '../etcdserverpb/raft-request.ts';
import type {ResponseHeader} from '../etcdserverpb/types.ts';
import {AUTH_CHANGES} from '../release/ledger/auth.ts';
import {switchesOf} from '../release/ledger/change.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {unmapped} from '../rpctypes/error.ts';
import {
  ERR_AUTH_OLD_REVISION,
  ERR_PROPOSAL_DROPPED,
  ERR_REQUEST_TOO_LARGE,
  ERR_TIMEOUT,
  ERR_TOO_MANY_REQUESTS,
  ownText,
} from '../rpctypes/errors.ts';
import {DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';
import type {ServerBehaviours} from './behaviours.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';
import type {RaftLoop} from './raft-loop.ts';
import type {RequestIds} from './request-ids.ts';
import {unknownBytesOf} from './unknown-bytes.ts';
import type {Waiters} from './waiters.ts';

/** maxGapBetweenApplyAndCommitIndex. */
const APPLY_GAP_MAX = 5_000;
/** As long as no table maps it. */
const OLD_REVISION = ownText(ERR_AUTH_OLD_REVISION);

/** etcd: ReqTimeout; up to 3.0 maxV3RequestTimeout. */
function v3TimeoutUs(config: ServerConfig, {addsElectionsToTimeout}: ServerBehaviours): number {
  return addsElectionsToTimeout ? requestTimeoutUs(config) : 5_000_000;
}

/** What a client receives if raft took no proposal before the deadline. */
function noLeaderError({answersDroppedProposal, mapsContextErrors}: ServerBehaviours): RpcError {
  if (!answersDroppedProposal) return ERR_TIMEOUT;
  return mapsContextErrors ? DEADLINE_EXCEEDED : unmapped(DEADLINE_EXCEEDED.message);
}

/** The user, after checking the token. Without auth: none. */
export interface Requester {
  readonly username: ByteString;
  readonly revision: number;
}

export interface ProposerHost {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly behaviours: ServerBehaviours;
  readonly raft: RaftLoop;
  readonly waiters: Waiters;
  readonly requestIds: RequestIds;
  readonly appliedIndex: () => number;
  readonly committedIndex: () => number;
  readonly hasLeader: (limitUs: number) => Fiber<boolean>;
  readonly timeoutError: (startedUs: number) => RpcError;
  readonly header: () => Omit<ResponseHeader, 'revision'>;
  readonly currentRevision: () => number;
  /** Who a token belongs to; undefined without auth. */
  readonly identify: (token: string | undefined) => Fiber<Requester | RpcError | undefined>;
}

export class Proposer {
  private readonly host: ProposerHost;
  private readonly measures: Measures;

  constructor(host: ProposerHost) {
    this.host = host;
    this.measures = measuresOf(host.env);
  }

  /** Proposes on behalf of the owner of a token, and waits until this member has applied the request. */
  *propose<Response>(body: RaftRequestBody, token?: string): Fiber<Answer<Response>> {
    const {env, config} = this.host;
    const {repeatsOnOldRevision} = switchesOf(AUTH_CHANGES, config.release);
    const startedUs = env.clock.monotonicUs();
    for (;;) {
      const answer = yield* this.proposeOnce<Response>(body, token);
      const isOvertaken = answer.kind === 'error' && answer.message === OLD_REVISION;
      // etcd continues as long as its client waits; here one request may take no longer than its time limit.
      const isLate = env.clock.monotonicUs() - startedUs > requestTimeoutUs(config);
      if (!isOvertaken || !repeatsOnOldRevision || isLate) return answer;
      env.trace.mark('proposer: request repeated after a permission change');
    }
  }

  private *proposeOnce<Response>(body: RaftRequestBody, token: string | undefined): Fiber<Answer<Response>> {
    const {committedIndex, appliedIndex, identify, behaviours} = this.host;
    if (behaviours.refusesBacklog && committedIndex() > appliedIndex() + APPLY_GAP_MAX) return ERR_TOO_MANY_REQUESTS;
    const requester = yield* identify(token);
    if (requester !== undefined && 'kind' in requester) return requester;
    return yield* this.proposeAs<Response>(body, requester);
  }

  /** As propose(), by a requester who is known already: the server itself, as root, revoking a lease. */
  *proposeAs<Response>(body: RaftRequestBody, requester: Requester | undefined): Fiber<Answer<Response>> {
    const {env, config, raft, waiters, requestIds} = this.host;
    const id = requestIds.next();
    const header = {id, username: requester?.username ?? '', authRevision: requester?.revision ?? 0};
    const data = encodeInternalRaftRequest(raftRequest(header, body));
    const {rejectsAboveBytes = config.maxRequestBytes, losesProposalsAfter = Infinity} = config.defects;
    if (data.length + unknownBytesOf(body) > rejectsAboveBytes) return ERR_REQUEST_TOO_LARGE;
    const result = waiters.register(id) as Promised<Answer<Response>>;
    const startedUs = env.clock.monotonicUs();
    const limitUs = v3TimeoutUs(config, this.host.behaviours);
    const deadline = after(env.clock, limitUs);
    // raft's node accepts no proposals while the leader is unknown (node.run, propc).
    if (!(yield* this.host.hasLeader(limitUs))) {
      waiters.forget(id);
      this.measures.proposalsFailed++;
      return noLeaderError(this.host.behaviours);
    }
    const isLost = this.host.appliedIndex() > losesProposalsAfter;
    const dropped = isLost ? undefined : raft.node.propose(data);
    raft.stepped();
    if (dropped !== undefined && this.host.behaviours.answersDroppedProposal) {
      waiters.forget(id);
      this.measures.proposalsFailed++;
      return ERR_PROPOSAL_DROPPED;
    }
    this.measures.proposalsPending++;
    const outcome = yield* select(env, {result, deadline});
    this.measures.proposalsPending--;
    if (outcome.kind === 'deadline') {
      waiters.forget(id);
      this.measures.proposalsFailed++;
      return this.host.timeoutError(startedUs);
    }
    return this.withHeader(outcome.value);
  }

  /** Fills in the fields that the store does not set; a missing revision becomes the current one. v3rpc/header.go. */
  withHeader<Response>(answer: Answer<Response>): Answer<Response> {
    if (answer.kind === 'error') return answer;
    const {header} = answer.response as {readonly header?: ResponseHeader | undefined};
    // A plain copy is fast; one with a further property in the same literal is not.
    const response = {...answer.response} as Response & {header: ResponseHeader};
    response.header = this.header(header?.revision);
    return {kind: 'ok', response};
  }

  /** A header as of now. */
  header(revision = 0): ResponseHeader {
    const {clusterId, memberId, raftTerm} = this.host.header();
    return {clusterId, memberId, revision: revision === 0 ? this.host.currentRevision() : revision, raftTerm};
  }
}
