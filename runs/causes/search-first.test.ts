// A night on one thread, in made-up seconds. Each task takes all the time that it gets.
import {expect, test} from 'vitest';
import {searchFirst, secondsToExplain} from './search-first.ts';

function night(limitSeconds, replayCount, rivalCount) {
  const promised = {causes: 0, comparisons: 0, replays: 0, explanations: 0, runs: 0};
  const left = {replays: replayCount, explanations: rivalCount};
  const order = [];
  for (let secondsLeft = limitSeconds; secondsLeft > 0; ) {
    const turns = searchFirst({
      threadCount: 1,
      limitSeconds,
      secondsLeft,
      runSeconds: promised.runs,
      promised,
      longCount: 0,
    });
    const [kind, seconds] = [
      ['replays', left.replays && turns.replaySeconds / left.replays],
      [
        'explanations',
        left.explanations &&
          turns.explains &&
          secondsToExplain(turns, {secondsLeft, eventCount: 1, rivalCount: left.explanations}),
      ],
      ['runs', 1],
    ].find(([, own]) => own > 0);
    left[kind]--;
    promised[kind] += seconds;
    secondsLeft -= seconds;
    order.push(kind);
  }
  return {promised, order, left};
}

test.each([180, 600, 7200])('in %i s, new seeds come first and keep their part, however many causes wait', (limit) => {
  const {promised, order, left} = night(limit, 20, 20);
  expect(order[0]).toBe('runs');
  expect(promised.runs / limit).toBeGreaterThan(0.79);
  expect(left.replays).toBe(0);
  expect(left.explanations).toBeLessThan(20);
});

test('the first cause leaves time for a later one', () => {
  expect(night(600, 0, 1).promised.explanations).toBe(60);
});

test.each([
  [600, 180],
  [7_200, 360],
])('in %i s, the first explanation waits until the runs have had %i s', (limit, seconds) => {
  expect(night(limit, 0, 1).order.indexOf('explanations')).toBe(seconds);
});

test('a run that is too long to be explained in the share is not begun', () => {
  expect(
    secondsToExplain(
      {explanationSeconds: 100, secondsPerEvent: 1e-4},
      {secondsLeft: 500, eventCount: 300_000, rivalCount: 1},
    ),
  ).toBe(0);
});
