// A leader with nine entries takes responses of its follower b; each story says whether it breaks the rule.
import {expect, test} from 'vitest';
import {type FollowerResponse, ReplicationWatch} from './replication-rules.ts';

type Step = readonly [response: Partial<FollowerResponse>, sends?: 'entries' | 'entries to c' | 'snapshot'];

function isBrokenBy(steps: readonly Step[]): boolean {
  let isBroken = false;
  let isSending = false;
  const outbox: {type: string; to: string}[] = [];
  const raft = {lastIndex: 9, voters: ['a', 'b', 'c'], outbox, isSendingSnapshotTo: () => isSending};
  const watch = new ReplicationWatch('a', raft, () => (isBroken = true));
  for (const [response, sends] of steps) {
    watch.received({type: 'MsgAppResp', from: 'b', index: 0, reject: false, ...response});
    isSending = sends === 'snapshot';
    if (sends?.startsWith('entries')) outbox.push({type: 'MsgApp', to: sends === 'entries' ? 'b' : 'c'});
    watch.observe();
    if (isSending) watch.snapshotSent('b');
  }
  return isBroken;
}

const alive = {type: 'MsgHeartbeatResp'};
const rejects = (index: number) => ({index, reject: true});

test.each<[string, boolean, readonly Step[]]>([
  ['a follower that lags gets entries', false, [[{index: 8}], [alive, 'entries']]],
  ['it gets a snapshot', false, [[alive, 'snapshot']]],
  ['it gets nothing', true, [[{index: 8}], [alive]]],
  ['another follower gets them', true, [[alive, 'entries to c']]],
  ['entries of an earlier step are not enough', true, [[alive, 'entries'], [alive]]],
  ['a follower has all entries', false, [[{index: 9}], [{index: 3}], [alive]]],
  ['a member is no voter', false, [[{...alive, from: 'd'}]]],
  ['a rejection is ignored', true, [[rejects(8), 'entries'], [rejects(5)]]],
  ['a repeated rejection is ignored', false, [[rejects(8), 'entries'], [rejects(8)]]],
  ['a rejection arrives after an acknowledgement', false, [[{index: 7}], [rejects(5)]]],
  ['a rejection arrives after a snapshot', false, [[alive, 'snapshot'], [rejects(5)]]],
])('%s', (_name, isBroken, steps) => {
  expect(isBrokenBy(steps)).toBe(isBroken);
});

test.each<[string, isBroken: boolean, count: number, acknowledged: number, step: number]>([
  ['512 appends are on their way', false, 512, 0, 1],
  ['one more', true, 513, 0, 1],
  ['one more after an acknowledgement', false, 513, 1, 1],
  ['the same append is repeated', false, 513, 0, 0],
])('%s', (_name, isBroken, count, acknowledged, step) => {
  const checks: string[] = [];
  const raft = {lastIndex: 600, voters: ['a', 'b'], outbox: [], isSendingSnapshotTo: () => false};
  const watch = new ReplicationWatch('a', raft, ({check}) => checks.push(check));
  for (let sent = 0; sent < count; sent++) {
    if (sent === 100) watch.received({type: 'MsgAppResp', from: 'b', index: acknowledged, reject: false});
    watch.appendSent({to: 'b', index: sent * step, entries: {length: 1}});
  }
  expect(checks).toEqual(isBroken ? ['flow-control'] : []);
});
