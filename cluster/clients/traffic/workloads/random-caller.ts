// cluster/clients/traffic/workloads/random-caller.ts: sends the random requests of `compare`, which have every RPC and option,
// several at a time and to all members. They are not part of the history: the comparison with the model judges them.
// No scenario draws it. It stays for stored plans, which must send the same requests; cluster/clients/requests/ replaces it.

import type {Env} from '../../../../base/env/env.ts';
import {after, type Fiber, Signal, select, sleepUs} from '../../../../base/env/fiber.ts';
import {Random} from '../../../../base/random.ts';
import type {CallMetadata} from '../../../../server-core/api/payloads.ts';
import type {ClientStream} from '../../../../server-core/client/client-stream.ts';
import {Endpoint} from '../../../../server-core/client/endpoint.ts';
import {type Method, RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import type {RequestOp, TxnRequest} from '../../../../server-core/etcdserverpb/types.ts';
import {isTxnReadOnly} from '../../../../server-core/server/read-only.ts';
import {fixedCall} from '../../../protocol/generator/arbitraries.ts';
import {enableAuth, GENERATED_ROOT, rootAgain} from '../../../protocol/generator/auth.ts';
import {
  bindAnswer,
  emptyBindings,
  type Fields,
  fieldsOf,
  metadataOf,
  NEEDS_TOKEN,
  noteHeader,
  resolve,
  type Shared,
  textOf,
} from '../../../protocol/generator/bindings.ts';
import {
  type BeginOp,
  type CallOp,
  flatten,
  type Op,
  type SendOp,
  type SingleOp,
} from '../../../protocol/generator/call-sequence.ts';
import {type Codec, type Plain, sharedCodec} from '../../../protocol/generator/codec.ts';
import {drawPlan} from '../../../protocol/generator/draw-plan.ts';
import {commonFeatures} from '../../../protocol/generator/features.ts';
import {DEFAULTS, OF_USERS, type Setting} from '../../../protocol/generator/settings.ts';
import {bulkWrites, inventoryOf} from '../../../protocol/generator/whole-state.ts';
import type {RandomCallTopic} from '../traffic-schema.ts';
import type {Workplace} from '../workload.ts';

/** Requests that are open at the same time. */
const CALLER_COUNT = 3;
const PAUSE_US_MAX = 25_000;
/** After a request that found no connection, and between two rounds of cleaning up. */
const RETRY_US = 100_000;
const OPS_PER_DRAW = 400;
const LARGE_VALUES_ONE_IN = 8;
const USERS_ONE_IN = 3;
const INVENTORY_EVERY_US = 600_000;
const BULK_ONE_IN = 5;
const BULK_KEY_COUNTS = [1_500, 12_000, 12_000];

const WITH_AUTH = {once: {atPercent: 0, group: enableAuth}} as const;
const TOPICS: Readonly<Record<RandomCallTopic, Partial<Setting>>> = {
  keys: {workloads: ['keys']},
  watches: {workloads: ['watches']},
  leases: {workloads: ['leases']},
  users: {workloads: ['administration of users', 'authentication', 'users'], ...WITH_AUTH},
  members: {workloads: ['members']},
  maintenance: {workloads: ['maintenance']},
};

const listIn = (fields: Fields | undefined, name: string): Fields[] => (fields?.[name] ?? []) as Fields[];

/** #18667 concerns only the ranges at the top of a transaction that writes, so they move into a nested one. */
function withNestedRanges(request: TxnRequest): TxnRequest {
  const nested = (op: RequestOp): RequestOp =>
    op.kind === 'range' ? {kind: 'txn', request: {compare: [], success: [op], failure: []}} : op;
  const {compare, success, failure} = request;
  return isTxnReadOnly(request) ? request : {compare, success: success.map(nested), failure: failure.map(nested)};
}

class RandomCaller {
  private readonly env: Env;
  private readonly place: Workplace;
  private readonly codec: Codec;
  private readonly endpoints: readonly Endpoint[];
  private readonly bindings = emptyBindings();
  private readonly shared: Shared = {headRevision: 1, compactedRevision: 0, authEnabled: false, v2Index: 0};
  private readonly members: {readonly peerUrl: string}[] = [];
  private readonly streams = new Map<string, ClientStream>();
  /** Ends the call that waits in a slot. */
  private readonly waiting = new Map<number, () => void>();
  private readonly ops: Op[] = [];
  /** A failure needs certain requests. If the plan fixes them, it also shows with other seeds, and so on another build. */
  private readonly requests: Random;
  /** Up to 3.5, an alarm replaces all other restrictions until the member restarts, so a run has only one of them. */
  private readonly restriction: string;

  constructor(env: Env, place: Workplace) {
    this.env = env;
    this.place = place;
    const {randomCallSeed, randomCallTopic} = place.traffic;
    this.requests =
      randomCallSeed === undefined ? place.random : Random.fromSeed(randomCallSeed).stream(`caller ${place.index}`);
    const restrictions = randomCallTopic === 'users' ? ['users'] : ['users', 'users', 'NOSPACE', 'CORRUPT'];
    this.restriction = this.requests.stream('restriction').pick(restrictions);
    const bulk = this.requests.stream('bulk');
    if (bulk.below(BULK_ONE_IN) === 0) this.ops.push(...bulkWrites(bulk.pick(BULK_KEY_COUNTS)));
    this.codec = sharedCodec();
    // The library of clients would choose the member and the token, and repeat calls.
    this.endpoints = place.client.endpoints.map((address) => new Endpoint(env, address, new Signal()));
    for (const endpoint of this.endpoints) env.spawn('endpoint', endpoint.run());
  }

  /** Requests refer to the members by their ids and URLs. */
  *learnMembers(): Fiber<void> {
    const {place, endpoints} = this;
    for (let member = 0; this.members.length < endpoints.length && (yield* place.pause(RETRY_US)); member++) {
      const listed = listIn(yield* this.call(fixedCall('Cluster/MemberList', {}, {member})), 'members');
      const own = endpoints.flatMap(({address}) => listed.filter((one) => `${one['clientURLs']}`.endsWith(address)));
      if (own.length < endpoints.length) continue;
      this.bindings.memberIds.push(...own.map((one) => textOf(one['ID'])));
      this.members.push(...own.map((one) => ({peerUrl: `${one['peerURLs']}`})));
    }
  }

  *sendUntilHealed(): Fiber<void> {
    const {random, pause, isHealed} = this.place;
    while (!isHealed()) {
      if (this.ops.length === 0) this.draw();
      for (const op of flatten(this.ops.splice(0, 1))) {
        if (!(yield* pause(random.below(PAUSE_US_MAX))) || isHealed()) return;
        yield* this.execute(op);
      }
    }
  }

  *takeInventories(): Fiber<void> {
    const {pause, isHealed} = this.place;
    for (let member = 0; (yield* pause(INVENTORY_EVERY_US)) && !isHealed(); member++)
      for (const op of inventoryOf(member)) yield* this.execute(op);
  }

  private draw(): void {
    const {releases, traffic} = this.place;
    const random = this.requests;
    const seed = random.below(2 ** 31);
    const features = {
      ...commonFeatures(releases, this.endpoints.length, seed),
      largeValues: random.below(LARGE_VALUES_ONE_IN) === 0,
    };
    const ofAll = random.below(USERS_ONE_IN) === 0 ? {workloads: OF_USERS, ...WITH_AUTH} : {};
    const setting = {...DEFAULTS, ...(traffic.randomCallTopic === undefined ? ofAll : TOPICS[traffic.randomCallTopic])};
    this.ops.push(...drawPlan(seed, OPS_PER_DRAW, features, setting).map(({op}) => op));
  }

  /** The other clients must show progress at the end. Requests that have timed out can still take effect, so it is repeated. */
  *cleanUp(): Fiber<void> {
    const {place, bindings} = this;
    for (let member = 0; yield* place.pause(RETRY_US); member++) {
      const ask = (rpc: string, request: Plain) => this.call(fixedCall(rpc, request, {member}));
      yield* ask('Auth/AuthDisable', {});
      for (const {memberID = 0, alarm = 0} of listIn(yield* ask('Maintenance/Alarm', {action: 'GET'}), 'alarms'))
        yield* ask('Maintenance/Alarm', {action: 'DEACTIVATE', memberID, alarm});
      for (const {ID = 0} of listIn(yield* ask('Cluster/MemberList', {}), 'members'))
        if (this.members.length > 0 && !bindings.memberIds.includes(textOf(ID)))
          yield* ask('Cluster/MemberRemove', {ID});
    }
  }

  private *execute(op: SingleOp): Fiber<void> {
    if (op.op === 'call') yield* this.call(op);
    else if (op.op === 'begin') this.env.spawn('waiting call', this.call(op));
    else if (op.op === 'send') this.send(op);
    else if (op.op === 'cancel') this.waiting.get(op.slot)?.();
    else if (op.op === 'sleep') yield* sleepUs(this.env.clock, op.ms * 1000);
    else if (op.op === 'http' && op.port === 'client') this.endpointOf(op).http('GET', op.path);
    else if (op.op === 'close') {
      const key = `${op.rpc} ${op.stream}`;
      this.streams.get(key)?.[op.how === 'half' ? 'halfClose' : 'cancel']();
      this.streams.delete(key);
    }
    // The faults of the plan take the place of restarts.
  }

  private endpointOf({member}: {readonly member: number}): Endpoint {
    return this.endpoints[member % this.endpoints.length] as Endpoint;
  }

  private prepare(op: CallOp | BeginOp | SendOp): {method: Method; request: object; metadata: CallMetadata} {
    const {codec, bindings, shared, members, place} = this;
    const rpc = codec.rpc(op.rpc);
    const method = rpc.path as Method;
    const drawn = RPCS[method].request.decode(codec.encode(rpc, resolve(op.request, bindings, shared, {members})));
    const isAvoided = op.rpc === 'KV/Txn' && !place.maySend('past-reads-in-txns');
    const metadata = {...metadataOf(op.as, bindings, shared), requiresLeader: op.requireLeader === true};
    return {method, request: isAvoided ? withNestedRanges(drawn as TxnRequest) : drawn, metadata};
  }

  private isAvoided({rpc, request}: CallOp | BeginOp): boolean {
    const {ID, action, alarm} = fieldsOf(request) ?? {};
    if (rpc === 'Lease/LeaseGrant' && Number(ID) < 0) return !this.place.maySend('negative-lease-ids');
    const restriction = rpc === 'Auth/AuthEnable' ? 'users' : action === 'ACTIVATE' ? alarm : undefined;
    return restriction !== undefined && restriction !== this.restriction && !this.place.maySend('users-without-space');
  }

  /** Undefined: it has failed. */
  private *call(op: CallOp | BeginOp): Fiber<Fields | undefined> {
    const {env, codec, place, shared} = this;
    if (this.isAvoided(op)) return undefined;
    const {method, request, metadata} = this.prepare(op);
    const endpoint = this.endpointOf(op);
    const sent = endpoint.send(method, request, metadata);
    if (sent === undefined) return undefined;
    if (op.op === 'begin') this.waiting.set(op.slot, () => endpoint.forget(sent.id));
    const outcome = yield* select(env, {end: sent.end, late: after(env.clock, place.traffic.requestTimeoutUs)});
    if (outcome.kind === 'late') endpoint.forget(sent.id);
    const end = outcome.kind === 'end' ? outcome.value : undefined;
    if (end?.kind === 'failure' && op.as === 'auto' && NEEDS_TOKEN.test(end.error.message))
      shared.authEnabled = (yield* this.call(rootAgain(op.member))) !== undefined;
    if (end?.kind !== 'reply') return undefined;
    const answer = fieldsOf(codec.decode(codec.rpc(op.rpc), RPCS[method].response.encode(end.response))) ?? {};
    noteHeader(answer, shared);
    if (op.bind !== undefined) bindAnswer(op.bind, answer, this.bindings);
    if (op.rpc === 'Auth/AuthEnable' || op.rpc === 'Auth/AuthDisable')
      shared.authEnabled = op.rpc === 'Auth/AuthEnable';
    if (op.rpc === 'KV/Compact') shared.compactedRevision = (request as {readonly revision: number}).revision;
    return answer;
  }

  private send(op: SendOp): void {
    const {method, request, metadata} = this.prepare(op);
    const key = `${op.rpc} ${op.stream}`;
    const known = this.streams.get(key);
    // A stream of responses takes only one request.
    if (RPCS[method].kind !== 'bidirectional') known?.cancel();
    else if (known !== undefined && !hasEnded(known) && known.send(request)) return;
    const stream = this.endpointOf(op).openStream(method, metadata);
    if (stream === undefined) this.streams.delete(key);
    else this.streams.set(key, stream);
    stream?.send(request);
  }
}

/** Drops the responses so far; they were seen on the connection. */
function hasEnded({receive}: ClientStream): boolean {
  while (receive.ready()) if (receive.take().kind !== 'message') return true;
  return false;
}

export function* randomCaller(env: Env, place: Workplace): Fiber<void> {
  // The requests for the status of members must work while authentication is enabled.
  place.noteRoot(GENERATED_ROOT);
  const caller = new RandomCaller(env, place);
  yield* caller.learnMembers();
  for (let index = 1; index < CALLER_COUNT; index++) place.beside('caller', caller.sendUntilHealed());
  place.beside('inventory', caller.takeInventories());
  yield* caller.sendUntilHealed();
  yield* caller.cleanUp();
}
