// A leader with nine entries that is set by hand takes a response of b, or a tick; each row says whether it breaks a rule.
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../base/ids.ts';
import {type AppendResponse, type FollowerProgress, type ProgressReader, ProgressWatch} from './progress-rules.ts';

type View = readonly [state: FollowerProgress['state'], match: number, next: number, sentCount?: number];

const progressOf = ([state, match, next, count = 0]: View): FollowerProgress => ({
  ...{state, match, next, pendingSnapshot: 5, inflights: {count}},
  isPaused: () => true,
});

function leader(view: View) {
  const progress = progressOf(view);
  const raft: ProgressReader = {
    ...{firstIndex: 3, lastIndex: 9, voters: ['a', 'b'], electionElapsed: 8, leaseTicks: 10, transferee: NO_MEMBER},
    outbox: [],
    progressOf: () => progress,
    termAt: (index) => [1, 1, 1, 1, 1, 3, 3, 3, 3][index - 1] ?? 0,
  };
  const broken: string[] = [];
  return {raft, progress, broken, watch: new ProgressWatch('a', raft, ({check}) => broken.push(check))};
}

const rejects = (index: number, rejectHint: number, logTerm: number) => ({index, reject: true, rejectHint, logTerm});

test.each<[string, boolean, before: View, Partial<AppendResponse>, after: View]>([
  ['a probe is acknowledged', false, ['probe', 0, 6], {index: 7}, ['replicate', 7, 10, 1]],
  ['the leader keeps probing', true, ['probe', 0, 6], {index: 7}, ['probe', 7, 8]],
  ['it keeps entries back', true, ['probe', 0, 6], {index: 7}, ['replicate', 7, 8]],
  ['it does not count what it sends', true, ['probe', 0, 6], {index: 7}, ['replicate', 7, 10, 0]],
  ['it keeps an acknowledged append', true, ['replicate', 7, 10, 1], {index: 9}, ['replicate', 9, 10, 1]],
  ['an old acknowledgement is ignored', false, ['replicate', 7, 10, 1], {index: 5}, ['replicate', 7, 10, 1]],
  ['it lowers the match', true, ['replicate', 7, 10, 1], {index: 5}, ['replicate', 5, 10, 1]],
  ['a snapshot is acknowledged', false, ['snapshot', 0, 6], {index: 9}, ['replicate', 9, 10]],
  ['the leader still waits for it', true, ['snapshot', 0, 6], {index: 9}, ['snapshot', 9, 10]],
  ['a snapshot is sent', false, ['probe', 0, 2], {type: 'MsgHeartbeatResp'}, ['snapshot', 0, 6]],
  ['its last entry would be sent again', true, ['probe', 0, 2], {type: 'MsgHeartbeatResp'}, ['snapshot', 0, 5]],
  ['a lost append is sent again', false, ['replicate', 4, 10, 2], rejects(7, 5, 1), ['probe', 4, 5]],
  ['its rejection is ignored', true, ['replicate', 4, 10, 2], rejects(7, 5, 1), ['replicate', 4, 10, 2]],
  ['a rejection skips a term', false, ['probe', 0, 9], rejects(8, 7, 2), ['probe', 0, 6]],
  ['it skips too little', true, ['probe', 0, 9], rejects(8, 7, 2), ['probe', 0, 8]],
  ['it skips too much', true, ['probe', 0, 9], rejects(8, 7, 2), ['probe', 0, 5]],
])('%s', (_name, isBroken, before, response, after) => {
  const {watch, progress, broken} = leader(before);
  watch.received({type: 'MsgAppResp', from: 'b', index: 0, reject: false, rejectHint: 0, logTerm: 0, ...response});
  Object.assign(progress, progressOf(after));
  watch.observe();
  expect(broken).toEqual(isBroken ? ['follower-progress'] : []);
});

const outbox = [{type: 'MsgHeartbeat'}];

test.each<[string, boolean, Partial<ProgressReader>]>([
  ['a tick sends heartbeats', false, {electionElapsed: 9, outbox}],
  ['it sends none', true, {electionElapsed: 9}],
  ['the timer runs beyond the timeout', true, {electionElapsed: 10, outbox}],
  ['a transfer restarts the timer', false, {electionElapsed: 0, transferee: 'b'}],
  ['it does not', true, {transferee: 'b'}],
])('%s', (_name, isBroken, after) => {
  const {watch, raft, broken} = leader(['probe', 0, 1]);
  Object.assign(raft, after);
  watch.observe();
  expect(broken).toEqual(isBroken ? ['leader-timer'] : []);
});
