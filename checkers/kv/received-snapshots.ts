// checkers/kv/received-snapshots.ts: a snapshot that a client received can be restored: the checksum at its end is that of the database before it, and
// the database holds exactly what the store held at its revision.
// Source: etcd API, Maintenance.Snapshot; etcd documentation, Disaster recovery; etcd: maintenance.go (Snapshot).
import type {LoggedCall} from '../../history/call-log.ts';
import {contentsHash} from '../../history/contents-hash.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ReplayStore} from '../models/replay-store.ts';

/** `store`: the store at all its revisions; undefined: what clients saw does not decide it, so only checksums are compared. */
export function* checkReceivedSnapshots(
  calls: readonly LoggedCall[],
  store: ReplayStore | undefined,
): Generator<Finding> {
  for (const {client, method, returnUs, outcome} of calls) {
    if (method !== 'Maintenance/Snapshot' || outcome.kind !== 'ok') continue;
    const problem = problemOf(client, outcome.response, store);
    if (problem !== undefined) yield {...problem, atUs: returnUs};
  }
}

function problemOf(
  client: number,
  {databaseBytes, isWhole, damage, revision, contents}: Readonly<Record<string, unknown>>,
  store: ReplayStore | undefined,
): Finding | undefined {
  if (isWhole === false) return finding('snapshot-incomplete', {client, bytes: Number(databaseBytes)});
  if (damage !== undefined) return finding('snapshot-unreadable', {client, damage: String(damage)});
  if (store === undefined || typeof revision !== 'number') return undefined;
  if (revision > store.revision) return finding('snapshot-from-future', {client, revision});
  const state = store.at(revision);
  if (state === undefined || contentsHash(state.scan('', undefined)) === contents) return undefined;
  return finding('snapshot-of-other-data', {client, revision});
}
