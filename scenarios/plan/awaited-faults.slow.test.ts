// Faults that wait for a state of a member or for a step of the operator begin at that moment, and what failpoints do besides crashes.

import {expect, test} from 'vitest';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {idleFaults} from '../../cluster/control/faults/idle-faults.ts';
import type {AwaitedState} from '../../cluster/evidence/awaited-states.ts';
import {AWAITED_STATE_NAMES} from '../../cluster/evidence/awaited-states.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {passUntil} from '../testing/plans.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

const same = {who: 'same'} as const;

function run(faults: readonly unknown[], more: object = {}): RunRecord {
  const cluster = {release: '3.6.14', snapshotCount: 50, snapshotCatchUpEntries: 5};
  const traffic = {operationsPerSecond: 400, requestTimeoutUs: 500_000};
  const plan = {planVersion: 1, cluster, traffic, faults, safetyUs: 8 * SECOND_US, ...more};
  return runPlan(parsePlan(plan, 'p.json'), {seed: 1}).record;
}

/** A follower that was down for two seconds needs a snapshot. */
const lag = {kind: 'power-off', atUs: 2 * SECOND_US, durationUs: 2 * SECOND_US, target: {who: 'followers', count: 1}};
const grow = [{kind: 'wait-healthy'}, {kind: 'add', member: 'm4', release: '3.6.14', learner: true}];
const STEPS = {
  compacting: [{kind: 'wait-healthy'}, {kind: 'compact', physical: false}],
  stopping: [{kind: 'wait-healthy'}, {kind: 'restart', member: 'm1'}],
};

const isNote = (text: string) => (event: TimelineEvent) => event.kind === 'note' && event.text.startsWith(text);

/** What the timeline shows at the moment in which the state begins. */
const SEEN: Readonly<Partial<Record<AwaitedState, (event: TimelineEvent) => boolean>>> = {
  started: ({kind}) => kind === 'start',
  elected: (event) => event.kind === 'role' && event.role === 'leader',
  'snapshot-sent': isNote('sends a snapshot'),
};

/** Needs several candidates in one term. */
function runWithElections(fault: Fault): RunRecord {
  const all = {who: 'all'};
  const faults = [2, 5, 8].flatMap((second) => [
    {kind: 'power-off', atUs: second * SECOND_US, durationUs: 100_000, target: {who: 'followers', count: 2}},
    {kind: 'pause', atUs: second * SECOND_US + 90_000, durationUs: 2 * SECOND_US, target: {who: 'leader'}},
    {
      kind: 'bad-link',
      atUs: second * SECOND_US,
      durationUs: 2 * SECOND_US,
      target: all,
      latencyUs: 200_000,
      lossOneIn: 0,
    },
  ]);
  const cluster = {release: '3.6.14', memberCount: 5, tickMs: 50, flags: {'pre-vote': 'false'}};
  const plan = {
    planVersion: 1,
    cluster,
    traffic: {operationsPerSecond: 60},
    faults: [fault, ...faults],
    safetyUs: 14 * SECOND_US,
  };
  return passUntil(plan, ({timeline}) => idleFaults(timeline).length === 0);
}

// Only binaries stall.
test.each(AWAITED_STATE_NAMES.filter((state) => state !== 'stalled'))('a member is killed when: %s', (state) => {
  const kill: Fault = {kind: 'kill', atUs: 0, durationUs: SECOND_US, target: same, when: {state}};
  const {findings, timeline} =
    state === 'voted-late' ? runWithElections(kill) : run([lag, kill], {steps: STEPS[state] ?? grow});
  expect([findings, idleFaults(timeline)]).toEqual([[], []]);
  const killed = timeline.find((event) => event.kind === 'fault' && event.fault === 'kill');
  if (killed?.kind !== 'fault') throw new Error('no member was killed');
  const isSeen = SEEN[state];
  if (isSeen === undefined) return;
  const seen = timeline.filter((event) => isSeen(event) && event.atUs === killed.atUs);
  expect(seen.map((event) => 'member' in event && event.member)).toEqual(killed.members);
});

test('a snapshot that was received and not applied is applied after the restart', () => {
  const kill = {kind: 'kill', atUs: 0, durationUs: SECOND_US, target: same, when: {state: 'snapshot-received'}};
  const {timeline} = run([lag, kill]);
  const killed = timeline.find((event) => event.kind === 'fault' && event.fault === 'kill');
  const applied = timeline.find(isNote('installed a snapshot'));
  expect(applied?.atUs ?? 0).toBeGreaterThan(killed?.atUs ?? Number.POSITIVE_INFINITY);
});

test('a fault of a step begins while the operator executes it, and after the given time', () => {
  const steps = [{kind: 'wait-healthy'}, {kind: 'wait', us: 3 * SECOND_US}, {kind: 'restart', member: 'm2'}];
  const faults = [
    {kind: 'pause', atUs: 0, durationUs: 1, target: same, when: {step: 'restart'}},
    {kind: 'clog', atUs: 0, durationUs: 1, target: {who: 'leader'}, when: {step: 'wait', afterUs: SECOND_US}},
    {kind: 'clog', atUs: 0, durationUs: 1, target: {who: 'leader'}, when: {step: 'defragment', state: 'applied'}},
  ];
  const {timeline} = run(faults, {steps});
  const note = (text: string) => timeline.find(isNote(text))?.atUs ?? Number.NaN;
  const begun = timeline.filter((event) => event.kind === 'fault').map(({atUs}) => atUs);
  expect(begun).toEqual([note('wait 3000 ms') + SECOND_US, note('restart m2')]);
  expect(idleFaults(timeline)).toEqual(['fault without effect: clog waited for defragment, then applied']);
});

const failpoint = (fault: Partial<Extract<Fault, {kind: 'failpoint'}>>) => ({
  kind: 'failpoint',
  atUs: 0,
  durationUs: 6 * SECOND_US,
  target: same,
  afterHits: 1,
  when: {step: 'defragment'},
  ...fault,
});

test.each(['defragOpenFileError', 'defragdbFail'] as const)(
  'a defragmentation with an error at %s is repeated',
  (name) => {
    const steps = [{kind: 'wait-healthy'}, {kind: 'defragment', member: 'm1'}];
    const {findings, statistics, timeline} = run([failpoint({name, how: 'error', durationUs: SECOND_US})], {steps});
    expect([findings, idleFaults(timeline)]).toEqual([[], []]);
    expect(timeline.filter(({kind}) => kind === 'stop')).toEqual([]);
    expect(statistics.marks['backend: defragmentation']).toBeGreaterThan(1);
  },
);

test('a delay at a failpoint makes every write of the member wait', () => {
  const slow = {name: 'raftBeforeSave', how: 'delay', delayUs: 50_000, when: undefined, atUs: 2 * SECOND_US} as const;
  const {findings, operations} = run([failpoint({...slow, target: {who: 'all'}, durationUs: 3 * SECOND_US})]);
  expect(findings).toEqual([]);
  const tookUs = operations.flatMap(({callUs, returnUs = 0, request, outcome}) =>
    request.kind === 'put' && outcome.kind === 'ok' && callUs > 2.5 * SECOND_US && callUs < 4 * SECOND_US
      ? [returnUs - callUs]
      : [],
  );
  expect(tookUs.length).toBeGreaterThan(3);
  expect(Math.min(...tookUs)).toBeGreaterThanOrEqual(50_000);
});

test.each([
  [{when: {}}, 'faults.0.when: name a step or a state'],
  [{when: undefined}, 'faults.0.target: "same" is the member of the state or step in `when`'],
  [{name: 'walAfterSync', how: 'error'}, 'faults.0.how: etcd returns no error at walAfterSync; it does at defrag'],
  [{name: 'walAfterSync', how: 'delay'}, 'faults.0.delayUs: this setting is missing'],
  [{name: 'walAfterSync', how: 'kill', delayUs: 1}, 'faults.0.delayUs: only with "how": "delay"'],
])('%j is rejected', (fault, message) => {
  const act = () => run([failpoint({name: 'defragdbFail', how: 'error', ...(fault as object)})]);
  expect(act).toThrow(message);
});
