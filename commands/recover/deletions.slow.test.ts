// Which deletions in the history of a database count as large.
import {expect, test} from 'vitest';
import {largeDeletionsIn} from './deletions.ts';
import {filesOf, happen} from './testing/outages.ts';

const keys = (prefix, count) => Array.from({length: count}, (_, i) => `${prefix}${String(i).padStart(2, '0')}`);

async function deletionsAfter(body) {
  let database = new Uint8Array(0);
  await happen({members: 1, release: '3.6.18'}, async ({cluster, client}) => {
    const put = async (prefix, count, options) => {
      for (const key of keys(prefix, count)) await client.put(key, 'value', options);
    };
    await body({client, put, clear: (prefix) => client.delete(prefix, {prefix: true})});
    await cluster.members[0].stop();
    database = filesOf(cluster.members[0]).get('member/snap/db');
  });
  return largeDeletionsIn(database);
}

test('a prefix that one request deleted, without the keys that were written again', async () => {
  const found = await deletionsAfter(async ({put, clear}) => {
    await put('/other/', 50);
    await put('/app/', 30);
    await clear('/app/');
    await put('/app/', 2);
  });
  expect(found).toEqual([
    {
      revision: 82,
      lastRevision: 82,
      keyCount: 28,
      key: '/app/02',
      rangeEnd: '/app/29\0',
      prefix: '/app/',
      isReadable: true,
    },
  ]);
});

test('a script that deletes key by key is one deletion, until another write comes between', async () => {
  const found = await deletionsAfter(async ({client, put}) => {
    await put('a', 60);
    for (const key of keys('a', 25)) await client.delete(key);
    await client.put('b', 'value');
    for (const key of keys('a', 30).slice(25)) await client.delete(key);
  });
  expect(found).toMatchObject([{revision: 62, lastRevision: 86, keyCount: 25, prefix: 'a'}]);
});

test('keys of a lease do not count', async () => {
  const found = await deletionsAfter(async ({client, put, clear}) => {
    await put('held', 30, {lease: (await client.lease(600)).id});
    await clear('held');
  });
  expect(found).toEqual([]);
});

test.each([
  [19, 20, 0],
  [20, 21, 1],
  [5, 5, 1],
  [5, 6, 0],
  [4, 0, 0],
])('%i keys deleted and %i kept: %i large deletions', async (deleted, kept, expected) => {
  const found = await deletionsAfter(async ({put, clear}) => {
    await put('kept', kept);
    await put('gone', deleted);
    await clear('gone');
  });
  expect(found).toHaveLength(expected);
});

test('the three most recent come first', async () => {
  const found = await deletionsAfter(async ({put, clear}) => {
    for (const prefix of ['a/', 'b/', 'c/', 'd/']) {
      await put(prefix, 20);
      await clear(prefix);
    }
  });
  expect(found.map(({prefix}) => prefix)).toEqual(['d/', 'c/', 'b/']);
});

test.each([
  [21, true],
  [22, false],
])('after a compaction at %i, the keys that revision 22 deleted can be read: %s', async (revision, isReadable) => {
  const found = await deletionsAfter(async ({client, put, clear}) => {
    await put('a', 20);
    await clear('a');
    await client.compact({revision});
  });
  expect(found).toMatchObject([{revision: 22, keyCount: 20, isReadable}]);
});
