// cluster/control/members/start-of-0-4.ts: the command line of a simulated member of etcd 0.4. It has no list of initial members: the first one starts alone, and
// the others join it. Timers are those of 0.4 unless a flag says otherwise: 50 ms between heartbeats, 200 ms for elections.
import {addressOf} from '../../../base/address.ts';
import {InputError} from '../../../base/input-error.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {ERA_CHANGES} from '../../../server-core/release/ledger/era.ts';
import {isOf0} from '../../../server-core/release/release.ts';
import {flagsInScope} from '../../../server-core/server/qualify-flags.ts';
import type {Etcd0Config} from '../../../server-core/server-v0/config.ts';
import {DEFAULT_SETTINGS} from '../../../server-core/server-v0/registry.ts';
import type {World} from '../../../sim/world.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import type {StartSpec} from '../../port.ts';
import {readEnvironment} from '../../setup/environment.ts';

/** The settings of a member; `place`: what its machine decides. Throws InputError. */
export function configOf0(
  spec: StartSpec,
  place: Pick<
    Etcd0Config,
    'name' | 'dataDir' | 'clientUrl' | 'peerUrl' | 'clientPort' | 'peerPort' | 'log' | 'notSimulated' | 'roleChanged'
  >,
): Etcd0Config {
  const {release, flags: given} = spec;
  const flags = flagsInScope(release, readEnvironment(release, given).flags);
  const number = (name: string, otherwise: number): number => {
    const text = flags.get(name)?.text;
    if (text === undefined) return otherwise;
    if (!/^\d+(\.\d+)?$/.test(text)) throw new InputError(`--${name}=${text}: takes a number`);
    return Number(text);
  };
  const takesSnapshots = !/^(0|f|false)$/i.test(flags.get('snapshot')?.text ?? 'true');
  return {
    ...place,
    release,
    peers: peersOf0(place.name, spec),
    heartbeatMs: number('peer-heartbeat-interval', 50),
    electionMs: number('peer-election-timeout', 200),
    snapshotCount: takesSnapshots ? number('snapshot-count', 10_000) : undefined,
    joinAttempts: number('max-retry-attempts', 3),
    cluster: {
      activeSize: number('cluster-active-size', DEFAULT_SETTINGS.activeSize),
      removeDelay: number('cluster-remove-delay', DEFAULT_SETTINGS.removeDelay),
      syncInterval: number('cluster-sync-interval', DEFAULT_SETTINGS.syncInterval),
    },
  };
}

/** -peers: the addresses through which a member joins; none for the first one. */
export function peersOf0(member: string, {initialCluster, initialClusterState}: StartSpec): string[] {
  if (initialClusterState === 'new' && initialCluster[0]?.name === member) return [];
  return initialCluster.filter(({name}) => name !== member).map(({peerUrl}) => addressOf(peerUrl));
}

/** Writes roles into the timeline. Raft of 0.4 is not checked otherwise. */
export function recordRoles(recorder: Recorder, nowUs: () => number, member: string): Etcd0Config['roleChanged'] {
  let last = '';
  return (role, term) => {
    const isKnown = role === 'leader' || role === 'follower' || role === 'candidate';
    if (!isKnown || last === `${role} ${term}`) return;
    last = `${role} ${term}`;
    recorder.event({kind: 'role', atUs: nowUs(), member, role, term});
  };
}

const OLD_PORTS = {client: 4001, peer: 7001};

/** Up to 2.3, members also have the ports of 0.4. `ports`: those on which the member listens. */
export function openOldPorts(network: World['network'], name: string, release: string, ports: typeof OLD_PORTS): void {
  const isOpen = isOf0(release) || switchesOf(ERA_CHANGES, release).hasOldPorts;
  for (const kind of ['client', 'peer'] as const)
    network.alias(`${name}:${OLD_PORTS[kind]}`, isOpen ? `${name}:${ports[kind]}` : undefined);
}
