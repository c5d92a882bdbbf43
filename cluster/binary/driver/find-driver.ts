// cluster/binary/driver/find-driver.ts: gives a build its driver, or the reason why it has none. The driver comes from
// the first of these: the folder of the binary, the modules of a release that was given by its number, or the checkout
// in which the binary lies. Any other binary gets none, even if it names released modules: a path must not start a download.
import {existsSync, readFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {printable} from '../../../base/printable.ts';
import type {Build, Driver} from '../../../history/overrides.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {releaseFolder} from '../binary-cache.ts';
import {DRIVER_NAME, requireGoProgram, sha256Of} from '../build-file.ts';
import {buildSettingsOf} from './build-settings.ts';
import type {BuildOptions} from './compile.ts';
import {cachedDriver, inputsIn} from './driver-cache.ts';
import {driverAt} from './driver-file.ts';
import {changeSinceBuild, checkoutOf, versionOfCheckout} from './etcd-checkout.ts';
import {NoDriver} from './go-command.ts';

/**
 * A copy of a build that has no driver has the reason in this file. Copies often lie in a checkout, whose client is not
 * theirs.
 */
export const NO_DRIVER_FILE = `${DRIVER_NAME}.txt`;

/** Without a version, the binary is known to be of the checkout in which it lies. It may not even start. */
export type GivenEtcd = Pick<Build, 'file'> & Partial<Pick<Build, 'version' | 'commit'>>;

export type FoundDriver = Pick<Build, 'driver' | 'withoutDriver'>;

export interface DriverOptions extends Pick<BuildOptions, 'signal'> {
  /** For lines on standard error. */
  readonly say: (line: string) => void;
  /** The client of a checkout that has moved on would make a regression look like an old failure. */
  readonly isBaseline?: boolean;
}

const numbersIn = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version;

const announcing = (from: string, {say, signal}: DriverOptions): BuildOptions => ({
  signal,
  onBuild: () => say(`Building the driver for etcd's Go client from ${from}. The first time, this can take a minute.`),
});

async function fromCheckout(build: GivenEtcd, checkout: string, options: DriverOptions): Promise<Driver> {
  // etcd's own tests download earlier releases into bin/.
  const version = versionOfCheckout(checkout);
  if (version !== undefined && build.version !== undefined && numbersIn(version) !== numbersIn(build.version))
    throw new NoDriver(`the checkout around the binary, ${checkout}, is of etcd ${version}`);
  const source = {module: join(checkout, 'server')};
  const {driver, folders} = await cachedDriver(source, buildSettingsOf(build.file), announcing(checkout, options));
  const change = changeSinceBuild(build, checkout, inputsIn(folders));
  if (change === undefined) return driver;
  if (options.isBaseline === true) throw new NoDriver(`${change}; build the baseline in a worktree of its own`);
  options.say(printable(`warning: ${change}. The client is tested as it is now, and the members as they were built.`));
  return driver;
}

/** Throws NoDriver and InputError. */
async function findDriver(build: GivenEtcd, options: DriverOptions): Promise<Driver> {
  const {file, version} = build;
  if (version !== undefined && !isSince(numbersIn(version), '3.5.0'))
    throw new NoDriver('its driver needs etcd 3.5 or newer');
  const folder = dirname(file);
  const beside = join(folder, DRIVER_NAME);
  if (sha256Of(beside) !== undefined) {
    const driver = driverAt(requireGoProgram(beside));
    if (driver === undefined) throw new NoDriver(`${beside} was built by another version of etcdsim; remove it`);
    return driver;
  }
  if (existsSync(join(folder, NO_DRIVER_FILE)))
    throw new NoDriver(readFileSync(join(folder, NO_DRIVER_FILE), 'utf8').trim());
  if (version !== undefined && folder === releaseFolder(version)) {
    const from = announcing(`the modules of ${version}`, options);
    return (await cachedDriver({release: version}, buildSettingsOf(file), from)).driver;
  }
  const checkout = checkoutOf(file);
  if (checkout !== undefined) return fromCheckout(build, checkout, options);
  throw new NoDriver('the binary is not inside a checkout of etcd, and was not given as a release number');
}

/** Throws InputError only for a driver next to the binary that cannot be executed. */
export async function withDriver<T extends GivenEtcd>(build: T, options: DriverOptions): Promise<T & FoundDriver> {
  try {
    return {...build, driver: await findDriver(build, options)};
  } catch (error) {
    if (!(error instanceof NoDriver)) throw error;
    return {...build, withoutDriver: printable(error.message)};
  }
}
