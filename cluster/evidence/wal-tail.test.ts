// The log is written by the real WAL, on a simulated disk.
import {expect, test} from 'vitest';
import {
  runOn,
  TEST_DIRECTORY,
  TEST_METADATA,
  testEntry,
  testOptions,
  testState,
  testWorld,
} from '../../server-core/wal/testing/wal.ts';
import {Wal} from '../../server-core/wal/wal.ts';
import {WalTail} from './wal-tail.ts';

const ENTRIES = Array.from({length: 45}, (_, at) => testEntry(at + 1, 1, at === 9 ? 200_000 : 900));
const entriesIn = (records) => records.flatMap(({entry}) => (entry === undefined ? [] : [entry.index]));
const INDEXES = ENTRIES.map(({index}) => index);

function written() {
  const world = testWorld();
  const {disk} = world.machine('m');
  const tail = new WalTail(disk, TEST_DIRECTORY);
  const seen = [];
  disk.onWrite((place) => tail.isSegment(place.path) && seen.push(...tail.readWritten(place)));
  runOn(world, function* (env) {
    const wal = yield* Wal.create(env, testOptions(8_192), TEST_METADATA);
    for (const entry of ENTRIES) yield* wal.save(testState(1, entry.index - 1), [entry]);
  });
  return {disk, tail, seen, segments: disk.paths().filter((path) => tail.isSegment(path))};
}

test('follows each write over segments, and a later start reads the same', () => {
  const {disk, seen, segments} = written();
  expect(segments.length).toBeGreaterThan(2);
  expect([entriesIn(seen), entriesIn(new WalTail(disk, TEST_DIRECTORY).readAll())]).toEqual([INDEXES, INDEXES]);
});

test('a start begins after a missing segment, and ends at a damaged record', () => {
  const {disk, segments} = written();
  disk.removePath(segments[1]);
  const rest = entriesIn(new WalTail(disk, TEST_DIRECTORY).readAll());
  expect([rest[0] > 9, rest.at(-1)]).toEqual([true, 45]);
  disk.removePath(segments[0]);
  for (const path of segments.slice(3)) disk.removePath(path);
  disk.corrupt(segments[2], 3);
  expect(entriesIn(new WalTail(disk, TEST_DIRECTORY).readAll())).toEqual([rest[0]]);
});

test('a write before the end that was read makes the log unknown', () => {
  const {tail, segments} = written();
  expect(tail.readWritten({operation: 'write', path: segments[0], offset: 0, sizeBytes: 64})).toBeUndefined();
});
