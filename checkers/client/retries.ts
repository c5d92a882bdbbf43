// checkers/client/retries.ts: which calls clientv3 repeats, and which it must not.

import {onlyReads, retryOf, rpcNameOf, serviceOf} from '../../base/rpcs.ts';
import type {DriverEventOf} from '../../history/driver-events.ts';
import type {ErrorKind} from '../../history/error-kinds.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

/** After these, clientv3 gets a new token with the password of its user. */
const NEEDS_TOKEN: readonly ErrorKind[] = ['no-user', 'invalid-token', 'old-token'];

/** The client sends most requests for maintenance to one given member, on a connection of their own. */
const isRepeatedRead = (rpc: string): boolean =>
  onlyReads(rpc) && retryOf(rpc) === 'repeated' && serviceOf(rpc) !== 'Maintenance';

function repeated({method, error}: DriverEventOf<'repeated'>, now: Moment): Finding | undefined {
  const rpc = rpcNameOf(method);
  if (retryOf(rpc) !== 'forbidden' || error?.effect === 'none') return undefined;
  return finding('write-repeated', {...now, rpc, firstError: error?.message});
}

function failed(event: DriverEventOf<'failed'>, now: Moment): Finding | undefined {
  const {method, error, attemptCount, loginCount, hasUser} = event;
  const facts = {...now, rpc: rpcNameOf(method), error: error.message};
  // If the client has logged in, the error may be that of the login.
  if (loginCount > 0) return undefined;
  if (hasUser && NEEDS_TOKEN.includes(error.kind)) return finding('token-not-renewed', facts);
  const isGivenUp = isRepeatedRead(facts.rpc) && error.code === 'Unavailable' && attemptCount === 1;
  return isGivenUp ? finding('read-not-repeated', facts) : undefined;
}

export const RETRIES: ClientPromise = {
  take(event, now) {
    if (event.event === 'repeated') return repeated(event, now);
    return event.event === 'failed' ? failed(event, now) : undefined;
  },
};
