// Checks that need a bound while a fault lasts, or after one: a history that breaks the bound, and one just inside it.
import {describe, expect, test} from 'vitest';
import {stepNote} from '../history/notes.ts';
import {checkRun} from './check-run.ts';
import {checkAlarms} from './kv/alarms.ts';
import {checkCompactedReads} from './kv/compacted-reads.ts';

const us = (second) => Math.round(second * 1_000_000);
const start = (second, member, release = '3.6.14') => ({kind: 'start', atUs: us(second), member, release});
const during = (second) => ({client: 0, callUs: us(second), returnUs: us(second + 0.1)});
const answered = (id, second, request, response, member = 'm1') => ({
  id,
  request,
  ...during(second),
  outcome: {kind: 'ok', response: {revision: 9, ...response, member}},
});
const rejected = (second, request, error) => ({
  id: 0,
  request,
  ...during(second),
  outcome: {kind: 'error', error, effect: 'none'},
});
const PUT = {kind: 'put', key: 'a', value: '1'};
const NOTHING = {kind: 'range', kvs: [], count: 0, more: false};
const rulesOf = (findings) => [...findings].map(({rule}) => rule);

describe('a serializable read of a past revision', () => {
  const read = {kind: 'range', key: 'a', revision: 3, serializable: true};
  const compactions = [{revision: 5, atUs: us(2)}];
  const STARTS = [start(0, 'm1'), start(0, 'm2')];

  test('fails only after a compaction', () => {
    const judge = (second) =>
      rulesOf(checkCompactedReads([rejected(second, read, 'revision has been compacted')], compactions));
    expect([judge(1), judge(3)]).toEqual([['read-rejected-as-compacted'], []]);
  });

  test('fails once its member has applied the compaction', () => {
    const judge = (member, timeline) => {
      const operations = [answered(0, 3, PUT, {kind: 'put'}, member), answered(1, 5, read, NOTHING)];
      return rulesOf(checkCompactedReads(operations, compactions, timeline));
    };
    expect(judge('m1', STARTS)).toEqual(['compacted-read-accepted']);
    expect([judge('m2', STARTS), judge('m1', [...STARTS, start(4, 'm1')]), judge('m1', [])]).toEqual([[], [], []]);
  });
});

describe('a put during the alarm NOSPACE', () => {
  const call = (second, request, outcome) => ({method: 'Maintenance/Alarm', request, ...during(second), outcome});
  const list = (second, ...types) =>
    call(second, {action: 'get'}, {kind: 'ok', response: {alarms: types.map((alarm) => ({alarm}))}});
  const judge = (evidence) => rulesOf(checkAlarms({operations: [answered(0, 5, PUT, {kind: 'put'})], ...evidence}));
  const FOUND = ['write-during-alarm'];

  test('is reported after a request to disarm it has timed out, until the log has that request', () => {
    const calls = [call(1, {action: 'deactivate'}, {kind: 'error', effect: 'unknown'}), list(3, 'nospace')];
    const change = (second, isRaised) => ({memberId: '1', isRaised, atUs: us(second)});
    expect(judge({calls, alarmChanges: [change(0, true)]})).toEqual(FOUND);
    expect(judge({calls, alarmChanges: [change(0, true), change(4, false)]})).toEqual([]);
    expect(judge({calls})).toEqual([]);
  });

  test('is reported unless a step of the operator can have disarmed it', () => {
    const step = (second, kind) => ({kind: 'note', atUs: us(second), about: {kind: 'step', step: {kind}}});
    const judgeWith = (...timeline) => judge({calls: [list(3, 'nospace')], timeline});
    expect(judgeWith(step(1, 'disarm-alarms'), step(2, 'call'), step(4, 'wait-healthy'))).toEqual([]);
    expect(judgeWith(step(4, 'disarm-alarms'))).toEqual([]);
    expect(judgeWith(step(1, 'disarm-alarms'), step(2, 'raise-alarm'), step(6, 'disarm-alarms'))).toEqual(FOUND);
  });

  test('is reported before a CORRUPT alarm, and from 3.6 on also after it', () => {
    const judgeWith = (second, release) =>
      judge({calls: [list(3, 'nospace'), list(second, 'nospace', 'corrupt')], timeline: [start(0, 'm1', release)]});
    expect([judgeWith(6, '3.5.33'), judgeWith(4, '3.6.14'), judgeWith(4, '3.5.33')]).toEqual([FOUND, FOUND, []]);
  });
});

describe('after a restore', () => {
  const LEASE = '0000000000000064';
  const leads = (second, member) => ({kind: 'role', atUs: us(second), member, role: 'leader', term: 2});
  const timeline = [
    leads(1, 'm1'),
    stepNote(us(10), undefined, {kind: 'snapshot-restore'}),
    {kind: 'stop', atUs: us(10), member: 'm1', how: 'kill'},
    leads(20, 'm4'),
  ];
  const kv = {key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1, lease: LEASE};
  const restored = {timeline, earlier: [{untilUs: us(10), applied: []}], initial: {revision: 2, kvs: [kv]}};

  test('a lease of the snapshot has its time again, and then expires', () => {
    const leases = [{lease: LEASE, ttl: 5, calledUs: us(8), grantedUs: us(8.1), lastSentUs: us(8.1), renewals: []}];
    const judge = (second) => {
      const found = {...NOTHING, kvs: [kv], count: 1, revision: 2};
      const operations = [answered(0, second, {kind: 'range', key: 'a'}, found, 'm4')];
      return rulesOf(checkRun({...restored, leases, operations}));
    };
    expect([judge(30), judge(40)]).toEqual([[], ['lease-expired-late']]);
  });

  test('a put is rejected for want of space only if an alarm can have come with the data', () => {
    const run = {
      ...restored,
      operations: [rejected(25, PUT, 'database space exceeded')],
      databaseRooms: [{member: 'm4', atUs: us(20), freeBytes: 1_000_000}],
    };
    expect(rulesOf(checkRun(run))).toEqual(['rejected-despite-space']);
    const alarmChanges = [{memberId: '1', isRaised: true, atUs: us(5)}];
    expect(checkRun({...run, earlier: [{...run.earlier[0], alarmChanges}]})).toEqual([]);
  });
});
