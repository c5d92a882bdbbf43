// Times: as short as the story allows, and never later than they were.
import {expect, test} from 'vitest';
import {decimalsFor, roughDuration, roundTime, secondsText} from './seconds.ts';

test('events that are 1 ms apart have 4 decimals, those of a slow story 2', () => {
  expect(decimalsFor([1_436_594, 1_438_818, 1_440_004, 3_065_442])).toBe(4);
  expect(decimalsFor([5_000_000, 9_000_000])).toBe(2);
  expect(decimalsFor([15_100_342, 15_103_199])).toBe(3);
  expect(decimalsFor([7, 8, 8])).toBe(4);
  expect(decimalsFor([])).toBe(2);
});

test('seconds are truncated', () => {
  expect(secondsText(1_999_999, 2)).toBe('1.99 s');
  expect(secondsText(42, 4)).toBe('0.0000 s');
  expect(secondsText(12_000_000, 0)).toBe('12 s');
});

test('lengths of idle periods', () => {
  expect([999, 1_500, 6_768, 100_000, 1_502_300, 12_400_000].map(roughDuration)).toEqual([
    '999 µs',
    '1.5 ms',
    '6.8 ms',
    '100 ms',
    '1.5 s',
    '12 s',
  ]);
});

test('the roundest time of a range', () => {
  expect(roundTime(2_900_000, 3_100_000)).toEqual({us: 3_000_000, decimals: 0});
  expect(roundTime(1_436_100, 1_439_000)).toEqual({us: 1_438_000, decimals: 3});
  expect(roundTime(1_436_101, 1_436_101)).toEqual({us: 1_436_101, decimals: 6});
});
