import {expect, test} from 'vitest';
import {inTurn, numberInTurn} from './turns.ts';

const turnsFrom = (first, length) => Array.from({length}, (_, at) => first + at);

test.each([0, 77, 6_385_168_928_000_001])('a few turns from seed %i make every choice', (first) => {
  for (const items of ['ab', 'abc', 'abcde'].map((text) => [...text])) {
    const chosen = turnsFrom(first, 2 * items.length).map((turn) => inTurn(turn, items));
    expect(new Set(chosen)).toEqual(new Set(items));
  }
  expect(new Set(turnsFrom(first, 144).map((turn) => numberInTurn(turn, 100))).size).toBe(100);
});
