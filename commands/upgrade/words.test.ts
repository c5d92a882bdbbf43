// The condition after "NOT SAFE IF" has only one reading.
import {expect, test} from 'vitest';
import {conditionOf} from './words.ts';

const CRASH = 'a member crashes while members of both releases run';

test.each([
  [['replaced-member'], `a member was replaced and ${CRASH}`],
  [['replaced-member', 'promoted-learner'], `a member was replaced or a member joined as a learner, and ${CRASH}`],
])('a crash after one of %j', (past, expected) => {
  const way = {conditions: ['past', 'trouble'], deciding: {past, trouble: ['kill']}, failure: {stage: 1}};
  expect(conditionOf(way, {route: [{release: '3.4.45'}, {release: '3.5.2'}], flags: {}})).toBe(expected);
});
