// deployment/config/file-keys.ts: the keys of etcd's configuration file in each release. Most have the name of their flag; here are the others.
// etcd: the JSON tags of embed.Config, configJSON and securityConfig.
import {flagNamed, hasFlagNamed, IGNORED_FLAGS} from '../../server-core/release/flags.ts';
import {isIn} from '../../server-core/release/ledger/release-set.ts';
import type {ValueType} from './member-config.ts';

const [CLIENT, PEER, SOCKET] = ['client-transport-security', 'peer-transport-security', 'socket-options'];

/** Keys whose value has keys. */
export const SECTIONS: readonly string[] = [CLIENT, PEER, SOCKET];

/** `releases`: those that read the key, if not all with the flag do. */
type Row = readonly [key: string, flag: string, releases?: string];

const TLS_KEYS =
  'ca-file cert-file key-file client-cert-file client-key-file client-cert-auth trusted-ca-file auto-tls';

const ROWS: readonly Row[] = [
  ...TLS_KEYS.split(' ').flatMap((key): Row[] => [
    [`${CLIENT}.${key}`, key],
    [`${PEER}.${key}`, `peer-${key}`],
  ]),
  [`${CLIENT}.allowed-hostname`, 'client-cert-allowed-hostname', '3.5.14+, 3.6-'],
  [`${PEER}.allowed-hostname`, 'peer-cert-allowed-hostname', '3.5.14+, 3.6-'],
  [`${PEER}.allowed-cn`, 'peer-cert-allowed-cn', '3.5.14+, 3.6-'],
  [`${PEER}.skip-client-san-verification`, 'peer-skip-client-san-verification'],
  [`${SOCKET}.reuse-port`, 'socket-reuse-port', '3.5.10+, 3.6-'],
  [`${SOCKET}.reuse-address`, 'socket-reuse-address', '3.5.10+, 3.6-'],
  ['experimental-snapshot-catch-up-entries', 'experimental-snapshot-catchup-entries'],
  ['experimental-peer-skip-client-san-verification', 'experimental-peer-skip-client-san-verification', '3.6'],
];

const ONLY_FLAGS =
  /^(config-file|version|(client|peer)-crl-file|raft-(read|write)-timeout|discovery-(?!srv|proxy|fallback).*)$/;

/** The flag that a key stands for, whether or not a release reads the key. */
export const flagOfKey = (key: string): string => ROWS.find((row) => row[0] === key)?.[1] ?? key;

/** The key for a flag; undefined: that release has none. */
export function keyOfFlag(release: string, name: string): string | undefined {
  if (!hasFlagNamed(release, name) || ONLY_FLAGS.test(name) || IGNORED_FLAGS.test(name)) return undefined;
  const [key = name, , releases] = ROWS.find((row) => row[1] === name) ?? [];
  return releases === undefined || isIn(releases, release) ? key : undefined;
}

/** What the value of the key must be. A duration is a number of nanoseconds. */
export function typeOfKey(release: string, name: string): ValueType {
  const kind = flagNamed(name)?.kind;
  if (kind === 'bool') return 'bool';
  if (kind === 'int' || kind === 'uint' || kind === 'duration') return 'number';
  const isArray =
    /^(cipher-suites|log-outputs|.*-allowed-.*)$/.test(name) || (name === 'log-output' && isIn('3.4', release));
  return isArray ? 'array' : 'string';
}

const UNITS = Object.entries({h: 3_600e9, m: 60e9, s: 1e9, ms: 1e6});

/** 5000000000 -> `5s`. */
export function textOfNanoseconds(ns: number): string {
  const [unit, size] = UNITS.find(([, one]) => ns % one === 0) ?? ['ns', 1];
  return ns === 0 ? '0s' : `${ns / size}${unit}`;
}
