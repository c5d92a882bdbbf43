// What the page of a run shows of an operator's work: steps, releases, member lists, unusual moments, and the time around a failure.

import {expect, test} from 'vitest';
import {noteOfInput} from '../../history/case-steps.ts';
import {noteOf} from '../../history/notes.ts';
import {recordOf} from '../testing/sample-record.ts';
import {EXIT_US, upgradeRecord, upgradeSteps} from '../testing/upgrade-record.ts';
import {topLayout} from './layout.ts';
import {messageMark} from './marks/messages.ts';
import {pageDataOf} from './page-data.ts';
import {packSteps, unpackSteps} from './page-steps.ts';
import {runView} from './view-model.ts';

const {head} = runView(upgradeRecord());

test('steps of the operator are those of the plan, in order, and no notes of members', () => {
  expect(head.steps.map(({text, fromUs, toUs}) => [text, fromUs, toUs])).toEqual([
    ['remove m1', 2_000_000, 3_000_000],
    ['add m4 (3.5.19, learner)', 3_000_000, 4_000_000],
    ['start m4', 4_000_000, 5_000_000],
    ['wait 1000 ms', 5_000_000, 8_000_000],
    ['replace-binary m3 by 3.6.14', 8_000_000, 8_990_000],
    ['start m3', 8_990_000, EXIT_US],
  ]);
  expect(head.steps.filter(({isWait}) => isWait)).toHaveLength(1);
  const notes = head.members.flatMap(({events}) => events.filter(({kind}) => kind === 'note').map(({text}) => text));
  expect(notes).toEqual(['start of a compaction: a note that is no step', 'installed a snapshot at index 7']);
});

test('steps of a case come from its inputs; starts of the initial members are none', () => {
  const journal = [
    {atUs: 0, input: {do: 'start', member: 'm1', spec: {release: '3.5.19'}}},
    {atUs: 10, input: {do: 'call', method: '/etcdserverpb.KV/Put'}},
    {atUs: 15, input: {do: 'call', method: '/etcdserverpb.Maintenance/Defragment'}},
    {atUs: 20, input: {do: 'signal', member: 'm1', signal: 'SIGKILL'}},
    {atUs: 30, input: {do: 'start', member: 'm1', spec: {release: '3.6.14'}}},
    {atUs: 40, input: {do: 'change-member', change: {kind: 'remove', peerUrl: 'http://m2:2380'}}},
    {atUs: 44, input: {do: 'move-leader', to: 'm3'}},
    {atUs: 46, input: {do: 'downgrade', request: {action: 'enable', to: '3.5'}}},
    {atUs: 50, input: {do: 'wait-healthy'}},
  ];
  const timeline = journal.flatMap(({atUs, input}) => noteOfInput(atUs, input) ?? []);
  const {steps} = runView(recordOf({timeline})).head;
  expect(steps.map(({text}) => text)).toEqual([
    'Defragment',
    'kill m1',
    'start m1 (3.6.14)',
    'remove m2',
    'move-leader to m3',
    'downgrade enable 3.5',
    'wait-healthy',
  ]);
});

test('a member is down only while it is in the cluster; its releases are spans', () => {
  const [m1, , m3, m4] = head.members;
  expect(m1?.spans.filter(({role}) => role === 'down')).toEqual([]); // removed before it stopped
  expect(m4?.spans[0]).toMatchObject({role: 'down', fromUs: 3_500_000, toUs: 4_000_000}); // added, not started
  expect(m3?.releases).toEqual([
    {release: '3.5.19', fromUs: 0, toUs: 8_990_000},
    {release: '3.6.14', fromUs: 8_990_000, toUs: EXIT_US},
  ]);
  expect(m3?.states.map(({appliedIndex, list}) => [appliedIndex, head.memberLists[list ?? -1]])).toEqual([
    [5, ['m1 voter', 'm2 voter', 'm3 voter']],
    [9, ['m2 voter', 'm3 voter', 'm4 learner']],
  ]);
});

test('unusual moments: no first start, no first leader, no initial member', () => {
  expect(head.moments.map(({kind, atUs}) => [kind, atUs])).toEqual([
    ['member list change', 2_050_000],
    ['interrupted watch', 2_100_000],
    ['member list change', 3_500_000],
    ['snapshot installed', 4_100_000],
    ['restart', 8_990_000],
    ['unexpected exit', EXIT_US],
  ]);
});

test('a fault that did nothing is no moment; rejections for one reason are one', () => {
  const rejected = (id: number, atUs: number) => ({
    id,
    client: 0,
    request: {kind: 'put', key: 'k', value: 'v'} as const,
    callUs: atUs - 10,
    returnUs: atUs,
    outcome: {kind: 'error', error: 'etcdserver: no leader', effect: 'none'} as const,
  });
  const fault = {kind: 'fault', fault: 'failpoint', members: ['m1'], detail: ''} as const;
  const {moments} = runView(
    recordOf({
      operations: [rejected(0, 100), rejected(1, 500_000), rejected(2, 1_900_000)],
      timeline: [
        {...fault, atUs: 10, untilUs: 20},
        noteOf(20, 'm1', {kind: 'idle-fault', reason: 'failpoint raftBeforeSave was not reached'}),
        {...fault, atUs: 30, untilUs: 40},
      ],
    }),
  ).head;
  expect(moments.map(({atUs, text}) => [atUs, text])).toEqual([
    [30, 'failpoint of m1'],
    [100, '2 requests are rejected: etcdserver: no leader'],
    [1_900_000, 'a request is rejected: etcdserver: no leader'],
  ]);
});

test('a failure without operations is shown with what happened before it, and with the member that it names', () => {
  const [finding] = head.findings;
  expect(finding?.member).toBe(2);
  expect(finding?.focus.fromUs).toBeLessThan(8_000_000);
  expect(finding?.focus.toUs).toBeGreaterThan(EXIT_US);
});

test('messages and logs come back as they were packed, and are drawn as arrows', () => {
  const packed = packSteps(upgradeSteps, ['m1', 'm2', 'm3', 'm4']);
  if (packed === undefined) throw new Error('there are messages');
  const {messages, states} = unpackSteps(packed);
  expect([messages.from, messages.to, messages.receivedUs].map((column) => Array.from(column))).toEqual([
    [1, 2],
    [2, 1],
    [7_001_000, -1],
  ]);
  expect(messages.textOf(1)).toBe('10 stored');
  expect(states).toEqual([{member: 2, atUs: 7_001_000, commitIndex: 9, appliedIndex: 8, lastIndex: 10}]);
  const data = pageDataOf(upgradeRecord(), undefined, upgradeSteps);
  expect(data.head.messages).toEqual({fromUs: 7_000_000, toUs: 7_002_000, count: 2});
  const scales = {x: (us: number) => (us - 6_999_000) / 10, fromUs: 6_999_000, toUs: 7_009_000, width: 1_000};
  const arrows = messageMark(messages, ['m1', 'm2', 'm3', 'm4'], scales, topLayout(data.head));
  expect(arrows.children.map(({title}) => title)).toEqual([
    'm2 to m3: entry 10, 7.000000 s',
    'm3 to m2: 10 stored, 7.002000 s, did not arrive',
  ]);
  expect(packSteps({messages: [], states: []}, ['m1'])).toBeUndefined();
});
