// Which results of the baseline explain one of the build.
import {expect, test} from 'vitest';
import {Judge} from './judge.ts';

const resultWith = (...problems) => ({outcome: {}, problems, stack: undefined, reached: []});
const exit = (error) => ({check: 'panic', rule: 'member-exited', error, message: error});
const STALE = {check: 'linearizability', rule: 'stale-read', message: 'a read is stale'};

test.each([
  ['an exit with other last words', exit('closed'), [exit('nil pointer')], 0],
  ['an exit that only the build has', exit('closed'), [], 1],
  ['another failure beside an exit of the baseline', STALE, [exit('nil pointer')], 1],
])('%s', (_, problem, ofBaseline, count) => {
  const judge = new Judge({}, {}, new Map(), 1);
  const reference = {results: [resultWith(), resultWith(...ofBaseline)]};
  expect(judge.noveltiesIn({draft: {}, result: resultWith(problem), reference})).toHaveLength(count);
});
