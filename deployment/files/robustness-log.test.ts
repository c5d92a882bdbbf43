// Which entries the log of a report has if the WALs of its members differ, and when they prove that no committed entry is missing.
import {expect, test} from 'vitest';
import type {MemberId} from '../../base/ids.ts';
import type {WalDump} from '../../server-core/datadir/wal-dump.ts';
import {confChangeProposal, makeConfChange} from '../../server-core/raftpb/conf-change.ts';
import type {ConfChangeType, Entry} from '../../server-core/raftpb/types.ts';
import {EMPTY_HARD_STATE} from '../../server-core/raftpb/types.ts';
import {readLogs} from './robustness-log.ts';

const change = (type: ConfChangeType, id: number, index: number): Entry => ({
  ...confChangeProposal(makeConfChange(type, `${id}`.padStart(16, '0') as MemberId)),
  index,
  term: 1,
});
const THREE = [1, 2, 3].map((id) => change('ConfChangeAddNode', id, id));
const empty = (index: number, term: number): Entry => ({type: 'EntryNormal', index, term, data: undefined});

function wal(id: number, entries: readonly Entry[], commit: number, snapshots: WalDump['snapshots'] = []): WalDump {
  return {
    segments: [],
    metadata: {nodeId: `${id}`, clusterId: '1'},
    snapshots,
    hardState: {...EMPTY_HARD_STATE, commit},
    entries: entries.map((entry) => ({entry, place: {file: '', offset: 0}, isReplaced: false})),
    damage: undefined,
    isTorn: false,
  };
}

const read = (wals: readonly WalDump[]) => readLogs(new Map(wals.map((one, i) => [`m${i}`, one])));
const REMOVED = [...THREE, change('ConfChangeRemoveNode', 3, 4)];

test.each<[string, readonly WalDump[], boolean]>([
  ['two of three', [wal(1, THREE, 3), wal(2, THREE, 3)], true],
  ['one of three', [wal(1, THREE, 3)], false],
  ['one of three, twice', [wal(1, THREE, 3), wal(1, THREE, 3)], false],
  ['one of two', [wal(1, REMOVED, 4)], true],
  ['one of two, but the removal is not committed', [wal(1, REMOVED, 3)], false],
  ['a removed member', [wal(3, REMOVED, 4)], false],
  ['a snapshot after all entries', [wal(1, THREE, 3), wal(2, THREE, 9, [{index: 9, term: 2}])], false],
])('has all committed entries: %s', (_name, wals, expected) => {
  expect(read(wals).hasAllCommitted).toBe(expected);
});

test('an entry that a snapshot of the leader has replaced is not in the log', () => {
  const neverCommitted: Entry = {...empty(4, 1), data: new Uint8Array([0xff])};
  const behind = wal(1, [...THREE, neverCommitted, empty(6, 2)], 6, [{index: 5, term: 2}]);
  const leader = wal(2, [...THREE, empty(4, 2), empty(5, 2), empty(6, 2)], 6);
  expect(read([behind, leader]).writes).toEqual([]);
});
