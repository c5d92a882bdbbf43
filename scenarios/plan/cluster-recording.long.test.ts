// What is written down about a cluster's life is enough for the checks of checkers/cluster, and true.

import {describe, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {decodeRunRecord, encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {planOf, runScenario} from '../run-scenario.ts';
import {passUntil, runStored, runUntil} from '../testing/plans.ts';
import {runPlan} from './run-plan.ts';

const HEALTHY = {kind: 'wait-healthy'};
const FOUNDERS = ['m1', 'm2', 'm3'];

/** Three members of the first release go through `before`; those that are left are then upgraded to each other release. */
function upgrade(path: string, before: readonly object[] = [], members = FOUNDERS) {
  const [first, ...later] = path.split(',');
  const swaps = later.flatMap((release) =>
    members.flatMap((member) => [
      {kind: 'stop', member},
      {kind: 'replace-binary', member, release},
      {kind: 'start', member},
      HEALTHY,
    ]),
  );
  return {
    cluster: {release: first, memberCount: 3},
    traffic: {clientCount: 2, operationsPerSecond: 20},
    steps: [HEALTHY, ...before, {kind: 'wait', us: 2_000_000}, ...swaps],
    safetyUs: 5_000_000,
  };
}

/** m4 and m5 join as learners, are promoted, and replace m1 and m2. */
function afterPromotions(path: string) {
  const [release] = path.split(',');
  const replace = (old: string, member: string) => [
    {kind: 'add', member, release, learner: true},
    {kind: 'start', member},
    HEALTHY,
    {kind: 'promote', member},
    HEALTHY,
    {kind: 'move-leader', to: member},
    {kind: 'remove', member: old},
    HEALTHY,
  ];
  return upgrade(path, [...replace('m1', 'm4'), ...replace('m2', 'm5')], ['m5', 'm4', 'm3']);
}

function afterReplacement(path: string) {
  const [release] = path.split(',');
  return upgrade(path, [{kind: 'replace-member', member: 'm1', by: 'm4', release}, HEALTHY], ['m2', 'm4', 'm3']);
}

const lifeOf = (scenario: string, seed: number, path?: string, history = 'fresh') => {
  const overrides = [...(path === undefined ? [] : [{path: 'path', value: path}]), {path: 'history', value: history}];
  return runScenario(scenario, {seed, overrides});
};

test('an upgrade: who is there, who runs what, how the version rises, and what each member holds', () => {
  const record = runStored(upgrade('3.4.45,3.5.33,3.6.14'), {seed: 1});
  expect(record.findings).toEqual([]);
  const {events = [], snapshots = []} = record.cluster ?? {};
  const memberCount = record.members.length;
  expect(events.filter(({kind}) => kind === 'added')).toHaveLength(memberCount);
  expect(events.flatMap((event) => (event.kind === 'cluster-version' ? [event.version] : []))).toEqual([
    '3.4.0',
    '3.5.0',
    '3.6.0',
  ]);
  const releases = new Set(events.flatMap((event) => (event.kind === 'up' ? [event.release] : [])));
  expect([...releases]).toEqual(['3.4.45', '3.5.33', '3.6.14']);
  const last = snapshots.slice(-memberCount);
  expect(last).toHaveLength(memberCount);
  for (const snapshot of last) {
    expect(snapshot).toMatchObject({release: '3.6.14', clusterVersion: '3.6.0', isCaughtUp: true});
    expect(snapshot.members?.members.filter(({name}) => name !== '')).toHaveLength(memberCount);
    expect(snapshot.membersReadFrom).toBe('backend');
    expect([snapshot.v2Members, snapshot.backendMembers]).toEqual([snapshot.members, snapshot.members]);
    expect(snapshot.raft?.voters).toHaveLength(memberCount);
    expect(snapshot.storage?.storageVersion).toBe('3.6.0');
    expect(snapshot.hash?.hash).toBe(last[0]?.hash?.hash);
  }
  expect(decodeRunRecord(encodeRunRecord(record), 'again').cluster).toEqual(record.cluster);
});

test('a downgrade job is started by a request and ended by the leader', () => {
  const {findings, cluster} = lifeOf('rolling-downgrade', 5, '3.6.14,3.5.33');
  expect(findings).toEqual([]);
  const jobs = cluster?.events.filter(({kind}) => kind === 'downgrade');
  expect(jobs).toMatchObject([
    {enabled: true, target: '3.5.0', by: 'request'},
    {enabled: false, target: '3.5.0', by: 'leader'},
  ]);
});

test('a restored cluster lists its members again and inherits its version', () => {
  const {findings, cluster} = lifeOf('rolling-upgrade', 2, '3.5.33,3.6.14', 'restored');
  expect(findings).toEqual([]);
  const at = cluster?.events.findIndex(({kind}) => kind === 'recovered') ?? -1;
  expect(at).toBeGreaterThan(0);
  expect(new Set(cluster?.snapshots.map(({epoch}) => epoch))).toEqual(new Set([0, 1]));
});

const notesOf = ({timeline}: RunRecord): string =>
  timeline.flatMap((event) => (event.kind === 'note' ? [event.text] : [])).join('\n');

describe('outdated copies of the member list', () => {
  test('before the first leader no member has published its name: no finding about members', () => {
    // The run ends before the first election, so this plan cannot be read from a file.
    const {cluster, ...plan} = planOf('healthy', {seed: 1});
    const early = {...plan, cluster: {...cluster, tickMs: 4_000}, safetyUs: 1_000_000, livenessUs: 20_000_000};
    const {findings} = runPlan(early, {seed: 1}).record;
    expect(findings.map(({check}) => check)).toEqual(['liveness']);
  });

  test('3.5 does not read the backend: a note', () => {
    passUntil(upgrade('3.5.19,3.5.30'), (record) =>
      / in its backend that is outdated: .*; no release on this path reads it$/m.test(notesOf(record)),
    );
  });

  test.each([
    ['promoted-learner', afterPromotions],
    ['replaced-member', afterReplacement],
  ])('%s: 3.5.33 writes the backend again before 3.6 reads it', (_history, planFor) => {
    passUntil(planFor('3.5.9,3.5.33,3.6.14'), (record) => notesOf(record).includes('3.6.14 will read it'));
  });

  test.each(['3.5.15,3.6.4', '3.5.19,3.6.14'])('%s: without that, 3.6 takes voters for learners', (path) => {
    const {findings} = runUntil(afterPromotions(path), ({verdict}) => verdict === 'violation');
    expect(findings[0]?.message).toMatch(/learner/);
  });

  test.runIf(isFullSweep)(
    'new 3.5.37 members inherit the copy, and 3.6 misses a name in it; a restart before the upgrade helps',
    () => {
      const {findings} = lifeOf('replace-then-upgrade', 1);
      expect(findings).toMatchObject([
        {
          check: 'cluster-life',
          because: 'attributes-missing',
          message: expect.stringMatching(/not enough started members; m7 \(3\.6\.18\) lists m4 without a name/),
        },
      ]);
      expect(lifeOf('replace-restart-upgrade', 1).findings).toEqual([]);
      expect(lifeOf('replace-then-upgrade', 1, '3.5.30,3.5.33,3.6.14').findings).toEqual([]);
    },
  );
});
