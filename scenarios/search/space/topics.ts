// scenarios/search/space/topics.ts: the table of the kinds of requests. A new kind is one entry.
import type * as fc from 'fast-check';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {type Features, odds, reference, slot} from '../../../cluster/protocol/generator/arbitraries.ts';
import {authAdminOp, enableAuth, permissionOp} from '../../../cluster/protocol/generator/auth.ts';
import type {Fields} from '../../../cluster/protocol/generator/bindings.ts';
import {flatten, type Op, type SingleOp} from '../../../cluster/protocol/generator/call-sequence.ts';
import {clusterOp} from '../../../cluster/protocol/generator/cluster.ts';
import {sharedCodec} from '../../../cluster/protocol/generator/codec.ts';
import {concurrencyOp} from '../../../cluster/protocol/generator/concurrency.ts';
import {samplerOf} from '../../../cluster/protocol/generator/draw-plan.ts';
import {schemaRequests} from '../../../cluster/protocol/generator/from-schema.ts';
import {kvOp} from '../../../cluster/protocol/generator/kv.ts';
import {LEASE_SLOT_COUNT, leaseOp} from '../../../cluster/protocol/generator/lease.ts';
import {maintenanceOp} from '../../../cluster/protocol/generator/maintenance.ts';
import {largeResponseOp, watchOp} from '../../../cluster/protocol/generator/watch.ts';
import {call, edgeRevision, endWatches, read, revisionAt, sleep, USUAL_KEYS, WATCH, watch, write} from './calls.ts';
import {ofGuards} from './guards.ts';
import {type Clients, drawHabits} from './habits.ts';
import {anyScale, oneIn} from './odds.ts';
import {
  ofCachedKeys,
  ofEndpoints,
  ofLeasedKeys,
  ofNamespaces,
  ofObjects,
  ofStaleReads,
  ofTransactions,
} from './package-calls.ts';
import {PROCEDURES} from './procedures.ts';
import type {Entry} from './scene.ts';
import {WORKS} from './works.ts';

type Sample = ReturnType<typeof samplerOf>;

interface Topic extends Entry {
  /** Returns what draws the next request, or the next few that belong together. */
  readonly make: (features: Features) => (sample: Sample, random: Random) => PlannedCall[];
}

const WAITING = ['Lock/Lock', 'Election/Campaign'];
/** A client gives a lock or an election up after this time. */
const WAIT_US = 2 * SECOND_US;
const STREAM_COUNT = 4;

/** The operations of `compare`, which name their member and have no times. */
function callsOf(op: SingleOp): PlannedCall[] {
  if (op.op === 'sleep') return [{op: 'sleep', us: op.ms * 1_000}];
  if (op.op === 'http') return op.port === 'client' ? [{op: 'http', path: op.path}] : [];
  if (op.op === 'close') return [op];
  if (op.op !== 'call' && op.op !== 'begin' && op.op !== 'send') return [];
  const message = {rpc: op.rpc, request: op.request as Fields, ...(op.as === 'auto' ? {} : {as: op.as})};
  if (op.op === 'send') return [{op: 'send', ...message, stream: op.stream}];
  const waiting = op.op === 'begin' ? ({detached: true, timeoutUs: WAIT_US} as const) : {};
  return [{op: 'call', ...message, ...(op.bind && {bind: op.bind}), ...waiting}];
}

const ofOps = (percent: number, arbitraryOf: (features: Features) => fc.Arbitrary<Op>): Topic => ({
  percent,
  make: (features) => {
    const arbitrary = arbitraryOf(features);
    return (sample) => flatten([sample(arbitrary)]).flatMap(callsOf);
  },
});

const ofSchema = (percent: number, hasUnnamedValues: boolean): Topic => ({
  percent,
  make: (features) => {
    const all = [...schemaRequests({codec: sharedCodec(), features, hasUnnamedValues})];
    // An RPC with many fields has more to try. Transactions and watches have theirs in nested messages.
    const weighted = all.map((item) => {
      const {requestType, name} = item[0];
      return {
        item,
        weight: ['KV/Txn', 'Watch/Watch'].includes(name) ? 24 : 1 + sharedCodec().fieldsOf(requestType).size,
      };
    });
    return (sample, random) => {
      const [{name: rpc, definition}, requests] = random.pickWeighted(weighted);
      const request = sample(requests) as Fields;
      if (definition.requestStream || /Observe|Health\/Watch/.test(rpc))
        return [{op: 'send', rpc, request, stream: random.below(STREAM_COUNT)}];
      const waiting = WAITING.includes(rpc) ? ({detached: true, timeoutUs: WAIT_US} as const) : {};
      const bind =
        rpc === 'Lease/LeaseGrant' ? ({bind: {kind: 'lease', slot: sample(slot(LEASE_SLOT_COUNT))}} as const) : {};
      return [{...call(rpc, request), ...waiting, ...bind}];
    };
  },
});

/** Reads and watches from the edges of the history, while it grows and is compacted. */
function ofHistory(random: Random): PlannedCall[] {
  const stream = STREAM_COUNT + random.below(2);
  const fromEdge = watch(stream, {start_revision: edgeRevision(random)});
  return random.pick<PlannedCall[]>([
    [write(random)],
    [write(random)],
    [fromEdge],
    [endWatches(stream), fromEdge],
    [{op: 'send', rpc: WATCH, stream, request: {progress_request: {}}}],
    [call('KV/Range', {...USUAL_KEYS, revision: edgeRevision(random)})],
    [oneIn(random, 2) ? write(random) : call('KV/Compact', {revision: revisionAt('head', random.pick([0, 0, -2]))})],
  ]);
}

/** Each way to read keys that exist. Drawn ranges and transactions often find none, or also write. */
function ofReads(random: Random): PlannedCall[] {
  const keys = {key: 'a', range_end: random.pick(['', USUAL_KEYS.range_end, '\0'])};
  const range = {...keys, serializable: oneIn(random, 2)};
  return random.pick<PlannedCall[]>([
    [call('KV/Range', range)],
    [call('KV/Txn', {success: [{request_range: range}]})],
    [endWatches(STREAM_COUNT), watch(STREAM_COUNT, keys), write(random)],
  ]);
}

/** A user logs in, perhaps with an earlier token or just after a change of the password, and uses the new token. */
function ofLogins(random: Random): PlannedCall[] {
  const name = random.pick(['alice', 'bob'] as const);
  const user = {name, password: random.pick(['pw', 'pw', 'pw2'])};
  return [
    ...(oneIn(random, 3) ? [call('Auth/UserChangePassword', user)] : []),
    {...call('Auth/Authenticate', user), as: random.pick(['nobody', name]), bind: {kind: 'token', slot: name}},
    {...read(), as: name},
  ];
}

/** A learner is added and never starts, and the other changes of members follow in any order. */
function ofLearners(random: Random): PlannedCall[] {
  const ID = reference({$: 'added', slot: 0});
  const at = (): Fields => ({peerURLs: [`http://127.0.0.1:${random.between(7, 11)}`]});
  const changes = [
    call('Cluster/MemberPromote', {ID}),
    call('Cluster/MemberUpdate', {ID, ...at()}),
    call('Cluster/MemberList'),
    call('Maintenance/MoveLeader', {targetID: ID}),
  ];
  return [
    {...call('Cluster/MemberAdd', {...at(), isLearner: true}), bind: {kind: 'member', slot: 0}},
    ...random.shuffle(changes).slice(0, 2),
    call('Cluster/MemberRemove', {ID}),
  ];
}

const BRIEF_STREAM = 14;
const BRIEF_IDS = 1_000;

/** A watch that is cancelled within milliseconds, while events and notifications are on their way, beside others on its stream. */
function ofBriefWatches(random: Random): PlannedCall[] {
  const watch_id = random.between(1, BRIEF_IDS);
  const message = (request: Fields): PlannedCall => ({op: 'send', rpc: WATCH, stream: BRIEF_STREAM, request});
  const keys = random.pick([{}, {}, {key: 'idle', range_end: ''}]);
  const company = [{...write(random), detached: true} as const, write(random), message({progress_request: {}})];
  return [
    ...(oneIn(random, 2) ? [watch(BRIEF_STREAM)] : []),
    watch(BRIEF_STREAM, {...keys, watch_id}),
    ...(oneIn(random, 4) ? [] : [sleep(anyScale(random, 1_000, 64_000))]),
    ...random.shuffle([...company, message({cancel_request: {watch_id}})]),
  ];
}

const KEEP_ALIVE_STREAM = 15;

/** Several callers renew a few leases, and some give up. */
function ofKeepAlives(random: Random): PlannedCall[] {
  const slot = random.below(LEASE_SLOT_COUNT);
  const stream = KEEP_ALIVE_STREAM + random.below(3);
  const rpc = 'Lease/LeaseKeepAlive';
  const renew = {op: 'send', rpc, stream, request: {ID: reference({$: 'lease', slot})}} as const;
  return random.pick<PlannedCall[]>([
    [{...call('Lease/LeaseGrant', {TTL: random.pick([2, 5, 600])}), bind: {kind: 'lease', slot}}, renew],
    [renew],
    [{...renew, requireLeader: true}],
    [sleep(anyScale(random, 1_000, 512_000)), {op: 'close', rpc, stream, how: 'cancel'}],
  ]);
}

/** Only runs through that package of the client have it. */
const ofPackage = (draw: (random: Random) => PlannedCall[]): Topic => ({
  percent: 0,
  make: () => (_, random) => draw(random),
});

export const TOPICS = {
  writes: {percent: 20, make: () => (_, random) => [write(random)]},
  keys: ofOps(35, kvOp),
  history: {percent: 40, flags: WORKS.compaction.flags, make: () => (_, random) => ofHistory(random)},
  watches: {...ofOps(20, watchOp), flags: {'watch-progress-notify-interval': ['200ms', '10m']}},
  leases: ofOps(35, leaseOp),
  maintenance: ofOps(20, maintenanceOp),
  members: {...ofOps(10, (features) => clusterOp(features, 12)), flags: PROCEDURES.learner.flags},
  learners: {percent: 10, flags: PROCEDURES.learner.flags, make: () => (_, random) => ofLearners(random)},
  locks: ofOps(10, concurrencyOp),
  users: ofOps(8, authAdminOp),
  /** Runs with authentication have it, or the next one. */
  logins: {percent: 0, make: () => (_, random) => ofLogins(random)},
  permissions: ofOps(0, (features) => odds([1, permissionOp(features)], [3, kvOp(features)])),
  'large values': {
    ...ofOps(1, (features) => odds([100, kvOp({...features, largeValues: true})], [1, largeResponseOp(features)])),
    needs: ['room'],
  },
  guards: {percent: 25, make: (features) => (_, random) => ofGuards(features, random)},
  schema: ofSchema(30, false),
  'unnamed values': ofSchema(2, true),
  /** The presets with an order have it. */
  reads: {percent: 0, make: () => (_, random) => ofReads(random)},
  /** Runs through a client or a proxy can have these two. */
  'brief watches': {percent: 0, make: () => (_, random) => ofBriefWatches(random)},
  'keep-alives': {percent: 0, make: () => (_, random) => ofKeepAlives(random)},
  namespaces: ofPackage(ofNamespaces),
  'stale reads': ofPackage(ofStaleReads),
  objects: ofPackage(ofObjects),
  'cached keys': ofPackage(ofCachedKeys),
  'leased keys': ofPackage(ofLeasedKeys),
  transactions: ofPackage(ofTransactions),
  endpoints: ofPackage(ofEndpoints),
} as const satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;

/** Making the arbitraries takes longer than drawing a plan from them. */
const made = new Map<string, ReturnType<Topic['make']>>();

function drawerOf(name: TopicName, features: Features): ReturnType<Topic['make']> {
  const key = `${name} ${JSON.stringify(features)}`;
  return made.getOrInsertComputed(key, () => TOPICS[name].make(features));
}

/** Returns what draws about that many requests. */
export function callDrawer(
  topics: readonly TopicName[],
  features: Features,
  clients: Clients,
  random: Random,
): (count: number) => PlannedCall[] {
  const sample = samplerOf(random);
  const withHabits = drawHabits(clients, random.stream('habits'));
  let topic = random.pick(topics);
  return (count) => {
    const calls: PlannedCall[] = [];
    while (calls.length < count) {
      // Neighbours mostly have one topic, so that they concern each other.
      if (oneIn(random, 3)) topic = random.pick(topics);
      calls.push(...drawerOf(topic, features)(sample, random).map(withHabits));
    }
    return calls;
  };
}

const PERMITTED_KEYS: readonly Fields[] = [
  {key: 'a', range_end: 'l'},
  {key: 'a', range_end: 'c'},
  {key: 'k', range_end: 'l'},
  {key: '\0', range_end: '\0'},
  {key: 'a'},
];

/** Creates root, alice and bob with drawn permissions, and dave without any, and enables authentication. */
export function setUpUsers(random: Random): PlannedCall[] {
  return [call('Auth/UserAdd', {name: 'dave', password: 'pw'}), ...enableAuth.ops.slice(1).flatMap(callsOf)].map(
    (one) => {
      if (one.op !== 'call' || one.rpc !== 'Auth/RoleGrantPermission') return one;
      const perm = {permType: random.pick(['READ', 'WRITE', 'READWRITE']), ...random.pick(PERMITTED_KEYS)};
      return {...one, request: {...one.request, perm}};
    },
  );
}
