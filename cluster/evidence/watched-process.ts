// cluster/evidence/watched-process.ts: one process of a binary, seen through its WAL and its messages. It finds out whose
// log the files hold, and decides when the rules of raft get to see each write.

import type {ClusterId} from '../../base/ids.ts';
import type {RaftInvariants} from '../../checkers/raft/raft-invariants.ts';
import type {Entry, Message} from '../../server-core/raftpb/types.ts';
import type {SimDisk} from '../../sim/disk.ts';
import type {DiskPlace} from '../../sim/disk-faults.ts';
import type {AwaitedState} from './awaited-states.ts';
import type {CommittedLog} from './committed-log.ts';
import {DurableLog} from './durable-log.ts';
import {OutsideRules} from './outside-rules.ts';
import type {LogEnd} from './outside-steps.ts';
import {type LogRecord, WalTail} from './wal-tail.ts';
import {WrittenLog} from './written-log.ts';

/** One raft log, over all its members. */
export interface WatchedLineage {
  /** Whose log it is: set by the first member that has a WAL. */
  readonly cluster: {id?: ClusterId};
  readonly invariants: RaftInvariants;
  readonly committed: CommittedLog;
  /** The log of one member could not be followed. The rules need all of them, so nothing more is checked. */
  isLost: boolean;
}

export interface WatchedProcessParts {
  readonly identity: string;
  readonly lineage: WatchedLineage;
  readonly disk: SimDisk;
  readonly walDirectory: string;
  readonly isSynced: boolean;
  readonly forcesNewCluster: boolean;
  /** `ledIndex` of the member's previous process. */
  readonly ledIndexBefore: number;
  readonly reached: (state: AwaitedState) => void;
  /** After each write to its WAL. */
  readonly onWrite?: ((records: readonly LogRecord[]) => void) | undefined;
}

export class WatchedProcess {
  /** Its WAL belongs to another cluster, as that of a new member that bootstraps one of its own (#13462). */
  isForeign = false;
  private readonly parts: WatchedProcessParts;
  private readonly tail: WalTail;
  private readonly log = new WrittenLog();
  private readonly stopListening: () => void;
  private rules: OutsideRules | undefined;
  /** For `logEnd`. The rules have their own, so that a story cannot change what they read. */
  private durableLog: DurableLog | undefined;
  /**
   * The last write of a process that has sent nothing yet. A single voter can lead a term and commit entries in one
   * write, and do so again in another way if the power takes that write. So it counts only when the next one begins,
   * after its sync. Undefined: writes count at once.
   */
  private held: readonly LogRecord[] | undefined = [];

  /** Must be made before the process runs. */
  constructor(parts: WatchedProcessParts) {
    const {disk, walDirectory, forcesNewCluster} = parts;
    this.parts = parts;
    this.tail = new WalTail(disk, walDirectory);
    for (const record of this.tail.readAll()) this.log.take(record);
    this.log.findBeginning();
    if (forcesNewCluster) this.log.dropUncommitted();
    this.begin();
    this.stopListening = disk.onWrite((place) => {
      if (this.tail.isSegment(place.path)) this.written(place);
    });
  }

  /** The end of its log if it may have led its last term, and so may have acknowledged all of it to clients. */
  get ledIndex(): number {
    const {log, rules, held = []} = this;
    if (rules === undefined) return this.parts.ledIndexBefore;
    const lastHeld = held.findLast((record) => record.kind === 'entry')?.entry.index ?? 0;
    return log.state.vote === rules.id ? Math.max(log.lastIndex, lastHeld) : 0;
  }

  get logEnd(): LogEnd {
    const {log, held = [], durableLog} = this;
    const last = held.findLast((record) => record.kind === 'entry')?.entry;
    const {index: lastIndex = log.lastIndex, term: lastTerm = log.termAt(log.lastIndex)} = last ?? {};
    return {lastIndex, lastTerm, syncedIndex: durableLog?.read().lastIndex ?? 0};
  }

  /** For the end of a run. Committed or not; none if its log begins later. */
  entriesAfter(index: number): readonly Entry[] {
    this.release();
    return this.log.entriesAfter(index);
  }

  ended(): void {
    this.stopListening();
  }

  sent(message: Message): void {
    this.release();
    // A new WAL is found at its first write, and a member that joins can answer a pre-vote before.
    if (this.rules === undefined && !this.isForeign) {
      const records = this.tail.readAll();
      this.begin();
      this.follow((rules) => rules.written(records));
    }
    this.follow((rules) => rules.sent(message));
  }

  /** Its messages cannot be seen any more, and neither can the acknowledgements that a leader counts. */
  hidden(): void {
    this.release();
    if (this.rules !== undefined) this.rules.ledTerm = 0;
  }

  private release(): void {
    const {held} = this;
    this.held = undefined;
    if (held !== undefined && held.length > 0) this.follow((rules) => rules.written(held));
  }

  private written(place: DiskPlace): void {
    const {lineage} = this.parts;
    if (lineage.isLost || this.isForeign) return;
    const records = this.tail.readWritten(place);
    if (records === undefined) {
      lineage.isLost = true;
      return;
    }
    const last = records.findLast((record) => record.kind === 'entry');
    if (last !== undefined) lineage.committed.wrote(last.entry.index);
    if (this.rules === undefined) this.begin();
    const due = this.held ?? records;
    if (this.held !== undefined) this.held = records;
    this.follow((rules) => rules.written(due));
    this.parts.onWrite?.(records);
  }

  private follow(feed: (rules: OutsideRules) => void): void {
    const {rules} = this;
    const {lineage} = this.parts;
    if (lineage.isLost || this.isForeign) return;
    if (rules !== undefined) feed(rules);
    lineage.isLost = rules?.isLost ?? true;
  }

  /** Does nothing until there is a WAL. */
  private begin(): void {
    const {log, parts} = this;
    const {identity, lineage, disk, walDirectory, isSynced, reached} = parts;
    const {cluster, invariants, committed} = lineage;
    const {owner} = this.tail;
    if (owner === undefined || lineage.isLost) return;
    if (cluster.id === undefined && log.firstIndex > 1) invariants.continueOther();
    cluster.id ??= owner.clusterId;
    this.isForeign = cluster.id !== owner.clusterId;
    if (this.isForeign) return;
    committed.started.add(owner.id);
    committed.wrote(log.lastIndex);
    const newDurableLog = () =>
      isSynced ? new DurableLog(disk, walDirectory, {...log.state, lastIndex: log.lastIndex}) : undefined;
    this.durableLog = parts.onWrite && newDurableLog();
    this.rules = new OutsideRules({
      identity,
      id: owner.id,
      log,
      invariants,
      committed,
      hasLyingDisk: () => disk.hasLied,
      durableLog: newDurableLog(),
      ledIndex: parts.ledIndexBefore,
      reached,
    });
    lineage.isLost = this.rules.isLost;
  }
}
