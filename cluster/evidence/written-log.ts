// cluster/evidence/written-log.ts: the raft log and the hard state that follow from the records of a WAL.
import {EMPTY_HARD_STATE, type Entry, type HardState} from '../../server-core/raftpb/types.ts';
import {NO_SNAPSHOT, type WalSnapshot} from '../../server-core/wal/record.ts';
import type {LogRecord} from './wal-tail.ts';

export class WrittenLog {
  state: HardState = EMPTY_HARD_STATE;
  /** The entry before the first one. Its term is 0 if the records that had it are gone. */
  base: WalSnapshot = NO_SNAPSHOT;
  private entries: Entry[] = [];
  private changedFrom = 0;
  /** The newest snapshot that a start would use. */
  private snapshot: WalSnapshot = NO_SNAPSHOT;
  /** A snapshot counts when the commit index or the log reaches beyond it. etcd: ValidSnapshotEntries. */
  private offered: WalSnapshot | undefined;

  get firstIndex(): number {
    return this.base.index + 1;
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  /** Old releases write the commit index of a received snapshot before the snapshot. */
  get commit(): number {
    return Math.min(this.state.commit, this.lastIndex);
  }

  /** False: it is not known what came before the first entry. */
  get hasBeginning(): boolean {
    return this.base.index === 0 || this.base.term > 0;
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.firstIndex];
  }

  /** None if the log begins later. */
  entriesAfter(index: number): readonly Entry[] {
    return index < this.base.index ? [] : this.entries.slice(index - this.base.index);
  }

  /** 0 where no entry is known. */
  termAt(index: number): number {
    return index === this.base.index ? this.base.term : (this.entryAt(index)?.term ?? 0);
  }

  /** The lowest index that has changed since the last call; 0: none. */
  takeChangedFrom(): number {
    const {changedFrom} = this;
    this.changedFrom = 0;
    return changedFrom;
  }

  /** `onReplaced` is called when a received snapshot has replaced the log, before any entry is added to it. */
  take(record: LogRecord, onReplaced?: () => void): void {
    if (record.kind === 'state') this.state = record.state;
    if (record.kind === 'snapshot' && record.snapshot.index > this.snapshot.index) this.offered = record.snapshot;
    const {offered} = this;
    const follows = record.kind === 'entry' && record.entry.index - 1 === offered?.index;
    if (offered !== undefined && (follows || offered.index <= this.state.commit) && this.use(offered)) onReplaced?.();
    if (record.kind === 'entry') this.append(record.entry);
  }

  /** After the records of a start: a log whose first segments were removed begins at its newest snapshot. */
  findBeginning(): void {
    const {snapshot, base} = this;
    if (this.hasBeginning || snapshot.index < base.index) return;
    this.entries = this.entries.slice(snapshot.index - base.index);
    this.base = snapshot;
  }

  /** --force-new-cluster. */
  dropUncommitted(): void {
    this.entries.length = Math.max(0, this.commit - this.base.index);
  }

  /** True: the log does not lead to the snapshot, and is replaced by it. */
  private use(snapshot: WalSnapshot): boolean {
    this.snapshot = snapshot;
    this.offered = undefined;
    if (snapshot.index <= this.base.index || this.termAt(snapshot.index) === snapshot.term) return false;
    this.beginAfter(snapshot);
    return true;
  }

  private append(entry: Entry): void {
    const {index} = entry;
    if (index < this.firstIndex || index > this.lastIndex + 1) this.beginAfter({index: index - 1, term: 0});
    this.entries.length = index - this.firstIndex;
    this.entries.push(entry);
    if (this.changedFrom === 0 || index < this.changedFrom) this.changedFrom = index;
  }

  private beginAfter(base: WalSnapshot): void {
    this.base = base;
    this.entries = [];
    this.changedFrom = this.firstIndex;
  }
}
