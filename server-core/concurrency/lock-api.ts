// server-core/concurrency/lock-api.ts: the Lock service. etcd: server/etcdserver/api/v3lock,
// client/v3/concurrency/mutex.go. The client that created the oldest key below the name holds the lock; the others wait
// until older keys are deleted.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {LockRequest, LockResponse, UnlockRequest} from '../etcdserverpb/concurrency-messages.ts';
import {enterLock, sessionKey} from '../etcdserverpb/concurrency-requests.ts';
import type {ResponseHeader, TxnResponse} from '../etcdserverpb/types.ts';
import {deleteRangeRequest, rangeRequest} from '../etcdserverpb/types.ts';
import type {Switches} from '../release/ledger/change.ts';
import type {LEASE_CHANGES} from '../release/ledger/lease.ts';
import {type Answer, asUnknown, isRpcError} from '../rpctypes/error.ts';
import {ERR_SESSION_EXPIRED} from '../rpctypes/errors.ts';
import type {Asker, ConcurrencyHost} from './waiting.ts';
import {firstOf, read, sessionLease, waitDeletes} from './waiting.ts';

export class LockApi {
  private readonly host: ConcurrencyHost;
  private readonly behaviours: Pick<Switches<typeof LEASE_CHANGES>, 'locksConfirmTheirKey'>;

  constructor(host: ConcurrencyHost, behaviours: Pick<Switches<typeof LEASE_CHANGES>, 'locksConfirmTheirKey'>) {
    this.host = host;
    this.behaviours = behaviours;
  }

  /** Lock.Lock: waits until the lock is held. A caller that gives up leaves no key behind. */
  *lock({name, lease}: LockRequest, asker: Asker): Fiber<Answer<LockResponse>> {
    const {host} = this;
    const session = yield* sessionLease(host, lease, asker);
    if (typeof session !== 'string') return session;
    const prefix = `${name}/`;
    const key = sessionKey(prefix, session);
    const answer = yield* host.kv.txn(enterLock(prefix, key, session), asker.token);
    if (answer.kind === 'error') return asUnknown(answer);
    const {response} = answer;
    const ownRevision = response.succeeded ? response.header.revision : createRevisionAt(response, 0);
    const oldest = createRevisionAt(response, 1);
    if (oldest === undefined || oldest === ownRevision) return held(response.header, key);
    const waited = yield* waitDeletes(host, prefix, (ownRevision ?? 0) - 1, asker);
    if (isRpcError(waited)) {
      // Cleaned up in the client's own name, which carries no token.
      yield* host.kv.deleteRange(deleteRangeRequest(key), undefined);
      return waited;
    }
    return yield* this.confirm(key, waited.header, asker);
  }

  /** The session may have ended while its key waited. Issue 11456. */
  private *confirm(key: ByteString, header: ResponseHeader, asker: Asker): Fiber<Answer<LockResponse>> {
    const {host, behaviours} = this;
    if (!behaviours.locksConfirmTheirKey && !host.kv.holds(key)) host.env.trace.act('11456', {key});
    if (!behaviours.locksConfirmTheirKey) return held(header, key);
    const own = yield* read(host, rangeRequest(key), asker);
    if (isRpcError(own)) {
      yield* host.kv.deleteRange(deleteRangeRequest(key), undefined);
      return own;
    }
    return firstOf(own) === undefined ? ERR_SESSION_EXPIRED : held(own.header, key);
  }

  /** Lock.Unlock: the key is deleted, whether it is a lock's or not. */
  *unlock({key}: UnlockRequest, asker: Asker): Fiber<Answer<{readonly header: ResponseHeader}>> {
    const answer = yield* this.host.kv.deleteRange(deleteRangeRequest(key), asker.token);
    if (answer.kind === 'error') return asUnknown(answer);
    return {kind: 'ok', response: {header: answer.response.header}};
  }
}

function createRevisionAt({responses}: TxnResponse, index: number): number | undefined {
  const op = responses[index];
  return op?.kind === 'range' ? op.response.kvs[0]?.createRevision : undefined;
}

const held = (header: ResponseHeader, key: ByteString): Answer<LockResponse> => ({
  kind: 'ok',
  response: {header, key},
});
