// What a failed run has got by chance becomes a part of its plan.
import {expect, test} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {SUBJECTS, withPlainPuts} from './subjects.ts';
import {fromTime} from './without-beginning.ts';
import {tiesOf, withNextCrash, withoutIdleFaults, withSameLoss} from './without-chance.ts';
import {withoutSteps, withTimesOfSteps} from './without-steps.ts';

const target = {who: 'named', names: ['m2']};
const CUT = {kind: 'power-off', atUs: 3_010_000, durationUs: 500_000, target};
const timeline = [
  {kind: 'fault', fault: 'power-off', members: ['m2'], atUs: CUT.atUs, untilUs: 3_510_000},
  {kind: 'stop', member: 'm2', atUs: CUT.atUs, how: 'power-off'},
];
const received = (member, atUs) => ({member, atUs, state: 'snapshot-received'});
const sync = (atUs, ...callers) => ({
  member: 'm2',
  atUs,
  name: 'disk.beforeSync',
  stack: callers.map((name) => ({name, file: 'go.etcd.io/etcd/server/v3/a.go', line: 1})),
});
const call = (rpc, request, more) => ({op: 'call', rpc, request, ...more});
const planWith = (calls) =>
  parsePlan(
    {planVersion: 1, cluster: {memberCount: 3, release: '3.7.5'}, requests: [{atUs: 1, target, calls}]},
    'test',
  );

test.each([
  ['soon after its own snapshot', received('m2', 3_000_000), [{state: 'snapshot-received', afterUs: 10_000}]],
  ['long after it', received('m2', 2_000_000), []],
  ['before it', received('m2', 3_020_000), []],
  ['after the snapshot of another member', received('m3', 3_000_000), []],
])('the ties of a power cut %s', (_, state, ties) => {
  expect(tiesOf(CUT, {timeline}, {states: [state], calls: []}).map(({when}) => when)).toEqual(ties);
});

test('a crash is tied to its last sync, by the caller that syncs least often', () => {
  const calls = [sync(3_001_000, 'wal.sync', 'wal.Write'), sync(3_002_000, 'wal.sync', 'storage.SaveSnap.func1')];
  expect(tiesOf(CUT, {timeline}, {states: [], calls})).toMatchObject([
    {
      kind: 'function',
      name: 'disk.beforeSync',
      within: 'storage.SaveSnap',
      afterHits: 1,
      how: 'power-off',
      delayUs: 8_000,
    },
  ]);
});

test('power cuts lose what the last one before the failure has lost', () => {
  const loss = (atUs, path) => ({kind: 'note', atUs, about: {kind: 'lost-changes', lost: [{path, change: 'write'}]}});
  const run = {timeline: [loss(1, 'member/wal/0.wal'), loss(2, 'member/snap/9.snap.db'), loss(4, 'member/snap/db')]};
  run.timeline.push({kind: 'stop', how: 'power-off'});
  expect(withSameLoss(run, 3)[0](planWith([call('KV/Range', {key: 'a'})])).world.powerCutLoses).toEqual(['snap.db']);
});

test('without users, requests lose their callers, and a backlog of changes of users becomes puts', () => {
  const plan = planWith([
    call('Auth/AuthEnable', {}),
    call('Auth/RoleAdd', {name: 'r'}, {times: 9}),
    call('KV/Range', {key: 'a'}),
  ]);
  plan.requests[0].calls[2].as = 'root';
  expect(SUBJECTS.Auth(plan).requests[0].calls).toEqual([
    call('KV/Put', {key: 'p', value: 'v'}, {times: 9}),
    call('KV/Range', {key: 'a'}),
  ]);
});

test('writes become one line of puts, and a compaction stays', () => {
  const compact = call('KV/Compact', {revision: 2});
  const plan = planWith([call('Lease/LeaseGrant', {TTL: 9}), call('KV/DeleteRange', {key: 'a'}, {times: 3}), compact]);
  expect(withPlainPuts(plan).requests[0].calls).toEqual([call('KV/Put', {key: 'p', value: 'v'}, {times: 4}), compact]);
});

test('a crash at any function is tied to its last sync too', () => {
  const fault = {...CUT, kind: 'function', name: '*', how: 'power-off'};
  const run = {timeline: [{...timeline[0], fault: 'function'}, timeline[1]]};
  const moments = {states: [], calls: [sync(3_009_000, 'wal.sync')]};
  expect(tiesOf(fault, run, moments)).toMatchObject([{name: 'disk.beforeSync', within: 'wal.sync', how: 'power-off'}]);
});

test('the crash that loses a write belongs to the failure, although the finding has the time of that write', () => {
  expect([3_000_000, 2_000_000].map((us) => withNextCrash({timeline}, us))).toEqual([CUT.atUs, 2_000_000]);
});

test('without steps, each fault has the time and the member that it had in the run', () => {
  const waiting = (when) => ({...CUT, atUs: 0, when, target: {who: 'same'}});
  const faults = [
    {label: 'a', afterUs: 5},
    {label: 'a', state: 'snapshot-received', afterUs: 7},
    {label: 'b'},
    {label: 'never'},
  ].map(waiting);
  const moments = {
    steps: [
      {label: 'a', atUs: 100, member: 'm1'},
      {label: 'b', atUs: 300, member: 'm4'},
    ],
    states: [received('m2', 50), received('m3', 200)],
  };
  const plan = withoutSteps(moments)(withTimesOfSteps(moments)({...planWith([call('KV/Range', {})]), faults}));
  expect(plan.faults.map(({atUs, when, target: {names}}) => [atUs, when, ...names])).toEqual([
    [105, undefined, 'm1'],
    [207, undefined, 'm3'],
  ]);
});

test('without its beginning, a plan keeps its set-up and its leader, and loses a fault that has waited and ended', () => {
  const ended = {...CUT, kind: 'kill', atUs: 1_000_000, when: {state: 'started'}};
  const plan = {...planWith([call('KV/Range', {})]), faults: [ended, CUT]};
  const earlier = [
    {kind: 'fault', fault: 'kill', atUs: 1_200_000, awaited: {state: 'started', atUs: 1_200_000}},
    {kind: 'role', role: 'leader', member: 'm3', atUs: 2_000_000},
  ];
  const {faults, requests} = fromTime({plan, record: {timeline: [...earlier, ...timeline]}}, CUT.atUs)(plan);
  expect(faults).toEqual([{...CUT, atUs: 210_000}]);
  expect(requests.map(({calls: [{rpc}]}) => rpc)).toEqual(['Maintenance/MoveLeader', 'KV/Range']);
});

test('a fault of a proxy has acted, although it has waited for its moment and names no member', () => {
  const faults = [
    {kind: 'pause-client', atUs: 100, at: 'watch', target},
    {kind: 'cut-connections', atUs: 100, at: 'write', target},
  ];
  const paused = {kind: 'fault', fault: 'pause-client', members: [], atUs: 150, untilUs: 900};
  expect(withoutIdleFaults({timeline: [paused]}, 500)({faults}).faults).toEqual(faults.slice(0, 1));
});
