// library/api/client.ts: what a client of a case can do: the operations of clientv3 and etcdctl, under their names.
import type {
  Bytes,
  DeleteOptions,
  DeleteRangeResponse,
  GetOptions,
  PutOptions,
  PutResponse,
  RangeResponse,
  TxnOptions,
  TxnResponse,
  WatchEvent,
  WatchOptions,
  WatchResponse,
} from './kv.ts';
import type {Rpcs} from './rpcs.ts';

/** A client of the cluster. Every call that etcd rejects throws EtcdError with etcd's own message. */
export interface Client extends Rpcs {
  /** Writes a key: `await client.put('a', '1')`. */
  put(key: Bytes, value: Bytes, options?: PutOptions): Promise<PutResponse>;
  /** Reads a key or a range: `await client.get('a/', {prefix: true})`. */
  get(key: Bytes, options?: GetOptions): Promise<RangeResponse>;
  /** Deletes a key or a range. */
  delete(key: Bytes, options?: DeleteOptions): Promise<DeleteRangeResponse>;
  /** Executes a transaction: `client.txn({if: [{key: 'a', version: 0}], then: [{put: {key: 'a', value: '1'}}]})`. */
  txn(options: TxnOptions): Promise<TxnResponse>;
  /** Delivers changes in order: `for await (const {type, kv} of client.watch('a'))`. Resumes on another member, as clientv3 does. */
  watch(key: Bytes, options?: WatchOptions): Watch;
  /** Requests a notification of the current revision for all watches of this client, as caches do; from 3.3.14. */
  requestProgress(): Promise<void>;
  /** The messages of etcd for one watch as they are, for questions about clients in other languages. It does not resume. */
  watchResponses(key: Bytes, options?: WatchOptions): AsyncIterableIterator<WatchResponse, void, void>;
  /** Grants a lease of `ttl` seconds. */
  lease(ttl: number, options?: {readonly id?: string}): Promise<Lease>;
  /** Waits for a lock of clientv3/concurrency. `ttl`: seconds until the lock is released if the client crashes. */
  lock(name: string, options?: {readonly ttl?: number}): Promise<Lock>;
  /** Takes part in an election of clientv3/concurrency. */
  election(name: string, options?: {readonly ttl?: number}): Election;
}

/** The events of one watch. Throws EtcdError if etcd ends it, for example because the revision is compacted. */
export interface Watch extends AsyncIterable<WatchEvent> {
  /** The next event; `done` after cancel(). */
  next(): Promise<IteratorResult<WatchEvent, void>>;
  /** Ends the watch, as `break` in a `for await` loop does. */
  cancel(): void;
}

/** A granted lease. */
export interface Lease {
  /** 16 hex digits. */
  readonly id: string;
  /** The granted seconds. */
  readonly ttl: number;
  /** Ends the lease and deletes its keys. */
  revoke(): Promise<void>;
  /** Renews the lease until cancel(), or until it cannot be renewed. */
  keepAlive(): KeepAlive;
}

/** The renewal of a lease. */
export interface KeepAlive {
  /** Resolves with the reason of the end. `expired`: the lease does not exist any more. `silent`: no member answered in time. */
  readonly ended: Promise<'cancelled' | 'expired' | 'silent' | 'no-leader' | 'closed'>;
  /** Stops the renewal; the lease expires after its time. */
  cancel(): void;
}

/** A lock that is held until unlock(), or until its lease expires. */
export interface Lock {
  /** The key that holds the lock. */
  readonly key: string;
  /** Releases the lock and ends its lease. */
  unlock(): Promise<void>;
}

/** An election. */
export interface Election {
  /** Resolves when this client leads. */
  campaign(value: Bytes): Promise<void>;
  /** Changes the leader's value without another election. */
  proclaim(value: Bytes): Promise<void>;
  /** Gives up the leadership, so that another candidate can lead. */
  resign(): Promise<void>;
  /** The value of the current leader. */
  leader(): Promise<string>;
}
