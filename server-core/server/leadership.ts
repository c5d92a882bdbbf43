// server-core/server/leadership.ts: the current leader as seen by a member, and the timeout error that this explains.
// etcd: server.go leadTimeMu and parseProposeCtxErr; etcdserver/cluster_util.go isConnectedToQuorumSince.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import type {Transport} from '../rafthttp/transport.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {ERR_TIMEOUT, ERR_TIMEOUT_CONNECTION_LOST, ERR_TIMEOUT_LEADER_FAIL} from '../rpctypes/errors.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';

export class Leadership {
  /** The leader as of the last Ready. */
  readonly leader = new Cell<MemberId>(NO_MEMBER);
  /** Counts new leaders. */
  readonly epoch = new Cell(0);
  private electedUs = 0;
  private readonly env: Env;
  private readonly config: ServerConfig;
  private readonly id: MemberId;

  constructor(env: Env, config: ServerConfig, id: MemberId) {
    this.env = env;
    this.config = config;
    this.id = id;
  }

  get isLeader(): boolean {
    return this.leader.value === this.id;
  }

  /** The raft loop saw a soft state. */
  changed(leader: MemberId, isLeader: boolean, isNewLeader: boolean): void {
    this.leader.set(leader);
    if (isLeader && isNewLeader) this.electedUs = this.env.clock.monotonicUs();
    if (isNewLeader) this.epoch.set(this.epoch.value + 1);
  }

  /** Waits for a leader, by default as long as a request may take; false when none came. */
  *wait(limitUs = requestTimeoutUs(this.config)): Fiber<boolean> {
    if (this.leader.value !== NO_MEMBER) return true;
    this.env.trace.mark('server: proposal waits for a leader');
    const outcome = yield* select(this.env, {
      leader: this.leader.satisfies((leader) => leader !== NO_MEMBER),
      deadline: after(this.env.clock, limitUs),
    });
    return outcome.kind === 'leader';
  }

  /** Why a proposal that was made at that time got no answer. */
  timeoutError(startedUs: number, cluster: Cluster, transport: Transport): RpcError {
    const {electionTicks, tickMs} = this.config;
    const previousLeaderLostUs = this.electedUs - 2 * electionTicks * tickMs * 1000;
    if (startedUs > previousLeaderLostUs && startedUs < this.electedUs) return ERR_TIMEOUT_LEADER_FAIL;
    const leader = this.leader.value;
    const isConnected = (id: MemberId) => (transport.activeSinceUs(id) ?? Number.POSITIVE_INFINITY) < startedUs;
    if (leader === NO_MEMBER) return ERR_TIMEOUT;
    if (leader !== this.id) return isConnected(leader) ? ERR_TIMEOUT : ERR_TIMEOUT_CONNECTION_LOST;
    const members = cluster.members();
    const connected = members.filter(({id}) => id === this.id || isConnected(id)).length;
    return connected >= Math.floor(members.length / 2) + 1 ? ERR_TIMEOUT : ERR_TIMEOUT_CONNECTION_LOST;
  }
}
