// Members crash, wait or return an error at each of etcd's failpoints, with clients that make them reach it: compactions, defragmentations,
// leases, watches. In other scenarios, a failpoint is one fault of many.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {FAILPOINT_ACTIONS} from '../../cluster/faults/fault-settings.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR} from '../../server-core/release/failpoints.ts';
import {scenario} from '../scenario.ts';
import {faultScenario, leader, trafficArbitrary} from '../search/draw.ts';
import {forReleases} from '../search/draw-flags.ts';

/** Failpoints that no run of this scenario reaches, with the reason. */
const NOT_REACHED: Readonly<Partial<Record<FailpointName, string>>> = {
  beforeApplyOneConfChange: 'only when members are added, promoted or removed',
  beforeRangeStreamChunk: 'only RangeStream of 3.7, which no workload calls',
};

/** Members reach these only when they receive a snapshot. */
const WITH_SNAPSHOT: readonly FailpointName[] = [
  'raftBeforeSaveSnap',
  'raftAfterSaveSnap',
  'raftBeforeApplySnap',
  'raftAfterApplySnap',
  'raftAfterWALRelease',
  'applyBeforeOpenSnapshot',
  'applyAfterOpenSnapshot',
];

/** A compaction of a short run then needs several commits, and a crash can leave half of it. */
const SMALL_BATCHES = {'compaction-batch-limit': '10'};

/** Faults do not overlap, so that a member which is down does not keep others from reaching their failpoints. */
const SLOT_US = 3 * SECOND_US;
const SLOTS = [1, 2, 3];
const safetyUs = (SLOTS.length + 1) * SLOT_US + SECOND_US;

type FailpointFault = Extract<Fault, {kind: 'failpoint'}>;
type Action = Pick<FailpointFault, 'how' | 'delayUs'>;

/** What members do at a failpoint. Delays are for every hit, up to the end of the fault. */
const actionAt = (name: FailpointName): fc.Arbitrary<Action> =>
  fc
    .constantFrom(...FAILPOINT_ACTIONS.filter((how) => how !== 'error' || FAILPOINTS_WITH_ERROR.includes(name)))
    .chain(
      (how): fc.Arbitrary<Action> =>
        how === 'delay'
          ? fc.constantFrom(1_000, 20_000, 300_000).map((delayUs) => ({how, delayUs}))
          : fc.constant({how}),
    );

/** Which member waits at the failpoint, and from when on. */
function placeOf(name: FailpointName): Pick<FailpointFault, 'target' | 'when'> {
  if (name === 'beforePublishing') return {target: {who: 'same'}, when: {state: 'started'}};
  if (WITH_SNAPSHOT.includes(name)) return {target: {who: 'same'}, when: {state: 'snapshot-received'}};
  return {target: name.includes('Lease') ? leader : {who: 'members', count: 1}};
}

const faultIn = (slot: number): fc.Arbitrary<Fault> =>
  fc.constantFrom(...FAILPOINT_NAMES.filter((name) => NOT_REACHED[name] === undefined)).chain((name) =>
    actionAt(name).map((action): FailpointFault => {
      const place = placeOf(name);
      const atUs = place.when === undefined ? slot * SLOT_US + SECOND_US : 0;
      return {kind: 'failpoint', atUs, durationUs: SLOT_US, name, afterHits: 1, ...place, ...action};
    }),
  );

/** A member that was down starts again, and needs a snapshot. */
const lag: Fault = {
  kind: 'kill',
  atUs: 2 * SECOND_US,
  durationUs: 2 * SECOND_US,
  target: {who: 'followers', count: 1},
};

const drawn = faultScenario({
  name: 'failpoints',
  summary: "members crash, wait or return an error at each of etcd's failpoints",
  promise: 'no operation that a member has started is lost or takes effect in part',
  hasPlainTraffic: true,
  memberCounts: [1, 3, 3],
  safetyUs,
  faults: fc.tuple(...SLOTS.map(faultIn)).map((faults) => [lag, ...faults]),
  traffic: trafficArbitrary.map((traffic) => ({
    ...traffic,
    watcherCount: 2,
    workloads: {compactors: 3, leaseHolders: 3, maintainers: 3},
  })),
});

export const failpoints = scenario({
  ...drawn,
  plansFor: (choice) =>
    drawn.plansFor(choice).map((plan) => ({
      ...plan,
      cluster: {
        ...plan.cluster,
        snapshotCount: 50,
        snapshotCatchUpEntries: 5,
        flags: forReleases([plan.cluster.release], [SMALL_BATCHES], {}),
      },
    })),
});
