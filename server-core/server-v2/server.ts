// server-core/server-v2/server.ts: one member of etcd 2.0 to 2.3: raft, its log, and the v2 store. There is no database, and no v3 API.
// etcd 2.3: etcdserver.NewServer, Start, run.
import {InvariantError, must} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import {isSince} from '../release/release.ts';
import {databasePath, snapDirectory} from '../server/backend-files.ts';
import type {ServerBehaviours} from '../server/behaviours.ts';
import {serverBehaviours} from '../server/behaviours.ts';
import {checkFlags} from '../server/bootstrap.ts';
import {ClusterService} from '../server/cluster-service.ts';
import type {ServerConfig} from '../server/config.ts';
import type {RaftStart} from '../server/raft-core.ts';
import {RaftCore} from '../server/raft-core.ts';
import {RaftFiles} from '../server/raft-files.ts';
import type {RaftLoop} from '../server/raft-loop.ts';
import type {DiscoveryReach} from '../server/raft-start.ts';
import {beginRaft, foundedCluster, joinedCluster, resumeRaft} from '../server/raft-start.ts';
import {Snapshots} from '../server/snapshots.ts';
import {saveV2Store} from '../v2store/save.ts';
import {V2ApplyLoop} from './apply-loop.ts';
import {convertOldData} from './data-of-0-4.ts';

export class Etcd2Server {
  readonly id: MemberId;
  readonly raft: RaftLoop;
  readonly cluster: Cluster;
  readonly clusterApi: ClusterService;
  readonly behaviours: ServerBehaviours;
  private readonly env: Env;
  private readonly core: RaftCore;
  private readonly applyLoop: V2ApplyLoop;
  private readonly isPublished = new Cell(false);

  /** Opens or creates the data directory and connects the parts; run() does the rest. Throws if etcd would not start. */
  static *start(env: Env, config: ServerConfig, reach?: DiscoveryReach): Fiber<Etcd2Server> {
    const start = yield* startRaft(env, config, reach);
    const server = new Etcd2Server(env, config, start);
    server.raft.applied(server.appliedIndex);
    config.observer?.restored(start.node, server.appliedIndex, start.cluster.id);
    return server;
  }

  private constructor(env: Env, config: ServerConfig, start: RaftStart) {
    const {id, cluster, storage, disk} = start;
    this.env = env;
    this.id = id;
    this.cluster = cluster;
    this.behaviours = serverBehaviours(config.release);
    const core = new RaftCore({env, config, start, behaviours: this.behaviours, leaderChanged: () => undefined});
    this.core = core;
    this.raft = core.raft;
    const snapshots = new Snapshots({
      env,
      config,
      storage,
      disk,
      transport: core.transport,
      commitDatabase: nothing,
      databaseFile: noDatabase,
      membershipData: () => saveV2Store(must(cluster.v2Store, 'a member of 2.x has a v2 store')),
    });
    this.applyLoop = new V2ApplyLoop({env, config, id, core, cluster, snapshots});
    this.clusterApi = this.makeClusterService(config, start);
  }

  private makeClusterService(config: ServerConfig, {disk}: RaftStart): ClusterService {
    const {env, id, cluster, core, raft} = this;
    const header = () => ({clusterId: cluster.id, memberId: id, raftTerm: raft.node.term});
    const service = new ClusterService({
      env,
      config,
      id,
      cluster,
      proposals: core.makeProposals(undefined),
      raft,
      backend: noDatabase,
      leader: core.leadership.leader,
      activeSinceUs: (peer) => core.transport.activeSinceUs(peer),
      // The member list is read from the local store, and any client may change it.
      confirmRead: nothing,
      permit: nothing,
      header,
      fullHeader: () => ({...header(), revision: 0}),
      appliedWait: core.appliedWait,
      committedIndex: () => core.committed,
      firstCommitEpoch: core.firstCommitEpoch,
      loggedEntries: (readsSnapFile) => disk.loggedEntries(readsSnapFile),
    });
    service.answerPeers(core.peerHttp);
    return service;
  }

  /** Up to which entry the store has applied. */
  get appliedIndex(): number {
    return this.core.progress.appliedIndex;
  }

  /** Of the last applied entry. */
  get appliedTerm(): number {
    return this.core.progress.appliedTerm;
  }

  /** The highest committed entry that this member has received. */
  get committedIndex(): number {
    return this.core.committed;
  }

  /** Does this member lead? */
  get isLeader(): boolean {
    return this.core.leadership.isLeader;
  }

  /** Does this member know a leader? */
  get hasLeader(): boolean {
    return this.core.hasLeader;
  }

  /** Has the cluster decided on that version or a later one? */
  isClusterAtLeast(release: string): boolean {
    const {version} = this.cluster;
    return version !== undefined && isSince(version, release);
  }

  /** Ready once this member has published itself through raft; etcd serves no client before. */
  get published(): Waitable<boolean> {
    return this.isPublished.satisfies((isPublished) => isPublished);
  }

  /** Requests an orderly stop, like SIGTERM: run() closes the files and returns. The others elect another leader. */
  stop(): void {
    this.core.stopAsked.set(true);
  }

  /** Runs until the member is removed or stop() is called, or crashes. `drain` lets clients finish first. */
  *run(drain: () => Fiber<void>): Fiber<void> {
    const {env, core, clusterApi, applyLoop} = this;
    core.run(applyLoop);
    env.spawn('publish', this.publish());
    core.purge();
    clusterApi.start();
    if ((yield* core.untilEnd()) === 'asked') {
      yield* drain();
      yield* core.stopLoops(applyLoop);
    }
    yield* core.close();
  }

  private *publish(): Fiber<void> {
    yield* this.clusterApi.publish();
    this.isPublished.set(true);
  }
}

/** Raft from the data directory, or with an empty log. Throws the errors on which etcd does not start. */
function* startRaft(env: Env, config: ServerConfig, reach: DiscoveryReach | undefined): Fiber<RaftStart> {
  checkFlags(config);
  if (switchesOf(ERA_CHANGES, config.release).convertsOldData) yield* convertOldData(env, config);
  if (
    switchesOf(ERA_CHANGES, config.release).exitsAtDatabase &&
    (yield* env.disk.stat(databasePath(config))) !== undefined
  ) {
    env.trace.act('6883');
    throw new ServerEnded('experimental-v3demo cannot be disabled once it is enabled');
  }
  yield* env.disk.makeDirectory(snapDirectory(config));
  const files = new RaftFiles(env, config);
  if (yield* files.exist()) {
    return yield* resumeRaft(env, config, files, yield* files.newestSnapshot(), {batch: undefined, consistentIndex: 0});
  }
  const isNew = config.initialClusterState === 'new';
  const found = isNew ? yield* foundedCluster(env, config, reach) : yield* joinedCluster(env, config);
  return yield* beginRaft(env, config, files, found, undefined);
}

/** Only releases with a database read it. */
function noDatabase(): never {
  throw new InvariantError('etcd 2.x has no database');
}

/** What members with a database or users do here. */
// biome-ignore lint/correctness/useYield: a fiber that has nothing to wait for.
function* nothing(): Fiber<undefined> {
  return undefined;
}
