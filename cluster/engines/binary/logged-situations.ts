// cluster/engines/binary/logged-situations.ts: the situations that a binary shows only in its log. They get the marks that the
// model has at the same places, so campaigns count and learn from them alike.

/** By a part of the line, in zap's words and in those of 3.3. */
const MARKS: Readonly<Record<string, string>> = {
  // etcd: mvcc, store.restore and scheduleCompaction.
  'resume scheduled compaction': 'mvcc: interrupted compaction resumed',
  'finished scheduled compaction': 'mvcc: compaction finished',
  // raft: raftLog.findConflict, which logs only if an entry is replaced.
  'found conflict at index': 'raft: entries replaced',
  // etcd: WAL.cut.
  'created a new WAL segment': 'wal: segment cut',
  'segmented wal file': 'wal: segment cut',
};

const MARKED = new RegExp(Object.keys(MARKS).join('|'));
/** etcd: EtcdServer.applySnapshot. */
const INSTALLED =
  /applied snapshot".*"incoming-leader-snapshot-index":(\d+)|finished applying incoming snapshot at index (\d+)/;

export const markOfLine = (line: string): string | undefined => MARKS[MARKED.exec(line)?.[0] ?? ''];

/** The index of the snapshot that the member has just installed, if the line says that. */
export function snapshotOfLine(line: string): number | undefined {
  const match = INSTALLED.exec(line);
  return match === null ? undefined : Number(match[1] ?? match[2]);
}
