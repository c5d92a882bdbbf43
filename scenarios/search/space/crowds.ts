// scenarios/search/space/crowds.ts: situations in which hundreds of watches, waiters, leases or streams come and go together.
// etcd has queues and batches for each of them, and most of their sizes are constants, which a run cannot lower.
import type {Random} from '../../../base/random.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import {burst, call, edgeRevision, endWatches, renewal, revisionAt, sleep, WATCH, watch} from './calls.ts';
import {anyScale, oneIn} from './odds.ts';
import type {Episode, Scene} from './scene.ts';
import {later, named, sent} from './targets.ts';
import {volley} from './volleys.ts';

const CROWD_STREAM = 20;
const FIRST_OWN_STREAM = 100;
/** Other requests choose lower ids for their watches and leases. */
const FIRST_ID = 100_000;

const turn = (plus = 0): Plain => reference({$: 'turn', plus: FIRST_ID + plus});

/** The calls at one member, and the run's own requests and faults in their middle. */
function around(scene: Scene, calls: PlannedCall[], lengthUs: number): Episode {
  const {random} = scene;
  const member = named(scene.member());
  const company = oneIn(random, 2) ? later(random.below(lengthUs), volley(scene, member)) : [];
  return {moves: [sent(0, member, calls), ...company], lengthUs};
}

/** More than the window of a stream and the buffers of gRPC take, so the member cannot send. */
const overflow = (random: Random): PlannedCall => burst(random, 4, reference({$: 'repeat', text: 'c', count: 8_000}));

/** They begin together, at the present revision or an old one. Their client may read nothing, and may cancel each. */
export function manyWatches(scene: Scene): Episode {
  const {random} = scene;
  const isRead = oneIn(random, 2);
  const times = isRead ? random.pick([150, 600, 600]) : random.pick([40, 150]);
  const from = random.pick([0, revisionAt('compacted', -1), revisionAt('head', -2), edgeRevision(random)]);
  const compaction = call('KV/Compact', {revision: revisionAt('head')});
  const created = watch(CROWD_STREAM, {key: 'a', range_end: isRead ? '' : 'l', watch_id: turn(), start_revision: from});
  const cancelled = {
    op: 'send',
    rpc: WATCH,
    stream: CROWD_STREAM,
    request: {cancel_request: {watch_id: turn()}},
  } as const;
  const calls: PlannedCall[] = [
    ...(oneIn(random, 2) ? [burst(random, 3), compaction] : []),
    {...created, times, ...(!isRead && {windowBytes: 16_384})},
    isRead ? burst(random, 2) : overflow(random),
    ...(oneIn(random, 3) ? [compaction] : []),
    sleep(250_000),
    ...(oneIn(random, 4) ? [] : [{...cancelled, times}, sleep(anyScale(random, 4_000, 64_000))]),
    endWatches(CROWD_STREAM),
  ];
  return around(scene, calls, 450_000);
}

/** They wait for one lock or election, and all give up in the same moment. */
export function manyWaiters(scene: Scene): Episode {
  const {random} = scene;
  const times = random.pick([100, 400, 400]);
  const rpc = random.pick(['Lock/Lock', 'Election/Campaign']);
  const patienceUs = 400_000;
  const calls: PlannedCall[] = [
    {...call('Lease/LeaseGrant', {ID: turn(), TTL: 600}), times: times + 1},
    call(rpc, {name: 'crowd', lease: FIRST_ID}),
    {...call(rpc, {name: 'crowd', lease: turn(1)}), times, timeoutUs: patienceUs},
  ];
  return around(scene, calls, 2 * patienceUs);
}

/** They are granted and renewed together, some with a key, and then they expire together or are revoked. */
export function manyLeases(scene: Scene): Episode {
  const {random} = scene;
  const times = random.pick([60, 200]);
  const ID = turn(1_000);
  const calls: PlannedCall[] = [
    {...call('Lease/LeaseGrant', {ID, TTL: random.pick([1, 2])}), times},
    ...(oneIn(random, 2) ? [{...call('KV/Put', {key: 'a', lease: ID}), times}] : []),
    ...(oneIn(random, 2) ? [{...renewal(ID), times}] : []),
    ...(oneIn(random, 2) ? [{...call('Lease/LeaseRevoke', {ID}), times}] : []),
  ];
  return around(scene, calls, 400_000);
}

/** Each has one watch or keep-alive, and all end together. */
export function manyStreams(scene: Scene): Episode {
  const {random} = scene;
  const streams = Array.from({length: random.pick([40, 140])}, (_, at) => FIRST_OWN_STREAM + at);
  const message = random.pick([watch(0, {key: 'a', range_end: ''}), renewal(reference({$: 'lease', slot: 0}))]);
  const how = random.pick(['cancel', 'cancel', 'half'] as const);
  const calls: PlannedCall[] = [
    ...streams.map((stream) => ({...message, stream})),
    burst(random, 2),
    ...streams.map((stream): PlannedCall => ({op: 'close', rpc: message.rpc, stream, how})),
  ];
  return around(scene, calls, 200_000);
}
