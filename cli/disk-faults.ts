// cli/disk-faults.ts: `etcdsim disk-faults`: what a member does when its disk fails: for each part of its files, each failure and each phase.
// --write writes docs/disk-faults.md. With --etcd, a real member starts on the files that each failure has left, and must do the same.
import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {InputError} from '../base/input-error.ts';
import {Pool, workerNamed} from '../campaign/pool.ts';
import {SECTOR_DAMAGES} from '../cluster/faults/file-roles.ts';
import type {DataFiles, Written} from '../fidelity/disk/bench.ts';
import type {DiskFailure, Phase, Prepared} from '../fidelity/disk/cells.ts';
import {PHASES, prepareCells, runCell} from '../fidelity/disk/cells.ts';
import {runChecks} from '../fidelity/disk/checks.ts';
import {diskFaultPage, endOf} from '../fidelity/disk/faults-page.ts';
import type {DiskPart} from '../fidelity/disk/places.ts';
import {DISK_PARTS} from '../fidelity/disk/places.ts';
import type {RealDisk} from '../fidelity/disk/real-member.ts';
import {EXIT_OK, EXIT_VIOLATION} from './exit-code.ts';
import {parseJobs} from './jobs.ts';
import {Progress} from './progress.ts';
import {parseBinary, parseRelease} from './values.ts';

/** Options as typed by the user. */
export interface DiskFaultsGiven {
  readonly release?: string;
  readonly only?: string;
  readonly etcd?: string;
  readonly jobs?: string;
  readonly write?: boolean;
}

const DEFAULT_RELEASE = '3.5.16';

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

/** Runs the command: 1 if a real member did something else. */
export async function diskFaultsCommand({release, only, etcd, jobs, write = false}: DiskFaultsGiven): Promise<number> {
  if (write && only !== undefined) throw new InputError('--write needs the whole table: remove --only');
  const binary = etcd === undefined ? undefined : parseBinary(etcd);
  const simulated =
    release === undefined ? (binary?.release ?? DEFAULT_RELEASE) : parseRelease(release, binary && [binary.release]);
  if (binary !== undefined && binary.release !== simulated)
    throw new InputError(`--etcd ${etcd}: the table is for ${simulated}`);
  const parts = DISK_PARTS.filter((part) => only === undefined || part.includes(only));
  if (parts.length === 0)
    throw new InputError(`--only ${only}: no part has this in its name; the parts are: ${DISK_PARTS.join(', ')}`);
  // Real members that wait for a core or a disk miss their timeouts.
  const threadCount = parseJobs(jobs, binary === undefined ? undefined : 1);
  const rows = await runRows(
    parts.flatMap((part) => FAILURES[part].map((failure) => ({release: simulated, part, failure, binary}))),
    threadCount,
  );
  const checks = only === undefined ? runChecks(simulated, prepareCells(simulated)) : [];
  const page = diskFaultPage({release: simulated, rows, checks, isCompared: binary !== undefined});
  if (write) writeFileSync(fileURLToPath(new URL('../docs/disk-faults.md', import.meta.url)), page);
  else console.log(page);
  return rows.some(isRefuted) ? EXIT_VIOLATION : EXIT_OK;
}

/** One failure of one part, phase by phase. */
export type DiskRow = Awaited<ReturnType<typeof runRow>>;

/** What a thread needs for a row. */
export interface DiskJob {
  readonly release: string;
  readonly part: DiskPart;
  readonly failure: DiskFailure;
  readonly binary: ReturnType<typeof parseBinary> | undefined;
}

const isRefuted = ({cells}: DiskRow): boolean => cells.some(({isConfirmed}) => isConfirmed === false);

async function runRows(jobs: readonly DiskJob[], threadCount: number): Promise<DiskRow[]> {
  const program = workerNamed('disk-worker', import.meta.url);
  const pool = new Pool<DiskJob, DiskRow>({program, threadCount, needsProcess: ({binary}) => binary !== undefined});
  const progress = new Progress(jobs.length);
  const rows: DiskRow[] = [];
  try {
    for await (const {output} of pool.inOrder(jobs)) {
      rows.push(output);
      progress.add(isRefuted(output));
    }
  } finally {
    progress.stop();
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
