// library/api/client.ts: what a client of a case can do: the operations of clientv3 and etcdctl, under their names.
import type {Duration} from './duration.ts';
import type {
  Bytes,
  DeleteOptions,
  DeleteRangeResponse,
  GetOptions,
  KeyValue,
  PutOptions,
  PutResponse,
  RangeResponse,
  RangeStreamResponse,
  TxnOptions,
  TxnResponse,
  WatchEvent,
  WatchIdOptions,
  WatchOptions,
  WatchResponse,
} from './kv.ts';
import type {HeaderResponse, Rpcs} from './rpcs.ts';

/** What the context of a call has in clientv3. */
export interface CallOptions {
  /**
   * WithRequireLeader: a member without a leader rejects calls at once, and ends streams after three election timeouts, with `etcdserver: no leader`.
   * clientv3 repeats a rejected read for some seconds. Not for lock(), tryLock() and election().
   */
  readonly requireLeader?: boolean;
  /** Limit for each call, also for the wait for a lock or an election. Watches and other streams have none. */
  readonly timeout?: Duration;
}

/** A client of the cluster. Every call that etcd rejects throws EtcdError with etcd's own message. */
export interface Client extends Rpcs {
  /** The same client and connections, with these options for its calls: `client.with({requireLeader: true}).get('a')`. */
  with(options: CallOptions): Client;
  /** Uses these members from now on. What is open on others continues there. */
  setEndpoints(members: readonly {readonly name: string}[]): Promise<void>;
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
  /** Requests a notification of the current revision for all watches of this client, as caches do; from 3.3.14. Those with `requireLeader` need it here, too. */
  requestProgress(): Promise<void>;
  /** The messages of etcd for one watch as they are, for questions about clients in other languages. It does not resume. */
  watchResponses(key: Bytes, options?: WatchOptions & WatchIdOptions): AsyncIterableIterator<WatchResponse, void, void>;
  /** One stream of the Watch service for any number of watches, without clientv3. */
  watchStream(): WatchStream;
  /** KV/RangeStream: a range in several messages; from 3.7. */
  rangeStream(key: Bytes, options?: GetOptions): Stream<RangeStreamResponse>;
  /** Election/Observe: the leader of an election, and each change. */
  observe(name: string): Stream<HeaderResponse & {readonly kv: KeyValue}>;
  /** Health/Watch of gRPC: the status, and each change. */
  healthWatch(service?: string): Stream<{readonly status: 'unknown' | 'serving' | 'not-serving' | 'service-unknown'}>;
  /** Grants a lease of `ttl` seconds. */
  lease(ttl: number, options?: {readonly id?: string}): Promise<Lease>;
  /** Renews any lease, as `lease.keepAlive()` does. */
  keepAlive(id: string): KeepAlive;
  /** Renews a lease once. */
  keepAliveOnce(id: string): Promise<HeaderResponse & {readonly id: string; readonly ttl: number}>;
  /** Waits for a lock of clientv3/concurrency. `ttl`: seconds until the lock is released if the client crashes. */
  lock(name: string, options?: {readonly ttl?: number}): Promise<Lock>;
  /** As lock(), but throws if another client has the lock. */
  tryLock(name: string, options?: {readonly ttl?: number}): Promise<Lock>;
  /** Takes part in an election of clientv3/concurrency. */
  election(name: string, options?: {readonly ttl?: number}): Election;
}

/** The events of one watch. Throws EtcdError if etcd ends it, for example because the revision is compacted. */
export interface Watch extends AsyncIterable<WatchEvent> {
  /** The next event; `done` after cancel(). */
  next(): Promise<IteratorResult<WatchEvent, void>>;
  /** Waits until a member has created the watch. Returns its revision at that time; undefined after cancel(). */
  created(): Promise<number | undefined>;
  /** The revision of the next notification of `progressNotify` or requestProgress(); undefined after cancel(). */
  nextProgress(): Promise<number | undefined>;
  /** Ends the watch, as `break` in a `for await` loop does. */
  cancel(): void;
}

/** The messages of a stream to one member, as they are. It does not resume. Throws EtcdError if it ends with an error, or if its connection breaks. */
export interface Stream<T> extends AsyncIterable<T> {
  /** The next message; `done` at the end. */
  next(): Promise<IteratorResult<T, void>>;
  /** Ends the stream, as `break` in a `for await` loop does. */
  cancel(): void;
}

/** Requests are sent in order; their responses are messages of the stream. */
export interface WatchStream extends Stream<WatchResponse> {
  /** WatchCreateRequest. */
  createWatch(key: Bytes, options?: Omit<WatchOptions, 'requireLeader'> & WatchIdOptions): void;
  /** WatchCancelRequest. */
  cancelWatch(watchId: number): void;
  /** WatchProgressRequest. */
  requestProgress(): void;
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
  /** Waits until its lease is not renewed any more, as Session.Done does. Returns the reason. */
  ended(): KeepAlive['ended'];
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
  /** After campaign(): waits until the lease of the candidate is not renewed any more. Returns the reason. */
  ended(): KeepAlive['ended'];
}
