// cluster/engines/binary/driver/driver-cache.ts: builds a driver once for each state of its sources. A warm start does not run Go:
// it reads the folders that the last build has used. A driver is never replaced, so that its records can be replayed.
// Guarantee: several processes may build at once, because each file appears by a rename.
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../../base/assert.ts';
import {reasonOf} from '../../../../base/host/file-failure.ts';
import {fingerprintOf} from '../../../../base/host/fingerprint.ts';
import {makeFolder, writeWhole} from '../../../../base/host/write-file.ts';
import type {Driver} from '../../../../history/overrides.ts';
import {cacheFolder} from '../binary-cache.ts';
import {DRIVER_NAME, sha256Of} from '../build-file.ts';
import type {BuildSettings} from './build-settings.ts';
import {type BuildOptions, type ClientSource, prepareCompilation} from './compile.ts';
import {driverAt, sourceTag} from './driver-file.ts';
import {FEATURES} from './features.ts';
import {NoDriver} from './go-command.ts';

export interface CachedDriver {
  readonly driver: Driver;
  /** See Compilation. */
  readonly folders: readonly string[];
}

/** The last build from one source with one set of settings. */
interface LastBuild {
  readonly folders: readonly string[];
  readonly fingerprint: string;
  readonly sha256: string;
}

const driversFolder = (): string => cacheFolder('drivers');
const folderOf = (sha256: string): string => join(driversFolder(), sha256.slice(0, 16));

/** The paths of the files in these folders that a build reads. */
export const inputsIn = (folders: readonly string[]): string[] =>
  folders.flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => /^[^._].*(?<!_test)\.(?:go|s|c|h)$|^go\.(?:mod|work)$/.test(name))
      .sort()
      .map((name) => join(folder, name)),
  );

/** A package that is a feature can also appear later, in a folder that the last build has not used. */
function fingerprintOfSources(folders: readonly string[]): string {
  const hasFeature = (folder: string): boolean[] => FEATURES.map((one) => existsSync(join(folder, one.tag)));
  return fingerprintOf([
    folders.map(hasFeature),
    inputsIn(folders).map((path) => [path, readFileSync(path, 'latin1')]),
  ]);
}

function stillValid(entry: string): CachedDriver | undefined {
  try {
    const {folders, fingerprint, sha256}: LastBuild = JSON.parse(readFileSync(entry, 'utf8'));
    const file = join(folderOf(sha256), DRIVER_NAME);
    const isValid = sha256Of(file) === sha256 && fingerprintOfSources(folders) === fingerprint;
    const driver = isValid ? driverAt(file) : undefined;
    return driver && {driver, folders};
  } catch {
    // There was no build yet, or one of its folders is gone.
    return undefined;
  }
}

/** Throws NoDriver. */
export async function cachedDriver(
  source: ClientSource,
  settings: BuildSettings,
  options: BuildOptions = {},
): Promise<CachedDriver> {
  const key = join(driversFolder(), fingerprintOf([source, settings, sourceTag(), process.env['GOWORK']]));
  const [entry, log] = [`${key}.json`, `${key}.log`];
  const cached = stillValid(entry);
  if (cached !== undefined) return cached;
  let work: string | undefined;
  try {
    makeFolder(driversFolder());
    work = realpathSync(mkdtempSync(`${key}.part-`));
    writeFileSync(log, '');
    const {folders, compile} = await prepareCompilation(source, settings, {...options, work, log});
    // A file that is edited during the build must cause another one.
    const fingerprint = fingerprintOfSources(folders);
    const program = await compile();
    const sha256 = must(sha256Of(program), 'Go has written the program');
    const file = join(folderOf(sha256), DRIVER_NAME);
    makeFolder(folderOf(sha256));
    renameSync(program, file);
    const driver = driverAt(file);
    if (driver === undefined) throw new NoDriver('its driver needs Go 1.18 or newer');
    writeWhole(entry, JSON.stringify({folders, fingerprint, sha256} satisfies LastBuild));
    return {driver, folders};
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new NoDriver(
      `its driver cannot be built in ${driversFolder()} (${reasonOf(error)}); XDG_CACHE_HOME chooses another folder`,
    );
  } finally {
    if (work !== undefined) rmSync(work, {recursive: true, force: true});
  }
}
