// server-core/server/server.ts: one etcd member: makes its parts from what the disk holds and runs their loops.
// etcd 3.6: etcdserver.NewServer, Start, run. What belongs together lives in parts of its own; this file wires them.

import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import type {CorruptionChecker} from '../corruption/checker.ts';
import {runLessor} from '../lease/lessor-loop.ts';
import type {LeaseHost} from '../lease/ports.ts';
import {runRevoker} from '../lease/revoker.ts';
import type {Cluster} from '../membership/cluster.ts';
import {mvccBehaviours} from '../mvcc/behaviours.ts';
import {isSince} from '../release/release.ts';
import {Applier} from './applier.ts';
import {ApplyLoop} from './apply-loop.ts';
import type {ServerBehaviours} from './behaviours.ts';
import {serverBehaviours} from './behaviours.ts';
import type {Bootstrapped} from './bootstrap.ts';
import {bootstrap} from './bootstrap.ts';
import {ClusterService} from './cluster-service.ts';
import {compactorBehaviours, runServerCompactor} from './compactor.ts';
import type {ServerConfig} from './config.ts';
import type {ConsistentIndex} from './consistent-index.ts';
import {KvApi} from './kv-api.ts';
import {handOn} from './leader-transfer.ts';
import type {Caller} from './lease-host.ts';
import {answerPeers, makeLeaseHost} from './lease-host.ts';
import {MaintenanceApi} from './maintenance-api.ts';
import type {CheckedServer} from './make-corruption-checker.ts';
import {makeCorruptionChecker} from './make-corruption-checker.ts';
import {Proposer} from './proposer.ts';
import {RaftCore} from './raft-core.ts';
import type {RaftLoop} from './raft-loop.ts';
import type {DiscoveryReach} from './raft-start.ts';
import {ReadLoop} from './read-loop.ts';
import {Snapshots} from './snapshots.ts';
import {StateParts} from './state-parts.ts';
import {MembershipData} from './v2-membership.ts';

export class EtcdServer {
  readonly id: MemberId;
  readonly raft: RaftLoop;
  readonly kv: KvApi;
  readonly maintenance: MaintenanceApi;
  readonly clusterApi: ClusterService;
  readonly parts: StateParts;
  readonly leases: LeaseHost<Caller>;
  readonly corruption: CorruptionChecker;
  readonly proposer: Proposer;
  readonly applier: Applier;
  readonly behaviours: ServerBehaviours;
  private readonly env: Env;
  private readonly config: ServerConfig;
  readonly cluster: Cluster;
  private readonly core: RaftCore;
  private readonly isRestarted: boolean;
  readonly reads: ReadLoop;
  private readonly snapshots: Snapshots;
  private readonly isPublished = new Cell(false);
  readonly applyLoop: ApplyLoop;
  consistentIndex: ConsistentIndex;

  /**
   * Opens or creates the data directory and connects the parts; run() does the rest. Throws if etcd would not start.
   */
  static *start(env: Env, config: ServerConfig, reach?: DiscoveryReach): Fiber<EtcdServer> {
    const boot = yield* bootstrap(env, config, reach);
    const server = new EtcdServer(env, config, boot);
    server.raft.applied(server.appliedIndex);
    config.observer?.restored(boot.node, server.appliedIndex, boot.cluster.id);
    if (config.initialCorruptCheck && boot.isRestarted) {
      // The peer port is open during the check, and served after it. So members that start together wait for each other. etcd: embed.StartEtcd.
      server.core.transport.bind(config.peerPort);
      yield* server.corruption.initialCheck();
    }
    return server;
  }

  private constructor(env: Env, config: ServerConfig, boot: Bootstrapped) {
    this.env = env;
    this.config = config;
    this.id = boot.id;
    this.isRestarted = boot.isRestarted;
    this.consistentIndex = boot.consistentIndex;
    this.cluster = boot.cluster;
    this.behaviours = serverBehaviours(config.release);
    this.parts = this.makeParts(boot);
    this.applier = new Applier({
      env,
      backend: boot.backend,
      behaviours: this.behaviours,
      mvcc: mvccBehaviours(config.release),
      compactionBatchLimit: config.compactionBatchLimit,
      compactionSleepUs: config.compactionSleepMs * 1000,
      quotaBytes: config.defects.isFullAtBytes ?? config.quotaBackendBytes,
      log: config.log,
      auth: this.parts.authPort,
      leases: this.parts.leasePort,
      watches: this.parts.watchPort,
    });
    this.parts.lessor.setStore(this.applier.store);
    this.core = new RaftCore({
      env,
      config,
      start: boot,
      behaviours: this.behaviours,
      leaderChanged: () => {
        if (!this.isLeader) this.parts.lessor.demote();
        else if (this.behaviours.promotesLessorAtOnce) this.leadsFromNow();
      },
    });
    this.raft = this.core.raft;
    const membershipData = new MembershipData(boot.cluster, boot.cluster.behaviours);
    this.snapshots = new Snapshots({
      env,
      config,
      storage: boot.storage,
      disk: boot.disk,
      transport: this.core.transport,
      commitDatabase: () => this.consistentIndex.commit(this.applier.backend),
      databaseFile: () => this.applier.backend.snapshotFile(),
      membershipData: () => membershipData.bytes(),
    });
    this.reads = this.makeReadLoop();
    this.proposer = this.makeProposer();
    this.clusterApi = this.makeClusterService(boot);
    this.maintenance = this.makeMaintenance();
    this.leases = this.makeLeases();
    this.applyLoop = this.makeApplyLoop();
    this.corruption = makeCorruptionChecker(this.checked(), this.core.peerHttp);
    this.kv = new KvApi({
      env,
      config,
      mvcc: mvccBehaviours(config.release),
      proposer: this.proposer,
      reads: this.reads,
      applier: this.applier,
      clusterVersion: () => this.cluster.version,
      behaviours: this.behaviours,
      raiseNoSpace: () => this.maintenance.raiseNoSpace(),
      permit: (call, token) => this.parts.permit(call, token),
    });
  }

  get transport(): RaftCore['transport'] {
    return this.core.transport;
  }

  get peerHttp(): RaftCore['peerHttp'] {
    return this.core.peerHttp;
  }

  /** Up to which entry the store has applied. */
  get appliedIndex(): number {
    return this.core.progress.appliedIndex;
  }

  /** For observers. */
  get progress(): Readonly<RaftCore['progress']> {
    return this.core.progress;
  }

  /** The term of the last applied entry. */
  get appliedTerm(): number {
    return this.core.progress.appliedTerm;
  }

  /** Ready once this member has published itself through raft; etcd serves no client before. etcd: ReadyNotify. */
  get published(): Waitable<boolean> {
    return this.isPublished.satisfies((isPublished) => isPublished);
  }

  /** Requests an orderly stop, like SIGTERM: run() transfers the leadership, closes the files and returns. */
  stop(): void {
    this.core.stopAsked.set(true);
  }

  /**
   * Runs until the member is removed or stop() is called, or crashes. `drain` lets clients finish first. etcd: run,
   * Stop.
   */
  *run(drain?: () => Fiber<void>): Fiber<void> {
    const {env, config, core, cluster, raft} = this;
    config.observer?.did?.({kind: 'started'});
    core.run(this.applyLoop);
    config.observer?.started?.(this.isRestarted);
    env.spawn('read-index', this.reads.run());
    env.spawn('lessor', runLessor(env, this.parts.lessor));
    env.spawn('lease-revoker', runRevoker(this.leases));
    env.spawn('watch', this.parts.watchable.run());
    env.spawn('publish', this.publish());
    core.purge();
    this.clusterApi.start();
    if (config.autoCompaction !== undefined)
      env.spawn('compactor', runServerCompactor(this, env, config.autoCompaction, compactorBehaviours(config.release)));
    this.corruption.start();
    const cause = yield* core.untilEnd();
    if (cause === 'asked') {
      if (drain !== undefined) yield* drain();
      const {transport, leadership} = core;
      if (this.behaviours.handsLeadershipOn)
        yield* handOn({env, config, raft, cluster, transport, leader: () => leadership.leader.value});
      yield* core.stopLoops(this.applyLoop);
    }
    yield* core.close();
    if (cause === 'asked') yield* this.applier.backend.close({isForExit: true});
  }

  /** Publishes this member's name and client URLs to the cluster, repeatedly until it is applied. etcd: publishV3. */
  private *publish(): Fiber<void> {
    const {env} = this;
    if (env.failpoints.armed) yield* env.failpoints.hit('beforePublishing');
    yield* this.clusterApi.publish();
    this.isPublished.set(true);
  }

  private makeReadLoop(): ReadLoop {
    const {requestIds, appliedWait, leadership, firstCommitEpoch} = this.core;
    return new ReadLoop({
      env: this.env,
      raft: this.raft,
      requestIds,
      config: this.config,
      behaviours: this.behaviours,
      appliedIndex: () => this.appliedIndex,
      appliedWait,
      leaderEpoch: leadership.epoch,
      firstCommitEpoch,
    });
  }

  private makeProposer(): Proposer {
    const {cluster, core} = this;
    const {leadership, waiters, requestIds} = core;
    return new Proposer({
      env: this.env,
      config: this.config,
      behaviours: this.behaviours,
      raft: this.raft,
      waiters,
      requestIds,
      appliedIndex: () => this.appliedIndex,
      committedIndex: () => core.committed,
      hasLeader: (limitUs) => leadership.wait(limitUs),
      timeoutError: (startedUs) => core.timeoutError(startedUs),
      header: () => ({clusterId: cluster.id, memberId: this.id, raftTerm: this.raft.node.term}),
      currentRevision: () => this.applier.store.currentRevision,
      identify: (token) => this.parts.identify(token),
    });
  }

  private makeClusterService(boot: Bootstrapped): ClusterService {
    const {env, config, id, cluster, core, proposer, raft, reads} = this;
    const {leadership, transport} = core;
    const service = new ClusterService({
      env,
      config,
      id,
      cluster,
      proposals: core.makeProposals(proposer),
      raft,
      backend: () => this.applier.backend,
      leader: leadership.leader,
      activeSinceUs: (peer) => transport.activeSinceUs(peer),
      confirmRead: () => reads.confirm(),
      permit: (call, token) => this.parts.permit(call, token),
      header: () => ({clusterId: cluster.id, memberId: id, raftTerm: raft.node.term}),
      fullHeader: () => proposer.header(),
      appliedWait: core.appliedWait,
      committedIndex: () => core.committed,
      firstCommitEpoch: core.firstCommitEpoch,
      loggedEntries: (readsSnapFile) => boot.disk.loggedEntries(readsSnapFile),
    });
    service.answerPeers(this.core.peerHttp);
    return service;
  }

  private checked(): CheckedServer {
    const {env, config, id, cluster, applier, reads, proposer} = this;
    return {env, config, id, cluster, applier, reads, proposer, isLeader: () => this.isLeader};
  }

  private makeMaintenance(): MaintenanceApi {
    const {cluster, core} = this;
    return new MaintenanceApi({
      env: this.env,
      config: this.config,
      behaviours: this.behaviours,
      applier: this.applier,
      proposer: this.proposer,
      raft: this.raft,
      cluster,
      id: this.id,
      leader: () => core.leadership.leader.value,
      appliedIndex: () => this.appliedIndex,
      committedIndex: () => core.committed,
      isLearner: () => cluster.isLocalLearner(),
      storageVersion: () => this.clusterApi.storageVersion(),
      downgrade: () => this.clusterApi.downgradeInfo,
      permit: (call, token) => this.parts.permit(call, token),
    });
  }

  private makeParts(boot: Bootstrapped): StateParts {
    const {env, config} = this;
    const host = {
      env,
      config,
      // The auth store commits while it is made, before there is an applier.
      backend: () => this.applier?.backend ?? boot.backend,
      store: () => this.applier.store,
      untilApplied: (index: number) => this.untilApplied(index),
      applyingIndex: () => this.core.progress.appliedIndex + 1,
      storesCheckpoints: () => config.leaseCheckpointPersist || this.isClusterAtLeast('3.6.0'),
    };
    return new StateParts(host, boot.backend);
  }

  private *untilApplied(index: number): Fiber<void> {
    if (this.appliedIndex < index) yield* until(this.core.appliedWait.satisfies((applied) => applied >= index));
  }

  private makeLeases(): LeaseHost<Caller> {
    const {env, config, id, parts, proposer, raft, reads, cluster, core} = this;
    const {leadership, appliedWait, requestIds} = core;
    const leases = makeLeaseHost({
      env,
      config,
      id,
      parts,
      proposer,
      raft,
      reads,
      requestIds,
      cluster,
      leader: leadership.leader,
      appliedWait,
      committedIndex: () => core.committed,
    });
    answerPeers(this.core.peerHttp, leases);
    return leases;
  }

  /** Only the leader expires leases. etcd: applyEntryNormal's empty entry, updateLeadership. */
  private leadsFromNow(): void {
    if (this.core.leadership.isLeader) this.parts.lessor.promote(this.config.electionTicks * this.config.tickMs * 1000);
  }

  /** Has the cluster decided on that version or a later one? */
  isClusterAtLeast(release: string): boolean {
    const {version} = this.cluster;
    return version !== undefined && isSince(version, release);
  }

  /** Is this member a learner, according to its own list? */
  get isLearner(): boolean {
    return this.cluster.member(this.id)?.isLearner === true;
  }

  /** Does this member lead? */
  get isLeader(): boolean {
    return this.core.leadership.isLeader;
  }

  /** Number of new leaders that this member has seen since its start. */
  get leaderChanges(): number {
    return this.core.leadership.epoch.value;
  }

  /** The highest committed entry that this member has received. */
  get committedIndex(): number {
    return this.core.committed;
  }

  /** Does this member know a leader? */
  get hasLeader(): boolean {
    return this.core.hasLeader;
  }

  private makeApplyLoop(): ApplyLoop {
    const {env, config, id, core, raft, applier, cluster, snapshots} = this;
    return new ApplyLoop({
      env,
      config,
      id,
      raft,
      queue: core.queue,
      applier,
      cluster,
      transport: core.transport,
      snapshots,
      waiters: core.waiters,
      consistentIndex: () => this.consistentIndex,
      replaceConsistentIndex: (index) => {
        this.consistentIndex = index;
      },
      progress: core.progress,
      appliedWait: core.appliedWait,
      firstCommitEpoch: core.firstCommitEpoch,
      termBegan: () => {
        if (!this.behaviours.promotesLessorAtOnce) this.leadsFromNow();
      },
      raiseNoSpace: () => this.maintenance.raiseNoSpace(),
      removedSelf: () => core.removed.set(true),
    });
  }
}
