// cli/upgrade/upgrade-endpoints.ts: `etcdsim upgrade --endpoints`: a running cluster is read, and perhaps gives the snapshot.
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {startWatchdog} from '../../cluster/engines/binary/watchdog.ts';
import {folderOnDisk} from '../../cluster/engines/real/temporary-root.ts';
import {type LiveCluster, readCluster, saveSnapshot} from '../../deployment/examination/live/read-cluster.ts';
import type {EtcdctlGiven} from '../data-dir/etcdctl-options.ts';
import {connectionsOf} from '../data-dir/etcdctl-options.ts';

export interface EndpointsGiven extends EtcdctlGiven {
  readonly fetchSnapshot?: boolean;
  readonly snapshot?: string;
}

/** Calls `act` with the options that the endpoints stand for. A fetched snapshot exists until it returns. Throws InputError. */
export async function withEndpoints<G extends EndpointsGiven, T>(
  given: G,
  act: (given: G, live?: LiveCluster) => Promise<T>,
): Promise<T> {
  const {fetchSnapshot = false} = given;
  if (fetchSnapshot && given.snapshot !== undefined)
    throw new InputError('--fetch-snapshot and --snapshot cannot be combined: use one snapshot');
  const connections = connectionsOf(given, process.env);
  if (connections === undefined) {
    if (fetchSnapshot) throw new InputError('--fetch-snapshot: add --endpoints');
    return act(given);
  }
  const live = await readCluster(connections.endpoints, connections.login);
  if (!fetchSnapshot) return act(given, live);
  const folder = folderOnDisk('etcdsim-snapshot-');
  const watchdog = startWatchdog(folder);
  try {
    const snapshot = join(folder, 'snapshot.db');
    await saveSnapshot(live.voter, snapshot);
    return await act({...given, snapshot}, live);
  } finally {
    watchdog.close();
  }
}
