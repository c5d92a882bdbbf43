import {describe, expect, it} from 'vitest';
import {judgeAttempt} from '../../../checkers/tls/judge-attempt.ts';
import type {ErrorKind} from '../../../history/error-kinds.ts';
import {severityOf} from '../../../history/findings/severity.ts';
import type {Circumstances, Result} from '../../../history/tls/attempt.ts';
import {attemptsOf} from './attempts.ts';
import {Holders} from './holders.ts';
import {type CallerName, CIPHER_SUITES, type Tls} from './tls-schema.ts';

const MUTUAL: Tls = {clientAuth: 'required', peerAuth: 'required'};
const ANSWER: Result = {status: 200, grpcStatus: '0', error: '', serial: 1000};
const failure = (error: string, errorKind: ErrorKind): Result => ({
  status: 0,
  grpcStatus: '',
  error,
  errorKind,
  serial: 0,
});
const TIMEOUT = failure('context deadline exceeded', 'other');
const ALERT = failure('remote error: tls: bad certificate', 'tls-alert');
const NOW_MS = Date.UTC(2020, 0, 1);

interface Given extends Partial<Circumstances> {
  readonly tls?: Tls;
  readonly listener?: string;
  readonly request?: string;
}

/** On a calm cluster. */
function findingsOf(caller: CallerName, result: Result, {listener = 'client', request, ...given}: Given = {}) {
  const tls = given.tls ?? MUTUAL;
  const holders = new Holders(tls, () => '192.0.2.1');
  const attempt = attemptsOf(tls, holders, {member: 'm1', callers: [caller]}, true).find(
    (one) => one.listener.name === listener && (request ?? one.request) === one.request,
  );
  if (attempt === undefined) throw new Error(`${caller} makes no such attempt`);
  const moments = [{wallMs: NOW_MS, revoked: holders.revoked(attempt.listener.side ?? 'client')}];
  const around = {moments, serials: [1000], isCalm: true, hasGatewayPaused: false, hasAuth: true, ...given};
  return judgeAttempt(tls, attempt, result, around);
}

/** Their rules and details. */
const judged = (...given: Parameters<typeof findingsOf>): string[] =>
  findingsOf(...given).map(({rule, detail}) => [rule, detail ?? []].flat().join(': '));

describe('a caller whom the settings refuse', () => {
  it.each<[CallerName, Tls, string, string]>([
    ['plain-text', {}, 'client', 'plain text'],
    ['tls-1.1', {}, 'client', 'version'],
    ['tls-1.2', {minVersion: 'TLS1.3'}, 'client', 'version'],
    ['tls-1.3', {maxVersion: 'TLS1.2'}, 'peer', 'version'],
    ['aes-256', {cipherSuites: [CIPHER_SUITES.aes128]}, 'client', 'cipher suite'],
    ['no-certificate', {clientAuth: 'by-ca', metricsListener: 'https'}, 'metrics', 'no certificate'],
    ['foreign-ca', {}, 'client', 'untrusted CA'],
    ['second-ca', {}, 'client', 'untrusted CA'],
    ['other-port', {ownPeerCa: true}, 'peer', 'untrusted CA'],
    ['expired', {}, 'client', 'expired'],
    ['not-yet-valid', {}, 'peer', 'not yet valid'],
    ['server-certificate', {}, 'client', 'usage'],
    ['similar-name', {peerCommonNames: ['a', 'b']}, 'peer', 'common name'],
    ['similar-name', {clientHostnames: ['a'], httpListener: true}, 'HTTP', 'hostname'],
    ['other-host', {}, 'peer', 'address'],
    ['revoked', {clientCrl: true}, 'client', 'revoked'],
    ['revoked-intermediate-ca', {peerCrl: true}, 'peer', 'revoked'],
  ])('gets no answer, also under faults: %s with %j', (caller, own, listener, refusal) => {
    const given = {tls: {...MUTUAL, ...own}, listener};
    expect(judged(caller, ALERT, given)).toEqual([]);
    expect(judged(caller, ANSWER, {...given, isCalm: false})).toEqual([
      `refused-caller-answered: ${refusal} on the ${listener} listener`,
    ]);
  });

  it('may get either result if its certificate expires during the attempt, or the clock is set', () => {
    const crossing = [0, NOW_MS].map((wallMs) => ({wallMs, revoked: []}));
    for (const moments of [crossing, []])
      for (const result of [ANSWER, ALERT]) expect(judged('expired', result, {moments})).toEqual([]);
  });
});

describe('every other caller', () => {
  it.each<[CallerName, Tls, string]>([
    ['good', {}, 'client'],
    ['second-ca', {secondCa: true}, 'client'],
    ['intermediate-ca', {clientCrl: true}, 'client'],
    ['revoked', {peerCrl: true}, 'client'],
    ['revoked-for-other-port', {clientCrl: true, peerCrl: true}, 'peer'],
    ['last-allowed-name', {peerHostnames: ['a', 'b']}, 'peer'],
    ['no-certificate', {clientAuth: undefined}, 'client'],
    ['no-name', {}, 'peer'],
    ['other-host', {skipsPeerSan: true}, 'peer'],
    ['good', {cipherSuites: [CIPHER_SUITES.aes128]}, 'client'],
  ])('is served: %s with %j', (caller, own, listener) => {
    const given = {tls: {...MUTUAL, ...own}, listener};
    expect(judged(caller, ANSWER, given)).toEqual([]);
    expect(judged(caller, TIMEOUT, given)).toEqual([
      `admitted-caller-not-served: ${caller} on the ${listener} listener`,
    ]);
  });

  it('may wait in vain under faults, but gets an alert only during a rotation', () => {
    expect(judged('good', TIMEOUT, {isCalm: false})).toEqual([]);
    expect(judged('good', ALERT, {isCalm: false})).toEqual(['admitted-caller-not-served: good on the client listener']);
    expect(judged('good', ALERT, {isCalm: false, serials: [1000, 1001]})).toEqual([]);
  });

  it('shows a vulnerability if a silent connection can have blocked it', () => {
    const severityFor = (result, mayBeBlocked) => findingsOf('good', result, {mayBeBlocked}).map(severityOf);
    expect([severityFor(TIMEOUT, true), severityFor(TIMEOUT, false), severityFor(ALERT, true)].flat()).toEqual([
      'security',
      'availability',
      'availability',
    ]);
  });

  it('is not served by a gateway that cannot reach its member', () => {
    const unavailable = (errorKind: ErrorKind): Result => ({...ANSWER, status: 503, error: 'unavailable', errorKind});
    const given = {request: 'gateway'};
    expect(judged('good', unavailable('other'), given)).toHaveLength(1);
    expect(judged('good', unavailable('other'), {...given, hasGatewayPaused: true})).toEqual([]);
    expect(judged('good', unavailable('of-etcd'), given)).toEqual([]);
  });
});

it('demands the certificate that the file has', () => {
  expect(judged('good', ANSWER, {serials: [1004]})).toEqual(['old-certificate-presented: the client listener']);
});

it('allows only metrics and health on their listener', () => {
  const given = {tls: {metricsListener: 'http'}, listener: 'plain metrics', request: 'gateway'} as const;
  expect(judged('good', {...ANSWER, serial: 0, status: 404}, given)).toEqual([]);
  expect(judged('good', {...ANSWER, serial: 0}, given)).toEqual(['api-on-metrics-listener']);
});

describe('a login by certificate', () => {
  const DENIED: Result = {
    ...ANSWER,
    grpcStatus: '7',
    error: 'etcdserver: permission denied',
    errorKind: 'permission-denied',
  };
  const ACCEPTED = 'certificate-login-accepted: a linearizable read through';

  it('works for a user, through gRPC', () => {
    expect(judged('root', ANSWER, {request: 'login'})).toEqual([]);
    expect(judged('root', DENIED, {request: 'login'})).toEqual(['certificate-login-rejected']);
  });

  it('works in no other way, while authentication is enabled', () => {
    expect(judged('good', DENIED, {request: 'login'})).toEqual([]);
    expect(judged('good', ANSWER, {request: 'login', hasAuth: false})).toEqual([]);
    expect(judged('good', ANSWER, {request: 'login'})).toEqual([`${ACCEPTED} gRPC`]);
    expect(judged('root', ANSWER, {request: 'login', tls: {clientAuth: 'by-ca'}})).toEqual([`${ACCEPTED} gRPC`]);
    expect(judged('no-name', ANSWER, {request: 'gatewayLogin'})).toEqual([`${ACCEPTED} the gateway`]);
  });
});
