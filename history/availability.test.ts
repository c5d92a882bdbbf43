import {expect, test} from 'vitest';
import {availabilityOf} from './availability.ts';
import type {LoggedCall} from './call-log.ts';
import type {Operation} from './operation.ts';
import type {MemberRole, TimelineEvent} from './timeline.ts';

const role = (atUs: number, member: string, name: MemberRole, term = 2): TimelineEvent => ({
  kind: 'role',
  atUs,
  member,
  role: name,
  term,
});
const stop = (atUs: number, member: string): TimelineEvent => ({kind: 'stop', atUs, member, how: 'kill'});

test.each<[string, TimelineEvent[], number, number]>([
  ['never a leader', [], 0, 100],
  ['only candidates', [role(10, 'a', 'candidate'), stop(40, 'a')], 0, 100],
  ['one leader', [role(5, 'a', 'candidate'), role(10, 'a', 'leader')], 0, 0],
  ['no second leader', [role(10, 'a', 'leader'), stop(40, 'a')], 0, 60],
  ['a killed leader', [role(10, 'a', 'leader'), stop(40, 'a'), role(60, 'b', 'leader', 3)], 1, 20],
  ['a killed follower', [role(10, 'a', 'leader'), stop(40, 'b')], 0, 0],
  ['elected again', [role(10, 'a', 'leader'), role(20, 'a', 'follower'), role(25, 'a', 'leader', 3)], 1, 5],
  ['recorded out of order', [role(10, 'a', 'leader'), stop(40, 'a'), role(35, 'b', 'leader', 3)], 1, 0],
  ['an isolated leader', [role(10, 'a', 'leader'), role(50, 'b', 'leader', 3), role(70, 'a', 'follower', 3)], 1, 0],
])('%s', (_name, timeline, leaderChangeCount, leaderlessUs) => {
  expect(availabilityOf({timeline, operations: [], endUs: 100})).toEqual({
    leaderChangeCount,
    leaderlessUs,
    rejectedCount: 0,
  });
});

test('only operations without effect are rejected', () => {
  const outcomes: Operation['outcome'][] = [
    {kind: 'error', error: 'too many requests', effect: 'none'},
    {kind: 'error', error: 'request timed out', effect: 'unknown'},
    {kind: 'open'},
  ];
  const operations = outcomes.map(
    (outcome, id): Operation => ({id, client: 0, request: {kind: 'range', key: 'k'}, callUs: 1, returnUs: 2, outcome}),
  );
  expect(availabilityOf({timeline: [], operations, endUs: 0}).rejectedCount).toBe(1);
});

test('rejected requests of the v2 API count, too', () => {
  const calls = [403, 404, 500].map(
    (status): LoggedCall => ({
      client: 0,
      method: 'V2/PUT',
      request: {},
      callUs: 1,
      outcome: {kind: 'ok', response: {status}},
    }),
  );
  expect(availabilityOf({timeline: [], operations: [], calls, endUs: 0}).rejectedCount).toBe(1);
});
