// server-core/server/raft-core.ts: what every member from 2.0 on consists of, whatever it stores: raft and its loop, the connections to the
// others, who leads, and who waits for which request. etcd: raftNode, rafthttp.Transport and their use in EtcdServer.
import {addressOf} from '../../base/address.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, FiberHandle, Waitable} from '../../base/env/fiber.ts';
import {select, until} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import type {Channel} from '../../base/env/sync.ts';
import {Cell} from '../../base/env/sync.ts';
import type {MemberId} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import type {MemoryStorage} from '../raft/memory-storage.ts';
import type {RawNode} from '../raft/raw-node.ts';
import type {RaftPort} from '../rafthttp/raft-port.ts';
import {Transport} from '../rafthttp/transport.ts';
import type {ConfState, Message} from '../raftpb/types.ts';
import {versionOf} from '../release/release.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {versionBehaviours} from '../version/behaviours.ts';
import type {ToApply} from './apply-queue.ts';
import {makeApplyQueue} from './apply-queue.ts';
import type {ServerBehaviours} from './behaviours.ts';
import {ClusterProposals} from './cluster-proposals.ts';
import type {ServerConfig} from './config.ts';
import {Leadership} from './leadership.ts';
import {connectToOthers} from './membership-changes.ts';
import {PeerHttp} from './peer-http.ts';
import type {Proposer} from './proposer.ts';
import type {RaftDisk} from './raft-disk.ts';
import {spawnPurgeLoops} from './raft-files.ts';
import {RaftLoop} from './raft-loop.ts';
import {RequestIds} from './request-ids.ts';
import type {ApplyProgress} from './snapshots.ts';
import {Waiters} from './waiters.ts';

/** Raft and the member list as a start has made or read them. */
export interface RaftStart {
  readonly id: MemberId;
  readonly cluster: Cluster;
  readonly node: RawNode;
  readonly storage: MemoryStorage;
  readonly disk: RaftDisk;
  /** Raft's configuration as of the snapshot, or as of the backend where the release takes it from there. */
  readonly confState: ConfState;
  /** There was a WAL: this member has been here before. */
  readonly isRestarted: boolean;
}

export interface RaftCoreParts {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly start: RaftStart;
  readonly behaviours: ServerBehaviours;
  /** Raft saw another leader, or none; `leadership` has it already. */
  readonly leaderChanged: () => void;
}

/** The loop that applies entries, as its member stops it. */
interface StoppableLoop {
  stop(): void;
  run(): Fiber<void>;
}

export class RaftCore {
  readonly raft: RaftLoop;
  readonly transport: Transport;
  readonly leadership: Leadership;
  readonly queue: Channel<ToApply> = makeApplyQueue();
  readonly waiters = new Waiters();
  readonly requestIds: RequestIds;
  readonly peerHttp = new PeerHttp();
  /** How far the state machine is. */
  readonly progress: ApplyProgress;
  /** The index of `progress` after each batch. */
  readonly appliedWait: Cell<number>;
  /** Counts the first entries of terms as they are applied. */
  readonly firstCommitEpoch = new Cell(0);
  /** The cluster has removed this member. */
  readonly removed = new Cell(false);
  readonly stopAsked = new Cell(false);
  /** The highest committed entry that this member has received. */
  committed = 0;
  private readonly parts: RaftCoreParts;
  private purges: readonly Waitable<unknown>[] = [];
  private loops: {readonly stepping: FiberHandle<void>; readonly applying: FiberHandle<void>} | undefined;

  constructor(parts: RaftCoreParts) {
    const {env, config, start} = parts;
    this.parts = parts;
    const {metadata} = start.storage.snapshot();
    this.progress = {
      confState: start.confState,
      diskSnapshotIndex: metadata.index,
      memorySnapshotIndex: metadata.index,
      appliedTerm: metadata.term,
      appliedIndex: metadata.index,
    };
    this.appliedWait = new Cell(metadata.index);
    this.leadership = new Leadership(env, config, start.id);
    this.transport = new Transport({
      env,
      raft: this.makePort(),
      id: start.id,
      clusterId: start.cluster.id,
      serverVersion: versionOf(config.release),
      minClusterVersion: versionBehaviours(config.release).minClusterVersion,
      address: ownAddress(config),
      dialTimeoutUs: 1_000_000 + config.electionTicks * config.tickMs * 1000,
    });
    this.raft = this.makeRaftLoop();
    this.requestIds = new RequestIds(start.id, env.clock.wallUs());
  }

  private makePort(): RaftPort {
    const {cluster, disk} = this.parts.start;
    return {
      process: (message) => this.process(message),
      processProposal: (message) => this.processProposal(message),
      isIdRemoved: (id) => cluster.isRemoved(id),
      reportUnreachable: (id) => {
        this.raft.reportUnreachable(id);
        this.raft.stepped();
      },
      reportSnapshot: (id, outcome) => {
        this.raft.node.reportSnapshot(id, outcome === 'finish' ? 'finished' : 'failed');
        this.raft.node.assertLeft(id, 'snapshot');
        this.raft.stepped();
      },
      saveSnapshotDb: (index: number, db: FileData) => disk.saveSnapshotDb(index, db),
      http: (request) => this.peerHttp.handle(request),
      memberRemoved: () => this.removed.set(true),
    };
  }

  /** etcd: EtcdServer.Process. */
  private process(message: Message): boolean {
    const {start, behaviours, config} = this.parts;
    const isForUs = message.to === start.id || !behaviours.refusesForeignMessages;
    if (start.cluster.isRemoved(message.from) || !isForUs) return false;
    if (!behaviours.refusesForeignMessages && message.to !== start.id)
      this.parts.env.trace.act('17081', {peer: message.to});
    config.observer?.received(message);
    const isHeard = behaviours.readsByIndex || message.type !== 'MsgReadIndex';
    if (isHeard) this.raft.receive(message);
    this.raft.stepped();
    return true;
  }

  /** A proposal that a follower sends on waits here for a leader, as one of our own would. */
  private *processProposal(message: Message): Fiber<void> {
    if (yield* this.leadership.wait()) this.process(message);
  }

  private makeRaftLoop(): RaftLoop {
    const {env, config, start, leaderChanged} = this.parts;
    return new RaftLoop({
      env,
      config,
      node: start.node,
      storage: start.storage,
      disk: start.disk,
      applyQueue: this.queue,
      host: {
        leaderChanged: (...change) => {
          this.leadership.changed(...change);
          leaderChanged();
        },
        committed: (index) => {
          this.committed = Math.max(this.committed, index);
        },
        isIdRemoved: (id) => start.cluster.isRemoved(id),
        send: (messages) => this.transport.send(messages),
      },
    });
  }

  /** What the member proposes about the cluster. `proposer`: undefined in 2.x, where everything is a v2 request. */
  makeProposals(proposer: Proposer | undefined): ClusterProposals {
    const {env, config, start} = this.parts;
    const {raft, waiters, requestIds, leadership} = this;
    return new ClusterProposals({
      env,
      config,
      behaviours: start.cluster.behaviours,
      proposer,
      raft,
      waiters,
      requestIds,
      hasLeader: () => leadership.wait(),
      timeoutError: (startedUs) => this.timeoutError(startedUs),
    });
  }

  /** Why a proposal that was made at that time got no answer. */
  timeoutError(startedUs: number): RpcError {
    return this.leadership.timeoutError(startedUs, this.parts.start.cluster, this.transport);
  }

  /** Does this member know a leader? */
  get hasLeader(): boolean {
    return this.leadership.leader.value !== NO_MEMBER;
  }

  /** Opens the peer port, connects to the other members and starts the two loops. */
  run(applyLoop: StoppableLoop): void {
    const {env, config, start} = this.parts;
    this.transport.listen(config.peerPort);
    // The others of the applied configuration; in a new cluster, of the initial one.
    connectToOthers(this.transport, start.cluster, start.id);
    this.loops = {stepping: env.spawn('raft', this.raft.run()), applying: env.spawn('apply', applyLoop.run())};
  }

  /** Starts to delete old files. */
  purge(): void {
    const {env, config} = this.parts;
    this.purges = spawnPurgeLoops(
      env,
      config,
      this.stopAsked.satisfies((isAsked) => isAsked),
    );
  }

  /** Waits until the member is to stop: because the cluster has removed it, or by request. */
  *untilEnd(): Fiber<'removed' | 'asked'> {
    const cause = yield* select(this.parts.env, {
      removed: this.removed.satisfies((isRemoved) => isRemoved),
      asked: this.stopAsked.satisfies((isAsked) => isAsked),
    });
    return cause.kind;
  }

  /** Everything that raft has committed is applied, and everything that it wants to store is stored. */
  *stopLoops(applyLoop: StoppableLoop): Fiber<void> {
    if (this.loops === undefined) return;
    applyLoop.stop();
    yield* until(this.loops.applying.ended);
    this.raft.stop();
    yield* until(this.loops.stepping.ended);
    // Afterwards the files of the WAL are no longer locked.
    for (const ended of this.purges) yield* until(ended);
  }

  /** Closes connections and files. */
  *close(): Fiber<void> {
    this.transport.stop();
    yield* this.parts.start.disk.close();
  }
}

/** --initial-advertise-peer-urls: the member's own entry in --initial-cluster. */
function ownAddress({name, initialCluster}: Pick<ServerConfig, 'name' | 'initialCluster'>): string {
  const [url] = initialCluster.find((member) => member.name === name)?.peerUrls ?? [];
  return url === undefined ? '' : addressOf(url);
}
