// An unmodified etcd answers random requests under faults as the model does.
import {join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {Lessor} from '../../server-core/lease/lessor.ts';
import {planOf, runScenario} from '../run-scenario.ts';

const real = findRealBinaries();

test.runIf(real.has('3.5.16'))('3.5.16 equals the model, but not one that forgets to revoke leases', () => {
  const builds = overridesFor(onBuilds(findBuilds([{path: join(real.get('3.5.16'), 'etcd'), place: 'the test'}])));
  const overrides = [...builds, {path: 'cluster.memberCount', value: 1}];
  const run = (seed: number) => runScenario('random-requests', {seed, overrides});
  // With users, a run can find that this release does not check the permissions of a nested transaction.
  const revokes = (seed: number) => {
    const text = JSON.stringify(planOf('random-requests', {seed, overrides}));
    return text.split('LeaseRevoke').length > 4 && !text.includes('AuthEnable');
  };
  // With seed 11, the broken model ends in the right state, although its writes are wrong.
  const seeds = [11, Array.from({length: 100}, (_, at) => at + 20).find(revokes)];
  const records = seeds.map(run);
  for (const {verdict, differences, leftOut} of records) {
    expect([verdict, differences]).toEqual(['ok', undefined]);
    expect(leftOut?.map(({name}) => name)).not.toContain('model');
  }
  const revoke = vi.spyOn(Lessor.prototype, 'revoke').mockReturnValue(undefined);
  try {
    const differing = seeds.map(run);
    expect(differing.flatMap(({differences = []}) => differences.map(({rule}) => rule))).toContain('response-differs');
    // The comparison does not change the run, and the other checks do not trust a model that has gone wrong.
    expect(differing.map(({digest}) => digest)).toEqual(records.map(({digest}) => digest));
    const checks = differing.flatMap(({findings}) => findings.map(({check}) => check));
    expect(new Set(checks)).toEqual(new Set(['api-reference']));
  } finally {
    revoke.mockRestore();
  }
});
