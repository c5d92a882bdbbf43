// scenarios/audit/equal-values.ts: the order of keys with equal values in a sorted range. etcd does not promise one, but uses Go's sort.Sort,
// which is a pure function of its input. So fixed requests have one right result for each sort that Go has had. etcd: txn.executeRange.

import {toBytes} from '../../base/byte-string.ts';
import {crc32c} from '../../base/crc32c.ts';
import type {Fiber} from '../../env/fiber.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual, wrongResult} from './expect.ts';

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

/** The checksums of all responses, as real servers gave them: 3.3.25 (Go 1.15), 3.4.23 (Go 1.19), 3.5.16 and 3.6.14 (later ones). */
const CHECKSUMS: readonly number[] = [1_778_389_798, 2_584_357_979, 641_332_960];

/** Writes keys with this prefix, and leaves them. Throws WrongResult. */
export function* auditEqualValues(auditor: Auditor, prefix: string): Fiber<void> {
  if (!auditor.cluster.settings.hasKnownSort) return;
  const keyAt = (place: number) => `${prefix}${100 + place}`;
  // The checks of the history accept any order of equal values, and would only need time.
  const client = auditor.unrecorded(auditor.random.pick(auditor.cluster.running()));
  let checksum = 0;
  for (const valueAt of PATTERNS) {
    yield* auditor.putAll(Array.from({length: KEY_COUNT}, (_, place) => [keyAt(place), `${100 + valueAt(place)}`]));
    for (const length of LENGTHS) {
      const first = scrambled(length) % (KEY_COUNT - length + 1);
      for (const sortOrder of ['ascend', 'descend'] as const) {
        const sortTarget = length === 20 && sortOrder === 'ascend' ? 'version' : 'value';
        const request = rangeRequest(keyAt(first), {
          rangeEnd: keyAt(first + length),
          sortTarget,
          sortOrder,
          keysOnly: true,
        });
        const result = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', request);
        if (result.kind !== 'ok')
          throw wrongResult('sorted-range', 'audit-request-failed', {what: 'a sorted range', error: result.message});
        checksum = crc32c(checksum, toBytes(result.response.kvs.map(({key}) => key.slice(prefix.length)).join()));
      }
    }
  }
  if (!CHECKSUMS.includes(checksum))
    expectEqual('order-of-equal-values', 'the checksum of sorted ranges with equal values', checksum, CHECKSUMS);
}
