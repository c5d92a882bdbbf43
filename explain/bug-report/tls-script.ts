// explain/bug-report/tls-script.ts: a script for a listener that serves or refuses the wrong caller. One member starts with the
// run's settings of TLS and with new certificates, and that caller sends its one request. Only real servers can try it.

import {goodCertificate} from '../../cluster/clients/tls/callers.ts';
import {pathOf, plainListenersOf, tlsFlagsOf} from '../../cluster/clients/tls/tls-flags.ts';
import {sidesOf, type Tls} from '../../cluster/clients/tls/tls-schema.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RuleName} from '../../history/findings/rules.ts';
import {type Attempt, CALLERS_HOST} from '../../history/tls/attempt.ts';
import {type Certificate, rootOf, SERIALS, trustedBy} from '../../history/tls/certificate.ts';
import {type Side, settingsOf, VERSIONS} from '../../history/tls/settings.ts';
import type {Action, ActionOf, TlsFile} from '../script/script.ts';
import {portable} from '../script/write-script.ts';
import type {FailingScript} from './failing-script.ts';

/** A certificate that is replaced needs more than one request. */
const DEMANDS: Readonly<Partial<Record<RuleName, ActionOf<'attempt'>['demand']>>> = {
  'refused-caller-answered': 'no answer',
  'admitted-caller-not-served': 'an answer',
  'certificate-login-accepted': 'no data',
  'certificate-login-rejected': 'data',
  'api-on-metrics-listener': 'no such path',
};

const LOOPBACK: readonly string[] = ['localhost', '127.0.0.1'];
const IP_ADDRESS = /^[\d.]+$/;

/** A member looks up the names of a caller that has not come from one of its addresses, so no other host keeps its name. */
function onLoopback(certificate: Certificate): Certificate {
  const {hosts} = certificate;
  const hasAddress = hosts.some((host) => IP_ADDRESS.test(host));
  const [own, allowed] = [hosts.slice(0, hasAddress ? 2 : 1), hosts.slice(hasAddress ? 2 : 1)];
  const local = own[0] === CALLERS_HOST ? LOOPBACK.slice(0, own.length) : ['127.0.0.2'];
  return own.length === 0 ? certificate : {...certificate, hosts: [...local, ...allowed]};
}

function filesOf(tls: Tls, side: Side, revoked: readonly number[]): TlsFile[] {
  const good = goodCertificate(tls, side, LOOPBACK);
  // As in the run: if a member took the name of its gateway's certificate for a login, every caller would be root.
  const own = {...good, serial: SERIALS.first, ...(side === 'client' && {commonName: 'root'})};
  const pairs = (tls.clientCertFiles ? (['server', 'client'] as const) : (['server'] as const)).map((use) => ({
    path: pathOf(side, `${use}.crt`),
    keyPath: pathOf(side, `${use}.key`),
    certificate: tls.clientCertFiles ? {...own, onlyFor: use} : own,
  }));
  const list = {path: pathOf(side, 'revoked.crl'), issuer: rootOf(tls, side, 1), revoked};
  return [
    ...pairs,
    {path: pathOf(side, 'ca.crt'), trusted: trustedBy(tls, side)},
    ...(settingsOf(tls, side).hasCrl ? [list] : []),
  ];
}

function enablingAuth(member: string): Action[] {
  const call = (rpc: string, request: ActionOf<'call'>['request']): Action => ({do: 'call', member, rpc, request});
  return [
    call('Auth/UserAdd', {name: 'root', password: 'root'}),
    call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
    call('Auth/AuthEnable', {}),
  ];
}

/** The same request by the good caller. If that gets no answer either, the script has set something up wrongly. */
function controlOf(tls: Tls, attempt: Attempt): Attempt[] {
  const {side} = attempt.listener;
  if (side === undefined || attempt.caller === 'good') return [];
  const certificate = goodCertificate(tls, side, LOOPBACK);
  return [{...attempt, offer: {minVersion: VERSIONS['TLS1.2'], maxVersion: VERSIONS['TLS1.3'], certificate}}];
}

/** Undefined: the failure is not that of one request. */
export function tlsScript(tls: Tls, {starts, attempts}: Transcript, finding: Finding): FailingScript | undefined {
  const demand = DEMANDS[finding.rule];
  const failed = attempts.find(({message}) => message === finding.message);
  const start = starts.findLast(({member, atUs}) => member === finding.member && atUs <= (finding.atUs ?? 0));
  if (demand === undefined || failed === undefined || failed.attempt.crl !== undefined || start === undefined)
    return undefined;
  const {member, spec} = start;
  const {attempt, revoked, wallMs, isBesideSilent} = failed;
  const initialCluster = [{name: member, peerUrl: `http://${member}:2380`}];
  const alone = {...portable(spec), flags: {}, initialCluster, initialClusterState: 'new'} as const;
  const certificate = attempt.offer?.certificate;
  const offer = attempt.offer && {...attempt.offer, ...(certificate && {certificate: onLoopback(certificate)})};
  const actions: Action[] = [
    {
      do: 'secure',
      member,
      flags: tlsFlagsOf(tls, spec.release, {'listen-client-urls': 'http://0.0.0.0:2379', ...plainListenersOf(tls)}),
      files: sidesOf(tls).flatMap((side) => filesOf(tls, side, side === attempt.listener.side ? revoked : [])),
    },
    {do: 'start', starts: [{member, spec: alone}]},
    ...(demand === 'data' || demand === 'no data' ? enablingAuth(member) : []),
    ...controlOf(tls, attempt).map(
      (one) => ({do: 'attempt', attempt: one, wallMs, demand: 'an answer', isBesideSilent: false}) as const,
    ),
    {do: 'attempt', attempt: {...attempt, offer}, wallMs, demand, isBesideSilent},
  ];
  const expected = {kind: 'ok', facts: []} as const;
  const got = {kind: 'broken', error: finding.message} as const;
  return {actions, correct: actions.map(() => expected), expected, got, needsFixes: false, rate: undefined};
}
