// scenarios/search/space/tls.ts: adds TLS to a plan that is otherwise complete. Most runs have mutual TLS on both ports,
// as kubeadm sets it up, and each further flag by its own odds.
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {apiCallsOf} from '../../../cluster/clients/requests/request-schema.ts';
import {tlsFlagsOf} from '../../../cluster/clients/tls/tls-flags.ts';
import {tlsProblems} from '../../../cluster/clients/tls/tls-problems.ts';
import {
  CALLER_NAMES,
  type CallerName,
  CIPHER_SUITES,
  type Tls,
  type TlsChange,
} from '../../../cluster/clients/tls/tls-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {takesFlag} from '../../../cluster/engines/binary/binary-flags.ts';
import {HOUR_US} from '../../../cluster/setup/limits.ts';
import type {Engine} from '../../../history/engine.ts';
import type {Build, PlanOverride} from '../../../history/overrides.ts';
import {CRL_FORMS} from '../../../history/tls/certificate.ts';
import {initialNames, type Plan, releasesOf} from '../../plan/plan-schema.ts';
import {anyScale, oneIn} from './odds.ts';
import {named} from './targets.ts';

const {aes128, aes256, chacha20} = CIPHER_SUITES;

/** With the percentage of runs that take one of the choices. A choice that does not fit the earlier ones is left out. */
const SETTINGS: readonly (readonly [percent: number, ...choices: Tls[]])[] = [
  [95, {clientAuth: 'required'}],
  [10, {clientAuth: 'by-ca'}],
  [50, {logins: true}],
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
  [30, {exportedFiles: true}],
  [40, ...CRL_FORMS.map((lastCrl) => ({lastCrl}))],
];

/** They show what changes during a run: the certificates of the member, and those of a caller with a session. */
const REGULARS: readonly CallerName[] = ['good', 'returning'];
/** Authentication is mostly disabled when the faults end, so these must come before. */
const LOGGING_IN: readonly CallerName[] = ['root', 'no-name'];
/** Handshakes are most of what TLS adds to the cost of a run. */
const CALLER_COUNTS = {underFaults: 1, atEnd: 7} as const;
const CHANGES_MAX = 4;
/** Peers that are refused dial again ten times a second, which costs far more than the rest of a run. So one brief fault must do. */
const REFUSED_US = {min: 150_000, max: 1_200_000} as const;
/** The time for a round of callers. A certificate that expires takes up to a second more. */
const ROUND_US = 200_000;

const inOrder = <Move extends {readonly atUs: number}>(moves: readonly Move[]): Move[] =>
  moves.toSorted((a, b) => a.atUs - b.atUs);

function someCallers(always: readonly CallerName[], count: number, random: Random): CallerName[] {
  const others = random.shuffle(CALLER_NAMES.filter((name) => !always.includes(name))).slice(0, count);
  return CALLER_NAMES.filter((name) => always.includes(name) || others.includes(name));
}

function drawChange(plan: Plan, tls: Tls, mayDisturb: boolean, random: Random): TlsChange {
  const holder = oneIn(random, 3) ? 'driver' : random.pick(initialNames(plan));
  const hasCrl = holder === 'driver' ? tls.clientCrl : tls.peerCrl;
  const kind = mayDisturb ? random.pick(['rotate', 'expire', hasCrl ? 'revoke' : 'expire'] as const) : 'rotate';
  // Only new connections notice a certificate, and faults are what makes them.
  const near = plan.faults.map(({atUs}) => atUs - random.below(REFUSED_US.min)).filter((atUs) => atUs > 0);
  const atUs = near.length === 0 || oneIn(random, 3) ? random.below(plan.safetyUs) : random.pick(near);
  return kind === 'rotate'
    ? {kind, atUs, holder}
    : {kind, atUs, holder, durationUs: anyScale(random, REFUSED_US.min, REFUSED_US.max)};
}

/** A member forgets its sessions when it restarts, so a caller whose certificate has changed returns soon. */
function drawCalls(plan: Plan, tls: Tls, random: Random): TlsChange[] {
  const {safetyUs, requests = []} = plan;
  const member = random.pick(initialNames(plan));
  const hasUsers = apiCallsOf(requests).some(({rpc}) => rpc === 'Auth/AuthEnable');
  const callers = someCallers([...REGULARS, ...(hasUsers ? LOGGING_IN : [])], CALLER_COUNTS.underFaults, random);
  const firstUs = random.between(Math.floor(safetyUs / 8), Math.floor((3 * safetyUs) / 4));
  const first: TlsChange = {kind: 'call', atUs: firstUs, member, callers};
  if (oneIn(random, 2)) return [first];
  const kind = random.pick([
    'rotate',
    'expire',
    ...(tls.clientCrl || tls.peerCrl ? (['revoke', 'revoke'] as const) : []),
  ] as const);
  const lasting = {holder: 'caller', durationUs: Math.min(safetyUs, HOUR_US)};
  // A session belongs to one certificate, so one that expires must be there before the first call.
  const change: TlsChange =
    kind === 'rotate'
      ? {kind, atUs: firstUs + ROUND_US, holder: 'caller'}
      : {kind, atUs: kind === 'expire' ? Math.max(0, firstUs - 1) : firstUs + ROUND_US, ...lasting};
  const againUs = firstUs + 2 * ROUND_US + (kind === 'expire' ? SECOND_US : 0);
  return [first, change, {kind: 'call', atUs: againUs, member, callers: ['returning']}];
}

function drawChanges(plan: Plan, tls: Tls, random: Random): TlsChange[] {
  const changes = Array.from({length: random.between(1, CHANGES_MAX)}, (_, at) =>
    drawChange(plan, tls, at === 0, random),
  );
  return inOrder([...drawCalls(plan, tls, random), ...changes]);
}

/** Only the callers connect to every listener. It comes last, because a restart would repair one that has stopped. */
function callsWithoutDescriptors(plan: Plan, random: Random): [Fault, TlsChange] {
  const member = random.pick(initialNames(plan));
  const atUs = Math.max(0, plan.safetyUs - ROUND_US);
  return [
    {kind: 'no-descriptors', atUs, durationUs: ROUND_US / 2, target: named(member)},
    {kind: 'call', atUs, member, callers: ['good']},
  ];
}

/** Returns the plan itself if its binaries or flags allow no TLS. */
export function withTls(plan: Plan, builds: Readonly<Record<string, Build>>, random: Random): Plan {
  const flags = {...plan.cluster.flags, ...plan.cluster.binaryFlags};
  const releases = releasesOf(plan);
  const isTakenBy = (release: string, tls: Tls): boolean => {
    const build = builds[release];
    const own = Object.entries(tlsFlagsOf(tls, release));
    return build !== undefined && own.every(([name, text]) => takesFlag(name, text, release, build));
  };
  const fits = (tls: Tls): boolean =>
    tlsProblems(tls, releases, flags).length === 0 && releases.every((release) => isTakenBy(release, tls));
  if (!fits({})) return plan;
  let tls: Tls = {};
  for (const [percent, ...choices] of SETTINGS) {
    const wider = {...tls, ...random.pick(choices)};
    if (random.below(100) < percent && fits(wider)) tls = wider;
  }
  const callers = someCallers(REGULARS, CALLER_COUNTS.atEnd, random.stream('callers'));
  const changes = drawChanges(plan, tls, random.stream('changes'));
  const [fault, visit] = callsWithoutDescriptors(plan, random.stream('descriptors'));
  return oneIn(random, 6)
    ? {...plan, faults: inOrder([...plan.faults, fault]), tls: {...tls, callers, changes: inOrder([...changes, visit])}}
    : {...plan, tls: {...tls, callers, changes}};
}

/** One in three runs through the driver gets TLS. */
export function withTlsForSome(plan: Plan, engine: Engine, random: Random): Plan {
  if (plan.through?.program !== 'clientv3' || engine.program === 'model' || engine.clock === 'real') return plan;
  return oneIn(random, 3) ? withTls(plan, engine.binaries, random) : plan;
}

/** Applies the user's settings. A drawn `tls` gives way to those that do not go with it, such as flags for TLS. */
export function besideDrawnTls(plan: Plan, settings: readonly PlanOverride[], apply: (plan: Plan) => Plan): Plan {
  const {tls, ...plain} = plan;
  if (tls === undefined || settings.length === 0) return apply(plan);
  // The same setting must work for every seed, whatever that has drawn.
  const changed = apply(plain);
  const flags = {...changed.cluster.flags, ...changed.cluster.binaryFlags};
  const fits = changed.tls === undefined && tlsProblems(tls, releasesOf(changed), flags).length === 0;
  return fits ? {...changed, tls} : changed;
}
