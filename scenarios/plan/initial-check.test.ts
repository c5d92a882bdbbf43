// With the initial corruption check, members that start together wait for each other. That is slow, but no violation.
import {expect, test} from 'vitest';
import {planOf, runScenario} from '../run-scenario.ts';
import {initialCheckUsMax} from './initial-check.ts';

const CHECK = {'experimental-initial-corrupt-check': 'true'};

const overridesOf = (memberCount: number, flags: object) => [
  {path: 'cluster.release', value: '3.5.16'},
  {path: 'cluster.memberCount', value: memberCount},
  {path: 'cluster.tickMs', value: 100},
  {path: 'cluster.snapshotCount', value: 20},
  {path: 'cluster.flags', value: flags},
  {path: 'traffic.workloads', value: {}},
  {path: 'traffic.clientCount', value: 1},
];

// Real 3.4.23 and 3.5.16 were healthy after 14.4 to 14.7 s with three members, and after 28.7 to 28.9 s with five.
test.each([
  [3, CHECK, 14_000_000],
  [5, CHECK, 28_000_000],
  [5, {}, 0],
])('%i members with %o may need %i us', (memberCount, flags, us) => {
  expect(initialCheckUsMax(planOf('healthy', {seed: 1, overrides: overridesOf(memberCount, flags)}))).toBe(us);
});

test('seven members that restart together need longer than livenessUs', () => {
  const faults = [{kind: 'kill', atUs: 4_000_000, durationUs: 500_000, target: {who: 'all'}}];
  const overrides = [...overridesOf(7, CHECK), {path: 'faults', value: faults}, {path: 'safetyUs', value: 5_000_000}];
  const {findings, statistics} = runScenario('healthy', {seed: 1, overrides});
  expect(findings).toEqual([]);
  expect(statistics.availability?.leaderlessUs).toBeGreaterThan(35_000_000);
});

test('the operator waits for five members that start from a snapshot', () => {
  const {findings, statistics} = runScenario('disaster-recovery', {seed: 1, overrides: overridesOf(5, CHECK)});
  expect(findings).toEqual([]);
  expect(statistics.simulatedUs).toBeGreaterThan(28_000_000);
});
