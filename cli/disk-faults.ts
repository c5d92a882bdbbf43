// cli/disk-faults.ts: `etcdsim disk-faults`: what a member does when its disk fails: for each part of its files, each failure and each phase.
// --write writes docs/disk-faults.md. With --etcd, a real member starts on the files that each failure has left, and must do the same.
import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {InputError} from '../base/input-error.ts';
import {SECTOR_DAMAGES} from '../cluster/faults/file-roles.ts';
import {checkRelease} from '../server-core/release/released.ts';
import type {DataFiles, Written} from './disk-bench.ts';
import type {DiskFailure, Phase, Prepared} from './disk-cells.ts';
import {PHASES, prepareCells, runCell} from './disk-cells.ts';
import {runChecks} from './disk-checks.ts';
import {diskFaultPage, endOf} from './disk-faults-page.ts';
import type {DiskPart} from './disk-places.ts';
import {DISK_PARTS} from './disk-places.ts';
import {EXIT_OK, EXIT_VIOLATION} from './exit-code.ts';
import {RealDisk} from './real-disk.ts';
import {parseBinary} from './values.ts';

/** Options as typed by the user. */
export interface DiskFaultsGiven {
  readonly release?: string;
  readonly only?: string;
  readonly etcd?: string;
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
export async function diskFaultsCommand({release, only, etcd, write = false}: DiskFaultsGiven): Promise<number> {
  if (write && only !== undefined) throw new InputError('--write needs the whole table: remove --only');
  const binary = etcd === undefined ? undefined : parseBinary(etcd);
  const simulated = release === undefined ? (binary?.release ?? DEFAULT_RELEASE) : checkRelease(release, '--release');
  if (binary !== undefined && binary.release !== simulated)
    throw new InputError(`--etcd ${etcd}: the table is for ${simulated}`);
  const parts = DISK_PARTS.filter((part) => only === undefined || part.includes(only));
  if (parts.length === 0)
    throw new InputError(`--only ${only}: no part has this in its name; the parts are: ${DISK_PARTS.join(', ')}`);
  const real = binary === undefined ? undefined : await RealDisk.open(binary);
  try {
    const prepared = prepareCells(simulated);
    const rows = await runRows(simulated, parts, prepared, real);
    const checks = only === undefined ? runChecks(simulated, prepared) : [];
    const page = diskFaultPage({release: simulated, rows, checks, isCompared: real !== undefined});
    if (write) writeFileSync(fileURLToPath(new URL('../docs/disk-faults.md', import.meta.url)), page);
    else console.log(page);
    return rows.some(({cells}) => cells.some(({isConfirmed}) => isConfirmed === false)) ? EXIT_VIOLATION : EXIT_OK;
  } finally {
    real?.close();
  }
}

/** One failure of one part, phase by phase. */
export type DiskRow = Awaited<ReturnType<typeof runRow>>;

async function runRows(
  release: string,
  parts: readonly DiskPart[],
  prepared: Prepared,
  real: RealDisk | undefined,
): Promise<DiskRow[]> {
  const rows: DiskRow[] = [];
  for (const part of parts) {
    for (const failure of FAILURES[part]) {
      rows.push(await runRow({release, part, failure}, prepared, real));
    }
  }
  return rows;
}

/** Runs the cells of one row. `real`: confirms those that it can. */
export async function runRow(
  {release, part, failure}: {readonly release: string; readonly part: DiskPart; readonly failure: DiskFailure},
  prepared: Prepared,
  real?: RealDisk,
) {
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
