// scenarios/search/space/loads.ts: situations of clients alone, with sizes on both sides of etcd's thresholds.

import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {LEASE_SLOT_COUNT} from '../../../cluster/protocol/generator/lease.ts';
import {
  burst,
  call,
  edgeRevision,
  endWatches,
  numbered,
  put,
  read,
  renewal,
  revisionAt,
  sleep,
  WATCH,
  watch,
} from './calls.ts';
import {anyScale, oneIn} from './odds.ts';
import {anyMember, type Episode, type Scene} from './scene.ts';
import {ALL, later, named, sent} from './targets.ts';
import {sessions, volley} from './volleys.ts';

/** Long sessions, mostly with a fault. */
export function busyClients(scene: Scene): Episode {
  const {random} = scene;
  const {moves, lengthUs} = sessions(scene);
  const fault = oneIn(random, 3) ? undefined : scene.fault(anyMember(scene), anyScale(random, 20_000, 320_000));
  const during = later(random.below(lengthUs >> 1), [
    ...volley(scene, anyMember(scene)),
    ...(fault === undefined ? [] : [fault]),
  ]);
  return {moves: [...moves, ...during], lengthUs: lengthUs + anyScale(random, 40_000, 640_000)};
}

const SLOW_STREAM = 10;

/** A stream holds 128 responses. Its watches then become victims, fall behind, and can be overtaken by a compaction. etcd: chanBufLen. */
export function slowReader(scene: Scene): Episode {
  const {random} = scene;
  const member = named(scene.member());
  const stream = SLOW_STREAM + random.below(3);
  const lengthUs = anyScale(random, 300_000, 1_200_000);
  const watches = Array.from({length: anyScale(random, 4, 32)}, () => ({
    ...watch(stream, oneIn(random, 2) ? {} : {start_revision: edgeRevision(random)}),
    windowBytes: 4_096,
  }));
  const sips = Array.from({length: 4}, (): PlannedCall[] => [
    sleep(lengthUs >> 2),
    {op: 'read', rpc: WATCH, stream, bytes: anyScale(random, 500, 8_000)},
  ]);
  const end: PlannedCall[] = [
    {op: 'read', rpc: WATCH, stream, bytes: 1_000_000_000},
    sleep(400_000),
    endWatches(stream),
  ];
  const value = reference({$: 'repeat', text: 's', count: 1_000});
  const compaction = oneIn(random, 2) ? [call('KV/Compact', {revision: revisionAt('head')})] : [];
  const moves = [
    sent(0, member, [...watches, ...sips.flat(), ...end]),
    sent(anyScale(random, 5_000, 160_000), anyMember(scene), [
      burst(random, 24, value),
      ...scene.calls(4),
      ...compaction,
    ]),
    ...later(random.below(lengthUs), volley(scene, member)),
  ];
  return {moves, lengthUs};
}

const HISTORY_STREAM = 13;
/** etcd: watchBatchMaxRevs, and the default of --compaction-batch-limit. */
const BATCH_REVISIONS = 1_000;
const FLOOD_PART = 100;

/** About as many revisions as etcd sends or compacts in one batch. */
export function longHistory(scene: Scene): Episode {
  const {random} = scene;
  const parts = Array.from({length: BATCH_REVISIONS / FLOOD_PART}, () => burst(random, FLOOD_PART));
  const count = BATCH_REVISIONS + random.pick([-1, 0, 1, 40]);
  const history = watch(HISTORY_STREAM, {start_revision: revisionAt('head', 1 - count)});
  const calls = [burst(random, 50), ...parts, history, sleep(300_000), endWatches(HISTORY_STREAM)];
  return {moves: [sent(0, named(scene.member()), calls)], lengthUs: 500_000};
}

/** Below the keys of most random requests, which would otherwise return or delete all of them. */
const BULK_PREFIX = '\x01';
/** The default of --max-txn-ops. */
const PUTS_PER_TXN = 128;

/** etcd restores, compacts and defragments its keys in batches of 1,000 or 10,000. */
export function manyKeys(scene: Scene): Episode {
  const {random} = scene;
  const success = Array.from({length: PUTS_PER_TXN}, () => ({request_put: {key: numbered(BULK_PREFIX), value: 'v'}}));
  const times = Math.ceil(random.pick([1_100, 1_100, 10_100]) / PUTS_PER_TXN);
  return {moves: [sent(0, anyMember(scene), [{...call('KV/Txn', {success}), times}])], lengthUs: 300_000};
}

const RENEWAL_US = 500_000;

/** A lease with a key, which ends during the next situations, unless the client renews it through every member. */
export function shortLease(scene: Scene, renewalCount = scene.random.pick([0, 0, 3])): Episode {
  const {random} = scene;
  const slot = random.below(LEASE_SLOT_COUNT);
  const lease = reference({$: 'lease', slot});
  const attach = (): PlannedCall => call('KV/Put', {...put(random).request, lease});
  const grant = {...call('Lease/LeaseGrant', {TTL: random.pick([1, 2, 3])}), bind: {kind: 'lease', slot}} as const;
  const renewals = Array.from({length: renewalCount}, (): PlannedCall[] => [sleep(RENEWAL_US), renewal(lease)]);
  const moves = [
    sent(0, anyMember(scene), [grant, attach(), attach(), ...scene.calls(random.below(6))]),
    ...(renewals.length === 0 ? [] : [sent(0, ALL, renewals.flat())]),
  ];
  return {moves, lengthUs: 200_000};
}

/** The check of leases allows 9 s after the last start or election. */
const QUIET_US = 13_000_000;

/** What members do by themselves gets its time, such as periodic checks and the end of leases and tokens. Waiting costs little. */
export function quietTime(scene: Scene): Episode {
  const afterwards = sent(QUIET_US, ALL, [read(), call('Lease/LeaseLeases'), ...scene.calls(2)]);
  return {moves: [...shortLease(scene, 0).moves, afterwards], lengthUs: QUIET_US + 100_000};
}
