// library/run/client.ts: what a case calls: etcd's operations with the names and options of clientv3 and etcdctl.
import type {ByteString} from '../../base/byte-string.ts';
import {prefixEnd} from '../../base/byte-string.ts';
import type {LeaseId} from '../../base/ids.ts';
import {toId64} from '../../base/ids.ts';
import {InputError} from '../../base/input-error.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import type {WatchLogRequest} from '../../history/watch-log.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import {leaseGrantRequest, leaseRevokeRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type * as pb from '../../server-core/etcdserverpb/types.ts';
import {compare, deleteRangeRequest, NO_LEASE, putRequest, rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import type {WatchCreateRequest, WatchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {
  watchCancelRequest,
  watchCreateRequest,
  watchProgressRequest,
  watchRequest,
} from '../../server-core/etcdserverpb/watch-messages.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {CallOptions, Client, Election, KeepAlive, Lease, Lock, Stream, Watch, WatchStream} from '../api/client.ts';
import type {
  Bytes,
  DeleteOptions,
  DeleteRangeResponse,
  GetOptions,
  KeyRange,
  PutOptions,
  PutResponse,
  RangeResponse,
  TxnCompare,
  TxnOp,
  TxnOptions,
  TxnResponse,
  WatchIdOptions,
  WatchOptions,
  WatchResponse,
} from '../api/kv.ts';
import type {Rpcs} from '../api/rpcs.ts';
import type {Driver} from '../journal/driver.ts';
import type {CallSettings, RecipeStep} from '../journal/inputs.ts';
import {requireShallow} from './case-limits.ts';
import type {ConnectionOptions} from './connection.ts';
import {toUs, ttlSeconds} from './duration.ts';
import {checkNames} from './names.ts';
import {messageOf, RPC_VERBS} from './rpcs.ts';
import {WATCH} from './streams.ts';
import {mapStrings, toByteString, toText} from './text.ts';

/** A client with these options, whose calls go through the driver. */
export function openClient(driver: Driver, options: ConnectionOptions, calls: CallOptions = {}): Client {
  const {index} = driver.perform({do: 'open-client', options});
  const {endpoints, release} = options;
  // clientv3: authClient.UserAdd. Members of 3.4.0 to 3.4.3 store no password without the options.
  const defaults = release === undefined || isSince(release, '3.4.0') ? {userAdd: {options: {}}} : {};
  const line = {driver, index, member: onlyMemberOf(endpoints), defaults};
  return new CaseClient(line, settingsOf(calls)) as unknown as Client;
}

const onlyMemberOf = (endpoints: readonly string[]): string | undefined =>
  endpoints.length === 1 ? endpoints[0]?.split(':')[0] : undefined;

/** The first key after the range; '' for the one key. */
function rangeEndOf(key: ByteString, {prefix = false, fromKey = false, rangeEnd}: KeyRange): ByteString {
  if ([prefix, fromKey, rangeEnd !== undefined].filter(Boolean).length > 1) {
    throw new InputError('use one of prefix, fromKey and rangeEnd');
  }
  if (prefix) return prefixEnd(key);
  return fromKey ? '\0' : rangeEnd === undefined ? '' : toByteString(rangeEnd);
}

function leaseOf(id: string | undefined): LeaseId {
  if (id === undefined) return NO_LEASE;
  if (/^[0-9a-f]{1,16}$/i.test(id)) return toId64(id) as LeaseId;
  throw new InputError(`lease: ${JSON.stringify(id)} is not the id of a lease; an id has 1 to 16 hex digits`);
}

const PUT_OPTIONS = ['lease', 'prevKv', 'ignoreValue', 'ignoreLease'];
const RANGE_OPTIONS = ['prefix', 'fromKey', 'rangeEnd'];
const GET_OPTIONS = [...RANGE_OPTIONS, ...Object.keys(rangeRequest('')).filter((name) => name !== 'key')];
const DELETE_OPTIONS = [...RANGE_OPTIONS, 'prevKv'];
const WATCH_OPTIONS = [...DELETE_OPTIONS, 'startRevision', 'progressNotify', 'filters', 'fragment'];
const OPERATIONS = ['put', 'get', 'delete', 'txn'];
const OPERANDS = ['value', 'version', 'create', 'mod', 'lease'];

function putOf(key: Bytes, value: Bytes, {lease, ...options}: PutOptions): pb.PutRequest {
  checkNames(options, PUT_OPTIONS, 'put');
  return putRequest(toByteString(key), toByteString(value), {...options, lease: leaseOf(lease)});
}

function getOf(given: Bytes, {prefix, fromKey, rangeEnd, ...options}: GetOptions): pb.RangeRequest {
  checkNames(options, GET_OPTIONS, 'get');
  const key = toByteString(given);
  return rangeRequest(key, {...options, rangeEnd: rangeEndOf(key, pick({prefix, fromKey, rangeEnd}))});
}

function deleteOf(given: Bytes, {prevKv = false, ...range}: DeleteOptions) {
  checkNames(range, DELETE_OPTIONS, 'delete');
  const key = toByteString(given);
  return deleteRangeRequest(key, {rangeEnd: rangeEndOf(key, range), prevKv});
}

/** Without the fields that are undefined. */
function pick(range: {readonly [Key in keyof KeyRange]: KeyRange[Key] | undefined}): KeyRange {
  return Object.fromEntries(Object.entries(range).filter(([, value]) => value !== undefined));
}

function txnOf({if: conditions = [], then = [], else: otherwise = [], ...rest}: TxnOptions): pb.TxnRequest {
  checkNames(rest, ['if', 'then', 'else'], 'txn');
  return {compare: conditions.map(compareOf), success: then.map(opOf), failure: otherwise.map(opOf)};
}

function opOf(op: TxnOp): pb.RequestOp {
  requireOneOf(op, OPERATIONS, [], 'txn: an operation');
  if ('put' in op) {
    const {key, value = '', ...options} = op.put;
    return {kind: 'put', request: putOf(key, value, options)};
  }
  if ('get' in op) {
    const {key, ...options} = op.get;
    return {kind: 'range', request: getOf(key, options)};
  }
  if ('delete' in op) {
    const {key, ...options} = op.delete;
    return {kind: 'delete-range', request: deleteOf(key, options)};
  }
  return {kind: 'txn', request: txnOf(op.txn)};
}

/** Otherwise a misspelled condition would hold, and a test that expects success would compare nothing. Throws InputError. */
function requireOneOf(given: object, names: readonly string[], others: readonly string[], place: string): void {
  checkNames(given, [...names, ...others], place);
  if (names.filter((name) => name in given).length !== 1)
    throw new InputError(`${place} needs exactly one of ${names.join(', ')}`);
}

function compareOf(given: TxnCompare): pb.Compare {
  requireOneOf(given, OPERANDS, ['key', 'is', ...RANGE_OPTIONS], 'txn: a condition');
  const key = toByteString(given.key);
  return compare(key, given.is ?? 'equal', operandOf(given), rangeEndOf(key, given));
}

function operandOf(given: TxnCompare): pb.CompareOperand {
  if ('value' in given) return {kind: 'value', value: toByteString(given.value)};
  if ('version' in given) return {kind: 'version', number: given.version};
  if ('create' in given) return {kind: 'create', number: given.create};
  if ('mod' in given) return {kind: 'mod', number: given.mod};
  return {kind: 'lease', lease: leaseOf(given.lease)};
}

/** Throws InputError. */
function settingsOf({requireLeader, timeout, ...rest}: CallOptions): CallSettings {
  checkNames(rest, ['requireLeader', 'timeout'], 'with');
  return {
    ...(requireLeader === undefined ? {} : {requiresLeader: requireLeader}),
    ...(timeout === undefined ? {} : {timeoutUs: toUs(timeout, 'timeout')}),
  };
}

function createOf(given: Bytes, options: WatchOptions & WatchIdOptions, place: string): WatchCreateRequest {
  const {prefix, fromKey, rangeEnd: end, ...rest} = options;
  checkNames(rest, [...WATCH_OPTIONS, 'watchId'], place);
  const key = toByteString(given);
  const rangeEnd = rangeEndOf(key, pick({prefix, fromKey, rangeEnd: end}));
  return messageOf(watchCreateRequest, {...rest, key, rangeEnd}, place);
}

/** Throws InputError for a call such as leaseGrant(5), which would otherwise send an empty request. */
function requireFields(given: unknown, method: Method, verb: string): void {
  if (typeof given === 'object' && given !== null) return;
  const names = Object.keys(RPCS[method].request.make());
  const usage = names.length === 0 ? 'no argument' : `an object: ${verb}({${names.join(', ')}})`;
  throw new InputError(`${verb}: the argument is ${String(given)}, but it takes ${usage}`);
}

function withTtlInSeconds<T extends object>(fields: T): T {
  return 'ttl' in fields && typeof fields.ttl === 'string' ? {...fields, ttl: ttlSeconds(fields.ttl)} : fields;
}

/** What all clients of one connection share. */
interface Line {
  readonly driver: Driver;
  readonly index: number;
  /** The only member that it calls. */
  member: string | undefined;
  /** By verb: what clientv3 sends if the case gives nothing else. */
  readonly defaults: Readonly<Record<string, object>>;
}

/** The methods of Client; those of RPCs are made from the table. */
class CaseClient implements Omit<Client, keyof Rpcs> {
  private readonly line: Line;
  private readonly driver: Driver;
  private readonly settings: CallSettings;

  constructor(line: Line, settings: CallSettings) {
    this.line = line;
    this.driver = line.driver;
    this.settings = settings;
    for (const [verb, method] of RPC_VERBS) {
      Object.defineProperty(this, verb, {
        value: (fields: object = {}) => {
          requireFields(fields, method, verb);
          const given = {...line.defaults[verb], ...mapStrings(pick(withTtlInSeconds(fields)), toByteString)};
          return this.call(method, messageOf(RPCS[method].request, given, verb));
        },
      });
    }
  }

  with(options: CallOptions): Client {
    return new CaseClient(this.line, {...this.settings, ...settingsOf(options)}) as unknown as Client;
  }

  /** The part of an input that says who acts, and how. */
  private by(requireLeader?: boolean): CallSettings & {readonly client: number} {
    return {
      client: this.line.index,
      ...this.settings,
      ...settingsOf(requireLeader === undefined ? {} : {requireLeader}),
    };
  }

  setEndpoints(members: readonly {readonly name: string}[]): Promise<void> {
    if (members.length === 0) throw new InputError('setEndpoints: a client needs at least one member');
    const endpoints = members.map(({name}) => clientAddress(name));
    if (new Set(members.map(({name}) => this.driver.programs?.hosts.has(name) === true)).size > 1)
      throw new InputError(
        'setEndpoints: give a client either members or programs; use a second client for the others',
      );
    this.line.member = onlyMemberOf(endpoints);
    return this.driver.perform({do: 'set-endpoints', client: this.line.index, endpoints});
  }

  private async call<T extends object>(method: Method, request: object): Promise<T> {
    requireShallow(request);
    const {driver, index: client, member} = this.line;
    const response = await driver.log.made({client, member, method, request}, () =>
      driver.perform({do: 'call', ...this.by(), method, request}),
    );
    return mapStrings(response as T, toText);
  }

  put(key: Bytes, value: Bytes, options: PutOptions = {}): Promise<PutResponse> {
    return this.call('/etcdserverpb.KV/Put', putOf(key, value, options));
  }

  get(key: Bytes, options: GetOptions = {}): Promise<RangeResponse> {
    return this.call('/etcdserverpb.KV/Range', getOf(key, options));
  }

  delete(key: Bytes, options: DeleteOptions = {}): Promise<DeleteRangeResponse> {
    return this.call('/etcdserverpb.KV/DeleteRange', deleteOf(key, options));
  }

  txn(options: TxnOptions): Promise<TxnResponse> {
    // Also before the conversion, which is recursive.
    requireShallow(options);
    return this.call('/etcdserverpb.KV/Txn', txnOf(options));
  }

  watch(given: Bytes, {prefix, fromKey, rangeEnd, requireLeader, ...options}: WatchOptions = {}): Watch {
    checkNames(options, [...WATCH_OPTIONS, 'requireLeader'], 'watch');
    const key = toByteString(given);
    const end = rangeEndOf(key, pick({prefix, fromKey, rangeEnd}));
    const request: WatchLogRequest = {key, ...(end === '' ? {} : {rangeEnd: end}), ...options};
    return this.driver.perform({do: 'watch', ...this.by(requireLeader), request});
  }

  requestProgress(): Promise<void> {
    return this.driver.perform({do: 'request-progress', ...this.by()});
  }

  watchResponses(
    key: Bytes,
    {requireLeader, ...options}: WatchOptions & WatchIdOptions = {},
  ): AsyncIterableIterator<WatchResponse, void, void> {
    const create = createOf(key, options, 'watchResponses');
    return this.driver.perform({do: 'watch-stream', ...this.by(requireLeader), create});
  }

  watchStream(): WatchStream {
    const {id, stream} = this.open<WatchResponse>(WATCH);
    const send = (one: Partial<WatchRequest>): void =>
      this.driver.perform({do: 'send-on-stream', id, message: watchRequest.make(one)});
    return {
      ...stream,
      createWatch: (key, options = {}) => send({create: createOf(key, options, 'createWatch')}),
      cancelWatch: (watchId) => send({cancel: messageOf(watchCancelRequest, {watchId}, 'cancelWatch')}),
      requestProgress: () => send({progress: watchProgressRequest.make()}),
    };
  }

  rangeStream(key: Bytes, options: GetOptions = {}): ReturnType<Client['rangeStream']> {
    return this.open<never>('/etcdserverpb.KV/RangeStream', getOf(key, options)).stream;
  }

  observe(name: string): ReturnType<Client['observe']> {
    return this.open<never>('/v3electionpb.Election/Observe', {name: toByteString(name)}).stream;
  }

  healthWatch(service = ''): ReturnType<Client['healthWatch']> {
    return this.open<never>('/grpc.health.v1.Health/Watch', {service: toByteString(service)}).stream;
  }

  private open<T>(method: Method, request?: object): {readonly id: number; readonly stream: Stream<T>} {
    const {driver} = this;
    const {id, inbox} = driver.perform({do: 'open-stream', ...this.by(), method, ...(request && {request})});
    const next = () => inbox.next() as Promise<IteratorResult<T, void>>;
    const cancel = (): void => {
      if (!inbox.hasEnded) driver.perform({do: 'cancel-stream', id});
    };
    const end = async () => ({done: true, value: cancel()}) as const;
    return {id, stream: {next, cancel, [Symbol.asyncIterator]: () => ({next, return: end})}};
  }

  async lease(ttl: number, {id}: {readonly id?: string} = {}): Promise<Lease> {
    const grant: Method = '/etcdserverpb.Lease/LeaseGrant';
    const granted = await this.call<LeaseGrantResponse>(
      grant,
      leaseGrantRequest.make({ttl: ttlSeconds(ttl), id: leaseOf(id)}),
    );
    const lease = granted.id;
    return {
      id: lease,
      ttl: granted.ttl,
      revoke: async () => {
        await this.call('/etcdserverpb.Lease/LeaseRevoke', leaseRevokeRequest.make({id: lease}));
      },
      keepAlive: () => this.keepAlive(lease),
    };
  }

  keepAlive(lease: string): KeepAlive {
    const {driver} = this;
    const {id, ended} = driver.perform({do: 'keep-alive', ...this.by(), lease: leaseOf(lease)});
    return {ended, cancel: () => driver.perform({do: 'cancel-keep-alive', id})};
  }

  keepAliveOnce(lease: string): ReturnType<Client['keepAliveOnce']> {
    const renewed = this.driver.perform({do: 'keep-alive-once', ...this.by(), lease: leaseOf(lease)});
    return renewed as ReturnType<Client['keepAliveOnce']>;
  }

  lock(name: string, options: {readonly ttl?: number} = {}): Promise<Lock> {
    return this.acquire({step: 'lock', name: toByteString(name), ...withTtlInSeconds(options)});
  }

  tryLock(name: string, options: {readonly ttl?: number} = {}): Promise<Lock> {
    return this.acquire({step: 'try-lock', name: toByteString(name), ...withTtlInSeconds(options)});
  }

  private async acquire(step: RecipeStep): Promise<Lock> {
    const run = this.recipe();
    const key = await run(step);
    return {
      key: toText(key),
      unlock: async () => {
        await run({step: 'unlock'});
      },
      ended: () => run({step: 'ended'}) as KeepAlive['ended'],
    };
  }

  election(given: string, options: {readonly ttl?: number} = {}): Election {
    const run = this.recipe();
    const name = toByteString(given);
    const act = async (step: RecipeStep): Promise<void> => {
      await run(step);
    };
    return {
      campaign: (value) => act({step: 'campaign', name, value: toByteString(value), ...withTtlInSeconds(options)}),
      proclaim: (value) => act({step: 'proclaim', value: toByteString(value)}),
      resign: () => act({step: 'resign'}),
      leader: async () => toText(await run({step: 'leader', name})),
      ended: () => run({step: 'ended'}) as KeepAlive['ended'],
    };
  }

  /** A session of its own for a lock or an election. */
  private recipe(): (step: RecipeStep) => Promise<string> {
    const {driver} = this;
    if (this.settings.requiresLeader === true)
      throw new InputError(
        'requireLeader: not for lock(), tryLock() and election(); use lockAcquire() and campaign(), or with({requireLeader: false})',
      );
    const id = driver.newRecipe();
    return (recipe) => driver.perform({do: 'recipe', ...this.by(), id, recipe});
  }
}
