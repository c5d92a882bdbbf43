// The bars of `recover` and their axis.
import {expect, test} from 'vitest';
import {pictureOf} from './picture.ts';
import {SAMPLE_ANSWER as ANSWER, COMMITTED} from './testing/sample-answer.ts';

const shown = ({parts, blank}) => blank ?? parts.map(({kind, from, to}) => `${kind} ${from}-${to}`).join(', ');

test('an input has what is applied, committed and written, and a gap where it has neither database nor log', () => {
  expect(pictureOf(ANSWER).inputs.map(shown)).toEqual([
    'applied 0-4999997, committed 4999997-5000000, written 5000000-5000002',
    'wrong 0-4000000, committed 4900000-4999997',
    'other-history',
    'unreadable',
  ]);
});

test('a recovery has what it keeps, loses and may lose, unless it fails', () => {
  const {recoveries} = pictureOf(ANSWER);
  expect(recoveries.map(shown)).toEqual([
    'kept 0-5000000, at-risk 5000000-5000002',
    'kept 0-4999997, lost 4999997-5000000',
    'kept 0-4000000, lost 4000000-5000000',
    'fails',
  ]);
  expect(recoveries.map(({isUntried}) => isUntried === true)).toEqual([false, false, true, false]);
  expect(recoveries.map(({hasDoubts}) => hasDoubts === true)).toEqual([true, false, false, false]);
});

test('the loss decides how a bar looks, and not only the index', () => {
  const losing = ANSWER.recoveries[1];
  const recoveries = [
    {...losing, loss: undefined},
    {...losing, keptIndex: COMMITTED},
    {...losing, loss: undefined, keptIndex: COMMITTED + 2},
  ];
  expect(pictureOf({...ANSWER, recoveries}).recoveries.map(shown)).toEqual([
    'kept 0-4999997, dropped 4999997-5000000',
    'altered 0-5000000',
    'kept 0-5000000, revived 5000000-5000002',
  ]);
});

test('3 entries in 5 million have room, and the indexes of another log have none', () => {
  const {stops} = pictureOf(ANSWER);
  expect(stops.map(({index}) => index)).toEqual([0, 4_000_000, 4_900_000, COMMITTED - 3, COMMITTED, COMMITTED + 2]);
  expect([stops[0].share, stops[5].share]).toEqual([0, 1]);
  expect(stops[4].share - stops[3].share).toBeGreaterThan(0.05);
  expect(stops[4].share - stops[3].share).toBeLessThan(stops[3].share - stops[2].share);
});
