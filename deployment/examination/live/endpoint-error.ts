// deployment/examination/live/endpoint-error.ts: why an endpoint could not be read, with the solution.
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import type {Endpoint} from '../../../cluster/engines/real/endpoint.ts';
import {CallRejected, EndpointFailed} from '../../../cluster/engines/real/endpoint.ts';

const AS_ROOT = 'use --user root with ETCDCTL_PASSWORD';
const CLIENT_CERTIFICATE = 'give --cert and --key of a certificate that its --trusted-ca-file has signed';
const TEXT_SIZE_MAX = 200;

/** By the end of etcd's message. api/v3rpc/rpctypes/error.go */
const REJECTIONS: readonly (readonly [RegExp, string])[] = [
  [/invalid user ID or password$/, 'check --user and --password, or ETCDCTL_USER and ETCDCTL_PASSWORD'],
  [/user name is empty$|user name not found$/, `the cluster has authentication; ${AS_ROOT}`],
  [/permission denied$/, `this user has no permission to read it; ${AS_ROOT}, or another user with the role root`],
  [/password was given for no password user$/, 'omit --user, and give its certificate with --cert and --key'],
  [/for learner$/, 'add the client URL of a voting member'],
];

/** A member that is down or has no leader fails like this, also if all options are right. */
export function isOutage(error: unknown): error is Error {
  if (error instanceof CallRejected)
    return /no leader|not capable|timed out|too many requests|deadline exceeded/.test(error.message);
  return error instanceof EndpointFailed && /^E(?:CONN|NOTFOUND|AI_|\w+UNREACH)|_TIMEOUT$/.test(error.code);
}

export const outageText = (error: Error): string =>
  error instanceof EndpointFailed ? error.code.replace(/.*_TIMEOUT/, 'timeout') : error.message.slice(0, TEXT_SIZE_MAX);

/** An InputError for what an endpoint did; any other error unchanged. */
export function endpointError(endpoint: Endpoint, error: unknown): unknown {
  const refused = (text: string): InputError => new InputError(`--endpoints ${endpoint.url.origin}: ${text}`);
  if (error instanceof EndpointFailed) return refused(failureText(endpoint, error));
  if (!(error instanceof CallRejected)) return error;
  const solution = REJECTIONS.find(([pattern]) => pattern.test(error.message))?.[1];
  const said = printable(error.message.slice(0, TEXT_SIZE_MAX));
  return refused(`it answers "${said}"; ${solution ?? 'check the cluster with `etcdctl endpoint health`'}`);
}

function failureText({url, tls, dialMs, commandMs}: Endpoint, {code}: EndpointFailed): string {
  const isTls = url.protocol === 'https:';
  if (code === 'ECONNREFUSED') return 'the connection is refused; give a client URL of a member that runs';
  if (/^(?:ENOTFOUND|EAI_)/.test(code)) return 'the host name is unknown; check it, or give the address';
  if (/^E(?:HOST|NET)UNREACH/.test(code)) return 'there is no route to it; run this on a machine that reaches it';
  if (code === 'DIAL_TIMEOUT')
    return `no connection within ${dialMs / 1000} s; check the address and firewalls, or raise --dial-timeout`;
  if (code === 'COMMAND_TIMEOUT')
    return `no answer within ${commandMs / 1000} s; check that it is a client URL and that the cluster has a leader, or raise --command-timeout`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is not for ${url.hostname}; use a name or address that is in it`;
  if (/^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)/.test(code))
    return 'its certificate is not valid at this time; renew it, or check the clock';
  if (/SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE|CERT_UNTRUSTED|INVALID_CA/.test(code))
    return `its certificate is not signed by ${tls.ca === undefined ? 'a CA of this machine' : 'the CA of --cacert'}; give the CA of the cluster with --cacert`;
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH/.test(code)) return 'it does not use TLS; write http:// in front of it';
  if (/ALERT.*(?:CERTIFICATE|UNKNOWN_CA|DECRYPT)/.test(code))
    return `it ${tls.cert === undefined ? 'demands a client certificate' : 'rejects the client certificate'}; ${CLIENT_CERTIFICATE}`;
  const solution = isTls
    ? `If it demands a client certificate, ${CLIENT_CERTIFICATE}; if it has no TLS, write http://`
    : 'If it has TLS, write https:// and give --cacert';
  return `it does not answer as the client URL of etcd does (${code}). ${solution}`;
}
