// cli/run/disk-faults.ts: `etcdsim disk-faults`: what a member does when its disk fails: for each part of its files, each failure and each phase.
// --write writes docs/disk-faults.md. With --real-time, a real member starts on the files that each failure has left, and must do the same.

import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {ROOT} from '../../base/host/package-root.ts';
import {InputError} from '../../base/input-error.ts';
import {prepareCells} from '../../commands/fidelity/disk/cells.ts';
import {runChecks} from '../../commands/fidelity/disk/checks.ts';
import {diskFaultPage} from '../../commands/fidelity/disk/faults-page.ts';
import {DISK_PARTS} from '../../commands/fidelity/disk/places.ts';
import {diskJobs, isRefuted, runRows} from '../../commands/fidelity/disk-rows.ts';
import {conclude} from '../../history/conclusion.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {tellExitCode} from '../exit-code.ts';
import {parseJobs} from '../options/jobs.ts';
import {parseBinary, parseRelease} from '../options/values.ts';
import {Progress} from '../output/progress.ts';

/** Options as typed by the user. */
export interface DiskFaultsGiven {
  readonly release?: string;
  readonly only?: string;
  readonly realTime: readonly string[];
  readonly jobs?: string;
  readonly write?: boolean;
}

/** Runs the command: 1 if a real member did something else. */
export async function diskFaultsCommand(given: DiskFaultsGiven): Promise<number> {
  const {release, only, jobs, write = false} = given;
  const etcd = given.realTime.at(-1);
  if (write && only !== undefined) throw new InputError('--write needs the whole table: remove --only');
  const binary = etcd === undefined ? undefined : parseBinary(etcd);
  const simulated =
    release === undefined ? (binary?.release ?? newestOf()) : parseRelease(release, binary && [binary.release]);
  if (binary !== undefined && binary.release !== simulated)
    throw new InputError(`--real-time ${etcd}: the table is for ${simulated}`);
  const parts = DISK_PARTS.filter((part) => only === undefined || part.includes(only));
  if (parts.length === 0)
    throw new InputError(`--only ${only}: no part has this in its name; the parts are: ${DISK_PARTS.join(', ')}`);
  // Real members that wait for a core or a disk miss their timeouts.
  const threadCount = parseJobs(jobs, binary === undefined ? undefined : 1);
  const rowJobs = diskJobs(parts, simulated, binary);
  const progress = new Progress(rowJobs.length);
  const rows = await runRows(rowJobs, threadCount, progress).finally(() => progress.stop());
  const checks = only === undefined ? runChecks(simulated, prepareCells(simulated)) : [];
  const page = diskFaultPage({release: simulated, rows, checks, isCompared: binary !== undefined});
  if (write) writeFileSync(fileURLToPath(new URL('docs/disk-faults.md', ROOT)), page);
  else console.log(page);
  const cells = rows.flatMap((row) => row.cells);
  const count = cells.filter(({isConfirmed}) => binary === undefined || isConfirmed !== undefined).length;
  const ofCells = {count, lack: 'no failure was tried on the real member', advice: 'choose other parts with --only'};
  return tellExitCode(conclude(rows.some(isRefuted) ? 'violation' : 'ok', ofCells));
}
