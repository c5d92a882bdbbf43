// commands/fidelity/disk-worker.ts: a thread or process that runs rows of the table of disk-rows.ts.
import {serve} from '../../base/host/pool-worker.ts';
import type {Prepared} from './disk/cells.ts';
import {prepareCells} from './disk/cells.ts';
import {RealDisk} from './disk/real-member.ts';
import type {DiskJob} from './disk-rows.ts';
import {runRow} from './disk-rows.ts';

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
