import {expect, test} from 'vitest';
import {parsePlan} from './plan.ts';
import {PLAN_VERSION} from './plan-schema.ts';
import {waitsOf} from './waits.ts';

const SECOND = 1_000_000;
const waitsWith = (cluster, world = {}) =>
  waitsOf(
    parsePlan(
      {
        planVersion: PLAN_VERSION,
        cluster: {release: '3.7.5', memberCount: 3, ...cluster},
        world,
        livenessUs: 300 * SECOND,
      },
      'the plan',
    ),
  );

test('the patience follows the election timeout', () => {
  expect(waitsWith({tickMs: 3_000, electionTicks: 10}).patienceUs).toBeGreaterThan(600 * SECOND);
  expect(waitsWith({}).patienceUs).toBeLessThan(40 * SECOND);
});

test('and the speed of the disks', () => {
  expect(waitsWith({}, {fsyncUsMin: 400_000}).patienceUs).toBeGreaterThan(45 * SECOND);
});

test('the longest wait outlasts a token', () => {
  expect(waitsWith({flags: {'auth-token-ttl': '3600'}}).longTimeUs).toBeGreaterThan(3_600 * SECOND);
});
