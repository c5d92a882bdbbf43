// Scenarios of stories: each seed has a valid plan, and the first seeds reach the situations for which the stories exist.
import {expect, test} from 'vitest';
import {parsePlan} from './plan/plan.ts';
import {planOf, runScenario} from './run-scenario.ts';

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

test.each<[scenario: string, seed: number, mark: string]>([
  ['rare-faults', 1, 'watch: synced watchers read a new snapshot'],
  ['rare-elections', 2, 'lease: expired leases left to the new leader'],
  ['rare-setups', 1, 'raft loop: snapshot message dropped'],
  ['rare-setups', 2, 'discovery: the cluster is full, the process becomes a proxy'],
  ['rare-setups', 5, 'proposer: request repeated after a permission change'],
  ['audit-leases', 19, 'lease: stored key belongs to an unknown lease'],
  ['rare-setups', 29, 'disk: rename lost'],
])('%s with seed %d passes, and reaches "%s"', (scenario, seed, mark) => {
  const {findings, statistics} = runScenario(scenario, {seed});
  expect(findings).toEqual([]);
  expect(statistics.marks).toHaveProperty([mark]);
});

test('clients of the v2 API write through the proxy', () => {
  const {calls = []} = runScenario('rare-setups', {seed: 2});
  const members = calls.flatMap(({method, outcome}) =>
    method === 'V2/PUT' && outcome.kind === 'ok' ? [outcome.member] : [],
  );
  expect(new Set(members)).toEqual(new Set(['proxy']));
});

test('a plan with a proxy needs a release that has one', () => {
  const plan = {planVersion: 1, cluster: {release: '3.6.0', bootstrap: 'discovery-with-proxy'}};
  expect(() => parsePlan(plan, 'plan.json')).toThrow('etcd 3.6.0 has no proxy');
});
