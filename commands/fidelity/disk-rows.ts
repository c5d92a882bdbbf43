// commands/fidelity/disk-rows.ts: the rows of the table of disk faults: each failure of each part of a member's files, phase by phase, on threads.

import {Pool, workerNamed} from '../../base/host/pool.ts';
import type {JobCounter} from '../../base/host/user-output.ts';
import {SECTOR_DAMAGES} from '../../cluster/control/faults/file-roles.ts';
import type {DataFiles, Written} from './disk/bench.ts';
import type {DiskFailure, Phase, Prepared} from './disk/cells.ts';
import {PHASES, runCell} from './disk/cells.ts';
import {endOf} from './disk/faults-page.ts';
import type {DiskPart} from './disk/places.ts';
import type {RealDisk} from './disk/real-member.ts';

const CALLS = ['EIO on open', 'EIO on read', 'EIO on write', 'EIO on fsync', 'EIO on rename'] as const;
const STORED: readonly DiskFailure[] = ['one flipped byte', 'all sectors flipped', ...SECTOR_DAMAGES];
const FILE: readonly DiskFailure[] = [...CALLS, 'power cut before fsync'];

/** What can happen to each part. Calls are for a whole file, so single pages of the database have only damaged sectors. */
const FAILURES: Readonly<Record<DiskPart, readonly DiskFailure[]>> = {
  'end of the WAL': [...STORED, ...FILE],
  'older WAL segments': [...STORED, ...FILE],
  'snapshots (.snap)': [...STORED, ...FILE],
  database: FILE,
  'database: meta pages': STORED,
  'database: freelist': STORED,
  'database: keys': STORED,
  'received database (.snap.db)': [...STORED, ...FILE],
  directories: ['ignored fsync', 'EIO on fsync-directory', 'EIO on readdir'],
};

/** One failure of one part, phase by phase. */
export type DiskRow = Awaited<ReturnType<typeof runRow>>;

/** What a thread needs for a row. */
export interface DiskJob {
  readonly release: string;
  readonly part: DiskPart;
  readonly failure: DiskFailure;
  readonly binary: {readonly release: string; readonly path: string} | undefined;
}

/** A real member did something else. */
export const isRefuted = ({cells}: DiskRow): boolean => cells.some(({isConfirmed}) => isConfirmed === false);

/** A job for each failure that these parts can have. */
export const diskJobs = (parts: readonly DiskPart[], release: string, binary: DiskJob['binary']): DiskJob[] =>
  parts.flatMap((part) => FAILURES[part].map((failure) => ({release, part, failure, binary})));

export async function runRows(jobs: readonly DiskJob[], threadCount: number, progress: JobCounter): Promise<DiskRow[]> {
  const program = workerNamed('disk-worker', import.meta.url);
  const pool = new Pool<DiskJob, DiskRow>({program, threadCount, needsProcess: ({binary}) => binary !== undefined});
  const rows: DiskRow[] = [];
  try {
    for await (const {output} of pool.inOrder(jobs)) {
      rows.push(output);
      progress.add(isRefuted(output));
    }
  } finally {
    await pool.close();
  }
  return rows;
}

/** Runs the cells of one row. `real`: confirms those that it can. */
export async function runRow({release, part, failure}: Omit<DiskJob, 'binary'>, prepared: Prepared, real?: RealDisk) {
  const cells = [];
  for (const phase of PHASES.filter((one) => isMeant(failure, one))) {
    let left: {readonly files: DataFiles; readonly written: Written} | undefined;
    const result = runCell({release, part, failure, phase}, prepared, (files, written) => {
      left = {files, written};
    });
    // A member of three cannot run alone, and a call that has failed is not in the files.
    const isTried =
      real !== undefined && left !== undefined && phase !== 'received snapshot' && !failure.startsWith('EIO');
    const found = isTried ? await real.startOn(left as NonNullable<typeof left>) : undefined;
    const isConfirmed = found === undefined ? undefined : endOf(found) === endOf(result);
    cells.push({phase, result, found, isConfirmed});
  }
  return {part, failure, cells};
}

/** What is stored is damaged while nothing runs; everything else needs a running member. */
const isMeant = (failure: DiskFailure, phase: Phase): boolean =>
  (failure === 'one flipped byte' || failure === 'all sectors flipped') === (phase === 'while stopped');
