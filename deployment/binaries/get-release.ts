// deployment/binaries/get-release.ts: the folder with the programs of a release: from the cache, or downloaded.

import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {releaseFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {requireSupervisor} from '../../cluster/engines/binary/build-file.ts';
import {OLDEST_RELEASE} from '../../cluster/engines/binary/find-builds.ts';
import {isSince} from '../../server-core/release/release.ts';
import {isIncomplete} from '../../sim/linux/executable/go-program.ts';
import {isCached} from './cache-entry.ts';
import {type DownloadOutput, downloadRelease, numbersOf} from './download-release.ts';

/** Can `--binary` run this release? */
export const isSupervisable = (release: string): boolean => isSince(numbersOf(release), OLDEST_RELEASE);

/** A full disk or a copied cache can leave a part of the file. Returns the folder. */
function requireWhole(folder: string, place: string): string {
  if (!isIncomplete(readFileSync(join(folder, 'etcd')))) return folder;
  throw new InputError(`${place}: its file in the cache is incomplete; delete ${folder} to download it again`);
}

/** Throws InputError. */
export async function getRelease(release: string, place: string, output: DownloadOutput): Promise<string> {
  const folder = releaseFolder(release);
  if (isCached(folder)) return requireWhole(folder, place);
  requireSupervisor(place);
  if (!isSupervisable(release))
    throw new InputError(
      `${place}: etcd ${release} is older than 3.3; download it yourself, and run it with --real-time ${release}=PATH`,
    );
  await downloadRelease(release, place, output);
  return folder;
}
