// server-core/server-v0/member.ts: a voting member of etcd 0.4: raft, the store, and the loops that expire keys, take snapshots, and remove members that are silent
// or too many. etcd 0.4: server/peer_server.go, join_command.go, remove_command.go.

import {addressOf} from '../../base/address.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import {Ticker} from '../../base/env/ticker.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import type {V2Error} from '../v2store/errors.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import {recoverV2Store, saveV2Store} from '../v2store/save.ts';
import {V2Store} from '../v2store/store.ts';
import type {ClusterClient, JoinProblem} from './cluster-client.ts';
import type {Joiner} from './commands.ts';
import {CommandFields, configCommand, joinCommand, removeCommand, syncCommand} from './commands.ts';
import type {Etcd0Config} from './config.ts';
import {limitsOf} from './config.ts';
import type {LogEntry} from './goraft/entry.ts';
import type {Outcome} from './goraft/log.ts';
import {failedWith, raftError} from './goraft/log.ts';
import type {RaftReplies, RaftRequest} from './goraft/messages.ts';
import {sizeOfRequest} from './goraft/messages.ts';
import type {GoraftCommand} from './goraft/raft.ts';
import {Goraft} from './goraft/raft.ts';
import type {PeerClient} from './peer-client.ts';
import {Registry} from './registry.ts';
import {Etcd0Stats} from './stats.ts';
import {storeOptionsOf0} from './store-options.ts';

const SYNC_US = 500_000;
const SNAPSHOT_CHECK_US = 3 * SECOND_US;
const NO_BODY = new Uint8Array(0);

/** The paths of raft's requests on the peer port. */
const PATHS = {append: '/log/append', vote: '/vote', snapshot: '/snapshot', recovery: '/snapshotRecovery'} as const;

/** What a command gives that changes members: the index at which it was applied. */
export interface AppliedAt {
  readonly appliedAt: number;
}

/** The way into a cluster: as a member, as a standby of those members, or not at all. */
export type FoundCluster =
  | {readonly kind: 'member'}
  | {readonly kind: 'standby'; readonly peers: readonly string[]}
  | {readonly kind: 'failed'; readonly text: string};

export class Etcd0Member {
  readonly env: Env;
  readonly config: Etcd0Config;
  readonly raft: Goraft;
  readonly registry: Registry;
  readonly store: V2Store;
  readonly stats: Etcd0Stats;
  /** The entry with which it joined: an older one cannot remove it. */
  joinIndex = 0;
  private readonly client: PeerClient;
  private readonly admin: ClusterClient;
  private isNewCluster = false;
  private isRemovedInLog = false;
  /** The cluster has removed this member. */
  readonly removed = new Cell(false);
  private readonly closed = new Cell(false);

  /** Reads the data directory. */
  static *open(env: Env, config: Etcd0Config, client: PeerClient, admin: ClusterClient): Fiber<Etcd0Member> {
    const member = new Etcd0Member(env, config, client, admin);
    if (config.snapshotCount !== undefined) yield* member.raft.loadSnapshot();
    yield* member.raft.init();
    return member;
  }

  private constructor(env: Env, config: Etcd0Config, client: PeerClient, admin: ClusterClient) {
    this.env = env;
    this.config = config;
    this.client = client;
    this.admin = admin;
    this.store = new V2Store([], () => BigInt(env.clock.wallUs()) * 1000n, {
      ...storeOptionsOf0(config.release),
      act: env.trace.act,
    });
    this.registry = new Registry(this.store);
    this.stats = new Etcd0Stats(env.clock, config.name);
    this.raft = new Goraft({
      mistakes: switchesOf(ERA_CHANGES, config.release),
      env,
      name: config.name,
      directory: config.dataDir,
      heartbeatUs: config.heartbeatMs * 1000,
      electionUs: config.electionMs * 1000,
      send: (to, request) => this.send(to, request),
      apply: (entry) => this.apply(entry),
      saveState: () => saveV2Store(this.store),
      recoverState: (state) => recoverV2Store(this.store, state),
      removed: () => this.leave(),
      changed: () => config.roleChanged?.(this.raft.role, this.raft.term),
    });
  }

  private *send<Kind extends RaftRequest['kind']>(
    to: ByteString,
    raft: Extract<RaftRequest, {kind: Kind}>,
  ): Fiber<RaftReplies[Kind] | undefined> {
    const url = this.registry.urlsOf(to)?.peerUrl;
    if (url === undefined) return undefined;
    const limits = limitsOf(this.config)[raft.kind === 'recovery' ? 'snapshot' : 'raft'];
    const request = {method: 'POST', path: PATHS[raft.kind], body: NO_BODY, raft} as const;
    const size = sizeOfRequest(raft);
    if (raft.kind === 'append') this.stats.sent(size);
    const reply = yield* this.client.send(addressOf(url), request, limits, size);
    if (raft.kind === 'append') this.stats.replied(to, reply === undefined ? 'fail' : 'success');
    return reply?.raft as RaftReplies[Kind] | undefined;
  }

  /** As others reach it. */
  private get self(): Joiner {
    const {name, peerUrl, clientUrl} = this.config;
    return {name, raftURL: peerUrl, etcdURL: clientUrl};
  }

  /** Joins the members in its log or on its command line, or begins a cluster. etcd 0.4: FindCluster. */
  *findCluster(): Fiber<FoundCluster> {
    const {config, raft, registry} = this;
    if (raft.log.isEmpty) return yield* this.findFirst();
    if (!this.hasOwnAddress())
      return {
        kind: 'failed',
        text: `${config.name} is not allowed to join the cluster with existing URL ${config.peerUrl}`,
      };
    const known = registry.urls(raft.leader).map(({peerUrl}) => addressOf(peerUrl));
    const peers = [...known, ...config.peers].filter((peer) => peer !== addressOf(config.peerUrl));
    if (this.isRemovedInLog) return {kind: 'standby', peers};
    if (peers.length > 0) {
      const problem = yield* this.joinAny(peers, 1);
      if (problem === undefined) return {kind: 'member'};
      if (problem.isFinal) return {kind: 'standby', peers};
    }
    // No member answers, so all of them start again.
    this.joinIndex = raft.log.commitIndex;
    return {kind: 'member'};
  }

  private *findFirst(): Fiber<FoundCluster> {
    const {peers, joinAttempts} = this.config;
    this.isNewCluster = peers.length === 0;
    if (this.isNewCluster) return {kind: 'member'};
    const problem = yield* this.joinAny(peers, joinAttempts);
    if (problem === undefined) return {kind: 'member'};
    return problem.isFinal ? {kind: 'standby', peers} : {kind: 'failed', text: problem.text};
  }

  /** No other member has its address. */
  private hasOwnAddress(): boolean {
    const {registry, config, raft} = this;
    if (registry.urlsOf(config.name)?.peerUrl === config.peerUrl) return true;
    return registry.urls(raft.leader).every(({peerUrl}) => peerUrl !== config.peerUrl);
  }

  private *joinAny(peers: readonly string[], attempts: number): Fiber<JoinProblem | undefined> {
    const {env} = this;
    // config.New draws the pause once; the sleep takes whole seconds of it.
    const pauseUs = Math.floor((50 + env.random.below(50)) * 0.05) * SECOND_US;
    for (let attempt = 1; ; attempt++) {
      for (const peer of peers) {
        const joined = yield* this.joinBy(peer);
        if (joined === undefined || joined.isFinal) return joined;
      }
      if (attempt === attempts) break;
      yield* this.pause(pauseUs);
    }
    return {
      kind: 'problem',
      isFinal: false,
      text: `fail joining the cluster via given peers after ${attempts} retries`,
    };
  }

  private *joinBy(peer: string): Fiber<JoinProblem | undefined> {
    const machines = yield* this.admin.machines(peer);
    if (machines === undefined) return {kind: 'problem', isFinal: false, text: 'fail getting machine messages'};
    const joined = yield* this.admin.join(peer, this.self, machines);
    if (typeof joined !== 'number') return joined;
    this.joinIndex = joined;
    return undefined;
  }

  /** Starts raft and the loops; the first member of a cluster joins itself. etcd 0.4: Start, InitNewCluster. */
  *start(): Fiber<void> {
    const {raft, config, env} = this;
    raft.start();
    if (this.isNewCluster) {
      yield* this.insist(joinCommand(this.self));
      this.joinIndex = 1;
      yield* this.insist(configCommand(config.cluster));
    }
    env.spawn(
      'sync',
      this.every(SYNC_US, () => this.sync()),
    );
    env.spawn(
      'active-size',
      this.every(SECOND_US, () => this.keepActiveSize()),
    );
    env.spawn(
      'peer-activity',
      this.every(SECOND_US, () => this.removeSilent()),
    );
    const {snapshotCount} = config;
    if (snapshotCount !== undefined) env.spawn('snapshots', this.takeSnapshots(snapshotCount));
  }

  private *insist(command: GoraftCommand): Fiber<void> {
    for (;;) {
      const outcome = yield* this.raft.do(command);
      if (outcome.kind === 'done' || this.closed.value) return;
    }
  }

  *stop(): Fiber<void> {
    this.closed.set(true);
    yield* this.raft.stop();
  }

  /** The cluster has removed it; the loop that found out is still running. etcd 0.4: asyncRemove. */
  private leave(): void {
    if (this.closed.value) return;
    this.closed.set(true);
    this.env.spawn('leave', this.stopAndReport());
  }

  private *stopAndReport(): Fiber<void> {
    yield* this.raft.stop();
    this.removed.set(true);
  }

  /** True: the member still runs. */
  private *pause(us: number): Fiber<boolean> {
    const closed = this.closed.satisfies((isClosed) => isClosed);
    return (yield* select(this.env, {closed, tick: new Ticker(this.env.clock, us)})).kind === 'tick';
  }

  private *every(periodUs: number, work: () => Fiber<void>): Fiber<void> {
    const tick = new Ticker(this.env.clock, periodUs);
    const closed = this.closed.satisfies((isClosed) => isClosed);
    while ((yield* select(this.env, {closed, tick})).kind === 'tick') if (this.raft.isLeader) yield* work();
  }

  private *sync(): Fiber<void> {
    yield* this.raft.do(syncCommand(BigInt(this.env.clock.wallUs()) * 1000n));
  }

  /** Makes one member a standby if there are too many. */
  private *keepActiveSize(): Fiber<void> {
    const {registry, config, env, raft} = this;
    const {activeSize} = registry.settings;
    const {names} = registry;
    const others = names.filter((name) => name !== config.name);
    if (names.length <= activeSize) return;
    yield* raft.do(removeCommand(others[env.random.below(others.length)] ?? ''));
  }

  /** Makes members standbys that have not answered for too long. */
  private *removeSilent(): Fiber<void> {
    const {raft, registry, env} = this;
    const delayUs = registry.settings.removeDelay * SECOND_US;
    const nowUs = env.clock.monotonicUs();
    for (const {name, activeUs} of [...raft.peers.values()])
      if (activeUs !== undefined && nowUs - activeUs > delayUs) yield* raft.do(removeCommand(name));
  }

  private *takeSnapshots(count: number): Fiber<void> {
    const {log} = this.raft;
    let last = 0;
    while (yield* this.pause(SNAPSHOT_CHECK_US)) {
      const {commitIndex} = log;
      if (commitIndex - last <= count) continue;
      yield* this.raft.takeSnapshot();
      last = commitIndex;
    }
  }

  /** Applies a committed entry. */
  private *apply({command, content}: LogEntry): Fiber<Outcome> {
    const fields = new CommandFields(content);
    switch (command) {
      case 'etcd:join':
        return yield* this.applyJoin(fields);
      case 'etcd:remove':
        return yield* this.applyRemoval(fields.text('name'));
      case 'etcd:setClusterConfig':
        this.registry.settings = fields.config;
        return {kind: 'done', value: undefined};
      case 'raft:nop':
        return {kind: 'done', value: undefined};
      default: {
        const result = applyToStore(this.store, command, fields);
        return isV2Error(result) ? failedWith(result) : {kind: 'done', value: result};
      }
    }
  }

  private *applyJoin(fields: CommandFields): Fiber<Outcome> {
    const {raft, registry, config} = this;
    const joiner: Joiner = {
      name: fields.text('name'),
      raftURL: fields.text('raftURL'),
      etcdURL: fields.text('etcdURL'),
    };
    const {name, raftURL, etcdURL} = joiner;
    yield* raft.writeConf();
    const {commitIndex: index} = raft.log;
    registry.forget(name);
    const isSelf = name === config.name;
    const before = registry.urlsOf(name);
    if (before !== undefined) {
      if (before.peerUrl !== raftURL) {
        registry.movePeer(name, raftURL);
        yield* raft.writeConf();
      }
      if (isSelf) this.isRemovedInLog = false;
      return appliedAt(index);
    }
    if (registry.urls(raft.leader).some(({peerUrl}) => peerUrl === raftURL))
      return failedWith(v2Error(109, etcdURL, index));
    const {length: count} = registry.names;
    if (count > 0 && count >= registry.settings.activeSize) return failedWith(v2Error(103, '', index));
    registry.register(joiner);
    yield* raft.addPeer({name, connectionString: ''});
    this.stats.joined(name);
    if (isSelf) this.isRemovedInLog = false;
    return appliedAt(index);
  }

  private *applyRemoval(name: ByteString): Fiber<Outcome> {
    const {raft, registry, config} = this;
    const {commitIndex: index} = raft.log;
    const missing = registry.unregister(name);
    this.stats.removed(name);
    if (missing !== undefined) return failedWith(missing);
    if (!(yield* raft.removePeer(name))) return failedWith(raftError(`raft: Peer not found: ${name}`));
    if (name !== config.name) return appliedAt(index);
    if (index > this.joinIndex && this.joinIndex !== 0) this.leave();
    else this.isRemovedInLog = true;
    return appliedAt(index);
  }
}

const appliedAt = (index: number): Outcome => ({kind: 'done', value: {appliedAt: index} satisfies AppliedAt});

/** etcd 0.4: store/v2. */
function applyToStore(store: V2Store, command: ByteString, fields: CommandFields): V2Event | V2Error | undefined {
  const key = fields.text('key');
  const value = fields.text('value');
  const ttl = () => ({expireNs: fields.time('expireTime'), refresh: false});
  const dir = fields.truth('dir');
  const condition = () => ({prevValue: fields.text('prevValue'), prevIndex: fields.whole('prevIndex')});
  switch (command) {
    case 'etcd:get':
      return store.get(key, fields.truth('recursive'));
    case 'etcd:set':
      return store.set(key, dir, value, ttl());
    case 'etcd:create':
      return store.create(key, {dir, value, unique: fields.truth('unique')}, ttl());
    case 'etcd:update':
      return store.update(key, value, ttl());
    case 'etcd:delete':
      return store.delete(key, dir, fields.truth('recursive'));
    case 'etcd:compareAndSwap':
      return store.compareAndSwap(key, condition(), value, ttl());
    case 'etcd:compareAndDelete':
      return store.compareAndDelete(key, condition());
    case 'etcd:sync':
      store.deleteExpired(fields.time('time') ?? 0n);
      return undefined;
    default:
      // No release of 0.4 writes another one.
      return undefined;
  }
}
