// checkers/client/retries.ts: which calls clientv3 repeats, and which it must not.

import type {DriverEventOf} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type ClientPromise, type Moment, rpcOf} from './promise.ts';

/** A second execution changes something again, or fails because of the first. */
const UNSAFE =
  /^KV\/(Put|DeleteRange|Txn|Compact)$|^Cluster\/Member(Add|Remove|Promote)$|^Auth\/(Auth(En|Dis)able|(User|Role)(?!Get|List))/;
const READS = /^KV\/Range$|^Lease\/Lease(TimeToLive|Leases)$|^Cluster\/MemberList$|^Auth\/(User|Role)(Get|List)$/;

function repeated({method, error}: DriverEventOf<'repeated'>, now: Moment): Finding | undefined {
  const rpc = rpcOf(method);
  if (!UNSAFE.test(rpc) || error?.effect === 'none') return undefined;
  return finding('write-repeated', {...now, rpc, firstError: error?.message});
}

function failed(event: DriverEventOf<'failed'>, now: Moment): Finding | undefined {
  const {method, error, attemptCount, loginCount, hasUser} = event;
  const facts = {...now, rpc: rpcOf(method), error: error.message};
  // If the client has logged in, the error may be that of the login.
  if (loginCount > 0) return undefined;
  if (hasUser && error.kind === 'needs-token') return finding('token-not-renewed', facts);
  const isGivenUp = READS.test(facts.rpc) && error.code === 'Unavailable' && attemptCount === 1;
  return isGivenUp ? finding('read-not-repeated', facts) : undefined;
}

export const RETRIES: ClientPromise = {
  take(event, now) {
    if (event.event === 'repeated') return repeated(event, now);
    return event.event === 'failed' ? failed(event, now) : undefined;
  },
};
