import {expect, test} from 'vitest';
import {spentText, timeAdvice} from './spent-time.ts';

test('the line has the largest part first, and leaves out what took no time', () => {
  expect(spentText({seconds: {explanations: 120, start: 2, search: 330, scenarios: 148, replays: 0}})).toBe(
    'search 55 %, scenarios 25 %, explanations 20 %',
  );
});

test.each([
  [
    {search: 4, causes: 6},
    true,
    '60 % of the time went to finding causes: raise --time, or test a release with fewer bugs',
  ],
  [{search: 1, start: 3}, false, '75 % of the time went to the start: raise --time'],
  [{search: 9, start: 1}, true, 'raise --time'],
  [{search: 9, start: 1}, false, 'raise --time to about 14m, or require only --min-runs'],
])('advice after %j', (seconds, lacksRuns, advice) => {
  expect(timeAdvice({seconds, secondsForAll: 800}, {lacksRuns})).toBe(advice);
});
