// cluster/engines/binary/driver/find-driver.ts: gives a build its driver, or the reason why it has none. The driver comes from
// the first of these: the checkout in which the binary lies, its folder, or the modules of a release that was given by
// its number. Any other binary gets none, even if it names released modules: a path must not start a download.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {printable} from '../../../../base/printable.ts';
import type {Build, Driver} from '../../../../history/overrides.ts';
import {isSince} from '../../../../server-core/release/release.ts';
import {releaseFolder} from '../binary-cache.ts';
import {DRIVER_NAME, requireGoProgram, sha256Of} from '../build-file.ts';
import {buildSettingsOf} from './build-settings.ts';
import type {BuildOptions} from './compile.ts';
import {COPY_FILE, readCopyFile} from './copy-file.ts';
import {cachedDriver, inputsIn} from './driver-cache.ts';
import {driverAt} from './driver-file.ts';
import {changeSinceBuild, checkoutOf, versionOfCheckout} from './etcd-checkout.ts';
import {FailedBuild, NoDriver} from './go-command.ts';

/** Without a version, the binary is known to be of the checkout in which it lies. It may not even start. */
export type GivenEtcd = Pick<Build, 'file'> & Partial<Pick<Build, 'version' | 'commit'>>;

export type FoundDriver = Pick<Build, 'driver' | 'withoutDriver' | 'isClientBroken'>;

export interface DriverOptions extends Pick<BuildOptions, 'signal'> {
  /** For lines on standard error. */
  readonly say: (line: string) => void;
  /** The client of a checkout that has moved on would make a regression look like an old failure. */
  readonly isBaseline?: boolean;
}

const numbersIn = (version: string): string => /^\d+\.\d+\.\d+/.exec(version)?.[0] ?? version;

export const canHaveDriver = (version: string): boolean => isSince(numbersIn(version), '3.5.0');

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

/** Undefined: there is none. Throws NoDriver and InputError. */
function driverBeside(etcd: string): Driver | undefined {
  const beside = join(dirname(etcd), DRIVER_NAME);
  if (sha256Of(beside) === undefined) return undefined;
  const driver = driverAt(requireGoProgram(beside));
  if (driver === undefined) throw new NoDriver(`${beside} was built by another version of etcdsim; remove it`);
  return driver;
}

/** A driver that was copied next to the binary would hide each later edit of the client, so it comes second. */
async function findInCheckout(build: GivenEtcd, checkout: string, options: DriverOptions): Promise<FoundDriver> {
  try {
    return {driver: await fromCheckout(build, checkout, options)};
  } catch (error) {
    if (!(error instanceof NoDriver)) throw error;
    if (error instanceof FailedBuild) return {withoutDriver: printable(error.message), isClientBroken: true};
    const driver = driverBeside(build.file);
    if (driver === undefined) throw error;
    options.say(printable(`Testing the Go client in ${driver.file}, not that of the checkout: ${error.message}.`));
    return {driver};
  }
}

/** Throws NoDriver and InputError. */
async function findDriver(build: GivenEtcd, options: DriverOptions): Promise<FoundDriver> {
  const {file, version} = build;
  if (version !== undefined && !canHaveDriver(version)) throw new NoDriver('its driver needs etcd 3.5 or newer');
  const folder = dirname(file);
  const copy = join(folder, COPY_FILE);
  const ofOriginal = existsSync(copy) ? readCopyFile(copy) : undefined;
  if (ofOriginal?.withoutDriver !== undefined) return ofOriginal;
  const isRelease = version !== undefined && folder === releaseFolder(version);
  const checkout = ofOriginal === undefined && !isRelease ? checkoutOf(file) : undefined;
  if (checkout !== undefined) return findInCheckout(build, checkout, options);
  const driver = driverBeside(file);
  if (driver !== undefined) return {driver};
  if (!isRelease)
    throw new NoDriver('the binary is not inside a checkout of etcd, and was not given as a release number');
  const from = announcing(`the modules of ${version}`, options);
  return {driver: (await cachedDriver({release: version}, buildSettingsOf(file), from)).driver};
}

/** Throws InputError only for a file next to the binary that cannot be used. */
export async function withDriver<T extends GivenEtcd>(build: T, options: DriverOptions): Promise<T & FoundDriver> {
  try {
    return {...build, ...(await findDriver(build, options))};
  } catch (error) {
    if (!(error instanceof NoDriver)) throw error;
    return {...build, withoutDriver: printable(error.message)};
  }
}
