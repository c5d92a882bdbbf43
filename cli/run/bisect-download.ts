// cli/run/bisect-download.ts: `etcdsim bisect --download`: gets the binary of each release that the cases run on or start.

import {InputError} from '../../base/input-error.ts';
import {releaseFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {requireSupervisor} from '../../cluster/engines/binary/build-file.ts';
import {isCached} from '../../deployment/binaries/cache-entry.ts';
import {MissingRelease} from '../../deployment/binaries/download-release.ts';
import {isSupervisable} from '../../deployment/binaries/get-release.ts';
import type {Build} from '../../history/overrides.ts';
import {describeReleases} from '../../library/file/release-range.ts';
import {counted} from '../../reports/format.ts';
import {casesToBisect, type ReleaseChoice} from '../../runs/bisect/bisect-cases.ts';
import {otherReleasesOf} from '../../runs/bisect/other-releases.ts';
import {isReleased} from '../../server-core/release/released.ts';
import {buildsAt} from '../options/binary-option.ts';

/** `choice.builds` are those of `--binary`, which take the place of their releases. Throws InputError. */
export async function downloadForBisect(
  paths: readonly string[],
  choice: ReleaseChoice,
  threadCount: number,
): Promise<Pick<ReleaseChoice, 'builds' | 'others'>> {
  requireSupervisor('--download');
  const all = await casesToBisect(paths, {...choice, builds: undefined});
  const cases = all.map((one) => ({...one, releases: one.releases.filter(isSupervisable)}));
  const tested = new Set(cases.flatMap(({releases}) => releases));
  if (tested.size === 0)
    throw new InputError('--download: binaries run from 3.3 on, and the cases and --releases leave no such release');
  if (all.some(({releases}) => !releases.every(isSupervisable)))
    console.error('Releases before 3.3 are left out, because their binaries cannot run on the virtual clock.');
  // A case can name a build with a fix, such as 3.5.2+13766, which only the model has.
  const others = (await otherReleasesOf(cases, threadCount)).filter((one) => isReleased(one) && isSupervisable(one));
  const builds = await withDownloads(choice.builds, [...tested], others);
  return {builds, others: [...others, ...Object.keys(choice.builds ?? {})]};
}

/** Adds the releases that the given builds lack. Throws InputError. */
export async function withDownloads(
  given: ReleaseChoice['builds'],
  tested: readonly string[],
  others: readonly string[] = [],
): Promise<Record<string, Build>> {
  const builds = {...given};
  const needed = [...new Set([...tested, ...others])].filter((release) => !(release in builds));
  announce(needed);
  for (const release of needed) {
    try {
      Object.assign(builds, Object.fromEntries(await buildsAt([release], '--download')));
    } catch (error) {
      // A tag without an archive must not prevent the answer for all other releases.
      if (!(error instanceof MissingRelease)) throw error;
      console.error(`etcd ${release} is left out, because the server has no archive of it with a checksum.`);
    }
  }
  if (!tested.some((release) => release in builds))
    throw new InputError('--download: the server has none of these releases; check ETCDSIM_MIRROR');
  return builds;
}

function announce(needed: readonly string[]): void {
  const missing = needed.filter((release) => !isCached(releaseFolder(release)));
  if (missing.length > 0)
    console.error(
      `bisect needs ${counted(needed.length, 'release')}, and downloads ${counted(missing.length, 'archive')}: ` +
        `${describeReleases(missing)}. --releases chooses fewer.`,
    );
}
