// One of three voters with an election timeout of ten ticks; each story names the rules that it breaks.
import {expect, test} from 'vitest';
import {TimerWatch} from './timer-rules.ts';

function member({elapsed = 0, ...settings} = {}) {
  const broken: string[] = [];
  const raft = {id: 'a', electionElapsed: elapsed, applied: 5, firstIndex: 1, voters: ['a', 'b', 'c']};
  const all = {electionTicks: 10, preVote: false, checksQuorum: true, ...settings};
  const watch = new TimerWatch('m1', raft, all, ({rule}) => broken.push(rule));
  const step = (electionElapsed, term, role) => {
    raft.electionElapsed = electionElapsed;
    watch.observe(term, role);
  };
  const wait = (ticks, role = 'follower') => {
    for (let tick = 1; tick <= ticks; tick++) step(tick, 1, role);
  };
  return {broken, raft, watch, step, wait};
}

test.each([
  [8, []],
  [9, ['timer-advanced']],
])('a start with %i ticks gone', (elapsed, rules) => {
  expect(member({elapsed}).broken).toEqual(rules);
});

test.each([
  [10, 'candidate', false, []],
  [10, 'pre-candidate', true, []],
  [9, 'candidate', false, ['campaign-too-early']],
  [10, 'candidate', true, ['pre-vote-flag-ignored']],
  [10, 'pre-candidate', false, ['pre-vote-flag-ignored']],
])('at tick %i it is a %s, with --pre-vote=%s', (tick, role, preVote, rules) => {
  const {broken, step, wait} = member({preVote});
  wait(tick - 1);
  step(0, role === 'candidate' ? 2 : 1, role);
  expect(broken).toEqual(rules);
});

test('a transfer needs no timeout and no pre-vote', () => {
  const {broken, watch, step} = member({preVote: true});
  watch.received({type: 'MsgTimeoutNow', from: 'b'});
  step(0, 2, 'candidate');
  expect(broken).toEqual([]);
});

test.each([
  [20, ['a', 'b'], []],
  [21, ['a', 'b'], ['campaign-missed']],
  [21, ['b'], []],
])('it waits for %i ticks, with the voters %j', (ticks, voters, rules) => {
  const {broken, raft, wait} = member();
  raft.voters = voters;
  wait(ticks);
  expect(broken).toEqual(rules);
});

test.each([
  ['b', true, []],
  ['learner', true, ['leader-unheard']],
  ['learner', false, []],
])('a leader hears only %s; the release checks the quorum: %s', (from, checksQuorum, rules) => {
  const {broken, watch, step, wait} = member({checksQuorum});
  for (let count = 0; count < 4; count++) {
    watch.received({type: 'MsgHeartbeatResp', from});
    wait(9, 'leader');
    step(0, 1, 'leader');
  }
  expect(broken).toEqual(rules);
});
