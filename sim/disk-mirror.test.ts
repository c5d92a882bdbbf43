import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {DiskFault} from '../base/env/disk.ts';
import {SimDiskBench} from './testing/disk-bench.ts';
import {filled} from './testing/disk-laws.ts';

const SIZE_MAX = 20_000;
const PATH = '/db';

const change = fc.oneof(
  fc.record({do: fc.constant('write'), at: fc.nat(SIZE_MAX / 2), length: fc.nat(SIZE_MAX / 2), byte: fc.nat(255)}),
  fc.record({do: fc.constant('truncate'), at: fc.nat(SIZE_MAX)}),
  fc.record({do: fc.constantFrom('sync', 'failed sync', 'lying sync', 'drop caches', 'corrupt')}),
);

const FAULTS = {'failed sync': {kind: 'sync-error', cache: 'dropped'}, 'lying sync': {kind: 'corrupt-write'}};

test('a mirror always has what a read of its file returns', async () => {
  const holds = (seed, changes) => {
    const bench = new SimDiskBench(seed);
    const {disk} = bench;
    const copy = new Uint8Array(2 * SIZE_MAX);
    bench.run(function* (view) {
      const file = yield* view.open(PATH, {create: true});
      yield* file.write(0, filled(5_000, 7));
      disk.mirror(file, {write: (at, bytes) => copy.set(bytes, at), truncate: (size) => void copy.fill(0, size)});
      for (const one of changes) {
        const fault = FAULTS[one.do] && disk.inject(FAULTS[one.do]);
        try {
          if (one.do === 'write') yield* file.write(one.at, filled(one.length, one.byte));
          else if (one.do === 'truncate') yield* file.truncate(one.at);
          else if (one.do === 'drop caches') disk.dropCaches();
          else if (one.do !== 'corrupt') yield* file.sync();
          else if (file.sizeBytes > 0) disk.corrupt(PATH, 0);
        } catch (error) {
          if (!(error instanceof DiskFault)) throw error;
        }
        fault?.lift();
        expect(Buffer.compare(copy.subarray(0, file.sizeBytes), disk.peek(PATH))).toBe(0);
      }
    });
  };
  await fc.assert(fc.property(fc.nat(), fc.array(change, {maxLength: 20, size: 'max'}), holds), {
    seed: 1,
    numRuns: 200,
  });
});

test('the image of a file with holes copies only its pages, and later writes do not change it', () => {
  const bench = new SimDiskBench(1);
  bench.run(function* (view) {
    const file = yield* view.open(PATH, {create: true});
    yield* file.truncate(1 << 20);
    yield* file.write(10_000, filled(5_000, 7));
    const [image, bytes] = [bench.disk.image(PATH), bench.disk.peek(PATH)];
    yield* file.write(0, filled(SIZE_MAX, 9));
    expect([image.isInMemory, Buffer.compare(image.read(0, image.length), bytes)]).toEqual([false, 0]);
  });
});
