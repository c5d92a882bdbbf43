// Data of the v2 API leaves its cluster: etcdctl migrate copies it to the v3 store, and a cluster from a backup continues with it.
import {expect, test} from 'vitest';
import {checkHistory} from '../checkers/check-history.ts';
import {encodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {parsePlan} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {passUntil} from './testing/plans.ts';

const HEALTHY = {kind: 'wait-healthy'};
const RESUME = [HEALTHY, {kind: 'traffic', flow: 'resume'}];
const on = (kind: string, member: string, more = {}) => ({kind, member, ...more});
/** Clients of the v2 API write, and pause for these steps. */
const planWith = (release: string, memberCount: number, steps: readonly object[]) => ({
  cluster: {release, memberCount},
  traffic: {watcherCount: 0, leaseHolderCount: 0, workloads: {v2Users: 2}},
  steps: [HEALTHY, {kind: 'wait', us: 2_000_000}, {kind: 'traffic', flow: 'pause'}, HEALTHY, ...steps],
  safetyUs: 5_000_000,
});
const checked = (record: RunRecord) =>
  checkHistory(encodeRunRecord(record), {place: 'run.json'}).findings.map(({message}) => message);

test('after migrate, the v3 store has the keys of the v2 API; a store that lacks one is reported', () => {
  const plan = planWith('2.3.8', 1, [
    on('kill', 'm1'),
    on('replace-binary', 'm1', {release: '3.0.17'}),
    on('start', 'm1'),
    HEALTHY,
    on('stop', 'm1'),
    {kind: 'migrate', members: ['m1']},
    on('start', 'm1'),
    ...RESUME,
  ]);
  const record = passUntil(plan, (run) => run.initial?.kvs.some(({key}) => key.startsWith('/sim/')) ?? false);
  const {initial} = record;
  expect(checked(record)).toEqual([]);
  const kvs = initial?.kvs.filter(({key}) => !key.startsWith('/sim/')) ?? [];
  expect(checked({...record, initial: {revision: initial?.revision ?? 0, kvs}})).toContainEqual(
    expect.stringContaining('after etcdctl migrate, the v3 store lacks it'),
  );
});

test.each(['2.0.13', '2.3.8'])('%s: a cluster from a backup has the data, and grows again', (release) => {
  const plan = planWith(release, 3, [
    // 2.0 reads no log that is in use.
    ...(release === '2.0.13' ? [on('stop', 'm1')] : []),
    on('backup-save', 'm1'),
    on('backup-restore', 'm4', {release}),
    ...RESUME,
    ...['m5', 'm6'].flatMap((member) => [on('add', member, {release, learner: false}), on('start', member), HEALTHY]),
  ]);
  passUntil(plan, ({timeline}) => timeline.some((event) => event.kind === 'start' && event.member === 'm6'));
});

test('a backup of a running member of 2.0 and a migration of a running cluster are rejected', () => {
  const plan = (release: string, steps: readonly object[]) =>
    parsePlan(
      {
        planVersion: 1,
        cluster: {release, memberCount: 1},
        traffic: {watcherCount: 0, leaseHolderCount: 0, workloads: {v2Users: 1}},
        steps: [{kind: 'wait-healthy'}, ...steps],
      },
      'plan.json',
    );
  const {findings} = runPlan(plan('2.0.13', [{kind: 'backup-save', member: 'm1'}]), {seed: 1}).record;
  expect(findings[0]?.message).toContain('etcdctl 2.0.13 does not read a log in use');
  expect(() => plan('3.0.17', [{kind: 'migrate', members: ['m1']}])).toThrow(
    'migrate: m1 runs; stop all members first',
  );
  expect(() => plan('2.3.8', [{kind: 'backup-restore', member: 'm2', release: '2.3.8'}])).toThrow(
    'no earlier step saves a backup; add backup-save',
  );
});
