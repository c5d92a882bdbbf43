import {expect, test} from 'vitest';
import {isReadOnly} from '../../history/operation.ts';
import {NO_EXEMPTIONS_OVERRIDE, type PlanOverride} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runScenario} from '../run-scenario.ts';

const run = (scenario: string, settings: Readonly<Record<string, unknown>>, ...more: PlanOverride[]) => {
  const overrides = [...Object.entries(settings).map(([path, value]) => ({path, value})), ...more];
  return runScenario(scenario, {seed: 1, overrides});
};

const readsPastInWrites = ({operations}: RunRecord): boolean =>
  operations.some(
    ({request}) =>
      request.kind === 'txn' &&
      !isReadOnly(request) &&
      request.success.some((step) => step.kind === 'range' && (step.revision ?? 0) > 0),
  );

test('without exemptions, clients send what shows a known bug', () => {
  const settings = {'cluster.release': '3.6.0', 'cluster.memberCount': 3, 'traffic.workloads': {kvOptionUsers: 3}};
  const usual = run('healthy', settings);
  expect([usual.verdict, usual.leftOut?.map(({name}) => name)]).toEqual([
    'ok',
    expect.arrayContaining(['past-reads-in-txns']),
  ]);
  const strict = run('healthy', settings, NO_EXEMPTIONS_OVERRIDE);
  expect([usual, strict].map(readsPastInWrites)).toEqual([false, true]);
  expect(strict.plan['exemptions']).toBe(false);
});

test('without exemptions, an audit expects a release without its bugs', () => {
  const settings = {'cluster.release': '3.5.16', 'cluster.memberCount': 1};
  expect(run('audit-users', settings).verdict).toBe('ok');
  expect(run('audit-users', settings, NO_EXEMPTIONS_OVERRIDE).findings[0]?.check).toMatch(/^audit|permission/);
});
