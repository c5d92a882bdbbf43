// cli/disk-worker.ts: a thread or process that runs rows of the table of disk-faults.ts.
import {serve} from '../campaign/serve.ts';
import type {Prepared} from '../fidelity/disk/cells.ts';
import {prepareCells} from '../fidelity/disk/cells.ts';
import {RealDisk} from '../fidelity/disk/real-member.ts';
import type {DiskJob} from './disk-faults.ts';
import {runRow} from './disk-faults.ts';

/** All rows are of one release. */
let prepared: Prepared | undefined;

serve(async ({binary, ...row}: DiskJob) => {
  prepared ??= prepareCells(row.release);
  const real = binary === undefined ? undefined : await RealDisk.open(binary);
  try {
    return await runRow(row, prepared, real);
  } finally {
    real?.close();
  }
});
