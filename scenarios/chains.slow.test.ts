// The chain scenarios complete their chains in every run, and the steps that they are made of do what they say.

import {expect, test} from 'vitest';
import {apiCallsOf} from '../cluster/clients/requests/request-schema.ts';
import {notesAbout} from '../history/notes.ts';
import {minorOf} from '../server-core/release/release.ts';
import {NEWEST_35} from '../server-core/release/testing/newest.ts';
import {parsePlan, releasesOf} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {planOf, runScenario} from './run-scenario.ts';

const on = (release: string, seed = 1) => ({seed, overrides: [{path: 'cluster.release', value: release}]});

test('a member that has got a snapshot becomes the leader, and sends one itself', () => {
  const {findings, timeline, alarmChanges = []} = runScenario('chain-snapshots', on('3.6.14'));
  expect(findings).toEqual([]);
  const received = notesAbout(timeline, 'snapshot-installed');
  const passedOn = received.filter(({atUs}) => {
    const elected = timeline.findLast((event) => event.kind === 'role' && event.role === 'leader' && event.atUs < atUs);
    return received.some((one) => one.atUs < atUs && one.member === elected?.member);
  });
  expect(received.length).toBeGreaterThanOrEqual(4);
  expect(passedOn.length).toBeGreaterThanOrEqual(2);
  expect(alarmChanges.slice(0, 2).map(({isRaised}) => isRaised)).toEqual([true, false]);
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
  const kinds = Array.from({length: 20}, (_, seed) => {
    const {requests, steps} = planOf('chain-snapshots', on('3.5.33', seed));
    const hasUsers = apiCallsOf(requests).some(({rpc}) => rpc === 'Auth/AuthEnable');
    return `${hasUsers} ${steps.some(({kind}) => kind === 'raise-alarm')}`;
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

test.each([
  ['chain-upgrade', ['3.4 3.5', '3.5 3.6', '3.6 3.7']],
  ['chain-downgrade', ['3.6 3.5', '3.7 3.6']],
])('without a release, the seeds of %s go through each pair of minors', (name, hops) => {
  const overrides = [{path: 'history', value: 'fresh'}];
  const drawn = [1, 2, 3].map((seed) => releasesOf(planOf(name, {seed, overrides})).map(minorOf));
  expect(new Set(drawn.map((minors) => minors.join(' ')))).toEqual(new Set(hops));
});

test.each([
  ['chain-drawn', 'restored', 'snapshot-restore'],
  ['chain-upgrade', 'promoted-learner', 'promote'],
  ['chain-shapes', 'came-from:3.5.33', 'replace-binary'],
])('%s begins with the history %s', (name, history, kind) => {
  const plan = planOf(name, {seed: 1, overrides: [...on('3.6.14').overrides, {path: 'history', value: history}]});
  const firstRequests = plan.steps.findIndex(({label}) => label !== undefined);
  expect(plan.history).toBe(history);
  expect(plan.steps.slice(0, firstRequests).map((step) => step.kind)).toContain(kind);
  const {findings, statistics} = runPlan(plan, {seed: 1}).record;
  expect(findings).toEqual([]);
  expect(statistics.operationOkCount).toBeGreaterThan(20);
});

test('an unknown history is refused, and so is any for a preset whose runs may have no operator', () => {
  const withHistory = (name: string, value: string) => () =>
    planOf(name, {seed: 1, overrides: [{path: 'history', value}]});
  expect(withHistory('chain-drawn', 'old')).toThrow('there is no such history');
  expect(withHistory('search', 'restored')).toThrow('search has no path of releases');
});
