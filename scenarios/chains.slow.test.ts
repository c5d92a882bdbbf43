// The chain scenarios complete their chains in every run, and the steps that they are made of do what they say.

import {expect, test} from 'vitest';
import {notesAbout} from '../history/notes.ts';
import {NEWEST_35} from '../server-core/release/testing/newest.ts';
import {parsePlan, releasesOf} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {planOf, runScenario} from './run-scenario.ts';

const on = (release: string, seed = 1) => ({seed, overrides: [{path: 'cluster.release', value: release}]});

test('each member gets a snapshot from the one that got the last, and alarms and users change in between', () => {
  const {findings, timeline, alarmChanges = [], authEntries = []} = runScenario('chain-snapshots', on('3.6.14'));
  expect(findings).toEqual([]);
  const received = notesAbout(timeline, 'snapshot-installed');
  const senders = received.map(({atUs}) => {
    const elected = timeline.findLast((event) => event.kind === 'role' && event.role === 'leader' && event.atUs < atUs);
    return elected?.kind === 'role' ? elected.member : '';
  });
  expect(new Set(received.map(({member}) => member)).size).toBe(3);
  expect(senders.slice(1)).toEqual(received.slice(0, -1).map(({member}) => member));
  const snapshotsBefore = ({atUs}: {atUs: number}) => received.filter((one) => one.atUs < atUs).length;
  expect(alarmChanges.map((change) => [change.isRaised, snapshotsBefore(change)])).toEqual([
    [true, 1],
    [false, 2],
  ]);
  expect(new Set(authEntries.map(snapshotsBefore)).size).toBeGreaterThan(3);
});

test('a full stream meets a compaction, and a request for a TTL meets a former leader', () => {
  const {findings, statistics} = runScenario('chain-races', on('3.6.14'));
  expect(findings).toEqual([]);
  expect(statistics.marks['watch: stream full, compaction not reported yet']).toBeGreaterThan(100);
  expect(statistics.marks['lease: TTL requested for a lease without expiry']).toBeGreaterThan(5);
});

test('read-history reads and watches at its member, from the compaction on', () => {
  const wait = {kind: 'wait', us: 2_000_000};
  const steps = [wait, {kind: 'compact', physical: true}, wait, {kind: 'read-history', member: 'm2'}];
  const traffic = {clientCount: 1, operationsPerSecond: 20};
  const plan = parsePlan({planVersion: 1, cluster: {release: '3.6.14'}, traffic, steps, safetyUs: 1}, 'plan');
  const {findings, operations, watches = [], compactions = []} = runPlan(plan, {seed: 1}).record;
  expect(findings).toEqual([]);
  const oldest = compactions[0]?.revision ?? 0;
  const answers = operations.flatMap(({client, request, outcome}) =>
    client === 1 && request.kind === 'range'
      ? [[request.revision, outcome.kind === 'ok' && outcome.response.member]]
      : [],
  );
  expect(answers.slice(1, 3)).toEqual([
    [oldest - 1, false],
    [oldest, 'm2'],
  ]);
  expect(watches.map(({endpoint, request, entries}) => [endpoint, request.startRevision, entries[1]?.kind])).toEqual([
    ['m2', 1, 'compacted'],
    ['m2', oldest, 'events'],
  ]);
});

test('up to 3.5, where an alarm ends the check of permissions, a run has users or an alarm', () => {
  const kinds = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
    const {traffic, steps} = planOf('chain-snapshots', on('3.5.33', seed));
    return `${traffic.workloads.users !== undefined} ${steps.some(({kind}) => kind === 'raise-alarm')}`;
  });
  expect(new Set(kinds)).toEqual(new Set(['true false', 'false true']));
});

test.each(['chain-upgrade', 'chain-downgrade', 'rolling-upgrade', 'rolling-downgrade', 'mixed-forever'])(
  '%s with --release has that release and the newest of the minor before',
  (name) => {
    const {overrides} = on('3.6.5');
    const plan = planOf(name, {seed: 1, overrides: [...overrides, {path: 'history', value: 'fresh'}]});
    expect(plan.cluster.release).toBe(name.includes('downgrade') ? '3.6.5' : NEWEST_35);
    expect(releasesOf(plan).toSorted()).toEqual([NEWEST_35, '3.6.5']);
  },
);
