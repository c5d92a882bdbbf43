// etcd does not promise an order of keys with equal values, but it uses Go's sort.Sort, which is a pure function of its
// input. So fixed requests have one right result for each sort that Go has had. etcd: txn.executeRange.
import {expect, test} from 'vitest';
import {toBytes} from '../../base/byte-string.ts';
import {crc32c} from '../../base/crc32c.ts';
import {mvccBehaviours} from './behaviours.ts';
import {sortLikeGo} from './go-sort.ts';

const KEY_COUNT = 130;
/** Go sorts in other ways from 13, 41 and 50 elements on. */
const LENGTHS = [7, 12, 13, 20, 31, 40, 41, 49, 50, 64, 87, 110, KEY_COUNT];

const scrambled = (place: number): number => Math.imul(place * place + 7, 0x9e3779b1) >>> 16;

/** The values by the place of their keys: few or many different ones, nearly sorted, nearly reversed, patterns, and one frequent value. */
const PATTERNS: readonly ((place: number) => number)[] = [
  (place) => scrambled(place) % 4,
  (place) => scrambled(place) % 40,
  (place) => (place % 37 === 5 ? scrambled(place) % 40 : Math.floor(place / 3)),
  (place) => KEY_COUNT - place + (place % 11 === 0 ? 1 : 0),
  (place) => Math.min(place, KEY_COUNT - place) >> 1,
  (place) => place % 9,
  (place) => (scrambled(place) % 20 < 11 ? 16 : scrambled(place) % 23),
];

// The checksums are those of the responses of real servers, which were built with Go 1.15, 1.19 and 1.24.
test.each([
  ['quicksort', 1_778_389_798],
  ['pdq-1.19', 2_584_357_979],
  ['pdq', 641_332_960],
])('%s orders equal values like a real server', (sort, expected) => {
  let checksum = 0;
  for (const valueAt of PATTERNS) {
    for (const length of LENGTHS) {
      const first = scrambled(length) % (KEY_COUNT - length + 1);
      for (const sign of [1, -1]) {
        // One request sorted by version, which was the same for all keys.
        const rankOf = length === 20 && sign === 1 ? () => 0 : valueAt;
        const places = Array.from({length}, (_, index) => first + index);
        sortLikeGo(places, (a, b) => sign * rankOf(a) < sign * rankOf(b), sort);
        checksum = crc32c(checksum, toBytes(places.map((place) => 100 + place).join()));
      }
    }
  }
  expect(checksum).toBe(expected);
});

// The adversary decides each value as late as possible, so that every pivot is bad, until the sort changes to heapsort.
// McIlroy, "A Killer Adversary for Quicksort", 1999.
test.each(['3.3.25', '3.4.23', '3.6.14'])('the sort of %s is not quadratic against an adversary', (release) => {
  const count = 2_000;
  const values = new Array(count).fill(count);
  let decidedCount = 0;
  let pivot = 0;
  let comparisonCount = 0;
  // Otherwise the values would be sorted already, which Go notices.
  values[count >> 1] = decidedCount++;
  const less = (a, b) => {
    comparisonCount++;
    if (values[a] === count && values[b] === count) values[a === pivot ? a : b] = decidedCount++;
    if (values[a] === count) pivot = a;
    else if (values[b] === count) pivot = b;
    return values[a] < values[b];
  };
  const places = [...values.keys()];
  sortLikeGo(places, less, mvccBehaviours(release).sort);
  expect(places.map((place) => values[place])).toEqual(values.toSorted((a, b) => a - b));
  expect(comparisonCount).toBeLessThan(count * 100);
});
