// The log is written by the real WAL, on a simulated disk.
import {expect, test} from 'vitest';
import {EMPTY_HARD_STATE} from '../../server-core/raftpb/types.ts';
import {listSegments} from '../../server-core/wal/names.ts';
import {
  runOn,
  TEST_CONF_STATE,
  TEST_DIRECTORY,
  TEST_METADATA,
  testEntry,
  testOptions,
  testState,
  testWorld,
} from '../../server-core/wal/testing/wal.ts';
import {Wal} from '../../server-core/wal/wal.ts';
import {DurableLog} from './durable-log.ts';

const SEGMENT_BYTES = 8_192;
const EMPTY = {...EMPTY_HARD_STATE, lastIndex: 0};

function start() {
  const world = testWorld();
  return {world, log: new DurableLog(world.machine('m').disk, TEST_DIRECTORY, EMPTY)};
}

test('follows entries over segments, large ones too, and also from the middle on', () => {
  const {world, log} = start();
  runOn(world, function* (env) {
    const wal = yield* Wal.create(env, testOptions(SEGMENT_BYTES), TEST_METADATA);
    for (let index = 1; index <= 30; index++) {
      yield* wal.save(testState(1, index - 1), [testEntry(index, 1, index % 7 === 0 ? 20_000 : 900)]);
      expect(log.read()).toMatchObject({term: 1, lastIndex: index});
    }
    const later = new DurableLog(world.machine('m').disk, TEST_DIRECTORY, {...testState(1, 29), lastIndex: 30});
    expect(later.read()).toEqual(log.read());
    yield* wal.save(testState(2, 30), [testEntry(31, 2, 900)]);
    expect(later.read()).toEqual(log.read());
  });
});

test('segments that were cut before the first look count', () => {
  const {world, log} = start();
  runOn(world, function* (env) {
    const wal = yield* Wal.create(env, testOptions(SEGMENT_BYTES), TEST_METADATA);
    const started = new DurableLog(world.machine('m').disk, TEST_DIRECTORY, EMPTY);
    for (let index = 1; index <= 20; index++) yield* wal.save(testState(1, 0), [testEntry(index, 1, 900)]);
    expect([log.read().lastIndex, started.read().lastIndex]).toEqual([20, 20]);
  });
});

test('old segments that were removed before the first look count', () => {
  const {world, log} = start();
  runOn(world, function* (env) {
    const wal = yield* Wal.create(env, testOptions(SEGMENT_BYTES), TEST_METADATA);
    yield* wal.save(testState(1, 0), [testEntry(1, 1, 900)]);
    expect(log.read().lastIndex).toBe(1);
    for (let index = 2; index <= 40; index++) yield* wal.save(testState(2, 0), [testEntry(index, 2, 900)]);
    const old = (yield* listSegments(env.disk, TEST_DIRECTORY)).slice(0, -2);
    expect(old.length).toBeGreaterThan(1);
    for (const name of old) yield* env.disk.remove(`${TEST_DIRECTORY}/${name}`);
    yield* env.disk.syncDirectory(TEST_DIRECTORY);
    expect(log.read()).toMatchObject({term: 2, lastIndex: 40});
  });
});

test('what no fsync has covered does not count', () => {
  const {world, log} = start();
  runOn(world, function* (env) {
    const options = {...testOptions(SEGMENT_BYTES), defects: {skipSync: true}};
    const wal = yield* Wal.create(env, options, TEST_METADATA);
    yield* wal.save(testState(3, 0), [testEntry(1, 3, 900)]);
    expect(log.read()).toMatchObject({term: 0, lastIndex: 0});
    yield* wal.sync();
    expect(log.read()).toMatchObject({term: 3, lastIndex: 1});
  });
});

test('a received snapshot counts when a commit index covers it', () => {
  const {world, log} = start();
  runOn(world, function* (env) {
    const wal = yield* Wal.create(env, testOptions(SEGMENT_BYTES), TEST_METADATA);
    yield* wal.save(testState(1, 0), [testEntry(1, 1, 10)]);
    yield* wal.saveSnapshot({index: 40, term: 1, confState: TEST_CONF_STATE});
    yield* wal.save(testState(1, 40), []);
    expect(log.read().lastIndex).toBe(1);
    yield* wal.sync();
    expect(log.read().lastIndex).toBe(40);
    yield* wal.save(testState(1, 40), [testEntry(41, 1, 10)]);
    expect(log.read().lastIndex).toBe(41);
  });
});
