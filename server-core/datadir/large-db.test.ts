// A database whose values stay in the file: the store on it has the same contents as one in memory, also after changes.
import {createHash} from 'node:crypto';
import {expect, test} from 'vitest';
import type {FileData, FileImage} from '../../base/env/file-image.ts';
import {Batch} from '../backend/batch.ts';
import {BOLT_DEFAULTS} from '../backend/bolt/bolt-file.ts';
import {checkBoltFile} from '../backend/bolt/check.ts';
import {openBolt} from '../backend/bolt/open.ts';
import {MemoryMap} from '../backend/memory-map.ts';
import {putRequest, rangeRequest} from '../etcdserverpb/types.ts';
import {MvccStore} from '../mvcc/store.ts';
import {runImmediately} from './immediate.ts';
import {MemoryDisk} from './memory-disk.ts';

const PATH = '/db';

const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

function valuesIn(store: MvccStore): string[] {
  const response = store.range(rangeRequest('\0', {rangeEnd: '\0'}));
  return 'kvs' in response ? response.kvs.map(({key, value, version}) => `${key} ${version} ${value}`) : [];
}

/** Opens the database, writes keys from this number on, and returns the file and what the store shows. */
function write(content: FileData, from: number): {readonly file: Uint8Array; readonly shown: string} {
  const disk = new MemoryDisk(new Map([[PATH, content]]));
  const shown = runImmediately(disk, function* (env) {
    const bolt = yield* openBolt(yield* env.disk.open(PATH), BOLT_DEFAULTS);
    const batch = new Batch(bolt, new MemoryMap(bolt.sizeBytes), false, () => undefined);
    for (const name of ['key', 'meta'] as const) batch.createBucket(name);
    const store = MvccStore.open(batch);
    const before = [store.stateDigest(), store.hashKv(0), valuesIn(store)];
    for (let i = from; i < from + 300; i += 1 + (i % 3))
      store.applyPut(putRequest(`k${i % 400}`, `${i} `.repeat(i % 2_000)));
    yield* bolt.commit();
    return [...before, store.stateDigest(), store.hashKv(0)];
  });
  return {file: disk.peek(PATH) ?? new Uint8Array(0), shown: JSON.stringify(shown)};
}

test('the values of a large database are read from the file', () => {
  const {file} = write(new Uint8Array(0), 0);
  let readBytes = 0;
  const image: FileImage = {
    length: file.length,
    isInMemory: false,
    read: (offset, length) => {
      readBytes += length;
      return file.slice(offset, offset + length);
    },
  };
  const [inMemory, inFile] = [write(file.slice(), 250), write(image, 250)];
  expect(inFile.shown).toBe(inMemory.shown);
  expect(hashOf(inFile.file)).toBe(hashOf(inMemory.file));
  expect(checkBoltFile(inFile.file)).toEqual([]);
  expect(readBytes).toBeGreaterThan(file.length);
});
