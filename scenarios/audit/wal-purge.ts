// scenarios/audit/wal-purge.ts: a member removes the WAL files that a snapshot has made unnecessary, and no others. Too few
// fill its disk, and too many keep it from starting. Source: the help of --max-wals; "etcd persistent storage files".
import {after, type Fiber} from '../../base/env/fiber.ts';
import {passLongTime} from '../../cluster/probes/processes/site.ts';
import {finding} from '../../history/findings/finding.ts';
import {parseWalName} from '../../server-core/wal/names.ts';
import {RETRY_US} from './auditor.ts';
import {type AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {diskOf, snapshotIndexes, snapshotsIn, walNamesOn, wholeWal} from './member-wal.ts';

const DEFAULT_FILES_MAX = 5;
/** More would cost as much as the run. */
const WRITES_MAX = 1_000;

/**
 * A member removes its files in order, and keeps the one before the first that begins at or after the snapshot. Later files
 * say nothing, because they begin with lower indexes if a new leader has replaced entries. etcd: WAL.ReleaseLockTo.
 */
export const hasNeedlessFile = (indexes: readonly number[], filesMax: number, snapshotIndex: number): boolean =>
  indexes.length > filesMax && indexes.slice(0, 2).every((index) => index < snapshotIndex);

/** Writes until the running process records a snapshot, and returns its index. Undefined: it has not come to that. */
function* nextSnapshot(auditor: AuditorAfterRun, member: string): Fiber<number | undefined> {
  const {snapshotCount = Number.POSITIVE_INFINITY} = auditor.flagsOf(member);
  const wal = snapshotCount > WRITES_MAX ? undefined : yield* wholeWal(auditor, member);
  if (wal === undefined) return undefined;
  const put = () => auditor.beside(auditor.ask('KV/Put', {key: 'etcdsim/purge'}, {member}));
  for (const awaited of Array.from({length: snapshotCount + 1}, put)) yield* awaited();
  yield* passLongTime(auditor.site);
  return snapshotsIn(wal.tail.readAll()).at(-1);
}

/** etcd purges every 30 s, so this waits only if the member has more files than it should keep. */
export function* auditPurge(auditor: AuditorAfterRun): Fiber<void> {
  const {site} = auditor;
  const member = auditor.memberFor('member');
  // The first index of each file, oldest first.
  const firstIndexes = (): number[] =>
    walNamesOn(diskOf(auditor, member)).flatMap((name) => parseWalName(name)?.index ?? []);
  const filesMax = Number(auditor.cluster.specOf(member).flags['max-wals'] ?? DEFAULT_FILES_MAX);
  if (filesMax === 0 || firstIndexes().length <= filesMax) return;
  const before = (yield* snapshotIndexes(auditor, member)) ?? [];
  if (before.every((index) => index === 0)) return;
  yield* passLongTime(site);
  const later = yield* snapshotIndexes(auditor, member);
  const [firstIndex = 0] = firstIndexes();
  const snapshotIndex = Math.max(...before, ...(later ?? []));
  if (later !== undefined && firstIndex > snapshotIndex)
    return auditor.report(finding('needed-wal-purged', {member, firstIndex, snapshotIndex}));
  if (!hasNeedlessFile(firstIndexes(), filesMax, Math.max(...before))) return;
  // After a crash, a member can start from any older snapshot, and it releases that one's files only at its next.
  const ownIndex = yield* nextSnapshot(auditor, member);
  if (ownIndex === undefined) throw new Untestable('the member has recorded no snapshot');
  // The purge that follows a pause can have come just before the snapshot.
  yield* passLongTime(site);
  const {env, waits} = site;
  for (const late = after(env.clock, waits.patienceUs); !late.ready(); yield* auditor.sleep(RETRY_US))
    if (!hasNeedlessFile(firstIndexes(), filesMax, ownIndex)) return;
  auditor.report(finding('task-not-done', {member, task: 'the purge of old WAL files', waitedUs: waits.longTimeUs}));
}
