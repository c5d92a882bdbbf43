// commands/fidelity/wire/fresh-clusters.ts: new clusters for comparisons: real processes, and simulated members that have the addresses of real ones.

import type {EtcdBinary} from '../../../cluster/engines/binary/etcd-binary.ts';
import type {SimulatedOptions} from '../../../cluster/engines/model/simulated-options.ts';
import {RealCluster} from '../../../cluster/engines/real/real-cluster.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import type {ClusterPort} from '../../../cluster/port.ts';
import {KEY_FILES} from '../../../cluster/setup/token-key.ts';
import {onBuilds} from '../../../history/engine.ts';
import type {Build} from '../../../history/overrides.ts';
import {PortTaken} from './compared-cluster.ts';

const PORT_TRIES_MAX = 4;
/** Little time passes between members on loopback with a disk in memory. */
const LINK = {latencyUsMin: 20, latencyUsSpread: 20};
const DISK = {syncUsMin: 100, syncUsMax: 200};

/** What members may need in addition to their binary. */
export interface RealExtras {
  /** The members may be started with this release too. */
  readonly older?: EtcdBinary | undefined;
  /** The folder in which they run. */
  readonly directory?: string | undefined;
}

/** Does something with real members, and ends them. Starts again with new ports if another process has taken one. */
export async function withRealCluster<T>(
  etcd: EtcdBinary,
  act: (port: RealCluster) => Promise<T>,
  {older = etcd, directory}: RealExtras = {},
): Promise<T> {
  for (let tryCount = 1; ; tryCount++) {
    const binaries = {[older.release]: older, [etcd.release]: etcd};
    const port = await RealCluster.open(binaries, {seed: 1, isBare: true, directory});
    try {
      return await act(port);
    } catch (error) {
      if (!(error instanceof PortTaken) || tryCount === PORT_TRIES_MAX) throw error;
    } finally {
      port.close();
    }
  }
}

/** A binary to compare with the model. With `build` it runs on the virtual clock, and otherwise in real time. */
export type ComparedBinary = EtcdBinary & {readonly build?: Build | undefined};

/** Does something with members that run this binary, and ends them. */
export async function withClusterOf<T>(
  etcd: ComparedBinary,
  act: (port: ClusterPort) => Promise<T>,
  extras: RealExtras & {readonly older?: ComparedBinary | undefined; readonly seed: number},
): Promise<T> {
  if (etcd.build === undefined) return withRealCluster(etcd, act, extras);
  const {older, seed} = extras;
  const builds = {...(older?.build === undefined ? {} : {[older.release]: older.build}), [etcd.release]: etcd.build};
  const world = {seed, link: LINK, disk: DISK, keyFiles: KEY_FILES, isObserved: false};
  const port = new SimulatedCluster({...world, engine: onBuilds(builds)});
  try {
    return await act(port);
  } finally {
    port.close();
  }
}

/** Simulated members with the URLs, and therefore the ids, that these members have on the other port. */
export function simulatedLike(
  other: Pick<ClusterPort, 'urls'>,
  members: readonly string[],
  seed: number,
  options: Pick<SimulatedOptions, 'keyFiles'> = {},
): SimulatedCluster {
  const addresses = members.map((member) => {
    const {peerUrl, clientUrl} = other.urls(member);
    return [member, {peerUrls: [peerUrl], clientUrls: [clientUrl]}] as const;
  });
  return new SimulatedCluster({...options, seed, link: LINK, disk: DISK, addresses: new Map(addresses)});
}

/** m0, m1, … */
export const memberNames = (count: number): string[] => Array.from({length: count}, (_, index) => `m${index}`);
