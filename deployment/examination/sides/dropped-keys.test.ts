// What counts as evidence that one side has had a write of another.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {NO_LEASE} from '../../../server-core/etcdserverpb/types.ts';
import {droppedKeys} from './dropped-keys.ts';
import {checksumOf, currentOf} from './versions.ts';

/** The MVCC store of a member, which also remembers each write that it has ever executed. */
class Store {
  ofKey = new Map();
  compactedRevision = 0;
  revision = 1;
  executed = new Map();

  write(key, value, id) {
    const now = currentOf(this, key);
    if (value === undefined && now === undefined) return;
    const revision = ++this.revision;
    const counts = {version: (now?.version ?? 0) + 1, createRevision: now?.createRevision ?? revision};
    const own = value === undefined ? {version: 0, createRevision: 0} : {...counts, checksum: checksumOf(value)};
    this.ofKey.set(key, [...(this.ofKey.get(key) ?? []), {revision, lease: NO_LEASE, ...own}]);
    this.executed.set(key, [...(this.executed.get(key) ?? []), id]);
  }

  compact(revision) {
    if (revision > this.revision || revision <= this.compactedRevision) return;
    this.compactedRevision = revision;
    const stays = (one, next) => one.revision > revision || (one.version > 0 && !(next?.revision <= revision));
    for (const [key, all] of this.ofKey)
      this.ofKey.set(
        key,
        all.filter((one, at) => stays(one, all[at + 1])),
      );
  }
}

/**
 * Each action is `WHO VERB KEY`. `before` are those that only WHO has, as in a later backup. Of the logged ones, `put` and `delete`
 * depend on the revision that a client of WHO has read, and `overwrite` on nothing.
 */
function diverge(before, logged) {
  const stores = {a: new Store(), b: new Store()};
  const requests = [];
  for (const [id, action] of [...before, ...logged].entries()) {
    const [who, verb, key] = action.split(' ');
    const value = verb === 'delete' ? undefined : `v${id}`;
    const {revision} = stores[who[0]];
    const modOf = (store) => currentOf(store, key)?.revision ?? 0;
    const number = modOf(stores[who[0]]);
    for (const store of id < before.length ? [...who].map((one) => stores[one]) : Object.values(stores))
      if (verb === 'compact') store.compact(revision);
      else if (verb === 'overwrite' || modOf(store) === number) store.write(key, value, id);
    if (id < before.length || verb === 'compact') continue;
    const op = {kind: value ? 'put' : 'delete-range', request: {key, value, rangeEnd: '', lease: NO_LEASE}};
    const compare = [{key, rangeEnd: '', result: 'equal', target: 'mod', operand: {kind: 'mod', number}}];
    requests.push(verb === 'overwrite' ? op : {kind: 'txn', request: {compare, success: [op], failure: []}});
  }
  const dropped = (kept, other) => droppedKeys(stores[kept], stores[other], {requests, isShared: true, isWhole: false});
  return {...stores, dropped};
}

test.each([
  [
    'a creation that fails on the side which has the key',
    ['a put k', 'a put k'],
    ['b put k', 'a put k'],
    {k: 'taken-back'},
    {k: 'taken-back'},
  ],
  [
    'two logs that have parted',
    ['ab put a', 'ab put b', 'a put a', 'a put d', 'b put b', 'b put c'],
    [],
    {b: 'taken-back', c: 'lost'},
    {a: 'taken-back', d: 'lost'},
  ],
  ['a later backup', ['ab put k', 'a put k', 'a put n'], [], {}, {k: 'taken-back', n: 'lost'}],
  ['a deletion in a later backup', ['ab put k', 'a delete k'], [], {}, {k: 'brought-back'}],
  ['a compacted deletion', ['ab put k', 'a delete k', 'a compact'], [], {k: 'lost'}, {k: 'perhaps-brought-back'}],
  [
    'a compacted deletion, and a later update that has not seen it',
    ['a put n'],
    ['a put k', 'a delete k', 'a compact', 'b put k'],
    {k: 'lost'},
    {k: 'brought-back', n: 'lost'},
  ],
  [
    'the same with a deletion before the log',
    ['ab put k', 'a delete k', 'a compact'],
    ['b put k'],
    {k: 'lost'},
    {k: 'perhaps-brought-back'},
  ],
  [
    'an update on each side',
    ['a put n'],
    ['a put k', 'a put k', 'b delete k'],
    {k: 'brought-back'},
    {k: 'lost', n: 'lost'},
  ],
  [
    'higher revisions, and a deletion and an update that only the WAL still shows',
    ['b put x', 'b put x', 'b put x', 'b put x', 'b delete x'],
    ['a overwrite k', 'a overwrite n', 'a delete k', 'a put n', 'a compact'],
    {},
    {k: 'brought-back', n: 'taken-back'},
  ],
])('%s', (_, before, logged, byKeepingA, byKeepingB) => {
  const {dropped} = diverge(before, logged);
  expect([dropped('a', 'b'), dropped('b', 'a')].map(Object.fromEntries)).toEqual([byKeepingA, byKeepingB]);
});

test('the last write of a side to a key is counted, unless the kept side has it or a later one', async () => {
  const actions = (...whos) =>
    fc.array(
      fc
        .tuple(
          fc.constantFrom(...whos),
          fc.constantFrom('put', 'put', 'delete', 'overwrite', 'compact'),
          fc.constantFrom('k', 'l', 'm'),
        )
        .map((words) => words.join(' ')),
    );
  const rule = fc.property(
    actions('ab'),
    fc.oneof(actions('a'), actions('b')),
    actions('a', 'b'),
    (shared, own, logged) => {
      const {a, b, dropped} = diverge([...shared, ...own], logged);
      const counted = dropped('a', 'b');
      for (const [key, ids] of b.executed) {
        if (counted.has(key) || currentOf(a, key)?.checksum === currentOf(b, key)?.checksum) continue;
        expect(a.executed.get(key)?.at(-1) ?? -1).toBeGreaterThan(ids.at(-1));
        if (currentOf(b, key) !== undefined) expect(a.executed.get(key)).toContain(ids.at(-1));
      }
    },
  );
  await fc.assert(rule, {numRuns: 6_000});
});
