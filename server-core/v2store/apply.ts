// server-core/v2store/apply.ts: a request of the log as a call of the v2 store. etcd: etcdserver/apply_v2.go (server.go up to 3.0).

import type {Id64} from '../../base/ids.ts';
import type {V2Request} from '../etcdserverpb/v2-request.ts';
import type {V2Error} from './errors.ts';
import {isV2Error} from './errors.ts';
import type {V2Event} from './events.ts';
import {clientKey} from './options.ts';
import type {TtlOptions, V2Store} from './store.ts';

/** What the request did; undefined for a SYNC, which no client waits for, and for methods that etcd does not have. */
export function applyToV2Store(store: V2Store, request: V2Request): V2Event | V2Error | undefined {
  const {path, dir, val, recursive} = request;
  switch (request.method) {
    case 'POST':
      return store.create(path, {dir, value: val, unique: true}, ttlOf(store, request));
    case 'PUT':
      return put(store, request);
    case 'DELETE':
      return hasCondition(request) ? store.compareAndDelete(path, request) : store.delete(path, dir, recursive);
    case 'QGET':
      return store.get(path, recursive);
    case 'SYNC':
      store.deleteExpired(signed(request.timeNs));
      return undefined;
    default:
      return undefined;
  }
}

const hasCondition = ({prevIndex, prevValue}: V2Request): boolean => prevIndex > 0 || prevValue !== '';

function put(store: V2Store, request: V2Request): V2Event | V2Error {
  const {path, dir, val, prevExist} = request;
  const ttl = ttlOf(store, request);
  if (prevExist === false) return store.create(path, {dir, value: val, unique: false}, ttl);
  const compares = hasCondition(request) && (prevExist === undefined || store.options.comparesExisting);
  if (compares) return store.compareAndSwap(path, request, val, ttl);
  if (prevExist !== true) return store.set(path, dir, val, ttl);
  if (dir && !store.options.emptiesFilesAsDirectories) return store.updateOnlyDirectory(path, ttl);
  const result = store.update(path, val, ttl);
  if (dir && !isV2Error(result) && !result.prevNode?.dir) store.options.act?.('518', {key: clientKey(path)});
  return result;
}

function ttlOf(store: V2Store, {expirationNs, refresh}: V2Request): TtlOptions {
  const ns = signed(expirationNs);
  return {expireNs: ns === 0n ? undefined : ns, refresh: store.options.renewsTtl && refresh === true};
}

const signed = (id: Id64): bigint => BigInt.asIntN(64, BigInt(`0x${id}`));
