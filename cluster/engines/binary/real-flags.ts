// cluster/engines/binary/real-flags.ts: the command line of a real etcd: the one table of flags that every release needs or must not get.

import {addressOf} from '../../../base/address.ts';
import {isOf0, minorOf, numbersOf} from '../../../server-core/release/release.ts';
import {flagsOfDiscovery} from '../../control/members/discovery-flag.ts';
import {peersOf0} from '../../control/members/start-of-0-4.ts';
import type {ListedMember, MemberUrls, StartSpec} from '../../port.ts';
import {splitEnvironment} from '../../setup/environment.ts';
import {realNameOf} from '../../setup/start-flags.ts';

export interface RealStart extends MemberUrls {
  readonly name: string;
  /** Peers reach it through the advertised peerUrl. */
  readonly listenPeerUrl: string;
  readonly dataDir: string;
  readonly spec: StartSpec;
  /** Flags with URLs of this computer; they replace those of the case. */
  readonly ownUrls?: Readonly<Record<string, string>>;
  /** In place of `warn`, where the release has the flag. */
  readonly logLevel?: string;
}

/** Quiet logs and cheap password hashes, where the release has such flags. --logger=zap gives 3.4 the log format of later releases. */
const OF_MINOR: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '2.0': {},
  '2.1': {},
  '2.2': {},
  '2.3': {},
  '3.0': {},
  '3.1': {},
  '3.2': {},
  '3.3': {},
  '3.4': {logger: 'zap', 'log-outputs': 'stderr', 'log-level': 'warn', 'bcrypt-cost': '4'},
};
const LATER = {'log-level': 'warn', 'bcrypt-cost': '4'};
/** etcdsim sets these to make runs cheaper or more varied, so a binary that lacks one runs without it. */
export const TUNING_FLAGS: readonly string[] = [
  ...Object.keys(LATER),
  'backend-batch-limit',
  'experimental-snapshot-catchup-entries',
  'snapshot-catchup-entries',
];
const CLUSTER_TOKEN = 'etcd-cluster';
const SCOPED = /^(?:(\d+\.\d+(?:\.\d+)?):)?(.*)$/;

/** 0.4 has addresses in place of URLs, and no list of initial members. */
function placeOf0({name, peerUrl, listenPeerUrl, clientUrl, dataDir, spec}: RealStart): Record<string, string> {
  const peers = peersOf0(name, spec).join(',');
  return {
    name,
    'data-dir': dataDir,
    addr: addressOf(clientUrl),
    'bind-addr': addressOf(clientUrl),
    'peer-addr': addressOf(peerUrl),
    'peer-bind-addr': addressOf(listenPeerUrl),
    ...(peers === '' ? {} : {peers}),
  };
}

const entriesOf = ({name, peerUrl, otherPeerUrls = []}: ListedMember): string[] =>
  [peerUrl, ...otherPeerUrls].map((url) => `${name}=${url}`);

/** The flags that every member gets, from 2.0 on. */
function placeOf({name, peerUrl, listenPeerUrl, clientUrl, dataDir, spec}: RealStart): Record<string, string> {
  return {
    name,
    'data-dir': dataDir,
    'listen-peer-urls': listenPeerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    ...(spec.discovery === undefined
      ? {'initial-cluster': spec.initialCluster.flatMap(entriesOf).join(',')}
      : flagsOfDiscovery(spec.discovery)),
    'initial-cluster-token': CLUSTER_TOKEN,
    'initial-cluster-state': spec.initialClusterState,
    ...(spec.forceNewCluster ? {'force-new-cluster': 'true'} : {}),
    ...(OF_MINOR[minorOf(spec.release)] ?? LATER),
  };
}

export const argumentsOf = (flags: Readonly<Record<string, string>>): string[] =>
  Object.entries(flags).map(([flag, text]) => `--${flag}=${text}`);

/** Arguments for the binary. */
export const realFlags = (start: RealStart): string[] => argumentsOf(flagsOfStart(start));

/** Flags of the case replace those of the table. */
export function flagsOfStart(start: RealStart): Record<string, string> {
  const {spec} = start;
  const minor = minorOf(spec.release);
  const flags = isOf0(spec.release) ? placeOf0(start) : placeOf(start);
  if (start.logLevel !== undefined && 'log-level' in flags) flags['log-level'] = start.logLevel;
  // What is limited to a release replaces what is limited to its minor, and that replaces the rest.
  const own = Object.entries(splitEnvironment(spec.flags).commandLine).map(([key, text]) => {
    const [, scope = '', flag = key] = SCOPED.exec(key) ?? [];
    return {scope, flag, text};
  });
  own.sort((a, b) => a.scope.length - b.scope.length);
  for (const {scope, flag, text} of own) {
    if (scope === '') flags[realNameOf(spec.release, flag) ?? flag] = text;
    else if (scope === numbersOf(spec.release) || scope === minor) flags[flag] = text;
  }
  return {...flags, ...start.ownUrls};
}
