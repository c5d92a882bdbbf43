// scenarios/search/space/recoveries.ts: episodes after which a member or the cluster has something to recover from.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Fault} from '../../../cluster/faults/fault-schema.ts';
import {reference} from '../../../cluster/generator/arbitraries.ts';
import {burst, call, longWork, read, sleep, write} from './calls.ts';
import type {Disturbance} from './disturbances.ts';
import {drawFault} from './faults.ts';
import {
  ALL,
  anyMember,
  anyScale,
  type FaultScene,
  LEADER,
  later,
  type Move,
  named,
  oneIn,
  SAME,
  type Scene,
  sent,
} from './scene.ts';
import {ambush, onState, volley} from './volleys.ts';

export interface Episode {
  readonly moves: readonly Move[];
  /** Until the cluster has probably recovered. */
  readonly lengthUs: number;
}

const TRANSFER_US = 40_000;
/** A longer log would cost more than the rest of the run. */
const BURST_MAX = 130;
/** Until a member that has returned has its connections, and has caught up. */
const RETURN_US = 350_000;

const orNone = (fault: Fault | undefined, changes: {atUs?: number; durationUs?: number} = {}): Fault[] =>
  fault === undefined ? [] : [{...fault, ...changes}];

/**
 * A follower misses more than the leader's log keeps, so it gets a snapshot. First another member becomes the leader,
 * because one that has sent a snapshot keeps its whole log for 30 s. etcd: releaseDelayAfterSnapshot.
 */
export function absence(scene: Scene): Episode {
  const {random, names, plan} = scene;
  const [leader = '', absent = ''] = random.shuffle(names);
  const {snapshotCount, snapshotCatchUpEntries} = plan.cluster;
  const durationUs = anyScale(random, 200_000, 600_000);
  const lasting = {atUs: TRANSFER_US, durationUs, target: named(absent)};
  // With a partition, it keeps its clients and all that it has in memory.
  const away: Fault = oneIn(random, 4)
    ? {kind: 'kill', ...lasting}
    : {kind: 'partition', ...lasting, shape: 'isolate', clientsToo: false, loses: true};
  const targetID = reference({$: 'member', index: names.indexOf(leader)});
  const missed = burst(random, Math.min(BURST_MAX, snapshotCount + snapshotCatchUpEntries + 2));
  const moves = [
    sent(0, LEADER, [call('Maintenance/MoveLeader', {targetID})]),
    away,
    sent(TRANSFER_US + 1_000, named(leader), [...scene.calls(anyScale(random, 4, 32)), missed]),
    ...later(TRANSFER_US, ambush(scene, 'snapshot-sent', 'snapshot-received', 'snapshot-received')),
    sent(TRANSFER_US + durationUs + RETURN_US, named(absent), scene.calls(anyScale(random, 4, 16))),
  ];
  return {moves, lengthUs: TRANSFER_US + durationUs + RETURN_US + 50_000};
}

/** Reads wait in every member while something changes, and writes give them something to miss. */
function meanwhile({random, names}: Scene, lengthUs: number): Move[] {
  return Array.from({length: random.between(2, 5)}, () => random.below(lengthUs)).flatMap((atUs) => [
    sent(atUs, named(random.pick(names)), [write(random)]),
    sent(atUs + anyScale(random, 500, 64_000), ALL, [read()]),
  ]);
}

/** The faults of an episode that has no requests of its own, with reads and writes in between. */
export const withRequests =
  (draw: (scene: FaultScene) => Disturbance) =>
  (scene: Scene): Episode => {
    const {faults, lengthUs} = draw(scene);
    return {moves: [...faults, ...meanwhile(scene, lengthUs)], lengthUs};
  };

/** The leader fails while a write is on its way, and sometimes its successor too. */
export function election(scene: Scene): Episode {
  const {random, electionUs} = scene;
  const kinds = ['partition', 'pause', 'stall-disk', 'kill', 'power-off', 'clog'] as const;
  const atUs = anyScale(random, 200, 12_800);
  // The longest ones outlast the shortest leases.
  const durationUs = oneIn(random, 4)
    ? random.between(3 * SECOND_US, 5 * SECOND_US)
    : random.between(electionUs, 4 * electionUs);
  const second = oneIn(random, 4)
    ? onState('elected', orNone(scene.fault(SAME, kinds), {atUs: anyScale(random, 100, 204_800)}))
    : [];
  const moves = [
    sent(0, LEADER, [write(random)]),
    ...orNone(scene.fault(LEADER, kinds), {atUs, durationUs}),
    ...(oneIn(random, 2) ? [sent(atUs + 1_000, LEADER, [burst(random, anyScale(random, 2, 32))])] : []),
    ...meanwhile(scene, durationUs),
    ...onState('elected', [sent(0, ALL, [read()])]),
    ...ambush(scene, 'elected', 'elected', 'voted-late'),
    ...second,
    ...later(atUs + durationUs - 1_000, [sent(0, ALL, [read()]), ...volley(scene, anyMember(scene))]),
  ];
  return {moves, lengthUs: durationUs + RETURN_US};
}

/** One raft message is late, by less or more than the times after which members repeat or give up. */
export function lateMessage(scene: Scene): Episode {
  const {random, electionUs} = scene;
  const durationUs = anyScale(random, electionUs / 4, 4 * electionUs);
  const held = {...drawFault('hold-message', oneIn(random, 2) ? ALL : anyMember(scene), scene), durationUs};
  const moves = [
    held,
    sent(100, ALL, [read()]),
    sent(100, ALL, [write(random)]),
    ...meanwhile(scene, durationUs),
    ...later(random.below(durationUs), volley(scene, anyMember(scene))),
  ];
  return {moves, lengthUs: durationUs + 50_000};
}

/** A fault hits a member while it compacts or defragments, or soon afterwards. */
export function interruption(scene: Scene): Episode {
  const {random} = scene;
  const target = named(random.pick(scene.names));
  const before = [...scene.calls(random.below(6)), ...Array.from({length: random.between(1, 6)}, () => write(random))];
  const workUs = 4_000 * before.length + anyScale(random, 1_000, 128_000);
  const fault = scene.fault(target, ['kill', 'power-off', 'function', 'failpoint', 'power-off-before-fsync']);
  const waits = fault !== undefined && fault.kind !== 'kill' && fault.kind !== 'power-off';
  const moves = [
    sent(0, target, before),
    sent(workUs, target, [longWork(random), sleep(anyScale(random, 1_000, 256_000)), ...scene.calls(2)]),
    ...orNone(oneIn(random, 5) ? undefined : fault, {atUs: workUs + (waits ? 0 : anyScale(random, 500, 128_000))}),
    ...(oneIn(random, 3) ? later(workUs, ambush(scene, 'compacting')) : []),
  ];
  return {moves, lengthUs: workUs + Math.min(fault?.durationUs ?? 0, scene.electionUs) + RETURN_US};
}

/** All members crash just after some requests. */
export function outage(scene: Scene): Episode {
  const {random, electionUs, names} = scene;
  const calls = scene.calls(random.between(2, 12));
  const atUs = 2_000 * calls.length + anyScale(random, 1_000, 128_000);
  const crash: Fault = {kind: random.pick(['kill', 'power-off'] as const), atUs, durationUs: 50_000, target: ALL};
  const moves = [
    sent(0, anyMember(scene), calls),
    sent(atUs - anyScale(random, 500, 1_000), anyMember(scene), [write(random)]),
    crash,
  ];
  return {moves, lengthUs: atUs + RETURN_US + (names.length > 1 ? 2 * electionUs : 0)};
}
