// cluster/evidence/committed-log.ts: the entries of one raft log whose commit was seen from outside, and the voters that
// follow from them.
import type {MemberId} from '../../base/ids.ts';
import {asConfChangeV2, confChangeOfEntry} from '../../server-core/raftpb/conf-change.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import type {WrittenLog} from './written-log.ts';

/** The entries with which a new cluster adds its first members have this term. */
const BOOTSTRAP_TERM = 1;

export class CommittedLog {
  /** From index 1 on, without a gap. It stays empty if no member had the beginning of the log. */
  readonly entries: Entry[] = [];
  /** The members that have run with this log. */
  readonly started = new Set<MemberId>();
  private readonly configurations: {readonly index: number; readonly voters: readonly MemberId[]}[] = [];
  private readonly removed = new Set<MemberId>();
  /** Also those after a gap, as in a log that begins with restored data. */
  private readonly byIndex = new Map<number, Entry>();
  /** The highest index whose commit was seen. */
  commit = 0;
  /** The highest index that any member has written, whether it was committed or not. */
  writtenIndex = 0;

  /** Each is raised to `writtenIndex` by the next write of entries. */
  readonly awaitingWrite: {writtenIndex: number}[] = [];

  /** A member has written its log up to this index. */
  wrote(index: number): void {
    this.writtenIndex = Math.max(this.writtenIndex, index);
    for (const waiter of this.awaitingWrite.splice(0)) waiter.writtenIndex = this.writtenIndex;
  }

  entryAt(index: number): Entry | undefined {
    return this.byIndex.get(index);
  }

  /** In their order, also those after a gap. */
  get seenEntries(): Entry[] {
    return [...this.byIndex.values()].sort((a, b) => a.index - b.index);
  }

  /** Has every committed entry after this one been seen? */
  hasAllAfter(index: number): boolean {
    for (let next = index + 1; next <= this.commit; next++) if (!this.byIndex.has(next)) return false;
    return true;
  }

  /** Has every committed entry been seen? Otherwise the voters are unknown. */
  get isWhole(): boolean {
    return this.entries.length >= this.commit;
  }

  /** The entries of this log are committed up to `commit`. */
  extend(log: WrittenLog, commit: number): void {
    this.commit = Math.max(this.commit, commit);
    for (let index = commit; !this.byIndex.has(index); index--) {
      const entry = log.entryAt(index);
      if (entry === undefined) break;
      this.byIndex.set(index, entry);
    }
    for (let index = this.entries.length + 1; index <= commit; index++) {
      const entry = log.entryAt(index);
      if (entry === undefined) return;
      this.entries.push(entry);
      if (entry.type !== 'EntryNormal') this.changeVoters(entry);
    }
  }

  /**
   * The lists of voters that a member may use which had committed up to `index` when it campaigned; the newest is last.
   * A member to which leadership is transferred can be one change behind. The log also has additions that etcd has
   * rejected. Those members never start, so all that have not started are left out, which never raises the majority.
   */
  votersSince(index: number): (readonly MemberId[])[] {
    const {configurations, started} = this;
    const first = configurations.findLastIndex((one) => one.index <= index) - 1;
    return configurations.slice(Math.max(0, first)).map(({voters}) => voters.filter((id) => started.has(id)));
  }

  /** How often the voters that have started change in the committed entries of this log after `commit`. */
  voterChangesAfter(commit: number, log: Pick<WrittenLog, 'termAt'>): number {
    const {configurations, started} = this;
    const votersAt = (at: number): string | undefined =>
      configurations[at]?.voters.filter((id) => started.has(id)).join();
    const changes = configurations.filter(({index}, at) => {
      const isInLog = index > commit && log.termAt(index) === this.entryAt(index)?.term;
      return at > 0 && isInLog && votersAt(at) !== votersAt(at - 1);
    });
    return changes.length;
  }

  private changeVoters(entry: Entry): void {
    const {configurations, removed} = this;
    const change = confChangeOfEntry(entry);
    const voters = new Set(configurations.at(-1)?.voters);
    for (const {type, nodeId} of change === undefined ? [] : asConfChangeV2(change).changes) {
      if (type === 'ConfChangeAddNode') voters.add(nodeId);
      if (type === 'ConfChangeRemoveNode') removed.add(nodeId);
    }
    if (entry.term === BOOTSTRAP_TERM) configurations.length = 0;
    configurations.push({index: entry.index, voters: [...voters].filter((id) => !removed.has(id))});
  }
}
