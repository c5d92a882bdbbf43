// cluster/probes/processes/member-wal.ts: reads the WAL of a running member, which shows the tasks that no response does.
import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {walFolder} from '../../../server-core/datadir/offline-log.ts';
import {parseWalName} from '../../../server-core/wal/names.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import {DATA_DIR} from '../../control/members/member-program.ts';
import {type LogRecord, WalTail} from '../../evidence/wal-tail.ts';
import {textOf} from '../../protocol/generator/bindings.ts';
import type {Use} from './use.ts';

export const diskOf = ({site, member}: Use): SimDisk =>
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

/** Undefined: the member has rejected the call, or the reading has ended at a record that a fault has damaged. */
export function* wholeWal(use: Use): Fiber<ReadWal | undefined> {
  const status = yield* use.ask('Maintenance/Status');
  if (status === undefined) return undefined;
  const index = Number(textOf(status['raftIndex'] ?? 0));
  const tail = new WalTail(diskOf(use), WAL);
  const records = tail.readAll();
  return records.some((one) => one.kind === 'entry' && one.entry.index >= index) ? {index, records, tail} : undefined;
}

export const snapshotsIn = (records: readonly LogRecord[]): number[] =>
  records.flatMap((one) => (one.kind === 'snapshot' ? one.snapshot.index : []));

/** Oldest first. Undefined: they are not known. */
export function* snapshotIndexes(use: Use): Fiber<number[] | undefined> {
  const wal = yield* wholeWal(use);
  return wal && snapshotsIn(wal.records);
}
