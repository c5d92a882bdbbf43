// scenarios/search/space/loads.ts: episodes of clients alone, with sizes on both sides of etcd's thresholds.
import {reference} from '../../../cluster/generator/arbitraries.ts';
import {LEASE_SLOT_COUNT} from '../../../cluster/generator/lease.ts';
import type {PlannedCall} from '../../../cluster/requests/request-schema.ts';
import {
  burst,
  call,
  edgeRevision,
  endWatches,
  numbered,
  put,
  revisionAt,
  sleep,
  USUAL_KEYS,
  WATCH,
  watch,
} from './calls.ts';
import type {Episode} from './recoveries.ts';
import {ALL, anyMember, anyScale, later, named, oneIn, type Scene, sent} from './scene.ts';
import {volley} from './volleys.ts';

/** What a request takes, roughly. */
const REQUEST_US = 3_000;

/** A few clients, each with one request after the other. */
export function sessions(scene: Scene): Episode {
  const {random} = scene;
  const count = anyScale(random, 8, 40);
  const moves = Array.from({length: random.between(1, 3)}, () =>
    sent(random.below(REQUEST_US), anyMember(scene), scene.calls(count)),
  );
  const during = oneIn(random, 2) ? later(random.below(count * REQUEST_US), volley(scene, anyMember(scene))) : [];
  return {moves: [...moves, ...during], lengthUs: count * REQUEST_US + anyScale(random, 10_000, 320_000)};
}

const SLOW_STREAM = 10;

/** A stream holds 128 responses. Its watches then become victims, fall behind, and can be overtaken by a compaction. etcd: chanBufLen. */
export function slowReader(scene: Scene): Episode {
  const {random} = scene;
  const member = named(random.pick(scene.names));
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
export function flood(scene: Scene): Episode {
  const {random} = scene;
  const parts = Array.from({length: BATCH_REVISIONS / FLOOD_PART}, () => burst(random, FLOOD_PART));
  const count = BATCH_REVISIONS + random.pick([-1, 0, 1, 40]);
  const history = watch(HISTORY_STREAM, {start_revision: revisionAt('head', 1 - count)});
  const calls = [burst(random, 50), ...parts, history, sleep(300_000), endWatches(HISTORY_STREAM)];
  return {moves: [sent(0, named(random.pick(scene.names)), calls)], lengthUs: 500_000};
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

const RENEWAL_US = 300_000;
const RENEWAL_STREAM = 7;

/** A lease with a key, which ends during the next episodes, unless the client renews it through every member. */
export function shortLease(scene: Scene): Episode {
  const {random} = scene;
  const slot = random.below(LEASE_SLOT_COUNT);
  const lease = reference({$: 'lease', slot});
  const attach = (): PlannedCall => call('KV/Put', {...put(random).request, lease});
  const grant = {...call('Lease/LeaseGrant', {TTL: random.pick([1, 2, 3])}), bind: {kind: 'lease', slot}} as const;
  const renewals = Array.from({length: random.pick([0, 0, 3, 20])}, (): PlannedCall[] => [
    sleep(RENEWAL_US),
    {op: 'send', rpc: 'Lease/LeaseKeepAlive', stream: RENEWAL_STREAM, request: {ID: lease}},
  ]);
  const moves = [
    sent(0, anyMember(scene), [grant, attach(), attach(), ...scene.calls(random.below(6))]),
    ...(renewals.length === 0 ? [] : [sent(0, ALL, renewals.flat())]),
  ];
  return {moves, lengthUs: 50_000};
}

const EDGE_STREAM = 14;

/** Watches from the edges of the history, while it grows and is compacted, and a request for progress. */
export function edgeWatches(scene: Scene): Episode {
  const {random} = scene;
  const member = named(random.pick(scene.names));
  const one = (): PlannedCall =>
    watch(EDGE_STREAM, {
      start_revision: edgeRevision(random),
      prev_kv: oneIn(random, 4),
      progress_notify: oneIn(random, 4),
    });
  const progress: PlannedCall = {op: 'send', rpc: WATCH, stream: EDGE_STREAM, request: {progress_request: {}}};
  const calls = [
    endWatches(EDGE_STREAM),
    ...scene.calls(random.below(4)),
    ...Array.from({length: random.between(1, 4)}, one),
    call('KV/Range', {...USUAL_KEYS, revision: edgeRevision(random)}),
    ...(oneIn(random, 2) ? [sleep(anyScale(random, 500, 128_000)), progress] : []),
  ];
  return {moves: [sent(0, member, calls), ...volley(scene, anyMember(scene))], lengthUs: 150_000};
}
