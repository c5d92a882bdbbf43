// The faults of `clients` are spread over what the program has done without faults.
import {expect, test} from 'vitest';
import {buildOverride, programOverride} from '../../history/overrides.ts';
import {planOf} from '../run-scenario.ts';

const SEEDS = Array.from({length: 20}, (_, index) => index + 1);
/** A test that is over after 40 ms. */
const SHORT = {
  endUs: 2_540_000,
  requestsUs: [2_500_000, 2_510_000, 2_520_000, 2_530_000],
  writesUs: [2_510_000, 2_520_000, 2_530_000],
  watchesUs: [],
  writeCount: 3,
  watchCount: 0,
  mayLock: false,
  logsIn: false,
  unsupported: [],
};

function faultsOf(scenario: string, program: object, memberCount = 3) {
  const overrides = [
    buildOverride('3.7.5', {file: 'etcd', sha256: '0', version: '3.7.5'}),
    programOverride({file: 'app', sha256: '1', args: [], variables: {}, files: {}, ...program}),
    {path: 'cluster.memberCount', value: memberCount},
  ];
  return SEEDS.map((seed) => planOf(scenario, {seed, overrides}).faults);
}

test('a short test meets other faults with each seed, before its end, and only those that it can notice', () => {
  const plans = faultsOf('clients', {profile: SHORT});
  expect(new Set(plans.map((faults) => JSON.stringify(faults))).size).toBeGreaterThan(15);
  for (const faults of plans) expect(Math.min(...faults.map(({atUs}) => atUs))).toBeLessThan(SHORT.endUs);
  const kinds = new Set(plans.flat().map(({kind}) => kind));
  expect(kinds).toContain('lose-response');
  expect(['compact', 'expire-leases', 'expire-tokens'].filter((kind) => kinds.has(kind))).toEqual([]);
});

test('the gentle scenario loses no response, and cuts only idle connections', () => {
  const faults = faultsOf('clients-gentle', {profile: SHORT}).flat();
  expect(new Set(faults.map(({kind, which}) => which ?? kind))).toEqual(
    new Set(['delay-request', 'pause-client', 'idle']),
  );
});

test.each([1, 3])('next to %i members, replicas and the holder of a lock are cut off', (memberCount) => {
  const {endUs: _, ...endless} = SHORT;
  const faults = faultsOf('clients', {replicas: 3, profile: {...endless, ttlUs: 5e6}}, memberCount).flat();
  const targets = faults.filter(({kind}) => kind === 'partition').map(({target}) => target.who);
  expect(targets).toEqual(expect.arrayContaining(['replica', 'lock-holder']));
});
