// cluster/processes/wal-purge.ts: a member removes the WAL files that a snapshot has made unnecessary, and no others. Too few
// fill its disk, and too many keep it from starting. Source: the help of --max-wals; "etcd persistent storage files".
import type {Fiber} from '../../base/env/fiber.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {parseWalName} from '../../server-core/wal/names.ts';
import {diskOf, snapshotIndexes, walNamesOn} from './member-wal.ts';
import {LONG_TIME_US, passLongTime} from './site.ts';
import type {Use} from './use.ts';

const DEFAULT_FILES_MAX = 5;

/** The first index of each file, oldest first. */
const firstIndexes = (use: Use): number[] => walNamesOn(diskOf(use)).flatMap((name) => parseWalName(name)?.index ?? []);

/** etcd purges every 30 s, so this waits only if the member has more files than it should keep. */
export function* wrongPurge(use: Use): Fiber<Finding[]> {
  const {site, member} = use;
  const filesMax = Number(site.members.specOf(member).flags['max-wals'] ?? DEFAULT_FILES_MAX);
  if (filesMax === 0 || firstIndexes(use).length <= filesMax) return [];
  const before = (yield* snapshotIndexes(use)) ?? [];
  if (before.every((index) => index === 0)) return [];
  yield* passLongTime(site);
  const after = yield* snapshotIndexes(use);
  const indexes = firstIndexes(use);
  const [firstIndex = 0] = indexes;
  const snapshotIndex = Math.max(...before, ...(after ?? []));
  if (after !== undefined && firstIndex > snapshotIndex)
    return [finding('needed-wal-purged', {member, firstIndex, snapshotIndex})];
  // After a crash, a member can start from the snapshot before its last one. It keeps the last file that begins before that.
  const unnecessary = indexes.filter((index) => index < (before.at(-2) ?? 0)).slice(0, -1);
  if (indexes.length <= filesMax || unnecessary.length === 0) return [];
  return [finding('task-not-done', {member, task: 'the purge of old WAL files', waitedUs: LONG_TIME_US})];
}
