// An event can be read at the member that has sent it.
import {expect, test} from 'vitest';
import {checkReadableEvents} from './readable-events.ts';

const WATCH = {id: 1, endpoint: 'm1', openedUs: 10, entries: [{kind: 'events', atUs: 100, events: [{modRevision: 5}]}]};

function rulesOf({callUs = 200, member = 'm1', revision = 4, startUs = 0}) {
  const read = {id: 7, callUs, returnUs: 300, outcome: {kind: 'ok', response: {member, revision}}};
  return checkReadableEvents([WATCH], [read], [{kind: 'start', member: 'm1', atUs: startUs}]).map(({rule}) => rule);
}

test('a later read at an older revision is a finding', () => {
  expect(rulesOf({})).toEqual(['event-before-revision']);
});

test.each([
  ['has the revision of the event', {revision: 5}],
  ['began before the event came', {callUs: 50}],
  ['went to another member', {member: 'm2'}],
  ['followed a restart', {startUs: 150}],
])('a read that %s is none', (_, read) => {
  expect(rulesOf(read)).toEqual([]);
});
