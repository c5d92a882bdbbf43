// Goroutines stall and members crash at functions that the seed draws. The run is short and busy, and has snapshots and
// compactions, so that many different functions are being called at any moment.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {between, planArbitrary} from '../draw.ts';
import {withFunctionFaults} from '../function-faults.ts';
import type {Plan} from '../plan-schema.ts';
import {scenario} from '../scenario.ts';

const name = 'function-faults';
const parts = {
  scenario: name,
  memberCounts: [1, 3, 3, 3],
  safetyUs: 8 * SECOND_US,
  faults: fc.constant<Plan['faults']>([]),
};

const busy = (plan: Plan): Plan => ({
  ...plan,
  cluster: {...plan.cluster, snapshotCount: Math.min(plan.cluster.snapshotCount, 50), snapshotCatchUpEntries: 5},
  world: {...DEFAULTS.world},
  traffic: {...plan.traffic, clientCount: 6, operationsPerSecond: 100, requestTimeoutUs: SECOND_US},
});

export const functionFaults = scenario({
  name,
  summary:
    'goroutines of a binary stall at drawn Go functions, and members crash there or around a write, a sync or a rename',
  promise: 'no moment of a stall or a crash violates a guarantee',
  plansFor: (choice) =>
    fc
      .tuple(planArbitrary(parts, choice), between(0, 1_000_000_000))
      .map(([plan, lot]) => withFunctionFaults(busy(plan), Random.fromSeed(lot))),
});
