// cluster/probes/processes/wal-purge.ts: a member removes the WAL files that a snapshot has made unnecessary, and no others. Too few
// fill its disk, and too many keep it from starting. Source: the help of --max-wals; "etcd persistent storage files".
import {after, type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {ServerConfigInput} from '../../../server-core/server/config.ts';
import {parseWalName} from '../../../server-core/wal/names.ts';
import {diskOf, snapshotIndexes, snapshotsIn, walNamesOn, wholeWal} from './member-wal.ts';
import {passLongTime} from './site.ts';
import {RETRY_US, type Use} from './use.ts';

const DEFAULT_FILES_MAX = 5;
/** More would cost as much as the run. */
const WRITES_MAX = 1_000;

/** The first index of each file, oldest first. */
const firstIndexes = (use: Use): number[] => walNamesOn(diskOf(use)).flatMap((name) => parseWalName(name)?.index ?? []);

/**
 * A member removes its files in order, and keeps the one before the first that begins at or after the snapshot. Later files
 * say nothing, because they begin with lower indexes if a new leader has replaced entries. etcd: WAL.ReleaseLockTo.
 */
export const hasNeedlessFile = (indexes: readonly number[], filesMax: number, snapshotIndex: number): boolean =>
  indexes.length > filesMax && indexes.slice(0, 2).every((index) => index < snapshotIndex);

/** Writes until the running process records a snapshot, and returns its index. Undefined: it has not come to that. */
function* nextSnapshot(use: Use, snapshotCount: number): Fiber<number | undefined> {
  const wal = snapshotCount > WRITES_MAX ? undefined : yield* wholeWal(use);
  if (wal === undefined) return undefined;
  const puts = {op: 'call', rpc: 'KV/Put', request: {key: use.key}, times: snapshotCount + 1} as const;
  yield* use.site.requester.sendAll([puts], use.member);
  yield* passLongTime(use.site);
  return snapshotsIn(wal.tail.readAll()).at(-1);
}

/** etcd purges every 30 s, so this waits only if the member has more files than it should keep. Undefined: it could not be decided. */
export function* wrongPurge(
  use: Use,
  {snapshotCount = Number.POSITIVE_INFINITY}: Partial<ServerConfigInput>,
): Fiber<Finding[] | undefined> {
  const {site, member} = use;
  const filesMax = Number(site.members.specOf(member).flags['max-wals'] ?? DEFAULT_FILES_MAX);
  if (filesMax === 0 || firstIndexes(use).length <= filesMax) return [];
  const before = (yield* snapshotIndexes(use)) ?? [];
  if (before.every((index) => index === 0)) return [];
  yield* passLongTime(site);
  const later = yield* snapshotIndexes(use);
  const [firstIndex = 0] = firstIndexes(use);
  const snapshotIndex = Math.max(...before, ...(later ?? []));
  if (later !== undefined && firstIndex > snapshotIndex)
    return [finding('needed-wal-purged', {member, firstIndex, snapshotIndex})];
  if (!hasNeedlessFile(firstIndexes(use), filesMax, Math.max(...before))) return [];
  // After a crash, a member can start from any older snapshot, and it releases that one's files only at its next.
  const ownIndex = yield* nextSnapshot(use, snapshotCount);
  if (ownIndex === undefined) return undefined;
  // The purge that follows a pause can have come just before the snapshot.
  yield* passLongTime(site);
  const {env, waits} = site;
  for (const late = after(env.clock, waits.patienceUs); !late.ready(); yield* sleepUs(env.clock, RETRY_US))
    if (!hasNeedlessFile(firstIndexes(use), filesMax, ownIndex)) return [];
  return [finding('task-not-done', {member, task: 'the purge of old WAL files', waitedUs: waits.longTimeUs})];
}
