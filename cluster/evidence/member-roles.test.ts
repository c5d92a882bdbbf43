import {expect, test} from 'vitest';
import {Recorder} from './recorder.ts';

/** Each input comes a microsecond after the one before. */
function rolesAfter(...inputs) {
  let nowUs = 0;
  const recorder = new Recorder(() => nowUs);
  for (const input of inputs) {
    nowUs++;
    if (input === 'kill') recorder.event({kind: 'stop', atUs: nowUs, member: 'm1', how: 'kill'});
    else if (typeof input === 'string') recorder.roles.logged('m1', input);
    else recorder.roles.reported('m1', {isLeader: false, isLearner: false, ...input});
  }
  return recorder.timeline.flatMap((one) => (one.kind === 'role' ? [`${one.atUs} ${one.role} ${one.term}`] : []));
}

const zap = (message) => JSON.stringify({level: 'info', logger: 'raft', msg: message});

test.each([
  zap('ff became leader at term 2'),
  '2024-01-01 00:00:00.000000 I | raft: ff became leader at term 2',
  'raft2024/01/01 00:00:00 INFO: ff became leader at term 2',
  '2024-01-01T00:00:00.000Z\tinfo\traft\tff became leader at term 2',
])('reads %s', (line) => expect(rolesAfter(line)).toEqual(['1 leader 2']));

test("a client's key in the log is no role", () => {
  expect(rolesAfter(JSON.stringify({msg: 'slow', key: '"msg":"ff became leader at term 2'}))).toEqual([]);
});

test('a late status does not undo what the log has shown, but a newer term counts', () => {
  const inputs = [zap('ff became follower at term 3'), {isLeader: true, term: 2}, {isLeader: true, term: 3}, {term: 4}];
  expect(rolesAfter(...inputs)).toEqual(['1 follower 3', '4 follower 4']);
});

test('a member that restarts in the same term gets its role again', () => {
  expect(rolesAfter({term: 2}, {term: 2}, 'kill', {term: 2})).toEqual(['1 follower 2', '4 follower 2']);
});

test('a learner is one until its configuration has it as a voter', () => {
  const config = (text) => zap(`ff switched to configuration ${text}`);
  const inputs = [config('voters=(1) learners=(255)'), zap('ff became follower at term 2'), config('voters=(1 255)')];
  expect(rolesAfter(...inputs)).toEqual(['2 learner 2', '3 follower 2']);
});
