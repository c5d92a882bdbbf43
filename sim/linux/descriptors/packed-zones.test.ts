import moment from 'moment-timezone';
import {expect, test} from 'vitest';
import {zoneNamed} from './packed-zones.ts';

const plain = ({abbrs, offsets, untils}) => `${abbrs} ${offsets.map((west) => Math.round(60 * west))} ${untils}`;

test('each zone and link is what moment-timezone reads from the same data', () => {
  const names = moment.tz.names();
  expect(names.length).toBeGreaterThan(500);
  expect(names.filter((name) => plain(zoneNamed(name)) !== plain(moment.tz.zone(name)))).toEqual([]);
});

test.each(['europe/berlin', 'Europe', '', 'constructor'])('%j is no zone', (name) => {
  expect(zoneNamed(name)).toBeUndefined();
});
