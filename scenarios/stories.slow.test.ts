// Scenarios of stories: each seed has a valid plan. scenarios.long.test.ts runs them.
import {expect, test} from 'vitest';
import {parsePlan} from './plan/plan.ts';
import {planOf} from './run-scenario.ts';

const STORIES = ['rare-faults', 'rare-elections', 'rare-setups'];
const SEEDS = Array.from({length: 14}, (_, index) => index + 1);

test.each([...STORIES, 'failpoints', 'leader-churn', 'long-leases'])(
  '%s has clients that each release can serve',
  (name) => {
    for (const release of ['2.3.8', '3.4.45', '3.7.1']) {
      for (const seed of SEEDS) {
        const plan = planOf(name, {seed, overrides: [{path: 'cluster.release', value: release}]});
        expect(() => parsePlan(plan, `seed ${seed} on ${release}`)).not.toThrow();
      }
    }
  },
);

test('a plan with a proxy needs a release that has one', () => {
  const plan = {planVersion: 1, cluster: {release: '3.6.0', bootstrap: 'discovery-with-proxy'}};
  expect(() => parsePlan(plan, 'plan.json')).toThrow('etcd 3.6.0 has no proxy');
});
