// commands/recover/dropped-values.ts: the keys that a choice between diverged members drops, with their values, as lines of JSON.
// They are read from the copies. On the machine, only a start of the diverged member would have the end of its WAL, and that
// member would talk to the cluster that serves.
import {must} from '../../base/assert.ts';
import {type ByteString, describeBytes} from '../../base/byte-string.ts';
import {lastSeenBy, readSide, unappliedOf} from '../../deployment/examination/sides/comparison.ts';
import type {Side} from '../../deployment/examination/sides/sides.ts';
import {currentOf} from '../../deployment/examination/sides/versions.ts';
import {shortId} from '../../server-core/datadir/db-content.ts';
import {decodeKeyValue} from '../../server-core/etcdserverpb/kv-codec.ts';
import {NO_LEASE} from '../../server-core/etcdserverpb/types.ts';
import {rivalsOf} from './choices.ts';
import type {Outage} from './outage.ts';

interface Value {
  readonly value: ByteString;
  readonly lease: string;
  /** Absent: only the WAL has the value. */
  readonly version?: number;
}

const base64Of = (bytes: ByteString): string => Buffer.from(bytes, 'latin1').toString('base64');

function valuesOf(side: Side, kept: Side, keys: ReadonlyMap<ByteString, unknown>): Map<ByteString, Value> {
  const values = readSide(side, lastSeenBy(side), (buckets) => {
    const stored = new Map<ByteString, Value>();
    buckets.forEach('key', (_, record) => {
      const pair = decodeKeyValue(record);
      if (keys.has(pair.key)) stored.set(pair.key, pair);
    });
    return stored;
  });
  for (const [key, value] of side.state === kept.state ? [] : unappliedOf(side))
    if (value !== undefined) values.set(key, {value, lease: NO_LEASE});
  return values;
}

export const dropsKeys = (outage: Outage): boolean =>
  rivalsOf(outage, outage.side).some((other) => outage.stored.comparison.dropped(outage.side, other).keys.size > 0);

/** docs/outages.md has the format. A key on which three sides differ has a line for each that is not kept. */
export function* droppedLines(outage: Outage): Generator<string> {
  const {side: kept, stored} = outage;
  for (const other of rivalsOf(outage, kept)) {
    const {keys} = stored.comparison.dropped(kept, other);
    const [values, keptVersions] = [valuesOf(other, kept, keys), stored.comparison.versionsOf(kept)];
    for (const [key, fate] of keys) {
      const hasValue = fate === 'lost' || fate === 'taken-back';
      const pair = hasValue ? must(values.get(key), 'a side has the value that is dropped') : undefined;
      const own = currentOf(keptVersions, key);
      yield JSON.stringify({
        name: describeBytes(key),
        fate,
        from: other.title,
        keptRevision: own?.revision ?? 0,
        // After a compaction, nothing may prove that the kept side has had this value, although it has.
        mayBeOlder: (pair?.version ?? Infinity) < (own?.version ?? 0) || undefined,
        lease: pair === undefined || pair.lease === NO_LEASE ? undefined : shortId(pair.lease),
        key: base64Of(key),
        value: pair && base64Of(pair.value),
      });
    }
  }
}
