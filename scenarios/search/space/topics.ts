// scenarios/search/space/topics.ts: the table of the kinds of requests. A new kind is one entry.
import type * as fc from 'fast-check';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {type Features, odds, slot} from '../../../cluster/generator/arbitraries.ts';
import {authAdminOp, enableAuth, permissionOp} from '../../../cluster/generator/auth.ts';
import type {Fields} from '../../../cluster/generator/bindings.ts';
import {type Caller, flatten, type Op, type SingleOp} from '../../../cluster/generator/call-sequence.ts';
import {clusterOp} from '../../../cluster/generator/cluster.ts';
import {sharedCodec} from '../../../cluster/generator/codec.ts';
import {concurrencyOp} from '../../../cluster/generator/concurrency.ts';
import {samplerOf} from '../../../cluster/generator/draw-plan.ts';
import {schemaRequests} from '../../../cluster/generator/from-schema.ts';
import {kvOp} from '../../../cluster/generator/kv.ts';
import {LEASE_SLOT_COUNT, leaseOp} from '../../../cluster/generator/lease.ts';
import {maintenanceOp} from '../../../cluster/generator/maintenance.ts';
import {largeResponseOp, watchOp} from '../../../cluster/generator/watch.ts';
import {type ApiCall, isApiCall, type PlannedCall} from '../../../cluster/requests/request-schema.ts';
import {call, write} from './calls.ts';
import {anyScale, type Drawn, oneIn} from './scene.ts';

type Sample = ReturnType<typeof samplerOf>;

interface Topic extends Drawn {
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

export const TOPICS = {
  writes: {percent: 50, make: () => (_, random) => [write(random)]},
  keys: ofOps(70, kvOp),
  watches: ofOps(45, watchOp),
  leases: ofOps(45, leaseOp),
  maintenance: ofOps(30, maintenanceOp),
  members: ofOps(25, (features) => clusterOp(features, 12)),
  locks: ofOps(15, concurrencyOp),
  users: ofOps(15, authAdminOp),
  /** Each run with authentication has it. */
  permissions: ofOps(0, (features) => odds([1, permissionOp(features)], [3, kvOp(features)])),
  'large values': ofOps(4, (features) =>
    odds([100, kvOp({...features, largeValues: true})], [1, largeResponseOp(features)]),
  ),
  schema: ofSchema(45, false),
  'unnamed values': ofSchema(2, true),
} as const satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;

/** Making the arbitraries takes longer than drawing a plan from them. */
const made = new Map<string, ReturnType<Topic['make']>>();

function drawerOf(name: TopicName, features: Features): ReturnType<Topic['make']> {
  const key = `${name} ${JSON.stringify(features)}`;
  const drawer = made.get(key) ?? TOPICS[name].make(features);
  made.set(key, drawer);
  return drawer;
}

/** The services that users without the role root can use. */
const FOR_USERS = /^(KV|Watch|Lease)\//;
const USERS: readonly Caller[] = ['alice', 'alice', 'bob'];
const LEADER_REQUIRED_ONE_IN = 15;
const STREAMED_ONE_IN = 6;
const CANCELLED_ONE_IN = 60;

const IN_TXN: Readonly<Record<string, string>> = {
  'KV/Put': 'request_put',
  'KV/Range': 'request_range',
  'KV/DeleteRange': 'request_delete_range',
  'KV/Txn': 'request_txn',
};
const IN_TXN_ONE_IN = 6;

/** Random transactions have several operations, so one of them mostly decides before the options of another matter. */
function sometimesInTxn(one: ApiCall, random: Random): ApiCall {
  const field = IN_TXN[one.rpc];
  if (field === undefined || !oneIn(random, IN_TXN_ONE_IN)) return one;
  return sometimesInTxn({...one, rpc: 'KV/Txn', request: {success: [{[field]: one.request ?? {}}]}}, random);
}

/** What any client can do with any request. */
function varied(drawn: PlannedCall, {hasUsers, streamsRanges, random}: CallSource): PlannedCall {
  if (!isApiCall(drawn)) return drawn;
  const one = sometimesInTxn(drawn, random);
  const isOfUser = hasUsers && FOR_USERS.test(one.rpc) && oneIn(random, 2);
  const isCancelled = one.op === 'call' && oneIn(random, CANCELLED_ONE_IN);
  return {
    ...one,
    ...(streamsRanges && one.rpc === 'KV/Range' && oneIn(random, STREAMED_ONE_IN) ? {rpc: 'KV/RangeStream'} : {}),
    ...(isOfUser ? {as: random.pick(USERS)} : {}),
    ...(oneIn(random, LEADER_REQUIRED_ONE_IN) ? {requireLeader: true} : {}),
    ...(isCancelled ? {timeoutUs: anyScale(random, 200, 12_800)} : {}),
  };
}

export interface CallSource {
  readonly topics: readonly TopicName[];
  readonly features: Features;
  readonly hasUsers: boolean;
  /** All releases of the run have RangeStream. */
  readonly streamsRanges: boolean;
  readonly random: Random;
}

/** Returns what draws about that many requests. Neighbours mostly have one topic, so that they concern each other. */
export function callDrawer(source: CallSource): (count: number) => PlannedCall[] {
  const {topics, features, random} = source;
  const sample = samplerOf(random);
  let topic = random.pick(topics);
  return (count) => {
    const calls: PlannedCall[] = [];
    while (calls.length < count) {
      if (calls.length === 0 || oneIn(random, 8)) topic = random.pick(topics);
      const drawn = drawerOf(topic, features)(sample, random);
      calls.push(...(drawn.length === 1 ? drawn.map((one) => varied(one, source)) : drawn));
    }
    return calls;
  };
}

const PERMITTED_KEYS: readonly Fields[] = [
  {key: 'a', range_end: 'l'},
  {key: 'a', range_end: 'c'},
  {key: 'k', range_end: 'l'},
  {key: '\0', range_end: '\0'},
];

/** Creates root, and alice and bob with drawn permissions, and enables authentication. */
export function setUpUsers(random: Random): PlannedCall[] {
  return enableAuth.ops
    .slice(1)
    .flatMap(callsOf)
    .map((one) => {
      if (one.op !== 'call' || one.rpc !== 'Auth/RoleGrantPermission') return one;
      const perm = {permType: random.pick(['READ', 'WRITE', 'READWRITE']), ...random.pick(PERMITTED_KEYS)};
      return {...one, request: {...one.request, perm}};
    });
}
