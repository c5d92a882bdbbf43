import {expect, test} from 'vitest';
import type {Disk} from '../base/env/disk.ts';
import {readWholeFile} from '../base/env/disk.ts';
import type {Fiber} from '../base/env/fiber.ts';
import type {FileData} from '../base/env/file-image.ts';
import {Random} from '../base/random.ts';
import type {DiskOptions} from './disk.ts';
import {SimDiskBench} from './testing/disk-bench.ts';
import {bytesOf, diskLaws, filled, textOf} from './testing/disk-laws.ts';

diskLaws('names durable with the file', (seed) => new SimDiskBench(seed));
diskLaws(
  'names durable with their directory only',
  (seed) => new SimDiskBench(seed, {nameDurability: 'directory-only'}),
);
diskLaws('the state of one instant', (seed) => new SimDiskBench(seed, {writesReordered: false}));
diskLaws('strict renames', (seed) => new SimDiskBench(seed, {nameDurability: 'new-file-too'}));
diskLaws('no journal', (seed) => new SimDiskBench(seed, {metadataReordered: true, nameDurability: 'directory-only'}));

/** The marks that some of 100 seeds hit, and how many of the seeds hit each. */
function marksOf(options: Partial<DiskOptions>, program: (disk: Disk) => Fiber<void>): Record<string, number> {
  const counts: Record<string, number> = {};
  for (let seed = 1; seed <= 100; seed++) {
    const bench = new SimDiskBench(seed, options);
    bench.run(program);
    bench.powerOff();
    for (const name of Object.keys(bench.trace.marks())) counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

function* unsynced(disk: Disk): Fiber<void> {
  const file = yield* disk.open('/f', {create: true});
  yield* file.preallocate(65_536);
  yield* file.sync();
  yield* disk.syncDirectory('/');
  for (let i = 0; i < 4; i++) yield* file.write(i * 4_000, filled(4_000, i + 1));
}

test('a power cut does all that it may do: keeps, loses, tears', () => {
  const marks = marksOf({}, unsynced);
  for (const name of ['disk: unsynced write kept', 'disk: unsynced write lost', 'disk: write torn']) {
    expect([name, (marks[name] ?? 0) >= 20 && (marks[name] ?? 0) < 100]).toEqual([name, true]);
  }
  for (const mode of ['lost', 'kept', 'instant', 'subset']) {
    expect([mode, (marks[`disk: power cut, ${mode}`] ?? 0) >= 3]).toEqual([mode, true]);
  }
});

/** Which of four writes of two sectors each are fully there after the cut, as text such as '1101'. */
function survivors(seed: number, options: Partial<DiskOptions>): string {
  const bench = new SimDiskBench(seed, options);
  bench.run(function* (disk) {
    const file = yield* disk.open('/f', {create: true});
    yield* file.preallocate(65_536);
    yield* file.sync();
    for (let i = 0; i < 4; i++) yield* file.write(i * 1_024, filled(1_024, 1));
  });
  bench.powerOff();
  const after = bench.disk.peek('/f') ?? new Uint8Array(0);
  return [0, 1, 2, 3].map((i) => (after[i * 1_024] === 1 && after[i * 1_024 + 512] === 1 ? 1 : 0)).join('');
}

test('writes survive in their order, or with writesReordered in any', () => {
  const [ordered, reordered] = [new Set<string>(), new Set<string>()];
  for (let seed = 1; seed <= 150; seed++) {
    ordered.add(survivors(seed, {writesReordered: false}));
    reordered.add(survivors(seed, {}));
  }
  expect([...ordered].sort()).toEqual(['0000', '1000', '1100', '1110', '1111']);
  expect(reordered.has('0001') || reordered.has('0010') || reordered.has('0100')).toBe(true);
  expect(reordered.size).toBeGreaterThan(8);
});

test('names survive in their order within a directory, or with metadataReordered in any', () => {
  const outcomes = (metadataReordered: boolean) => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 150; seed++) {
      const bench = new SimDiskBench(seed, {metadataReordered, nameDurability: 'directory-only'});
      bench.run(function* (disk) {
        for (const name of ['a', 'b', 'c']) yield* (yield* disk.open(`/${name}`, {create: true})).sync();
      });
      bench.powerOff();
      seen.add(bench.disk.paths().join(''));
    }
    return [...seen].sort();
  };
  expect(outcomes(false)).toEqual(['', '/a', '/a/b', '/a/b/c']);
  expect(outcomes(true)).toEqual(['', '/a', '/a/b', '/a/b/c', '/a/c', '/b', '/b/c', '/c']);
});

test('marks count lost names, renames and removals', () => {
  const marks = marksOf({nameDurability: 'directory-only'}, function* (disk) {
    yield* disk.open('/old', {create: true});
    yield* disk.open('/gone', {create: true});
    yield* disk.syncDirectory('/');
    yield* disk.open('/new', {create: true});
    yield* disk.rename('/old', '/other');
    yield* disk.remove('/gone');
  });
  for (const name of ['name lost', 'rename lost', 'removal undone', 'unsynced name kept']) {
    expect([name, (marks[`disk: ${name}`] ?? 0) > 10]).toEqual([name, true]);
  }
});

test('fsync of a file makes its name durable with those before it, where the filesystem does that', () => {
  const lostCount = (nameDurability: DiskOptions['nameDurability']) => {
    let lost = 0;
    for (let seed = 1; seed <= 60; seed++) {
      const bench = new SimDiskBench(seed, {nameDurability});
      bench.run(function* (disk) {
        yield* disk.makeDirectory('/member/wal.tmp');
        const file = yield* disk.open('/member/wal.tmp/0.wal', {create: true});
        yield* disk.rename('/member/wal.tmp', '/member/wal');
        yield* file.write(0, bytesOf('record'));
        yield* file.sync();
      });
      bench.powerOff();
      if (textOf(bench.disk.peek('/member/wal/0.wal') ?? new Uint8Array(0)) !== 'record') lost++;
    }
    return lost;
  };
  expect(lostCount('file-too')).toBe(0);
  expect(lostCount('directory-only')).toBeGreaterThan(10);
});

test('sectors are torn only where the options say so', () => {
  const mixed = (sectorsTorn: boolean) => {
    let count = 0;
    for (let seed = 1; seed <= 60; seed++) {
      const bench = new SimDiskBench(seed, {sectorsTorn});
      bench.run(function* (disk) {
        const file = yield* disk.open('/f', {create: true});
        yield* file.write(0, filled(8_192, 1));
        yield* file.sync();
        yield* file.write(0, filled(8_192, 2));
      });
      bench.powerOff();
      const after = bench.disk.peek('/f') ?? new Uint8Array(0);
      for (let at = 0; at < 8_192; at += 512) if (after[at] !== after[at + 511]) count++;
    }
    return count;
  };
  expect(mixed(false)).toBe(0);
  expect(mixed(true)).toBeGreaterThan(20);
});

test('a write that a kill interrupts is there in whole pages from its beginning, or not at all', () => {
  const seen = new Set<number>();
  for (let seed = 1; seed <= 80; seed++) {
    const bench = new SimDiskBench(seed, {writeUsMin: 1_000, writeUsMax: 1_000});
    bench.run(function* (disk) {
      yield* (yield* disk.open('/f', {create: true})).write(0, filled(12_288, 1));
    });
    const {view} = bench;
    bench.process.spawn('interrupted', interruptedWrite(view));
    for (const untilUs = bench.kernel.nowUs + 600; (bench.kernel.nextTimeUs() ?? untilUs) < untilUs;) {
      bench.kernel.step();
    }
    bench.kill();
    const after = bench.run((disk) => readWholeFile(disk, '/f'));
    const written = after.indexOf(1);
    seen.add(written < 0 ? after.length : written);
    expect(after.subarray(Math.max(0, written)).every((byte) => byte === (written < 0 ? 2 : 1))).toBe(true);
  }
  expect([...seen].sort((a, b) => a - b)).toEqual([0, 4_096, 8_192, 12_288]);
});

function* interruptedWrite(disk: Disk): Fiber<void> {
  const file = yield* disk.open('/f');
  yield* file.write(0, filled(12_288, 2));
}

test('a write made while an fsync runs is not covered by it', () => {
  const lost = {before: 0, during: 0};
  for (let seed = 1; seed <= 80; seed++) {
    const bench = new SimDiskBench(seed, {syncUsMin: 1_000, syncUsMax: 1_000, slowSyncOneIn: 0});
    bench.run(function* (disk) {
      const file = yield* disk.open('/f', {create: true});
      yield* file.preallocate(8_192);
      yield* file.sync();
      yield* file.write(0, filled(512, 1));
    });
    const {view} = bench;
    // The kernel fires the end of the fsync after that of the write only if the process is paused or starved. Here two
    // fibers of one process race, and the fiber of the fsync is the slower one.
    bench.run(function* (disk) {
      const file = yield* disk.open('/f');
      const sync = file.sync();
      const waiting = sync.next();
      yield* (yield* view.open('/f')).write(256, filled(512, 2));
      expect(waiting.done).toBe(false);
      if (waiting.done !== true) yield* sync;
    });
    bench.powerOff();
    const after = bench.disk.peek('/f') ?? new Uint8Array(0);
    if (after[0] !== 1) lost.before++;
    if (after[600] !== 2) lost.during++;
  }
  expect(lost.before).toBe(0);
  expect(lost.during).toBeGreaterThan(10);
});

test('a slow fsync delays all later operations', () => {
  const bench = new SimDiskBench(1, {syncUsMin: 5_000, syncUsMax: 5_000, slowSyncOneIn: 0});
  const {view, process, kernel} = bench;
  const {ended} = process.spawn('writer', syncOnce(view));
  while ((kernel.nextTimeUs() ?? 500) < 500) kernel.step();
  expect(ended.ready()).toBe(false);
  bench.run((disk) => disk.stat('/f'));
  expect(kernel.nowUs).toBeGreaterThan(5_000);
});

function* syncOnce(disk: Disk): Fiber<void> {
  yield* (yield* disk.open('/f', {create: true})).sync();
}

test('files are sparse: preallocation reserves room and takes no memory', () => {
  const bench = new SimDiskBench(1);
  bench.run(function* (disk) {
    const file = yield* disk.open('/f', {create: true});
    yield* file.preallocate(64 << 20);
    yield* file.write(5_000, filled(1_000, 1));
  });
  expect(bench.disk.usedBytes).toBe(64 << 20);
  bench.run(function* (disk) {
    yield* (yield* disk.open('/f')).truncate(6_000);
    yield* (yield* disk.open('/g', {create: true})).truncate(1 << 30);
  });
  expect(bench.disk.usedBytes).toBe(8_192);
});

test('an imported file is durable with its directories', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const bench = new SimDiskBench(seed, {nameDurability: 'directory-only'});
    bench.disk.importFile('/data/member/snap/db', filled(10_000, 4));
    bench.disk.importFile('/data/member/snap/db', bytesOf('shorter'));
    bench.powerOff();
    expect(bench.disk.paths()).toEqual(['/data/member/snap/db']);
    expect(textOf(bench.disk.peek('/data/member/snap/db') ?? new Uint8Array(0))).toBe('shorter');
  }
});

/** Random work with power cuts; what is left, and the digest. */
function outcomeOf(seed: number, traced: boolean): string {
  const bench = new SimDiskBench(seed, {}, traced);
  const random = Random.fromSeed(seed).stream('work');
  for (let round = 0; round < 5; round++) {
    bench.run(function* (disk) {
      for (let i = 0; i < 20; i++) {
        const file = yield* disk.open(`/${random.below(3)}`, {create: true});
        yield* file.write(random.below(20_000), filled(random.below(5_000), random.below(256)));
        if (random.below(4) === 0) yield* file.sync();
        if (random.below(4) === 0) yield* disk.rename(file.path, `/${random.below(3)}`);
        file.close();
      }
    });
    bench.powerOff();
  }
  const content = bench.disk.paths().map((path) => `${path}=${textOf(bench.disk.peek(path) ?? new Uint8Array(0))}`);
  return `${bench.kernel.digest.hex()} ${bench.kernel.nowUs} ${content.join()}`;
}

test('one seed gives one outcome, traced or not; another seed another one', () => {
  const first = outcomeOf(1, false);
  expect(outcomeOf(1, false)).toBe(first);
  expect(outcomeOf(1, true)).toBe(first);
  expect(outcomeOf(2, false)).not.toBe(first);
});

test('a traced disk reports every operation with the current path of the file', () => {
  const bench = new SimDiskBench(1, {}, true);
  bench.run(function* (disk) {
    yield* disk.makeDirectory('/wal');
    const file = yield* disk.open('/wal/0.tmp', {create: true});
    yield* file.write(4_096, filled(512, 1));
    yield* disk.rename('/wal/0.tmp', '/wal/1.wal');
    yield* file.sync();
    yield* file.read(0, 100);
    yield* disk.syncDirectory('/wal');
    file.close();
  });
  expect(bench.trace.lines.map(({text}) => text)).toEqual([
    'disk make-directory /wal',
    'disk open /wal/0.tmp',
    'disk write /wal/0.tmp 4096+512',
    'disk rename /wal/0.tmp /wal/1.wal',
    'disk sync /wal/1.wal',
    'disk read /wal/1.wal 0+100',
    'disk sync-directory /wal',
    'disk close /wal/1.wal',
  ]);
});

/** What operations drawn from the seed leave of an imported file. */
function leftOf(seed: number, content: FileData): string {
  const bench = new SimDiskBench(seed);
  bench.disk.importFile('/f', content);
  const random = Random.fromSeed(seed);
  const seen: Uint8Array[] = [];
  bench.run(function* (disk) {
    const file = yield* disk.open('/f');
    for (let i = 0; i < 12; i++) {
      const at = random.below(30_000);
      const length = random.below(9_000);
      const kind = random.below(5);
      if (kind === 0) yield* file.truncate(at);
      else if (kind === 1) yield* file.sync();
      else yield* file.write(at, filled(length, i + 1));
      const mapped = yield* file.map(file.sizeBytes);
      yield* file.write(at, filled(10, 99));
      // The map does not change any more.
      seen.push(yield* file.read(at, length), mapped.read(at, length).slice());
    }
  });
  bench.powerOff();
  return JSON.stringify([...seen, bench.disk.peek('/f')].map((bytes) => [...(bytes ?? [])]));
}

test('a file that is read when it is needed is like one that was written', () => {
  const bytes = Uint8Array.from({length: 25_000}, (_, i) => (i % 9_000 < 5_000 ? i % 251 : 0));
  const image = {
    length: bytes.length,
    isInMemory: false,
    read: (offset: number, length: number) => bytes.slice(offset, offset + length),
  };
  for (let seed = 1; seed <= 100; seed++) expect(leftOf(seed, image)).toBe(leftOf(seed, bytes));
});
