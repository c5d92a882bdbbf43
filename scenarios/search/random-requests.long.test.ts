// An unmodified etcd answers random requests under faults as the model does.
import {join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {Endpoint} from '../../server-core/client/endpoint.ts';
import {Lessor} from '../../server-core/lease/lessor.ts';
import {runPlan} from '../plan/run-plan.ts';
import {planOf, runScenario} from '../run-scenario.ts';

const real = findRealBinaries();

test.runIf(real.has('3.5.16'))('3.5.16 equals the model, but not one that forgets to revoke leases', () => {
  const builds = overridesFor(onBuilds(findBuilds([{path: join(real.get('3.5.16'), 'etcd'), place: 'the test'}])));
  const overrides = [...builds, {path: 'cluster.memberCount', value: 1}];
  const run = (seed: number) => runScenario('random-requests', {seed, overrides});
  const seeds = [1, 2, 3];
  const records = seeds.map(run);
  for (const {verdict, differences, leftOut} of records) {
    expect([verdict, differences]).toEqual(['ok', undefined]);
    expect(leftOut?.map(({name}) => name)).not.toContain('model');
  }
  const revoke = vi.spyOn(Lessor.prototype, 'revoke').mockReturnValue(undefined);
  try {
    const differing = seeds.map(run);
    expect(differing.flatMap(({differences = []}) => differences.map(({rule}) => rule))).toContain('response-differs');
    // The comparison changes neither the run nor its verdict.
    expect(differing.map(({verdict, digest}) => [verdict, digest])).toEqual(records.map(({digest}) => ['ok', digest]));
  } finally {
    revoke.mockRestore();
  }
});

test.runIf(real.has('3.5.16'))('a plan sends the same requests with every seed, so that a failure shows again', () => {
  const engine = onBuilds(findBuilds([{path: join(real.get('3.5.16'), 'etcd'), place: 'the test'}]));
  const overrides = [...overridesFor(engine), {path: 'cluster.memberCount', value: 1}];
  const firstCalls = (seedOfPlan: number, seed: number) => {
    const send = vi.spyOn(Endpoint.prototype, 'send');
    try {
      const plan = planOf('random-requests', {seed: seedOfPlan, overrides});
      const traffic = {...plan.traffic, randomCallTopic: 'leases'};
      runPlan({...plan, traffic, faults: [], safetyUs: 4_000_000}, {seed, engine});
      // Only the random requests grant leases in this scenario.
      const ttls = send.mock.calls.filter(([method]) => method.endsWith('LeaseGrant')).map(([, {ttl}]) => ttl);
      // Several requests are sent at the same time, so their order varies a little.
      return ttls.slice(0, 8).sort();
    } finally {
      send.mockRestore();
    }
  };
  const calls = firstCalls(1, 1);
  expect(calls).toHaveLength(8);
  expect(firstCalls(1, 2)).toEqual(calls);
  expect(firstCalls(2, 1)).not.toEqual(calls);
});
