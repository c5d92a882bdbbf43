// scenarios/audit/damaged-files.ts: a member must refuse to start on files that lack a part of its log or its state. Otherwise
// it votes and serves with less than it has acknowledged. Source: etcd documentation, "etcd persistent storage files".
import {fromBytes} from '../../base/byte-string.ts';
import {after, type Fiber} from '../../base/env/fiber.ts';
import {DATA_DIR} from '../../cluster/control/members/member-program.ts';
import {WalTail} from '../../cluster/evidence/wal-tail.ts';
import {type DamageName, damagesOf} from '../../cluster/probes/processes/choices.ts';
import {finding} from '../../history/findings/finding.ts';
import {walFolder} from '../../server-core/datadir/offline-log.ts';
import {segmentsFrom} from '../../server-core/wal/names.ts';
import type {SimDisk} from '../../sim/disk.ts';
import {type AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {storeValue, VALUE} from './damaged-value.ts';
import {diskOf, snapshotsIn, walNamesOn} from './member-wal.ts';
import {shutDown} from './shutdown.ts';

const WAL = walFolder(DATA_DIR);
const LOOK_US = 50_000;
/** A WAL file is preallocated with 64 MB, of which most runs write far less than this. */
const READ_BYTES = 2 ** 20;
const EMPTY_END_BYTES = 4_096;

interface Files {
  readonly disk: SimDisk;
  /** 0: the member has no snapshot. */
  readonly snapshotIndex: number;
  /** The WAL files that a start reads, oldest first. */
  readonly needed: readonly string[];
  /** The entry of the stored value comes after the snapshot. */
  readonly needsValue: boolean;
}

/** False: these files cannot have that damage. */
type Damage = (files: Files) => boolean;

const changeBitOfEntry: Damage = ({disk, needed, needsValue}) => {
  const path = `${WAL}/${needed.at(-1)}`;
  const bytes = disk.peek(path, 0, READ_BYTES)?.slice() ?? new Uint8Array(0);
  const isWhole = bytes.length < READ_BYTES || bytes.subarray(-EMPTY_END_BYTES).every((byte) => byte === 0);
  const at = fromBytes(bytes).indexOf(VALUE);
  if (!needsValue || !isWhole || at < 0) return false;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  disk.importFile(path, bytes);
  return true;
};

/** A log without its last file only looks shorter. */
const removeWalFile: Damage = ({disk, needed}) => {
  if (needed.length < 3) return false;
  disk.removePath(`${WAL}/${needed.at(-2)}`);
  return true;
};

/** A member can rebuild its database from a whole log, and can take one that it has received earlier. */
const removeDatabase: Damage = ({disk, snapshotIndex}) => {
  if (snapshotIndex === 0 || disk.paths().some((path) => path.endsWith('.snap.db'))) return false;
  disk.removePath(`${DATA_DIR}/member/snap/db`);
  return true;
};

/** `text` is for the finding. */
const DAMAGES: Readonly<Record<DamageName, {readonly text: string; readonly make: Damage}>> = {
  'changed-bit': {text: 'a changed bit in an entry of its WAL', make: changeBitOfEntry},
  'missing-wal-file': {text: 'a gap between its WAL files', make: removeWalFile},
  'missing-database': {text: 'a snapshot, but no database', make: removeDatabase},
};

/** Undefined: the reading has not reached the stored value, as when a fault has damaged an earlier record. */
function filesOn(disk: SimDisk): Files | undefined {
  const records = new WalTail(disk, WAL).readAll();
  const entries = records.flatMap((one) => (one.kind === 'entry' ? one.entry : []));
  const stored = entries.findLast(({data}) => data !== undefined && fromBytes(data).includes(VALUE));
  if (stored === undefined) return undefined;
  const snapshotIndex = Math.max(0, ...snapshotsIn(records));
  const needed = segmentsFrom(walNamesOn(disk), snapshotIndex) ?? [];
  return {disk, snapshotIndex, needed, needsValue: stored.index > snapshotIndex};
}

export function* auditDamagedFiles(auditor: AuditorAfterRun): Fiber<void> {
  const {env, port, members, waits} = auditor.site;
  const member = members.named(auditor.stopped);
  yield* storeValue(auditor);
  yield* shutDown(auditor, 'the test with damaged files');
  const files = filesOn(diskOf(auditor, member.name));
  const chosen = damagesOf(auditor.choices).map((name) => DAMAGES[name]);
  const damage = files && chosen.find(({make}) => make(files))?.text;
  if (damage === undefined) throw new Untestable('no damage fits the files');
  // Releases differ in their message, and in whether they panic.
  member.expectedEnd = '';
  members.letRun(member);
  const late = after(env.clock, waits.patienceUs);
  while (port.stateOf(member.name).kind === 'starting' && !late.ready()) yield* auditor.sleep(LOOK_US);
  if (!member.isUp) return;
  if (late.ready()) throw new Untestable('the member neither serves nor exits');
  auditor.report(finding('damage-accepted', {member: member.name, damage}));
}
