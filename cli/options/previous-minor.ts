// cli/options/previous-minor.ts: `--binary previous`. With it, a nightly job on etcd's main branch has a release to upgrade
// from, and nobody has to change a number when that branch gets the next minor.
import {existsSync} from 'node:fs';
import {InputError} from '../../base/input-error.ts';
import {minorOf, releaseOf} from '../../server-core/release/release.ts';
import {releaseOfMinorBefore} from '../../server-core/release/released.ts';

const PREVIOUS = 'previous';

/** As with the number of a release, an existing path wins. */
export const namesPrevious = (given: string): boolean => given === PREVIOUS && !existsSync(given);

/** `newest`: the newest of the other binaries. Of a minor that etcdsim does not know, only the first release is certain. Throws InputError. */
export function releaseBefore(newest: string | undefined, place: string): string {
  if (newest === undefined)
    throw new InputError(
      `${place}: it means the minor before another binary; add that one, or name a release such as 3.7`,
    );
  const known = releaseOfMinorBefore(newest);
  if (known !== undefined) return known;
  const {major, minor} = releaseOf(newest);
  if (minor === 0) throw new InputError(`${place}: etcdsim knows no minor before ${minorOf(newest)}; name a release`);
  return `${major}.${minor - 1}.0`;
}
