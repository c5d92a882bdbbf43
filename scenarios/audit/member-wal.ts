// scenarios/audit/member-wal.ts: reads the WAL of a running member, which shows the tasks that no response does.
import {must} from '../../base/assert.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {DATA_DIR} from '../../cluster/control/members/member-program.ts';
import {type LogRecord, WalTail} from '../../cluster/evidence/wal-tail.ts';
import {walFolder} from '../../server-core/datadir/offline-log.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {parseWalName} from '../../server-core/wal/names.ts';
import type {SimDisk} from '../../sim/disk.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';

export const diskOf = ({site}: AuditorAfterRun, member: string): SimDisk =>
  must(site.port.machines, 'the clock is virtual').machine(member).disk;

const WAL = walFolder(DATA_DIR);

/** Oldest first. */
export function walNamesOn(disk: SimDisk): string[] {
  const names = disk.paths().flatMap((path) => (path.startsWith(`${WAL}/`) ? path.slice(WAL.length + 1) : []));
  return names.filter((name) => parseWalName(name) !== undefined);
}

export interface ReadWal {
  /** The member's commit index. */
  readonly index: number;
  readonly records: readonly LogRecord[];
  /** Reads the records that are written later. */
  readonly tail: WalTail;
}

/** Undefined: the reading has ended at a record that a fault has damaged. */
export function* wholeWal(auditor: AuditorAfterRun, member: string): Fiber<ReadWal | undefined> {
  const {raftIndex: index} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
  const tail = new WalTail(diskOf(auditor, member), WAL);
  const records = tail.readAll();
  return records.some((one) => one.kind === 'entry' && one.entry.index >= index) ? {index, records, tail} : undefined;
}

export const snapshotsIn = (records: readonly LogRecord[]): number[] =>
  records.flatMap((one) => (one.kind === 'snapshot' ? one.snapshot.index : []));

/** Oldest first. Undefined: they are not known. */
export function* snapshotIndexes(auditor: AuditorAfterRun, member: string): Fiber<number[] | undefined> {
  const wal = yield* wholeWal(auditor, member);
  return wal && snapshotsIn(wal.records);
}
