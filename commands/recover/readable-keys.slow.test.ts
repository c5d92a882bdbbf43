// What can still be read of a damaged database.
import {join} from 'node:path';
import * as fc from 'fast-check';
import {beforeAll, expect, test} from 'vitest';
import {readInputs} from '../../deployment/examination/inputs/inputs.ts';
import {readablePartOf} from '../../deployment/examination/inputs/readable-keys.ts';
import {PAGE_BRANCH, PAGE_LEAF} from '../../server-core/backend/bolt/format.ts';
import {filesOf, happen, save, without} from './testing/outages.ts';

const DB = 'member/snap/db';
const PAGE = 4096;
const KEY_COUNT = 290;

/** The database is defragmented, so each of its pages is in use. */
const had = {};
beforeAll(async () => {
  await happen({members: 1, release: '3.5.16'}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    for (let i = 0; i < KEY_COUNT + 10; i++) await client.put(`key-${i}`, 'v'.repeat(200));
    for (let i = 0; i < 10; i++) await client.delete(`key-${i}`);
    await m1.client.defragment();
    had.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await m1.stop();
    had.files = filesOf(m1);
  });
  had.db = Buffer.from(had.files.get(DB));
});

const pagesWith = (isWanted) =>
  Array.from({length: had.db.length / PAGE}, (_, id) => id).filter((id) =>
    isWanted(had.db.subarray(id * PAGE, (id + 1) * PAGE)),
  );
const zeroed = (ids) => ids.reduce((db, id) => db.fill(0, id * PAGE, (id + 1) * PAGE), Buffer.from(had.db));
const partOf = (db) => readablePartOf({files: new Map([[DB, db]])});
const inputOf = async (content) => (await readInputs([join(save({one: content}), 'one')])).inputs[0];

test('a bad leaf loses only its own keys', async () => {
  const [leaf] = pagesWith((page) => page[8] === PAGE_LEAF && page.includes('key-150'));
  const input = await inputOf(new Map(had.files).set(DB, zeroed([leaf])));
  const index = (await inputOf(had.files)).survey.db.content.consistentIndex;
  const lost = had.db.readUInt16LE(leaf * PAGE + 10);
  expect(input.survey.db).toBeUndefined();
  expect(readablePartOf(input)).toEqual({keyCount: KEY_COUNT - lost, badPageCount: 1, index});
});

test('the leaves below a bad branch are found', () => {
  const branches = pagesWith((page) => page[8] === PAGE_BRANCH);
  expect(partOf(zeroed(branches))).toEqual({keyCount: KEY_COUNT, badPageCount: 1, index: expect.any(Number)});
});

test('without the meta pages, the keys are found and the index is not', () => {
  expect(partOf(zeroed([0, 1]))).toEqual({keyCount: KEY_COUNT, badPageCount: 2, index: undefined});
});

test('a backup that is cut off has a part of its keys', async () => {
  const {keyCount, badPageCount} = readablePartOf(await inputOf(had.backup.slice(0, had.backup.length / 2)));
  expect([keyCount > 50, keyCount < KEY_COUNT, badPageCount > 0]).toEqual([true, true, true]);
});

test('an empty file has no keys, and a directory without the file has no such part', async () => {
  expect(partOf(new Uint8Array(0))).toMatchObject({keyCount: 0});
  expect(readablePartOf(await inputOf(without(had.files, '/db')))).toBeUndefined();
});

test('whatever bytes are changed, it ends with no more keys than were written', async () => {
  const change = fc.tuple(fc.nat(had.db.length / PAGE - 1), fc.nat(100), fc.nat(255));
  await fc.assert(
    fc.property(fc.array(change, {maxLength: 30}), (changes) => {
      const db = Buffer.from(had.db);
      for (const [page, at, byte] of changes) db[page * PAGE + at] = byte;
      expect(partOf(db).keyCount).toBeLessThanOrEqual(KEY_COUNT + 10 + changes.length);
    }),
  );
});
