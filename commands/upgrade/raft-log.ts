// commands/upgrade/raft-log.ts: how much of the raft log a member keeps in memory.

import type {UserFlags} from '../../deployment/steps/flags.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {SNAPSHOT_CHANGES} from '../../server-core/release/ledger/snapshot.ts';
import {qualifyServerConfig} from '../../server-core/server/config.ts';

export interface KeptLog {
  readonly release: string;
  /** Just before the log is truncated. */
  readonly entryCount: number;
  /** The data of these entries, if the user's own are known. */
  readonly bytes?: number;
}

const CATCH_UP_FLAGS = ['snapshot-catchup-entries', 'experimental-snapshot-catchup-entries'];

/**
 * Each snapshot truncates the log, except for the entries for slow followers. From 3.6 on, a snapshot in memory does it, too (etcd:
 * snapshotIfNeededAndCompactRaftLog). For releases from 3.0 on.
 */
export function keptLog(release: string, flags: UserFlags, entryBytes?: number): KeptLog {
  const defaults = qualifyServerConfig({name: 'm1', release, initialCluster: []});
  const snapshotCount = Number(flags['snapshot-count'] ?? defaults.snapshotCount);
  // The plan renames this flag where a release needs that.
  const hasCatchUpFlag = CATCH_UP_FLAGS.some((name) => hasFlagNamed(release, name));
  const own = hasCatchUpFlag ? CATCH_UP_FLAGS.map((name) => flags[name]).find((text) => text !== undefined) : undefined;
  // etcd takes 0 for the default.
  const catchUp = Number(own ?? 0) || defaults.snapshotCatchUpEntries;
  const onDisk = snapshotCount || defaults.snapshotCount;
  const between = switchesOf(SNAPSHOT_CHANGES, release).snapshotsInMemory
    ? Math.min(onDisk, defaults.memorySnapshotCount)
    : onDisk;
  const entryCount = between + catchUp;
  return {release, entryCount, ...(entryBytes === undefined ? {} : {bytes: Math.round(entryCount * entryBytes)})};
}
