// library/case/client.ts: what a case calls: etcd's operations with the names and options of clientv3 and etcdctl.
import type {ByteString} from '../../base/byte-string.ts';
import {prefixEnd} from '../../base/byte-string.ts';
import type {LeaseId} from '../../base/ids.ts';
import {toId64} from '../../base/ids.ts';
import {InputError} from '../../base/input-error.ts';
import type {WatchLogRequest} from '../../history/watch-log.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import {leaseGrantRequest, leaseRevokeRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type * as pb from '../../server-core/etcdserverpb/types.ts';
import {compare, deleteRangeRequest, NO_LEASE, putRequest, rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {Client, Election, Lease, Lock, Watch} from '../api/client.ts';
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
  WatchOptions,
  WatchResponse,
} from '../api/kv.ts';
import {requireShallow} from './case-limits.ts';
import type {ConnectionOptions} from './connection.ts';
import type {Driver} from './driver.ts';
import type {RecipeStep} from './inputs.ts';
import {checkFields, checkNames} from './names.ts';
import {RPC_VERBS} from './rpcs.ts';
import {mapStrings, toByteString, toText} from './text.ts';

/** A client with these options, whose calls go through the driver. */
export function openClient(driver: Driver, options: ConnectionOptions): Client {
  const {index} = driver.perform({do: 'open-client', options});
  const {endpoints} = options;
  const member = endpoints.length === 1 ? endpoints[0]?.split(':')[0] : undefined;
  return new CaseClient(driver, index, member) as unknown as Client;
}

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
const WATCH_OPTIONS = [...DELETE_OPTIONS, 'startRevision', 'progressNotify', 'filters'];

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

function txnOf({if: conditions = [], then = [], else: otherwise = []}: TxnOptions): pb.TxnRequest {
  return {compare: conditions.map(compareOf), success: then.map(opOf), failure: otherwise.map(opOf)};
}

function opOf(op: TxnOp): pb.RequestOp {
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

function compareOf(given: TxnCompare): pb.Compare {
  const key = toByteString(given.key);
  const is = given.is ?? 'equal';
  if ('value' in given) return compare(key, is, {kind: 'value', value: toByteString(given.value)});
  if ('version' in given) return compare(key, is, {kind: 'version', number: given.version});
  if ('create' in given) return compare(key, is, {kind: 'create', number: given.create});
  if ('mod' in given) return compare(key, is, {kind: 'mod', number: given.mod});
  return compare(key, is, {kind: 'lease', lease: leaseOf(given.lease)});
}

/** The message as the server decodes it. Throws InputError if it cannot be encoded. */
function asReceived(method: Method, message: object, place: string): object {
  const {request} = RPCS[method];
  try {
    return request.decode(request.encode(message));
  } catch {
    throw new InputError(`${place}: a field is missing or has a wrong type: ${JSON.stringify(message)}`);
  }
}

/** The methods of Client; those of RPCs are made from the table. */
class CaseClient {
  private readonly driver: Driver;
  private readonly index: number;
  /** The only member that it calls. */
  private readonly member: string | undefined;

  constructor(driver: Driver, index: number, member: string | undefined) {
    this.driver = driver;
    this.index = index;
    this.member = member;
    for (const [verb, method] of RPC_VERBS) {
      Object.defineProperty(this, verb, {
        value: (fields: object = {}) => {
          const {request} = RPCS[method];
          const message = request.make(mapStrings(fields, toByteString));
          checkFields(message, asReceived(method, message, verb), verb);
          return this.call(method, message);
        },
      });
    }
  }

  private async call<T extends object>(method: Method, request: object): Promise<T> {
    requireShallow(request);
    const {driver, index: client, member} = this;
    const response = await driver.log.made({client, member, method, request}, () =>
      driver.perform({do: 'call', client, method, request}),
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

  watch(given: Bytes, {prefix, fromKey, rangeEnd, ...options}: WatchOptions = {}): Watch {
    checkNames(options, WATCH_OPTIONS, 'watch');
    const key = toByteString(given);
    const end = rangeEndOf(key, pick({prefix, fromKey, rangeEnd}));
    const request: WatchLogRequest = {key, ...(end === '' ? {} : {rangeEnd: end}), ...options};
    return this.driver.perform({do: 'watch', client: this.index, request});
  }

  requestProgress(): Promise<void> {
    return this.driver.perform({do: 'request-progress', client: this.index});
  }

  watchResponses(
    given: Bytes,
    {prefix, fromKey, rangeEnd: end, ...options}: WatchOptions = {},
  ): AsyncIterableIterator<WatchResponse, void, void> {
    const rangeEnd = rangeEndOf(toByteString(given), pick({prefix, fromKey, rangeEnd: end}));
    const create = watchCreateRequest.make({...options, key: toByteString(given), rangeEnd});
    return this.driver.perform({do: 'watch-stream', client: this.index, create});
  }

  async lease(ttl: number, {id}: {readonly id?: string} = {}): Promise<Lease> {
    const {driver, index} = this;
    const grant: Method = '/etcdserverpb.Lease/LeaseGrant';
    const granted = await this.call<LeaseGrantResponse>(grant, leaseGrantRequest.make({ttl, id: leaseOf(id)}));
    const lease = granted.id;
    return {
      id: lease,
      ttl: granted.ttl,
      revoke: async () => {
        await this.call('/etcdserverpb.Lease/LeaseRevoke', leaseRevokeRequest.make({id: lease}));
      },
      keepAlive: () => {
        const kept = driver.perform({do: 'keep-alive', client: index, lease});
        return {ended: kept.ended, cancel: () => driver.perform({do: 'cancel-keep-alive', id: kept.id})};
      },
    };
  }

  async lock(name: string, options: {readonly ttl?: number} = {}): Promise<Lock> {
    const run = this.recipe();
    const key = await run({step: 'lock', name: toByteString(name), ...options});
    return {
      key: toText(key),
      unlock: async () => {
        await run({step: 'unlock'});
      },
    };
  }

  election(given: string, options: {readonly ttl?: number} = {}): Election {
    const run = this.recipe();
    const name = toByteString(given);
    const act = async (step: RecipeStep): Promise<void> => {
      await run(step);
    };
    return {
      campaign: (value) => act({step: 'campaign', name, value: toByteString(value), ...options}),
      proclaim: (value) => act({step: 'proclaim', value: toByteString(value)}),
      resign: () => act({step: 'resign'}),
      leader: async () => toText(await run({step: 'leader', name})),
    };
  }

  /** A session of its own for a lock or an election. */
  private recipe(): (step: RecipeStep) => Promise<string> {
    const {driver, index} = this;
    const id = driver.newRecipe();
    return (recipe) => driver.perform({do: 'recipe', client: index, id, recipe});
  }
}
