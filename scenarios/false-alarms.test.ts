// Runs of correct members that a long campaign reported. Each needs a rare order of events, so only its seed shows it.
import {expect, test} from 'vitest';
import {runScenario} from './run-scenario.ts';

test.each<[what: string, scenario: string, seed: number, release?: string]>([
  ['a mistake of the operator is first rejected as "unhealthy cluster"', 'grow-with-learners', 100_005],
  ['members start from different snapshots after etcdctl migrate', 'v2-data', 100_006],
  ['a removed member exits with the panic of #21966', 'replace-all-members', 100_009],
  ['a new member revokes a lease right after its snapshot', 'faults-in-steps', 100_025],
  ['the response to the removal of a member is lost', 'faults-in-steps', 110_066, '3.6.14'],
])('no finding if %s', (_what, scenario, seed, release) => {
  const overrides = typeof release === 'string' ? [{path: 'cluster.release', value: release}] : [];
  expect(runScenario(scenario, {seed, overrides}).findings).toEqual([]);
});
