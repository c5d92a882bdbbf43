// An archive is not unpacked further than is needed.
import {mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import {afterAll, expect, onTestFinished, test, vi} from 'vitest';
import {LIMITS} from '../../base/limits.ts';
import {unpack} from './archive.ts';
import {readPackedDatabase} from './packed-data.ts';

const folder = mkdtempSync(join(tmpdir(), 'archive-limit-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** Its end is missing, which only a reader of the whole file notices. */
const path = join(folder, 'ones.db.gz');
writeFileSync(path, gzipSync(Buffer.alloc(8 << 20, 1)).subarray(0, -100));

test('a file that is no database is refused by its first bytes', async () => {
  await expect(readPackedDatabase(path)).rejects.toThrow('it contains no snapshot of etcd');
  const {folder: unpacked} = await unpack(path, {name: () => true, head: () => false});
  expect(readdirSync(unpacked)).toEqual([]);
});

test('an archive is refused as soon as it exceeds the limit', async () => {
  const limit = vi.spyOn(LIMITS.unpackedSize, 'value', 'get').mockReturnValue(1 << 20);
  onTestFinished(() => limit.mockRestore());
  await expect(unpack(path, {name: () => true})).rejects.toThrow('it unpacks to more than');
});
