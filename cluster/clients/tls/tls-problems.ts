// cluster/clients/tls/tls-problems.ts: the parts of the field `tls` that do not go together, or with the rest of their plan.
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {isOn} from '../../../server-core/release/ledger/change.ts';
import {FLAG_CHANGES} from '../../../server-core/release/ledger/flags.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {Problem} from '../../setup/problems.ts';
import {tlsRefusal} from './flag-conflicts.ts';
import {tlsFlagsOf} from './tls-flags.ts';
import {CIPHER_SUITES, type Tls} from './tls-schema.ts';

/** The expectations of the callers are taken from the documentation of this release and later ones. */
const OLDEST = '3.4.0';
const OWN_FLAG =
  /(^|:)((peer-)?(cert-|key-file|client-(cert|key|crl)-|crl-file|trusted-ca-|auto-tls)|tls-m|cipher-suites|listen-(client-http|metrics)-urls)/;

const NEEDS: readonly (readonly [keyof Tls, readonly (keyof Tls)[]])[] = [
  ['clientAuth', ['clientCrl', 'clientHostnames']],
  ['peerAuth', ['ownPeerCa', 'peerCrl', 'peerHostnames', 'peerCommonNames', 'skipsPeerSan']],
];
const LISTS = ['clientHostnames', 'peerHostnames', 'peerCommonNames'] as const;

function releaseProblems(tls: Tls, release: string): Problem[] {
  if (!isSince(release, OLDEST)) return [{at: 'tls', message: `not with etcd ${release}; use 3.4 or newer`}];
  const lacked = Object.keys(tlsFlagsOf(tls, release)).filter((name) => !hasFlagNamed(release, name));
  const long = isOn(FLAG_CHANGES.allowsSeveralNames, release) ? [] : LISTS.filter((list) => tls[list]?.[1]);
  return [
    ...lacked.map((name) => ({at: 'tls', message: `etcd ${release} has no --${name}; remove that setting`})),
    ...long.map((list) => ({at: `tls.${list}`, message: `etcd ${release} takes only one name`})),
  ];
}

/** `flags`: the other flags of the members. */
export function tlsProblems(tls: Tls, releases: readonly string[], flags: Readonly<Record<string, string>>): Problem[] {
  const problems = releases.flatMap((release) => releaseProblems(tls, release));
  for (const [needed, parts] of NEEDS)
    for (const part of parts.filter((one) => tls[one] !== undefined && tls[needed] === undefined))
      problems.push({at: `tls.${part}`, message: `it has no effect without tls.${needed}; add that`});
  if (tls.lastCrl !== undefined && !tls.clientCrl && !tls.peerCrl)
    problems.push({at: 'tls.lastCrl', message: 'it has no effect without a CRL; add tls.clientCrl or tls.peerCrl'});
  if (tls.logins && tls.clientAuth !== 'required')
    problems.push({at: 'tls.logins', message: 'they need --client-cert-auth; set tls.clientAuth to "required"'});
  const refusal = tlsRefusal(tlsFlagsOf(tls, OLDEST));
  if (refusal !== undefined)
    problems.push({at: 'tls', message: `etcd does not start with this --${refusal.name}: ${refusal.message}`});
  if (tls.cipherSuites?.includes(CIPHER_SUITES.aes128) === false)
    problems.push({at: 'tls.cipherSuites', message: `HTTP/2 needs ${CIPHER_SUITES.aes128}; add it`});
  for (const name of Object.keys(flags).filter((one) => OWN_FLAG.test(one)))
    problems.push({at: 'cluster.flags', message: `--${name}: a plan with \`tls\` has its settings there; remove it`});
  return problems;
}
