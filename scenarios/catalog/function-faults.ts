// Goroutines stall and members crash at functions that the seed draws. The run is short and busy, and has snapshots and
// compactions, so that many different functions are being called at any moment.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {scenario} from '../scenario.ts';
import {between, faultArbitraries, planArbitrary} from '../search/draw.ts';
import {withBusyWorkloads} from '../search/draw-workloads.ts';
import {withFunctionFaults} from '../search/function-faults.ts';

const name = 'function-faults';
const safetyUs = 8 * SECOND_US;

const ofOneMember = faultArbitraries(safetyUs - SECOND_US, fc.constant({who: 'members', count: 1}));
/** The member keeps its clients and its memory, but misses so much that it needs a snapshot. */
const absence = fc
  .tuple(
    fc.oneof(
      ofOneMember.pause,
      ofOneMember.partition.map((fault) => ({...fault, shape: 'isolate' as const, clientsToo: false})),
    ),
    between(SECOND_US, 3 * SECOND_US),
  )
  .map(([fault, durationUs]) => ({...fault, durationUs}));

const parts = {
  scenario: name,
  memberCounts: [1, 3, 3, 3],
  safetyUs,
  faults: fc.array(absence, {maxLength: 2}),
};

const busy = (plan: Plan): Plan => ({
  ...plan,
  cluster: {...plan.cluster, snapshotCount: Math.min(plan.cluster.snapshotCount, 20), snapshotCatchUpEntries: 5},
  world: {...DEFAULTS.world},
  traffic: {...plan.traffic, clientCount: 6, operationsPerSecond: 100, requestTimeoutUs: SECOND_US},
});

export const functionFaults = scenario({
  name,
  summary:
    'goroutines of a binary stall at random Go functions, and members crash there or around a write, a sync or a rename',
  promise: 'no moment of a stall or a crash violates a guarantee',
  plansFor: (choice) =>
    fc
      .tuple(planArbitrary(parts, choice), between(0, 1_000_000_000))
      .map(([plan, lot]) =>
        withFunctionFaults(withBusyWorkloads(busy(plan), Random.fromSeed(lot).stream('busy')), Random.fromSeed(lot)),
      ),
});
