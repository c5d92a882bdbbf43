// checkers/tls/judge-attempt.ts: the check of one request of a caller. A fault can keep a caller from being served, but no
// fault explains an answer to a caller whom the settings refuse.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Attempt, Circumstances, Result} from '../../history/tls/attempt.ts';
import {isOfGateway, type Listener, REQUESTS} from '../../history/tls/attempt.ts';
import {rootOf} from '../../history/tls/certificate.ts';
import type {TlsSettings} from '../../history/tls/settings.ts';
import {REFUSALS, refusalOf} from './expectations.ts';

const OK = 200;
const [BAD_REQUEST, NOT_FOUND, UNAVAILABLE] = [400, 404, 503];

/** Go's HTTP server answers plain text on a port for TLS with this status, before any handler runs. */
export const isAnswered = ({offer, listener}: Attempt, {status}: Result): boolean =>
  status !== 0 && !(status === BAD_REQUEST && offer === undefined && listener.side !== undefined);

const isOfMetrics = ({name}: Listener): boolean => name === 'metrics' || name === 'plain metrics';

/** An error of etcd itself, such as a missing login or an alarm, has reached the service. */
function isServed({request, listener}: Attempt, {status, grpcStatus, errorKind}: Result): boolean {
  if (status === 0) return false;
  if (REQUESTS[request].protocol === 'grpc') return grpcStatus !== '';
  if (isOfGateway(request)) return isOfMetrics(listener) || status !== UNAVAILABLE || errorKind === 'of-etcd';
  return status === OK || (isOfMetrics(listener) && status === UNAVAILABLE);
}

const factsOf = ({member, caller, listener, request, crl}: Attempt, {status, error}: Result) => ({
  member,
  caller,
  crl,
  listener: listener.name,
  request: REQUESTS[request].description,
  result: error === '' ? `HTTP status ${status}` : error,
});

/** Why the caller is not logged in as a user with permission; undefined: it is. */
function whyNoLogin({clientAuth}: TlsSettings, {request, offer}: Attempt): string | undefined {
  if (isOfGateway(request)) return 'the gateway has no login by common name';
  if (clientAuth !== 'required') return 'a login by common name needs --client-cert-auth';
  return offer?.certificate?.commonName === 'root' ? undefined : 'its common name is no user';
}

function judgeLogin(tls: TlsSettings, attempt: Attempt, result: Result): Finding[] {
  const why = whyNoLogin(tls, attempt);
  const facts = factsOf(attempt, result);
  if (why === undefined)
    return result.errorKind === 'permission-denied' || result.errorKind === 'no-user'
      ? [finding('certificate-login-rejected', facts)]
      : [];
  const hasData = attempt.request === 'login' ? result.grpcStatus === '0' : result.status === OK;
  return hasData ? [finding('certificate-login-accepted', {...facts, why})] : [];
}

function judgeAdmitted(tls: TlsSettings, attempt: Attempt, result: Result, around: Circumstances): Finding[] {
  const {request, listener} = attempt;
  const facts = factsOf(attempt, result);
  if (request === 'login' || request === 'gatewayLogin') return around.hasAuth ? judgeLogin(tls, attempt, result) : [];
  if (request === 'gateway' && isOfMetrics(listener) && ![0, NOT_FOUND].includes(result.status))
    return [finding('api-on-metrics-listener', facts)];
  if (isServed(attempt, result) || (request === 'gateway' && around.hasGatewayPaused)) return [];
  // No fault makes a member send an alert. A rotation can, between the reads of the certificate and of its key.
  const isRejected = result.errorKind === 'tls-alert' && around.serials.length === 1;
  if (!around.isCalm && !isRejected) return [];
  const isBlocked = around.mayBeBlocked === true && listener.side !== undefined && result.status === 0 && !isRejected;
  return [finding('admitted-caller-not-served', {...facts, ...(isBlocked && {needsNoCertificate: true})})];
}

export function judgeAttempt(tls: TlsSettings, attempt: Attempt, result: Result, around: Circumstances): Finding[] {
  const {side} = attempt.listener;
  const {moments, serials} = around;
  const facts = factsOf(attempt, result);
  const findings: Finding[] = [];
  if (result.serial !== 0 && !serials.includes(result.serial))
    findings.push(
      finding('old-certificate-presented', {...facts, presented: `${result.serial}`, current: serials.join(', then ')}),
    );
  if (attempt.crl === 'expired' || attempt.crl === 'forged') {
    const isUsed = attempt.caller === 'good' && isAnswered(attempt, result);
    return isUsed ? [...findings, finding('invalid-crl-used', {...facts, crl: attempt.crl})] : findings;
  }
  const refusals = new Set(moments.map((moment) => side && refusalOf(tls, side, attempt.offer, moment)));
  // If a certificate has expired or was revoked in the meantime, either result is right.
  if (refusals.size !== 1) return findings;
  const [refusal] = refusals;
  // A CRL says nothing about the certificates of another CA (RFC 5280, 6.3.3), although etcd compares only their numbers.
  if (refusal === 'revoked' && side && attempt.offer?.certificate?.issuer.key === rootOf(tls, side, 2).key)
    return findings;
  if (refusal === undefined) findings.push(...judgeAdmitted(tls, attempt, result, around));
  else if (isAnswered(attempt, result))
    findings.push(finding('refused-caller-answered', {...facts, refusal, why: REFUSALS[refusal]}));
  return findings;
}
