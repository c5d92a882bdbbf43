// What a campaign says about its experiments, and where the next one continues. The parts are made up here.
import {expect, test} from 'vitest';
import {triedLines} from '../../reports/baseline/experiment-words.ts';
import {firstPartOf} from '../state/state.ts';
import {ExperimentTally} from './experiment-tally.ts';

const line = (plannedCount, actions = ['a put']) => ({
  function: 'mvcc.put',
  actions,
  actionCount: actions.length,
  plannedCount,
});
const early = {plannedCount: 10, isComplete: false, lines: {'kv.go:1': line(4)}};
const whole = {
  plannedCount: 30,
  isComplete: true,
  lines: {'kv.go:2': line(9), 'kv.go:5': line(0, []), 'kv.go:1': line(9)},
};
const made = {'kv.go:1': 3, 'kv.go:2': 3};
const PARTS = [
  {index: 0, number: 0, madeCount: 10, made, plan: early},
  {index: 1, number: 1, madeCount: 10, made, plan: whole},
  {index: 2, number: 2, madeCount: 10, made, partCount: 3},
  {index: 3, madeCount: 7, made},
];

function tallyOf(parts) {
  const tally = new ExperimentTally();
  for (const part of parts) tally.add(part);
  return tally;
}

test('the order of the parts does not matter, and the random ones of 0.5.0 do not count as planned', () => {
  const summary = tallyOf(PARTS).summary(0);
  expect(tallyOf(PARTS.toReversed()).summary(0)).toEqual(summary);
  expect(summary).toMatchObject({madeCount: 30, plannedCount: 30, drawnCount: 7, hasEnded: true});
  expect(triedLines(summary)).toEqual([
    'kv.go:1-2: 9 of 9 experiments; reached by a put',
    'kv.go:5: no experiment holds it',
  ]);
});

test('the systematic experiments have not ended while a part is missing, unless an earlier night has made it', () => {
  const later = tallyOf(PARTS.slice(1));
  expect([later.summary(0).hasEnded, later.summary(1).hasEnded]).toEqual([false, true]);
  expect([later.firstMissing(0), later.firstMissing(1)]).toEqual([0, 4]);
});

test.each([
  ['continues', 'next', false, 'other', 7],
  ['makes no further ones for the same build after their end', 'next', true, 'same', 7],
  ['begins again for another build after their end', 'next', true, 'other', 0],
  ['that runs again begins where it did', 'first', false, 'same', 0],
])('a night %s', (_, id, hasEnded, build, expected) => {
  const nights = [{id: 'first', experiments: {nextPart: 7, hasEnded, build: 'same'}}];
  expect(firstPartOf({causes: [], nights}, id, build)).toBe(expected);
});
