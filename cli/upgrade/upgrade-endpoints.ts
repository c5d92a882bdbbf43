// cli/upgrade/upgrade-endpoints.ts: `etcdsim upgrade --endpoints`: a running cluster gives the facts, the release, and perhaps the snapshot.
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {startWatchdog} from '../../cluster/binary/watchdog.ts';
import {folderOnDisk} from '../../cluster/real/temporary-root.ts';
import type {ShownCertificate} from '../../commands/upgrade/tls/examination.ts';
import type {ClusterFacts, MemberFacts} from '../../deployment/data/cluster-facts.ts';
import {mergeFacts} from '../../deployment/data/cluster-facts.ts';
import {readCluster, saveSnapshot} from '../../deployment/examination/live/read-cluster.ts';
import type {EtcdctlGiven} from '../data-dir/etcdctl-options.ts';
import {connectionsOf} from '../data-dir/etcdctl-options.ts';

export interface EndpointsGiven extends EtcdctlGiven {
  readonly fetchSnapshot?: boolean;
  readonly from?: string;
  readonly snapshot?: string;
}

/** What the endpoints have shown. */
export interface Live {
  readonly facts: ClusterFacts;
  readonly notes: readonly string[];
  readonly certificates: readonly ShownCertificate[];
}

/** Calls `act` with the options that the endpoints stand for. A fetched snapshot exists until it returns. Throws InputError. */
export async function withEndpoints<G extends EndpointsGiven, T>(
  given: G,
  act: (given: G, live?: Live) => Promise<T>,
): Promise<T> {
  const {fetchSnapshot = false} = given;
  if (fetchSnapshot && given.snapshot !== undefined)
    throw new InputError('--fetch-snapshot and --snapshot cannot be combined: use one snapshot');
  const connections = connectionsOf(given, process.env);
  if (connections === undefined) {
    if (fetchSnapshot) throw new InputError('--fetch-snapshot: add --endpoints');
    return act(given);
  }
  const {facts, voter, certificates} = await readCluster(connections.endpoints, connections.login);
  const {from, notes} = releaseOfMembers(facts.members ?? [], given.from);
  if (!fetchSnapshot) return act({...given, from}, {facts, notes, certificates});
  const folder = folderOnDisk('etcdsim-snapshot-');
  const watchdog = startWatchdog(folder);
  try {
    const snapshot = join(folder, 'snapshot.db');
    await saveSnapshot(voter, snapshot);
    return await act({...given, from, snapshot}, {facts, notes, certificates});
  } finally {
    watchdog.close();
  }
}

/** Directories come first, because they are what is tried. Throws InputError if the inputs belong to different clusters. */
export function withLiveFacts(stored: ClusterFacts | undefined, live: Live | undefined): ClusterFacts | undefined {
  if (stored === undefined || live === undefined) return stored ?? live?.facts;
  const {facts} = live;
  if (stored.clusterId !== undefined && stored.clusterId !== facts.clusterId)
    throw new InputError(
      `--endpoints: they belong to cluster ${facts.clusterId}, but your files to cluster ${stored.clusterId}; give inputs of one cluster`,
    );
  return stored.sources.includes('data-dir') ? mergeFacts(stored, facts) : mergeFacts(facts, stored);
}

/** The oldest release that a member runs, unless the user names another one of theirs. */
export function releaseOfMembers(
  members: readonly MemberFacts[],
  given: string | undefined,
): {readonly from: string; readonly notes: string[]} {
  const names = (release: string | undefined): string =>
    members.flatMap((one) => (one.release === release ? [printable(one.name || one.id)] : [])).join(', ');
  const releases = [...new Set(members.flatMap(({release}) => release ?? []))];
  releases.sort((a, b) => a.localeCompare(b, 'en', {numeric: true}));
  const [oldest] = releases;
  if (oldest === undefined)
    throw new InputError('--endpoints: no endpoint is in the member list; give client URLs of members, not of a proxy');
  const running = releases.map((release) => `${release} (${names(release)})`).join(' and ');
  const named = /\d+\.\d+\.\d+/.exec(given ?? '')?.[0];
  // A build from etcd's source needs --from, which may then be any release.
  const isPlain = releases.every((release) => /^[\d.]+$/.test(release));
  if (named !== undefined && isPlain && !releases.includes(named))
    throw new InputError(`--from ${given}: the members run ${running}; omit --from`);
  const from = given ?? oldest;
  const unasked = names(undefined);
  const notes = [
    ...(releases.length > 1
      ? [`The members run different releases: ${running}. The answer is for a cluster in which all run ${from}.`]
      : []),
    ...(unasked === '' ? [] : [`Not in --endpoints, and assumed to run ${from}: ${unasked}.`]),
  ];
  return {from, notes};
}
