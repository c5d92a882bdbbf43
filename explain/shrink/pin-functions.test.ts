import {expect, test} from 'vitest';
import {noteOf} from '../../history/notes.ts';
import {withPinnedFunctions} from './pin-functions.ts';

const DRAWN = {
  kind: 'function',
  durationUs: 100,
  name: 'wal.*',
  how: 'kill',
  delayUs: 5,
  afterHits: 9,
  oneIn: 1,
  pick: 3,
};
const hit = (atUs, name) => noteOf(atUs, 'm1', {kind: 'function-hit', name, hits: 2, how: 'kill', delayUs: 5});

test('each drawn fault gets the function that it hit, and one without a hit stays', () => {
  const plan = {faults: [0, 1_000, 2_000].map((atUs) => ({...DRAWN, atUs}))};
  const pin = withPinnedFunctions({timeline: [hit(50, 'wal.(*WAL).Save'), hit(2_050, 'wal.(*WAL).cut')]});
  const pinned = pin(plan);
  expect(pinned.faults.map(({name, afterHits}) => [name, afterHits])).toEqual([
    ['wal.(*WAL).Save', 2],
    ['wal.*', 9],
    ['wal.(*WAL).cut', 2],
  ]);
  expect(pin(pinned)).toBeUndefined();
});
