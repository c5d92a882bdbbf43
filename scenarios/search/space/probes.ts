// scenarios/search/space/probes.ts: after each start and each snapshot, the member must show what it has rebuilt, before
// later work can repair or hide a mistake.
import {reference} from '../../../cluster/generator/arbitraries.ts';
import {LEASE_SLOT_COUNT} from '../../../cluster/generator/lease.ts';
import type {PlannedCall, RequestGroup} from '../../../cluster/requests/request-schema.ts';
import {call, endWatches, put, read, revisionAt, sleep, USUAL_KEYS, watch} from './calls.ts';
import {ALL, anyScale, oneIn, SAME, type Scene} from './scene.ts';

const STANDING_STREAM = 8;
const HISTORY_STREAM = 9;

/** The first request also gets a new token, which a stream would not. */
function probe({random}: Scene, hasUsers: boolean, watches: readonly PlannedCall[]): PlannedCall[] {
  const oldest = revisionAt('compacted');
  const leases = random.shuffle([...Array(LEASE_SLOT_COUNT).keys()]).slice(0, 2);
  const ofUsers = (['alice', 'bob'] as const).flatMap((as) =>
    [read(), put(random), put(random)].map((one) => ({...one, as})),
  );
  const some = [
    call('KV/Range', {...USUAL_KEYS, revision: oldest}),
    call('KV/Range', {key: '\0', range_end: '\0', count_only: true}),
    call('Maintenance/HashKV'),
    call('Lease/LeaseLeases'),
    call('Cluster/MemberList'),
    call('Maintenance/Alarm', {action: 'GET'}),
    ...leases.map((slot) => call('Lease/LeaseTimeToLive', {ID: reference({$: 'lease', slot}), keys: true})),
  ];
  return [
    call('KV/Range', {...USUAL_KEYS, serializable: true}),
    ...watches,
    endWatches(HISTORY_STREAM),
    watch(HISTORY_STREAM, {start_revision: oldest}),
    read(),
    ...some.filter(() => oneIn(random, 2)),
    ...(hasUsers ? ofUsers : []),
  ];
}

/** For the whole run from `atUs` on. Most runs also keep a watch open on each member. */
export function probes(scene: Scene, atUs: number, hasUsers: boolean): RequestGroup[] {
  const {random, names} = scene;
  const standing = oneIn(random, 4) ? [] : [watch(STANDING_STREAM, {prev_kv: oneIn(random, 3)})];
  const after = (state: 'started' | 'snapshot-received', watches: readonly PlannedCall[]): RequestGroup => ({
    atUs,
    when: {state},
    repeats: true,
    target: SAME,
    calls: [sleep(anyScale(random, 4_000, 256_000)), ...probe(scene, hasUsers, watches)],
  });
  return [
    ...(standing.length === 0 ? [] : [{atUs, target: ALL, calls: standing}]),
    after('started', standing),
    ...(names.length > 1 ? [after('snapshot-received', [])] : []),
  ];
}
