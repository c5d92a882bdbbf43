// Faults in quick succession only find something if they hit whom they mean: the old leader is still cut off when another member leads, and that one is killed.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {planOf, runScenario} from '../run-scenario.ts';
import {steadyFaults} from './steady-faults.ts';

test('a fault of the next leader waits for an election', () => {
  const faults: Fault[] = [
    {
      kind: 'partition',
      atUs: 3_000_000,
      durationUs: 4_000_000,
      target: {who: 'leader'},
      shape: 'isolate',
      clientsToo: false,
    },
    {kind: 'kill', atUs: 3_001_000, durationUs: 1_000_000, target: {who: 'next-leader'}},
  ];
  const overrides = [
    {path: 'cluster.memberCount', value: 3},
    {path: 'safetyUs', value: 8_000_000},
    {path: 'faults', value: faults},
  ];
  const {timeline, verdict} = runScenario('healthy', {seed: 1, overrides});
  const [killed, isolated] = ['kill', 'partition'].map((kind) =>
    timeline.find((event) => event.kind === 'fault' && event.fault === kind),
  );
  if (killed?.kind !== 'fault' || isolated?.kind !== 'fault') throw new Error('a fault did not happen');
  expect(killed.members).not.toEqual(isolated.members);
  const elected = timeline.find(
    (event) => event.kind === 'role' && event.role === 'leader' && event.atUs > isolated.atUs,
  );
  expect(elected).toMatchObject({member: killed.members[0]});
  expect(killed.atUs).toBeGreaterThanOrEqual(elected?.atUs ?? Number.POSITIVE_INFINITY);
  expect(verdict).toBe('ok');
});

test('swarm and partition-leader draw a lost successor in some seeds', () => {
  for (const scenario of ['swarm', 'partition-leader']) {
    const plans = Array.from({length: 20}, (_, seed) => planOf(scenario, {seed}));
    const count = plans.filter(({faults}) => faults.some(({target}) => target.who === 'next-leader')).length;
    expect(count).toBeGreaterThan(3);
    expect(count).toBeLessThan(18);
  }
});

test('a storm of elections has a new leader about every second', async () => {
  const [faults] = await fc.sample(steadyFaults({situations: {'quick elections': 100}}, 13_000_000), {
    seed: 1,
    numRuns: 1,
  });
  const overrides = [
    {path: 'cluster.memberCount', value: 3},
    {path: 'cluster.tickMs', value: 50},
    {path: 'safetyUs', value: 13_000_000},
    {path: 'faults', value: faults},
  ];
  // The seed decides how long each election takes.
  const isStormy = (seed: number): boolean => {
    const {timeline, verdict} = runScenario('healthy', {seed, overrides});
    expect(verdict).toBe('ok');
    return timeline.filter((event) => event.kind === 'role' && event.role === 'leader').length > 7;
  };
  expect(Array.from({length: 10}, (_, index) => index + 1).some(isStormy)).toBe(true);
});
