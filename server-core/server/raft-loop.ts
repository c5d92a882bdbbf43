// server-core/server/raft-loop.ts: processes each Ready of raft in etcd's order: pass on committed entries, store,
// send. etcd 3.6: etcdserver/raft.go, raftNode.start. The ticks are taken in this loop too, so a slow disk delays them,
// as in etcd. The leader sends before it stores (thesis 10.2.1); all others store first.
import type {Withdraw} from '../../base/act.ts';
import {InvariantError} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Wait} from '../../base/env/fiber.ts';
import {after, Signal, select} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import {Ticker} from '../../base/env/ticker.ts';
import type {MemberId} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import type {MemoryStorage} from '../raft/memory-storage.ts';
import type {RawNode} from '../raft/raw-node.ts';
import type {ReadState, Ready} from '../raft/types.ts';
import {LOG_INFO} from '../raft/types.ts';
import type {Entry, Message, Snapshot} from '../raftpb/types.ts';
import {draftMessage} from '../raftpb/types.ts';
import {RaftStats} from '../v2api/raft-stats.ts';
import {ToApply} from './apply-queue.ts';
import type {ServerBehaviours} from './behaviours.ts';
import {serverBehaviours} from './behaviours.ts';
import type {ServerConfig} from './config.ts';
import {HeartbeatLog, leaderChanged, slowSync} from './log-lines.ts';
import {raftLogger} from './member-log.ts';
import {sentBeforeRemoval} from './own-removal.ts';
import type {RaftDisk} from './raft-disk.ts';

/** How long a read state may wait for its reader. etcd: internalTimeout. */
const READ_STATE_TIMEOUT_US = 1_000_000;
/** warnSyncDuration of the WAL. */
const SLOW_SYNC_US = 1_000_000;
/** maxInFlightMsgSnap. */
const SNAPSHOT_MESSAGES_MAX = 16;

/** Notifications for the server. */
export interface RaftLoopHost {
  readonly leaderChanged: (leader: MemberId, isLeader: boolean, isNewLeader: boolean) => void;
  readonly committed: (index: number) => void;
  readonly isIdRemoved: (id: MemberId) => boolean;
  readonly send: (messages: readonly Message[]) => void;
}

export interface RaftLoopParts {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly node: RawNode;
  readonly storage: MemoryStorage;
  readonly disk: RaftDisk;
  readonly applyQueue: Channel<ToApply>;
  readonly host: RaftLoopHost;
}

export class RaftLoop {
  readonly node: RawNode;
  readonly storage: MemoryStorage;
  /** Confirmed read indexes, for the read loop. */
  readonly readStates = new Channel<ReadState>(1);
  /** Snapshot messages that the apply loop completes with the database. */
  readonly snapshotMessages = new Channel<Message>(SNAPSHOT_MESSAGES_MAX);
  private readonly parts: RaftLoopParts;
  private readonly work = new Signal();
  private readonly heartbeats: HeartbeatLog | undefined;
  private isLeader = false;
  private leader: MemberId = NO_MEMBER;
  private appliedIndex = 0;
  private latestTickUs = 0;
  /** Withdraws the act of acknowledgeOwn() when the entries are stored. */
  private withdrawUnstored: Withdraw | undefined;
  private isStopping = false;
  private readonly stopAsked = new Signal();
  /** Appends, for the v2 API. */
  readonly stats: RaftStats;
  private readonly behaviours: ServerBehaviours;

  constructor(parts: RaftLoopParts) {
    this.parts = parts;
    this.node = parts.node;
    this.stats = new RaftStats(parts.env.clock, parts.node.id);
    this.behaviours = serverBehaviours(parts.config.release);
    this.storage = parts.storage;
    if (parts.config.log !== undefined) this.heartbeats = new HeartbeatLog(parts.config);
  }

  /**
   * Raft took a message, a proposal or a report: notifies the observer and wakes the loop if there is something to do.
   */
  stepped(): void {
    this.observe();
    if (this.node.hasReady()) this.work.notify();
  }

  /** Another member sent this to raft. */
  receive(message: Message): void {
    this.stats.received(message);
    this.node.step(message);
  }

  /** Raft learns that a message did not reach the member. */
  reportUnreachable(id: MemberId): void {
    this.stats.failed(id);
    this.node.reportUnreachable(id);
  }

  private observe(): void {
    const {observer} = this.parts.config;
    if (observer !== undefined) observer.stepped(this.node, this.appliedIndex, this.node.takeChangedFrom());
  }

  /** The apply loop has applied so far. */
  applied(index: number): void {
    this.appliedIndex = index;
  }

  /** When raft last saw a tick, on the monotonic clock; etcd judges by it whether this member is still active. */
  get lastTickUs(): number {
    return this.latestTickUs;
  }

  /** The loop ends where it is about to take the next Ready: what it took is stored and sent before. etcd: raftNode.stop. */
  stop(): void {
    this.isStopping = true;
    this.work.notify();
    this.stopAsked.notify();
  }

  /** The loop. */
  *run(): Fiber<void> {
    const {env, config} = this.parts;
    const ticker = new Ticker(env.clock, config.tickMs * 1000);
    const either: Wait = {
      park: (task) => {
        this.work.park(task);
        ticker.park(task);
      },
    };
    while (!this.isStopping) {
      const isTickDue = ticker.ready();
      const isWorkDue = this.node.hasReady();
      if (isTickDue && (!isWorkDue || env.choose(2) === 0)) {
        ticker.take();
        this.latestTickUs = env.clock.monotonicUs();
        this.node.tick();
        this.stepped();
      } else if (isWorkDue) {
        if (this.behaviours.acknowledgesBeforeStored) this.acknowledgeOwn();
        yield* this.handle(this.node.ready());
      } else yield either;
    }
  }

  /**
   * A single voter's own log is treated as a quorum before it is stored, so that one Ready both stores and applies an
   * entry.
   * raft: appendEntry up to 3.5, maybeCommit after it.
   */
  private acknowledgeOwn(): void {
    const {node} = this;
    const {voters, votersOutgoing} = node.config;
    if (node.role !== 'leader' || node.lastIndex <= node.committed) return;
    if (voters.length !== 1 || voters[0] !== node.id || votersOutgoing.length > 0) return;
    const message = draftMessage('MsgAppResp', node.id);
    message.from = node.id;
    message.term = node.term;
    message.index = node.lastIndex;
    this.withdrawUnstored = this.parts.env.trace.act('14370', {firstIndex: node.committed + 1, index: node.lastIndex});
    node.step(message);
  }

  private *handle(ready: Ready): Fiber<void> {
    const {env, disk, storage, applyQueue, config} = this.parts;
    const {failpoints} = env;
    this.takeSoftState(ready);
    if (ready.readStates.length > 0) yield* this.passReadState(ready.readStates.at(-1));
    const toApply = new ToApply(ready.committedEntries, ready.snapshot);
    this.tellCommitted(ready);
    // Most Readys only have messages. The apply loop would do nothing with them, except complete one snapshot each time.
    const hasSnapshots =
      this.snapshotMessages.length > 0 ||
      (this.behaviours.hasDatabase && ready.messages.some(({type}) => type === 'MsgSnap'));
    const isApplied = !toApply.isEmpty || hasSnapshots;
    if (isApplied && !applyQueue.trySend(toApply)) yield* applyQueue.send(toApply);

    const sendsNow = this.isLeader && this.behaviours.sendsBeforeStored;
    if (sendsNow) {
      if (failpoints.armed) yield* failpoints.hit('raftBeforeLeaderSend');
      this.send(this.processMessages(config.removalCanRace === true ? sentBeforeRemoval(env, ready) : ready.messages));
    }
    if (ready.snapshot !== undefined) {
      if (failpoints.armed) yield* failpoints.hit('raftBeforeSaveSnap');
      yield* disk.saveSnapshot(ready.snapshot);
      if (failpoints.armed) yield* failpoints.hit('raftAfterSaveSnap');
    }
    if (failpoints.armed) yield* failpoints.hit('raftBeforeSave');
    const savedFromUs = env.clock.monotonicUs();
    if (disk.hasToSave(ready.hardState, ready.entries)) yield* disk.save(ready.hardState, ready.entries);
    this.noteSynced(ready);
    this.withdrawUnstored?.();
    this.withdrawUnstored = undefined;
    const tookUs = env.clock.monotonicUs() - savedFromUs;
    if (tookUs > SLOW_SYNC_US) config.log?.(slowSync(config, tookUs));
    if (failpoints.armed) yield* failpoints.hit('raftAfterSave');
    if (ready.snapshot !== undefined) yield* this.takeSnapshot(ready.snapshot, toApply);
    storage.append(ready.entries);
    if (ready.hardState !== undefined) storage.setHardState(ready.hardState);

    const hasConfChange = ready.committedEntries.some(isConfChange);
    if (sendsNow) toApply.mark('entriesSaved');
    else {
      const messages = this.processMessages(ready.messages);
      toApply.mark('entriesSaved');
      // A candidate or follower must have applied membership changes before it says anything: votes would be counted wrong.
      if (hasConfChange) yield* this.awaitStep(toApply, 'applied');
      if (failpoints.armed) yield* failpoints.hit('raftBeforeFollowerSend');
      this.send(messages);
    }
    if (isApplied && this.behaviours.appliesWhileTicking) yield* this.awaitStep(toApply, 'snapshotMade');
    if (failpoints.armed) yield* failpoints.hit('raftBeforeAdvance');
    this.node.advance();
    this.observe();
    toApply.mark('advanced');
  }

  /** After the end of the apply loop, the step never happens. */
  private *awaitStep(toApply: ToApply, step: 'applied' | 'snapshotMade'): Fiber<void> {
    const happened = toApply.happened(step);
    const either: Wait = {
      park: (task) => {
        happened.park(task);
        this.stopAsked.park(task);
      },
    };
    while (!happened.ready() && !this.isStopping) yield either;
  }

  private noteSynced({entries}: Ready): void {
    const {observer, unsafeNoFsync, defects} = this.parts.config;
    const last = entries.at(-1);
    if (last === undefined || unsafeNoFsync || defects.acknowledgeBeforeFsync === true) return;
    observer?.synced(last.index);
  }

  private takeSoftState({softState}: Ready): void {
    if (softState === undefined) return;
    const isNewLeader = softState.leader !== NO_MEMBER && this.leader !== softState.leader;
    this.logLeader(softState.leader);
    this.leader = softState.leader;
    this.isLeader = softState.role === 'leader';
    if (isNewLeader) this.heartbeats?.reset();
    if (this.isLeader) this.stats.follow(this.node.id);
    this.parts.host.leaderChanged(softState.leader, this.isLeader, isNewLeader);
  }

  /** raft's node.run logs this, which is not part of RawNode. */
  private logLeader(leader: MemberId): void {
    const {node, leader: before} = this;
    const {release, log} = this.parts.config;
    if (log === undefined || leader === before) return;
    raftLogger(release, log).write(LOG_INFO, leaderChanged(node.id, before, leader, node.term));
  }

  private *passReadState(state: ReadState | undefined): Fiber<void> {
    if (state === undefined || this.readStates.trySend(state)) return;
    const {env} = this.parts;
    const outcome = yield* select(env, {
      sent: this.readStates.sending(state),
      timeout: after(env.clock, READ_STATE_TIMEOUT_US),
    });
    if (outcome.kind === 'timeout') env.trace.mark('raft loop: read state dropped');
  }

  private tellCommitted({committedEntries, snapshot}: Ready): void {
    const index = Math.max(committedEntries.at(-1)?.index ?? 0, snapshot?.metadata.index ?? 0);
    if (index > 0) this.parts.host.committed(index);
  }

  private *takeSnapshot(snapshot: Snapshot, toApply: ToApply): Fiber<void> {
    const {env, disk, storage} = this.parts;
    const {failpoints} = env;
    // The hard state must be durable before old segments go. etcd issue 10219.
    yield* disk.sync();
    toApply.mark('snapshotSaved');
    if (failpoints.armed) yield* failpoints.hit('raftBeforeApplySnap');
    storage.applySnapshot(snapshot);
    if (failpoints.armed) yield* failpoints.hit('raftAfterApplySnap');
    yield* disk.release(snapshot);
    if (failpoints.armed) yield* failpoints.hit('raftAfterWALRelease');
  }

  /** Drops what must not be sent: to removed members, all but the newest append answer, snapshots (the apply loop completes those). */
  private processMessages(messages: readonly Message[]): readonly Message[] {
    const {host, env} = this.parts;
    let sentAppendAnswer = false;
    // Most are kept, and then the list is not copied.
    let kept = messages;
    for (let i = messages.length - 1; i >= 0; i--) {
      const message = messages[i];
      if (message === undefined) throw new InvariantError('messages changed while they were processed');
      let isKept = !host.isIdRemoved(message.to);
      if (isKept && message.type === 'MsgAppResp') {
        isKept = !sentAppendAnswer;
        sentAppendAnswer = true;
      }
      if (isKept && message.type === 'MsgHeartbeat') this.heartbeats?.sent(message.to, env.clock.monotonicUs());
      if (isKept && message.type === 'MsgSnap' && this.behaviours.hasDatabase) {
        if (!this.snapshotMessages.trySend(message)) env.trace.mark('raft loop: snapshot message dropped');
        isKept = false;
      }
      if (isKept) continue;
      if (kept === messages) kept = [...messages];
      (kept as Message[]).splice(i, 1);
    }
    return kept;
  }

  private send(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    this.parts.config.observer?.sent(messages);
    for (const message of messages) this.stats.sent(message);
    this.parts.host.send(messages);
  }
}

const isConfChange = (entry: Entry): boolean => entry.type !== 'EntryNormal';
