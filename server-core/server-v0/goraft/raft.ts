// server-core/server-v0/goraft/raft.ts: raft as etcd 0.4 has it: one loop that takes requests, replies and timeouts one after the other. goraft: server.go.
// Its defects are here too. Five are switches of release/ledger/era.ts. Others: a vote is rejected if either the index or the term of the candidate's last
// entry is lower, and a leader does not notice that it lost its followers.

import type {ByteString} from '../../../base/byte-string.ts';
import {DiskFault} from '../../../base/env/disk.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Deadline, Fiber} from '../../../base/env/fiber.ts';
import {after, select, until} from '../../../base/env/fiber.ts';
import {panicUnless} from '../../../base/env/program-panic.ts';
import {Cell, Channel, Promised} from '../../../base/env/sync.ts';
import type {LogEntry} from './entry.ts';
import {GoraftFiles} from './files.ts';
import type {Outcome} from './log.ts';
import {failedWith, GoraftLog, raftError} from './log.ts';
import type {
  AppendEntries,
  AppendEntriesReply,
  RaftReply,
  RaftRequest,
  SnapshotOffer,
  SnapshotRecovery,
  VoteReply,
  VoteRequest,
} from './messages.ts';
import {REMOVED_TERM} from './messages.ts';
import {type Mistakes, reportCut, reportTornEntries} from './mistakes.ts';
import type {PeerHost, SendRaft} from './peer.ts';
import {GoraftPeer} from './peer.ts';
import type {GoraftSnapshot, ListedPeer} from './snapshot.ts';

export type GoraftRole = 'stopped' | 'initialized' | 'follower' | 'candidate' | 'leader' | 'snapshotting';

/** A command before it is in the log. */
export interface GoraftCommand {
  readonly command: ByteString;
  readonly content: Uint8Array | undefined;
  /** The member that joins with it. */
  readonly joins?: ByteString;
}

/** What raft needs of the member. */
export interface GoraftHost {
  readonly mistakes: Mistakes;
  readonly env: Env;
  readonly name: ByteString;
  readonly directory: string;
  readonly heartbeatUs: number;
  readonly electionUs: number;
  readonly send: SendRaft;
  apply(entry: LogEntry): Fiber<Outcome>;
  /** The store as JSON, and back. */
  saveState(): Uint8Array;
  recoverState(state: Uint8Array): void;
  /** Another member says that this one was removed. */
  removed(): void;
  /** Role, leader or term are others now. */
  changed(): void;
}

/** Something for the loop, and who waits for its result. */
interface Asked {
  readonly target:
    | RaftRequest
    | {readonly kind: 'command'; readonly command: GoraftCommand}
    | {
        readonly kind: 'replied';
        readonly peer: ByteString;
        readonly reply: AppendEntriesReply;
        readonly isCurrent: boolean;
      };
  readonly done: Promised<Outcome>;
}

const QUEUE_MAX = 256;
const KEPT_ENTRIES = 200;
const NOT_LEADER = failedWith(raftError('raft.Server: Not current leader'));
const STOPPED = failedWith(raftError('raft: Has been stopped'));
const NOP: GoraftCommand = Object.freeze({command: 'raft:nop', content: undefined});
const done = (value?: object): Outcome => ({kind: 'done', value});

export class Goraft implements PeerHost {
  readonly env: Env;
  readonly name: ByteString;
  readonly heartbeatUs: number;
  readonly send: SendRaft;
  readonly log: GoraftLog;
  readonly peers = new Map<ByteString, GoraftPeer>();
  role: GoraftRole = 'stopped';
  term = 0;
  /** Empty: none is known. */
  leader: ByteString = '';
  snapshot: GoraftSnapshot | undefined;
  private votedFor: ByteString = '';
  /** Who has stored an entry of this term. */
  private synced = new Set<ByteString>();
  private readonly host: GoraftHost;
  private readonly files: GoraftFiles;
  private readonly queue = new Channel<Asked>(QUEUE_MAX);
  private readonly stopAsked = new Cell(false);
  private readonly loopEnded = new Cell(false);
  private isSaving = false;

  constructor(host: GoraftHost) {
    this.host = host;
    this.env = host.env;
    this.name = host.name;
    this.heartbeatUs = host.heartbeatUs;
    this.send = host.send;
    this.files = new GoraftFiles(host.env.disk, host.directory);
    this.log = new GoraftLog(host.env.disk, `${host.directory}/log`, (entry) => host.apply(entry));
  }

  get isLeader(): boolean {
    return this.role === 'leader';
  }

  private get isRunning(): boolean {
    return this.role !== 'stopped' && this.role !== 'initialized';
  }

  private get quorum(): number {
    return Math.floor((this.peers.size + 1) / 2) + 1;
  }

  private setRole(role: GoraftRole): void {
    this.role = role;
    if (role === 'leader') {
      this.leader = this.name;
      this.synced = new Set();
    }
    this.host.changed();
  }

  /** Reads what was committed and the log; the term is that of the last entry. goraft: Init. */
  *init(): Fiber<void> {
    yield* this.files.makeDirectories();
    this.log.raiseCommitIndex((yield* this.files.readConf())?.commitIndex ?? 0);
    yield* this.log.open(this.host.mistakes.keepsTornEntries);
    if (this.host.mistakes.keepsTornEntries) reportTornEntries(this.host.env, this.log);
    this.term = this.log.lastTerm;
    if (this.host.mistakes.storesNoVote && this.log.lastIndex > 0) this.host.env.trace.act('votes-on-0.4');
    const vote = this.host.mistakes.storesNoVote ? undefined : yield* this.files.readVote();
    if (vote !== undefined && vote.term >= this.term) [this.term, this.votedFor] = [vote.term, vote.votedFor];
    this.role = 'initialized';
  }

  start(): void {
    this.setRole('follower');
    this.env.spawn('goraft', this.loop());
  }

  *stop(): Fiber<void> {
    if (!this.isRunning) return;
    this.stopAsked.set(true);
    yield* until(this.loopEnded.satisfies((hasEnded) => hasEnded));
    this.log.close();
  }

  /** Puts a command into the log and waits until it is applied. */
  *do(command: GoraftCommand): Fiber<Outcome> {
    return yield* this.ask({kind: 'command', command});
  }

  /** The reply to another member; undefined: this one is not able to reply now. */
  *answer(request: RaftRequest): Fiber<RaftReply | undefined> {
    const outcome = yield* this.ask(request);
    return outcome.kind === 'done' ? (outcome.value as RaftReply | undefined) : undefined;
  }

  private *ask(target: Asked['target']): Fiber<Outcome> {
    if (!this.isRunning) return STOPPED;
    const asked: Asked = {target, done: new Promised()};
    const stopped = this.stopAsked.satisfies((isAsked) => isAsked);
    if ((yield* select(this.env, {sent: this.queue.sending(asked), stopped})).kind === 'stopped') return STOPPED;
    const next = yield* select(this.env, {done: asked.done, stopped});
    return next.kind === 'done' ? next.value : STOPPED;
  }

  /** Only a leader is interested in these. goraft: sendAsync. */
  replied(peer: ByteString, reply: AppendEntriesReply, isCurrent: boolean): void {
    const asked: Asked = {target: {kind: 'replied', peer, reply, isCurrent}, done: new Promised()};
    if (this.isRunning && !this.queue.trySend(asked)) this.env.spawn('replied', this.queue.send(asked));
  }

  private *discard(asked: Fiber<Outcome>): Fiber<void> {
    yield* asked;
  }

  private *loop(): Fiber<void> {
    while (this.isRunning) {
      if (this.role === 'follower') yield* this.follow();
      else if (this.role === 'candidate') yield* this.stand();
      else if (this.role === 'leader') yield* this.lead();
      else yield* this.waitForSnapshot();
    }
    this.loopEnded.set(true);
  }

  private electionTimeout(): Deadline {
    const {electionUs} = this.host;
    return after(this.env.clock, electionUs + this.env.random.below(electionUs));
  }

  /** The next request; undefined: the loop is to stop, and has. */
  private *next(timeout?: Deadline): Fiber<Asked | 'timeout' | undefined> {
    const stopped = this.stopAsked.satisfies((isAsked) => isAsked);
    const cases = {asked: this.queue.receive, stopped, ...(timeout === undefined ? {} : {timeout})};
    const next = yield* select(this.env, cases);
    if (next.kind === 'asked') return next.value as Asked;
    if (next.kind === 'timeout') return 'timeout';
    this.setRole('stopped');
    return undefined;
  }

  private *follow(): Fiber<void> {
    let timeout = this.electionTimeout();
    while (this.role === 'follower') {
      const asked = yield* this.next(timeout);
      if (asked === undefined) return;
      if (asked === 'timeout') {
        // Without an entry it is in no cluster yet.
        if (this.log.lastIndex > 0) this.setRole('candidate');
        else timeout = this.electionTimeout();
        continue;
      }
      const {target} = asked;
      if (target.kind === 'append' || target.kind === 'vote') {
        const {reply, isHeard} = yield* target.kind === 'append' ? this.takeEntries(target) : this.vote(target);
        if (isHeard) timeout = this.electionTimeout();
        asked.done.resolve(done(reply));
      } else if (target.kind === 'snapshot') asked.done.resolve(done(this.considerSnapshot(target)));
      else if (target.kind === 'command' && target.command.joins === this.name && this.log.lastIndex === 0) {
        // The first member of a cluster elects itself by joining.
        this.setRole('leader');
        yield* this.execute(target.command, asked);
      } else asked.done.resolve(NOT_LEADER);
    }
  }

  private *stand(): Fiber<void> {
    this.leader = '';
    this.host.changed();
    const {lastIndex, lastTerm} = this.log;
    while (this.role === 'candidate') {
      // Beyond the largest number Go begins with zero.
      this.term = this.term === REMOVED_TERM ? 0 : this.term + 1;
      yield* this.voteFor(this.name);
      const replies = new Channel<VoteReply>(this.peers.size + 1);
      const request: VoteRequest = {kind: 'vote', term: this.term, lastIndex, lastTerm, candidate: this.name};
      for (const peer of this.peers.values()) this.env.spawn('vote', this.askForVote(peer, request, replies));
      yield* this.countVotes(replies, this.electionTimeout());
    }
  }

  private *askForVote(peer: GoraftPeer, request: VoteRequest, replies: Channel<VoteReply>): Fiber<void> {
    const reply = yield* this.send(peer.name, request);
    if (reply !== undefined) replies.trySend(reply);
  }

  /** Until the election is decided or its time is over. */
  private *countVotes(replies: Channel<VoteReply>, timeout: Deadline): Fiber<void> {
    let granted = 1;
    const stopped = this.stopAsked.satisfies((isAsked) => isAsked);
    while (this.role === 'candidate') {
      if (granted === this.quorum) return this.setRole('leader');
      const next = yield* select(this.env, {stopped, reply: replies.receive, asked: this.queue.receive, timeout});
      if (next.kind === 'timeout') return;
      if (next.kind === 'stopped') return this.setRole('stopped');
      if (next.kind === 'asked') yield* this.answerOther(next.value as Asked);
      else if (yield* this.countVote(next.value as VoteReply)) granted++;
    }
  }

  private *countVote({term, isGranted}: VoteReply): Fiber<boolean> {
    if (isGranted && term === this.term) return true;
    if (term === REMOVED_TERM) this.host.removed();
    if (term > this.term) yield* this.enterTerm(term, '');
    return false;
  }

  private *lead(): Fiber<void> {
    for (const peer of this.peers.values()) {
      peer.prevIndex = this.log.lastIndex;
      peer.start();
    }
    this.env.spawn('nop', this.discard(this.do(NOP)));
    while (this.role === 'leader') {
      const asked = yield* this.next();
      if (asked === undefined) {
        for (const peer of this.peers.values()) yield* peer.stop('at-once');
        return;
      }
      if (asked === 'timeout') continue;
      const {target} = asked;
      if (target.kind === 'command') yield* this.execute(target.command, asked);
      else if (target.kind !== 'replied') yield* this.answerOther(asked);
      else {
        yield* this.countReply(target.peer, target.reply, target.isCurrent);
        asked.done.resolve(done());
      }
    }
  }

  /** Nothing ends this state but a snapshot or a new term. */
  private *waitForSnapshot(): Fiber<void> {
    while (this.role === 'snapshotting') {
      const asked = yield* this.next();
      if (asked === undefined || asked === 'timeout') return;
      if (asked.target.kind === 'recovery') asked.done.resolve(done(yield* this.recover(asked.target)));
      else yield* this.answerOther(asked);
    }
  }

  /** What all roles but followers answer in the same way. */
  private *answerOther({target, done: asked}: Asked): Fiber<void> {
    if (target.kind === 'append') asked.resolve(done((yield* this.takeEntries(target)).reply));
    else if (target.kind === 'vote') asked.resolve(done((yield* this.vote(target)).reply));
    else asked.resolve(target.kind === 'command' ? NOT_LEADER : done());
  }

  /** Puts a command of a leader into the log. A single member commits it without fsync. goraft: processCommand. */
  private *execute({command, content}: GoraftCommand, {done: asked}: Asked): Fiber<void> {
    const entry: LogEntry = {index: this.log.lastIndex + 1, term: this.term, command, content};
    const failed = yield* this.log.append(entry, (outcome) => asked.resolve(outcome));
    if (failed !== undefined) {
      asked.resolve(failedWith(failed));
      return;
    }
    this.synced.add(this.name);
    if (this.peers.size > 0) return;
    if (!this.host.mistakes.commitsWithoutSync) yield* this.log.sync();
    else this.host.env.trace.act('sync-on-0.4', {index: entry.index});
    yield* this.log.commit(this.log.lastIndex);
  }

  /** goraft: processAppendEntriesResponse. */
  private *countReply(peer: ByteString, {term, isSuccess}: AppendEntriesReply, isCurrent: boolean): Fiber<void> {
    if (term > this.term) return yield* this.enterTerm(term, '');
    if (!isSuccess) return;
    if (isCurrent) this.synced.add(peer);
    if (this.synced.size < this.quorum) return;
    const indexes = [this.log.lastIndex, ...[...this.peers.values()].map(({prevIndex}) => prevIndex)];
    const committed = indexes.sort((a, b) => b - a)[this.quorum - 1] ?? 0;
    if (committed <= this.log.commitIndex) return;
    try {
      yield* this.log.sync();
    } catch (error) {
      if (!(error instanceof DiskFault && this.host.mistakes.ignoresFailedSync)) throw error;
      this.host.env.trace.act('fsync-error-on-0.4', {index: committed});
    }
    yield* this.log.commit(committed);
  }

  private *enterTerm(term: number, leader: ByteString): Fiber<void> {
    panicUnless(term > this.term, 'upadteCurrentTerm: update is called when term is not larger than currentTerm');
    if (this.isLeader) for (const peer of this.peers.values()) yield* peer.stop('at-once');
    if (this.role !== 'follower') this.setRole('follower');
    this.term = term;
    this.leader = leader;
    this.votedFor = '';
    this.host.changed();
  }

  /** goraft: processAppendEntriesRequest. */
  private *takeEntries(request: AppendEntries): Fiber<{readonly reply: AppendEntriesReply; readonly isHeard: boolean}> {
    const reply = (isSuccess: boolean): AppendEntriesReply => {
      const {lastIndex: index, commitIndex} = this.log;
      return {kind: 'append-reply', term: this.term, index, commitIndex, isSuccess};
    };
    const {term, leader, commitIndex} = request;
    if (term < this.term) return {reply: reply(false), isHeard: false};
    if (term > this.term) yield* this.enterTerm(term, leader);
    else {
      panicUnless(!this.isLeader, `assertion failed: leader.elected.at.same.term.${this.term}`);
      if (this.role === 'candidate') this.setRole('follower');
      this.leader = leader;
      this.host.changed();
    }
    if (this.host.mistakes.cutsEqualEntries) reportCut(this.host.env, this.log, request);
    const added = this.host.mistakes.cutsEqualEntries ? request : this.log.newIn(request);
    const {prevIndex, prevTerm, entries} = added ?? request;
    const failed = added && ((yield* this.log.truncate(prevIndex, prevTerm)) ?? (yield* this.log.appendAll(entries)));
    if (failed !== undefined) return {reply: reply(false), isHeard: true};
    const isApplied = yield* this.log.commit(commitIndex);
    return {reply: reply(isApplied), isHeard: true};
  }

  /** goraft: processRequestVoteRequest. */
  private *vote({
    term,
    candidate,
    lastIndex,
    lastTerm,
  }: VoteRequest): Fiber<{readonly reply: VoteReply; readonly isHeard: boolean}> {
    const reply = (isGranted: boolean, inTerm = this.term) => ({
      reply: {kind: 'vote-reply', term: inTerm, isGranted} as const,
      isHeard: isGranted,
    });
    if (!this.peers.has(candidate)) return reply(false, REMOVED_TERM);
    if (term < this.term) return reply(false);
    if (term > this.term) yield* this.enterTerm(term, '');
    else if (this.votedFor !== '' && this.votedFor !== candidate) return reply(false);
    if (this.log.lastIndex > lastIndex || this.log.lastTerm > lastTerm) return reply(false);
    yield* this.voteFor(candidate);
    return reply(true);
  }

  private *voteFor(votedFor: ByteString): Fiber<void> {
    this.votedFor = votedFor;
    if (!this.host.mistakes.storesNoVote) yield* this.files.writeVote({term: this.term, votedFor});
  }

  private considerSnapshot({lastIndex, lastTerm}: SnapshotOffer): RaftReply {
    const isWanted = this.log.entryAt(lastIndex)?.term !== lastTerm;
    if (isWanted) this.setRole('snapshotting');
    return {kind: 'snapshot-reply', isWanted};
  }

  /** goraft: processSnapshotRecoveryRequest. The role stays; the next entries of a leader change it. */
  private *recover({lastIndex, lastTerm, peers, state}: SnapshotRecovery): Fiber<RaftReply> {
    this.host.recoverState(state);
    this.peers.clear();
    for (const peer of peers) yield* this.addPeer(peer);
    this.term = lastTerm;
    this.log.raiseCommitIndex(lastIndex);
    yield* this.saveSnapshot({lastIndex, lastTerm, peers, state, path: this.files.snapshotPath(lastIndex, lastTerm)});
    yield* this.log.compact(lastIndex, lastTerm);
    return {kind: 'recovery-reply', term: lastTerm, isSuccess: true, commitIndex: lastIndex};
  }

  *addPeer(listed: ListedPeer): Fiber<void> {
    if (this.peers.has(listed.name)) return;
    if (listed.name !== this.name) {
      const peer = new GoraftPeer(this, listed);
      if (this.isLeader) peer.start();
      this.peers.set(listed.name, peer);
    }
    yield* this.writeConf();
  }

  /** False: there is no such peer. */
  *removePeer(name: ByteString): Fiber<boolean> {
    if (name !== this.name) {
      const peer = this.peers.get(name);
      if (peer === undefined) return false;
      if (this.isLeader) this.env.spawn('last heartbeat', peer.stop('after-flush'));
      this.peers.delete(name);
    }
    yield* this.writeConf();
    return true;
  }

  /** A restart replays the log up to the commit index that is written here. */
  *writeConf(): Fiber<void> {
    yield* this.files.writeConf({commitIndex: this.log.commitIndex, peers: [...this.peers.values()]});
  }

  /** Saves the store, and removes all but the last entries of the log. False: the one before is not finished. goraft: TakeSnapshot. */
  *takeSnapshot(): Fiber<boolean> {
    if (this.isSaving) return false;
    const {log} = this;
    const {commitIndex: lastIndex} = log;
    if (lastIndex === log.startIndex) return true;
    const lastTerm = log.entryAt(lastIndex)?.term ?? 0;
    const self: ListedPeer = {name: this.name, connectionString: ''};
    const peers = [...[...this.peers.values()].map(({name, connectionString}) => ({name, connectionString})), self];
    const path = this.files.snapshotPath(lastIndex, lastTerm);
    this.isSaving = true;
    try {
      yield* this.saveSnapshot({lastIndex, lastTerm, peers, state: this.host.saveState(), path});
      this.isSaving = false;
    } catch (error) {
      // goraft ignores this: no other snapshot is taken, and the entries are removed all the same.
      if (!(error instanceof DiskFault)) throw error;
    }
    const compactTo = lastIndex - KEPT_ENTRIES;
    if (compactTo > log.startIndex) yield* log.compact(compactTo, log.entryAt(compactTo)?.term ?? 0);
    return true;
  }

  private *saveSnapshot(snapshot: GoraftSnapshot): Fiber<void> {
    yield* this.files.writeSnapshot(snapshot, this.snapshot);
    this.snapshot = snapshot;
  }

  /** Continues with what a snapshot has. Before init(). */
  *loadSnapshot(): Fiber<void> {
    const snapshot = yield* this.files.readSnapshot();
    if (snapshot === undefined) return;
    this.snapshot = snapshot;
    this.host.recoverState(snapshot.state);
    for (const peer of snapshot.peers) yield* this.addPeer(peer);
    this.log.startTerm = snapshot.lastTerm;
    this.log.startIndex = snapshot.lastIndex;
    this.log.raiseCommitIndex(snapshot.lastIndex);
  }
}
