// A damaged value in one database: etcd finds it if a check is enabled, and the checks of a run find it in any case.
import {expect, test} from 'vitest';
import {runPlan} from './plan/run-plan.ts';
import {planOf} from './run-scenario.ts';
import {runStored} from './testing/plans.ts';

const drawn = (seed: number) => planOf('damaged-database', {seed, overrides: []});

test('each way to find the damage is drawn, and works', () => {
  const reached = new Set<string>();
  for (let seed = 1; seed <= 8; seed++) {
    const {record} = runPlan(drawn(seed), {seed});
    expect(record.findings, `seed ${seed}`).toEqual([]);
    for (const mark of Object.keys(record.statistics.marks))
      if (mark.startsWith('corruption: found')) reached.add(mark);
    if (record.timeline.some((event) => event.kind === 'stop' && event.message?.includes('data inconsistency')))
      reached.add('at its start');
  }
  expect([...reached].sort()).toEqual([
    'at its start',
    'corruption: found by a compaction',
    'corruption: found by a periodic check',
  ]);
});

test('without a check of etcd, the alarm is missing, and the data of the members differs', () => {
  const steps = [
    {kind: 'wait-healthy'},
    {kind: 'traffic', flow: 'pause'},
    {kind: 'damage-value', member: 'follower'},
    {kind: 'start', member: 'same'},
    {kind: 'wait-corrupt-alarm'},
  ];
  const {findings} = runStored({cluster: {release: '3.6.14'}, steps}, {seed: 1});
  const found = findings.map(({check, message}) => `${check}: ${message}`);
  expect(found).toContainEqual(expect.stringContaining('no member has raised the CORRUPT alarm'));
  expect(found).toContainEqual(expect.stringMatching(/^hash-equality: /));
});
