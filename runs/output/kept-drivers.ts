// runs/output/kept-drivers.ts: copies of a campaign's drivers in its output folder. A record replays only with the
// driver that made it, and the cache in which that was built does not outlast a job of CI.
import {constants, copyFileSync, rmSync} from 'node:fs';
import {join, resolve, sep} from 'node:path';
import {makeFolder} from '../../base/host/write-file.ts';
import {DRIVER_NAME, rememberProgram, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {buildsIn, type PlanOverride} from '../../history/overrides.ts';

export const DRIVERS_FOLDER = 'drivers';

export function keepDrivers(overrides: readonly PlanOverride[], out: string): void {
  for (const [release, {driver}] of Object.entries(buildsIn(overrides) ?? {})) {
    // `pull-request` has put it next to its copy of etcd.
    if (driver === undefined || driver.file.startsWith(resolve(out) + sep)) continue;
    const folder = resolve(out, DRIVERS_FOLDER, release);
    const copy = join(folder, DRIVER_NAME);
    if (sha256Of(copy) !== driver.sha256) {
      makeFolder(folder);
      rmSync(copy, {force: true});
      copyFileSync(driver.file, copy, constants.COPYFILE_FICLONE);
    }
    rememberProgram(copy);
  }
}
