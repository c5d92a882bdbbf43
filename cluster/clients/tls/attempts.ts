// cluster/clients/tls/attempts.ts: which requests the callers send in one round, and the input of driver/callers.go for them.
import {must} from '../../../base/assert.ts';
import type {Attempt} from '../../../history/tls/attempt.ts';
import {type Listener, REQUESTS, type RequestName} from '../../../history/tls/attempt.ts';
import type {CrlForm} from '../../../history/tls/certificate.ts';
import {settingsOf} from '../../../history/tls/settings.ts';
import {offerOf} from './callers.ts';
import {chainPem, keyPem} from './certificate.ts';
import type {Holders} from './holders.ts';
import {listenersOf} from './listeners.ts';
import {CALLER_NAMES, type CallerName, type Tls} from './tls-schema.ts';

export interface Visit {
  readonly member: string;
  readonly callers: readonly CallerName[];
  /** Each listener gets only one request. */
  readonly isBrief?: boolean;
  /** Only the listeners that have such a CRL are tried. */
  readonly crl?: CrlForm;
}

/** Their common names are no user, none, and a user with every permission. */
const LOGGING_IN: readonly CallerName[] = ['good', 'no-name', 'root'];

function requestsOf(caller: CallerName, {requests, further, name}: Listener, hasAuth: boolean): RequestName[] {
  const own = [...requests, ...(caller === 'good' ? further : [])];
  // Go's client has HTTP/2 only with TLS.
  if (caller === 'plain-text') return own.filter((request) => REQUESTS[request].protocol === 'http1');
  if (!hasAuth || !LOGGING_IN.includes(caller) || name.endsWith('metrics')) return own;
  if (requests.includes('read')) own.push('login');
  if (further.includes('gateway')) own.push('gatewayLogin');
  return own;
}

/** In the order of CALLER_NAMES, in which the simplest caller comes first. */
export function attemptsOf(
  tls: Tls,
  holders: Holders,
  {member, callers, isBrief, crl}: Visit,
  hasAuth: boolean,
): Attempt[] {
  const listeners = listenersOf(tls).filter(({side}) => crl === undefined || (side && settingsOf(tls, side).hasCrl));
  return CALLER_NAMES.filter((caller) => callers.includes(caller)).flatMap((caller) =>
    listeners.flatMap((listener) => {
      const {side} = listener;
      const returning = must(holders.certificatesOf('caller', side ?? 'client', 'client').at(-1), 'it has one');
      const offer = side && offerOf(caller, {tls, side, hostsOf: holders.hostsOf, returning});
      const requests = requestsOf(caller, listener, hasAuth).slice(0, isBrief === true ? 1 : undefined);
      return requests.map((request) => ({member, caller, listener, request, offer, ...(crl && {crl})}));
    }),
  );
}

export const addressOf = ({member, listener}: Attempt): string => `${member}:${listener.port}`;

/** `session`: that of an earlier connection, to be resumed. */
export function inputOf(attempt: Attempt, session: string | undefined): object {
  const {protocol, path, ...rest} = REQUESTS[attempt.request];
  const {certificate, ...limits} = attempt.offer ?? {};
  const identity = certificate && {certificate: chainPem(certificate), key: keyPem(certificate)};
  const tls = attempt.offer && {...limits, ...identity, session, keepsSession: attempt.caller === 'returning'};
  return {address: addressOf(attempt), protocol, path, ...('body' in rest && {body: rest.body}), tls};
}
