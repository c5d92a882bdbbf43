// deployment/binaries/newer-patch.ts: asks the server of etcd's releases whether a minor has a patch that etcdsim does not know.
import {minorOf, releaseOf} from '../../server-core/release/release.ts';
import {releasesOf} from '../../server-core/release/released.ts';
import {whileBusy} from './server-busy.ts';

const SILENCE_MS = 30_000;
/** etcd has skipped the number of a patch whose release had failed. */
const PATCHES_ASKED = 2;

/** The first patch after `target` and after all known ones. Undefined: there is none. Throws InputError. */
export async function newerPatchThan(
  target: string,
  place: string,
  warn: (line: string) => void,
): Promise<string | undefined> {
  const minor = minorOf(target);
  const lastPatch = Math.max(...[target, ...releasesOf(minor)].map((release) => releaseOf(release).patch));
  const candidates = Array.from({length: PATCHES_ASKED}, (_, at) => `${minor}.${lastPatch + 1 + at}`);
  let found: string | undefined;
  const ask = async (): Promise<void> => {
    const server = new (await import('./release-server.ts')).ReleaseServer(place, SILENCE_MS);
    try {
      for (const release of candidates)
        if (found === undefined && (await server.has(`v${release}/SHA256SUMS`))) found = release;
    } finally {
      await server.close();
    }
  };
  await whileBusy(ask, SILENCE_MS, warn);
  return found;
}
