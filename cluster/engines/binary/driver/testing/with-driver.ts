// cluster/engines/binary/driver/testing/with-driver.ts: the releases in .ci/etcd/ with their drivers, for long tests. A driver
// is built when driver/ has changed, and `.ci/check-driver` does that in advance.
import {copyFileSync, existsSync, linkSync, mkdtempSync, readdirSync, renameSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {must} from '../../../../../base/assert.ts';
import {ROOT} from '../../../../../base/host/package-root.ts';
import {findCurrentBinaries, findGo} from '../../../../../base/testing/outside.ts';
import type {Build} from '../../../../../history/overrides.ts';
import {DRIVER_NAME} from '../../build-file.ts';
import {findBuilds} from '../../find-builds.ts';
import {buildSettingsOf} from '../build-settings.ts';
import {cachedDriver} from '../driver-cache.ts';
import {withDriver} from '../find-driver.ts';

/**
 * Undefined: Go or the release is missing, and the test is skipped. The folder of `file` has the driver too, so the
 * path also works with --binary. The installed release stays without one, as most tests expect.
 */
export async function findBuildWithDriver(release: '3.6.18' | '3.7.5'): Promise<Build | undefined> {
  const [installed, go] = [findCurrentBinaries().get(release), findGo()];
  if (installed === undefined || go === undefined) return undefined;
  process.env['PATH'] = `${process.env['PATH']}:${dirname(go)}`;
  const module = fileURLToPath(new URL(`.ci/etcd/${release}`, ROOT));
  const {driver} = await cachedDriver({module}, buildSettingsOf(join(installed, 'etcd')));
  const folder = join(dirname(driver.file), release);
  if (!existsSync(folder)) {
    const partial = mkdtempSync(`${folder}.part-`);
    for (const name of readdirSync(installed)) linkOrCopy(join(installed, name), join(partial, name));
    linkOrCopy(driver.file, join(partial, DRIVER_NAME));
    // Another test can have been faster.
    if (!existsSync(folder)) renameSync(partial, folder);
  }
  const build = must(findBuilds([{path: folder, place: folder}])[release], 'the folder has its release');
  return withDriver(build, {say: console.error});
}

function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    // They are on different file systems.
    copyFileSync(from, to);
  }
}
