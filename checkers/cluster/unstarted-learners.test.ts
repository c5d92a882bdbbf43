// A member is added at 10, and listed at 20.
import {expect, test} from 'vitest';
import type {LoggedCall, LoggedFields} from '../../history/call-log.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {checkUnstartedLearners} from './unstarted-learners.ts';

const FIRST = {id: '01', name: 'm1', isLearner: false};
const LEARNER = {id: '02', name: '', isLearner: true};
const VOTER = {...LEARNER, isLearner: false};

const start = (member: string, atUs: number): TimelineEvent => ({kind: 'start', atUs, member, release: '3.7.5'});
const stop = (member: string, atUs: number): TimelineEvent => ({kind: 'stop', atUs, member, how: 'kill'});

const call = (method: string, callUs: number, response: LoggedFields): LoggedCall => ({
  client: 0,
  method: `Cluster/${method}`,
  request: {},
  callUs,
  returnUs: callUs + 1,
  outcome: {kind: 'ok', response},
});

function judge(added: object, listed: object, ...events: TimelineEvent[]): string[] {
  const calls = [
    call('MemberAdd', 10, {member: added, members: [FIRST, added]}),
    call('MemberPromote', 20, {members: [FIRST, listed]}),
  ];
  return checkUnstartedLearners({calls, timeline: [start('m1', 0), ...events]}).map(({rule}) => rule);
}

test('a learner that has never run is no voter', () => {
  expect(judge(LEARNER, VOTER)).toEqual(['unstarted-learner-is-voter']);
  expect(judge(LEARNER, VOTER, start('m3', 0), stop('m3', 5), start('m2', 30))).toEqual(['unstarted-learner-is-voter']);
});

test('legal: it stays a learner, was added as a voter, or has run', () => {
  expect(judge(LEARNER, LEARNER)).toEqual([]);
  expect(judge(VOTER, VOTER)).toEqual([]);
  expect(judge(LEARNER, VOTER, start('m2', 12), stop('m2', 15))).toEqual([]);
  expect(judge(LEARNER, {...VOTER, name: 'm2'}, start('m2', 12))).toEqual([]);
});
