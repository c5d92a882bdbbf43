// scenarios/search/space/tls.ts: adds TLS to a plan that is otherwise complete. Most runs have mutual TLS on both ports,
// as kubeadm sets it up, and each further flag by its own odds.
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {tlsProblems} from '../../../cluster/tls/tls-problems.ts';
import {
  CALLER_NAMES,
  type CallerName,
  CIPHER_SUITES,
  type Tls,
  type TlsChange,
} from '../../../cluster/tls/tls-schema.ts';
import {initialNames, type Plan, releasesOf} from '../../plan/plan-schema.ts';
import {anyScale, oneIn} from './odds.ts';

const {aes128, aes256, chacha20} = CIPHER_SUITES;

/** With the percentage of runs that take one of the choices. A choice that does not fit the earlier ones is left out. */
const SETTINGS: readonly (readonly [percent: number, ...choices: Tls[]])[] = [
  [95, {clientAuth: 'required'}],
  [10, {clientAuth: 'by-ca'}],
  // The other runs keep the checks that read raft's messages.
  [70, {peerAuth: 'required'}],
  [5, {peerAuth: 'by-ca'}],
  [30, {secondCa: true}],
  [40, {ownPeerCa: true}],
  [65, {clientCrl: true}],
  [50, {peerCrl: true}],
  [30, {clientHostnames: ['app.example']}, {clientHostnames: ['app.example', 'admin.example']}],
  [25, {peerCommonNames: ['peer']}, {peerCommonNames: ['peer', 'new-peer']}],
  [25, {peerHostnames: ['peer.example']}, {peerHostnames: ['peer.example', 'new.example']}],
  [25, {clientCertFiles: true}],
  [60, {addresses: true}],
  [15, {skipsPeerSan: true}],
  [30, {minVersion: 'TLS1.3'}, {maxVersion: 'TLS1.2'}, {minVersion: 'TLS1.2', maxVersion: 'TLS1.3'}],
  [30, {cipherSuites: [aes128]}, {cipherSuites: [aes128, aes256]}, {cipherSuites: [chacha20, aes128]}],
  [50, {httpListener: true}],
  [60, {metricsListener: 'http'}, {metricsListener: 'https'}],
];

/** They show what changes during a run: certificates, sessions, and logins while authentication is enabled. */
const REGULARS: readonly CallerName[] = ['good', 'returning', 'root'];
/** Handshakes are most of what TLS adds to the cost of a run. */
const CALLER_COUNTS = {underFaults: 2, atEnd: 12} as const;
const CHANGES_MAX = 4;

function someCallers(count: number, random: Random): CallerName[] {
  const others = random.shuffle(CALLER_NAMES.filter((name) => !REGULARS.includes(name))).slice(0, count);
  return CALLER_NAMES.filter((name) => REGULARS.includes(name) || others.includes(name));
}

function drawChange(plan: Plan, tls: Tls, fromUs: number, random: Random): TlsChange {
  const holder = random.pick(['caller', 'driver', random.pick(initialNames(plan)), random.pick(initialNames(plan))]);
  const hasCrl = holder.startsWith('m') ? tls.peerCrl : tls.clientCrl;
  const kind = random.pick(['rotate', 'rotate', 'expire', hasCrl ? 'revoke' : 'expire'] as const);
  // Only new connections notice a certificate, and faults are what makes them.
  const near = plan.faults.map(({atUs}) => atUs - random.below(SECOND_US)).filter((atUs) => atUs > fromUs);
  const atUs = near.length === 0 || oneIn(random, 3) ? random.between(fromUs, plan.safetyUs) : random.pick(near);
  if (kind === 'rotate') return {kind, atUs, holder};
  return {
    kind,
    atUs,
    holder,
    durationUs: holder === 'caller' ? plan.safetyUs : anyScale(random, SECOND_US, 4 * SECOND_US),
  };
}

/** The callers come before the changes, so that they can return with the sessions of their old certificates. */
function drawChanges(plan: Plan, tls: Tls, random: Random): TlsChange[] {
  const member = random.pick(initialNames(plan));
  const callAt = (atUs: number): TlsChange => ({
    kind: 'call',
    atUs,
    member,
    callers: someCallers(CALLER_COUNTS.underFaults, random),
  });
  const firstUs = random.between(Math.floor(plan.safetyUs / 8), Math.floor(plan.safetyUs / 2));
  const changes = Array.from({length: random.between(1, CHANGES_MAX)}, () => drawChange(plan, tls, firstUs, random));
  const later = oneIn(random, 3) ? [callAt(random.between(firstUs, plan.safetyUs))] : [];
  return [callAt(firstUs), ...changes, ...later].sort((a, b) => a.atUs - b.atUs);
}

/** Returns the plan itself if its releases or flags allow no TLS. */
export function withTls(plan: Plan, random: Random): Plan {
  const flags = {...plan.cluster.flags, ...plan.cluster.binaryFlags};
  const fits = (tls: Tls): boolean => tlsProblems(tls, releasesOf(plan), flags).length === 0;
  if (!fits({})) return plan;
  let tls: Tls = {};
  for (const [percent, ...choices] of SETTINGS) {
    const wider = {...tls, ...random.pick(choices)};
    if (random.below(100) < percent && fits(wider)) tls = wider;
  }
  const callers = someCallers(CALLER_COUNTS.atEnd, random.stream('callers'));
  return {...plan, tls: {...tls, callers, changes: drawChanges(plan, tls, random.stream('changes'))}};
}
