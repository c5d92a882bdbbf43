// cluster/control/members/status-watch.ts: who leads, and how far each member has applied its log, according to the members'
// own status. It affects a run only by one small request to each member every 100 ms, or less often if it is sparing.

import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {condition, sleepUs, type Waitable} from '../../../base/env/fiber.ts';
import type {MemberId} from '../../../base/ids.ts';
import type {Client} from '../../../server-core/client/client.ts';
import {type MembersResponse, memberListRequest} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {StatusResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {statusRequest} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {ERR_INVALID_AUTH_TOKEN} from '../../../server-core/rpctypes/errors.ts';
import type {ClusterPort} from '../../port.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';
import {v2StatusOf} from '../../protocol/etcdctl/v2-commands.ts';
import {StatusClient} from './status-client.ts';

const INTERVAL_US = 100_000;
const TIMEOUT_US = 1_000_000;

/** What a member said last. */
interface Seen {
  /** When it was asked: the status is at least as new as that. */
  readonly atUs: number;
  readonly term: number;
  readonly isLeader: boolean;
  /** Entries in its log, and how many of them it has applied. */
  readonly index: number;
  readonly applied: number;
  /**
   * It came from the v2 API. A leader of 2.x appends an entry twice a second, so members that are asked at different
   * times never report the same index. They only have to reach the index of each other's previous status.
   */
  readonly isV2: boolean;
  readonly previous?: Pick<Seen, 'atUs' | 'index'> | undefined;
}

export class StatusWatch {
  /** See ClusterView.spareStatus(). */
  isSparing = false;
  private readonly port: Pick<ClusterPort, 'nowUs' | 'recorder' | 'removalOf'>;
  private readonly writtenIndex: () => number | undefined;
  private readonly seen = new Map<string, Seen>();
  private readonly databaseBytes = new Map<string, number>();
  /** The newest snapshot that each running process has installed. */
  private readonly snapshotIndexes = new Map<string, number>();
  /** The id that each member reported last. */
  private readonly ids = new Map<string, MemberId>();

  /** `writtenIndex`: the highest index that any member has written; undefined: that is not known. */
  constructor(port: Pick<ClusterPort, 'nowUs' | 'recorder' | 'removalOf'>, writtenIndex: () => number | undefined) {
    this.port = port;
    this.writtenIndex = writtenIndex;
  }

  /** The process of a member has ended, so its status no longer holds. */
  forget(member: string): void {
    this.seen.delete(member);
    this.snapshotIndexes.delete(member);
  }

  /** The status does not show it: the applied index changes only with the next entry. etcd: EtcdServer.applySnapshot. */
  installed(member: string, index: number): void {
    this.snapshotIndexes.set(member, index);
  }

  idOf(member: string): MemberId | undefined {
    return this.ids.get(member);
  }

  /** Requests the status of a member as long as its process runs. */
  *follow(env: Env, member: string, address: string, isRunning: () => boolean): Fiber<void> {
    const {recorder} = this.port;
    const leaderAddress = (): string | undefined => {
      const leader = this.leader();
      return leader && clientAddress(leader);
    };
    const connect = (): Client => {
      const {root: user} = recorder;
      const options = {endpoints: [address], requestTimeoutUs: TIMEOUT_US};
      const client = new StatusClient(env, user === undefined ? options : {...options, user}, leaderAddress);
      client.start();
      return client;
    };
    let client = connect();
    while (isRunning()) {
      // From 3.6 on, only root gets the status once authentication is enabled. etcd: authMaintenanceServer.Status.
      if (client.options.user !== recorder.root) {
        client.close();
        client = connect();
      }
      if (yield* this.mayAsk(client, member)) {
        const hasValidToken = yield* this.ask(env, client, member, isRunning);
        // Up to 3.4.27, a member also rejects the login of a client that still has the invalid token (#12165).
        if (!hasValidToken) {
          client.close();
          client = connect();
        }
      }
      do yield* sleepUs(env.clock, INTERVAL_US);
      while (this.isSparing && isRunning() && !this.mayHaveNews(member));
    }
    client.close();
  }

  /** A member that has applied its own removal crashes at a request for its status. etcd #21966. */
  private *mayAsk(client: Client, member: string): Fiber<boolean> {
    const {port, ids} = this;
    // Without its id, it is not known whether a removal means this member.
    const mayBeMeant = !ids.has(member) && port.recorder.removals.count > 0;
    let isListed = true;
    if (mayBeMeant || port.removalOf(member) === 'unknown') {
      const answer = yield* client.ask<MembersResponse>('/etcdserverpb.Cluster/MemberList', memberListRequest.make());
      // A learner rejects this request, and a removed member is no learner any more.
      const {header, members = []} = answer.kind === 'ok' ? answer.response : {};
      if (header !== undefined) ids.set(member, header.memberId);
      isListed = header === undefined || members.some(({id}) => id === header.memberId);
    }
    const removal = port.removalOf(member);
    if (removal === 'done') this.seen.delete(member);
    return isListed && (removal === undefined || removal === 'unknown');
  }

  /** A request can wait for its connection for a second, and must not be sent if the member is removed meanwhile. */
  private removalFromNow(member: string): Waitable<unknown> {
    const {removals} = this.port.recorder;
    const {count} = removals;
    const mayBeMeant = (): boolean => !this.ids.has(member) || this.port.removalOf(member) !== undefined;
    return condition(removals.requested, () => removals.count > count && mayBeMeant());
  }

  /** False: the member has rejected the token. */
  private *ask(env: Env, client: Client, member: string, isRunning: () => boolean): Fiber<boolean> {
    const atUs = this.port.nowUs();
    const options = {cancelled: this.removalFromNow(member)};
    const answer = yield* client.ask<StatusResponse>('/etcdserverpb.Maintenance/Status', statusRequest.make(), options);
    if (answer.kind === 'ok') {
      if (isRunning()) this.note(member, atUs, answer.response);
      return true;
    }
    if (answer.message === ERR_INVALID_AUTH_TOKEN.message) return false;
    // Before all members are 3.0, there is only the v2 API.
    const old = yield* v2StatusOf(env, member);
    if (old !== undefined && isRunning()) this.noteIndex(member, {...old, atUs, applied: old.index, isV2: true});
    return true;
  }

  /** The comparison with the model needs each new applied index, and the checks of leases need the roles. */
  private mayHaveNews(member: string): boolean {
    const applied = this.seen.get(member)?.applied;
    return applied === undefined || applied !== this.writtenIndex() || !this.port.recorder.roles.isLogged(member);
  }

  private note(member: string, atUs: number, status: StatusResponse): void {
    const {header, leader, raftTerm, raftIndex, raftAppliedIndex, isLearner, dbSize} = status;
    this.databaseBytes.set(member, Math.max(dbSize, this.databaseBytesMax(member)));
    if (header !== undefined) this.ids.set(member, header.memberId);
    const isLeader = header !== undefined && leader === header.memberId;
    // Releases before 3.4 report one index.
    const applied = Math.max(raftAppliedIndex || raftIndex, this.snapshotIndexes.get(member) ?? 0);
    this.noteIndex(member, {atUs, term: raftTerm, isLeader, index: raftIndex, applied, isV2: false}, isLearner);
  }

  private noteIndex(member: string, seen: Seen, isLearner = false): void {
    const {term, isLeader} = seen;
    const last = this.seen.get(member);
    this.seen.set(member, {...seen, previous: last && {atUs: last.atUs, index: last.index}});
    this.port.recorder.roles.reported(member, {isLeader, term, isLearner});
  }

  /** The leader of the highest term. */
  leader(): string | undefined {
    const leaders = [...this.seen].filter(([, {isLeader}]) => isLeader);
    const [first] = leaders.sort(([, a], [, b]) => b.term - a.term);
    return first?.[0];
  }

  /** The largest size of its database file that a member has reported. */
  databaseBytesMax = (member: string): number => this.databaseBytes.get(member) ?? 0;

  /** Have these members applied every entry that was committed at that time? */
  isCaughtUp(members: readonly string[], sinceUs: number): boolean {
    const known = members.flatMap((member) => this.seen.get(member) ?? []);
    const targets = known.map((one) => (one.isV2 ? one.previous : one));
    if (known.length < members.length || targets.some((one) => one === undefined || one.atUs <= sinceUs)) return false;
    const index = Math.max(...targets.map((one) => one?.index ?? 0));
    return known.every(({applied}) => applied >= index);
  }
}
