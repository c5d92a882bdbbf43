// server-core/api/v2-server.ts: what the v2 API needs of a server of 3.0 to 3.5.

import {must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Random} from '../../base/random.ts';
import type {V2Request} from '../etcdserverpb/v2-request.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {
  ERR_MEMBER_EXISTS,
  ERR_MEMBER_NOT_FOUND,
  ERR_PEER_URL_EXISTS,
  ERR_TIMEOUT,
  ownText,
} from '../rpctypes/errors.ts';
import type {ServerConfig} from '../server/config.ts';
import {requestTimeoutUs} from '../server/config.ts';
import type {EtcdServer} from '../server/server.ts';
import type {Etcd2Server} from '../server-v2/server.ts';
import {v2ApiOptionsOf} from '../v2api/by-release.ts';
import type {MemberError, ServerError, V2ApiOptions, V2Member, V2Server} from '../v2api/port.ts';
import {serverError} from '../v2api/port.ts';
import type {V2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import type {V2Store} from '../v2store/store.ts';

function* resolves<Value>(done: Promised<Value>, work: Fiber<Value>): Fiber<void> {
  done.resolve(yield* work);
}

/** A member as the v2 API sees it. */
export class EtcdV2Server implements V2Server {
  readonly env: Env;
  readonly random: Random;
  readonly options: V2ApiOptions;
  readonly timeoutUs: number;
  private readonly config: ServerConfig;
  private readonly server: EtcdServer | Etcd2Server;

  constructor(env: Env, config: ServerConfig, server: EtcdServer | Etcd2Server) {
    this.env = env;
    this.random = env.random.stream('v2-api');
    this.config = config;
    this.server = server;
    this.timeoutUs = requestTimeoutUs(config);
    this.options = v2ApiOptionsOf(config.release);
  }

  get clusterId(): V2Server['clusterId'] {
    return this.server.cluster.id;
  }

  get store(): V2Store {
    return must(this.server.cluster.v2Store, 'a release with the v2 API has a v2 store');
  }

  get raftIndex(): number {
    return this.server.committedIndex;
  }

  get raftTerm(): number {
    return this.server.appliedTerm;
  }

  get members(): readonly V2Member[] {
    return this.server.cluster.members();
  }

  get leader(): V2Member | undefined {
    return this.server.clusterApi.leader;
  }

  get isAuthCapable(): boolean {
    return this.server.isClusterAtLeast('2.1.0');
  }

  *propose(request: V2Request): Fiber<V2Event | V2Error | ServerError> {
    const answer = yield* this.server.clusterApi.requestV2(request);
    if (answer.kind === 'error') return serverError(ownText(answer));
    return answer.response.result ?? serverError('received response with no Event/Watcher');
  }

  *addMember(peerUrls: readonly ByteString[]): Fiber<V2Member | MemberError | ServerError> {
    const answer = yield* this.inTime(this.server.clusterApi.memberAdd({peerUrls, isLearner: false}));
    if (answer.kind === 'error') return this.refusal(answer);
    return must(answer.response.member, 'an added member is returned') as V2Member;
  }

  *removeMember(id: MemberId): Fiber<MemberError | ServerError | undefined> {
    const answer = yield* this.inTime(this.server.clusterApi.memberRemove({id}));
    return answer.kind === 'error' ? this.refusal(answer, id) : undefined;
  }

  *updateMember(id: MemberId, peerUrls: readonly ByteString[]): Fiber<MemberError | ServerError | undefined> {
    const answer = yield* this.inTime(this.server.clusterApi.memberUpdate({id, peerUrls}));
    return answer.kind === 'error' ? this.refusal(answer, id) : undefined;
  }

  /** The change continues after its client has received the timeout. */
  private *inTime<Response>(change: Fiber<Answer<Response>>): Fiber<Answer<Response>> {
    const done = new Promised<Answer<Response>>();
    this.env.spawn('v2-member-change', resolves(done, change));
    const outcome = yield* select(this.env, {done, deadline: after(this.env.clock, this.timeoutUs)});
    return outcome.kind === 'done' ? outcome.value : ERR_TIMEOUT;
  }

  private refusal(error: RpcError, id?: MemberId): MemberError | ServerError {
    if (error === ERR_MEMBER_EXISTS) return {kind: 'member-error', reason: 'id-exists'};
    if (error === ERR_PEER_URL_EXISTS) return {kind: 'member-error', reason: 'url-exists'};
    if (error !== ERR_MEMBER_NOT_FOUND) return serverError(ownText(error));
    const wasRemoved = id !== undefined && this.server.cluster.isRemoved(id);
    return {kind: 'member-error', reason: wasRemoved ? 'removed' : 'unknown'};
  }

  selfStats(): string {
    return this.server.raft.stats.selfJson(this.config.name);
  }

  leaderStats(): string | undefined {
    const {server} = this;
    const others = server.cluster.members().filter(({id}) => id !== server.id);
    return server.isLeader ? server.raft.stats.leaderJson(others.map(({id}) => id)) : undefined;
  }
}
