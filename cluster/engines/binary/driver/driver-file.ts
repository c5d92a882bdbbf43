// cluster/engines/binary/driver/driver-file.ts: the source of the driver in our package, and what a compiled driver says about
// itself. Go records the build tags in a program, so a driver needs no second file when it is copied to another machine.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {fingerprintOf} from '../../../../base/host/fingerprint.ts';
import {ROOT} from '../../../../base/host/package-root.ts';
import type {Driver} from '../../../../history/overrides.ts';
import {buildSetting} from '../../../../sim/linux/executable/go-build.ts';
import {programBytes} from '../../../../sim/linux/executable/program-bytes.ts';
import {rememberProgram} from '../build-file.ts';
import {FEATURES, goFilesIn} from './features.ts';

export const DRIVER_SOURCE: string = fileURLToPath(new URL('driver', ROOT));

/** The beginning of the path of the module in which a release's driver is compiled. */
export const RELEASE_MODULE = 'etcdsim.invalid/etcd-';

/** A build tag that no file uses. It tells which source a driver was compiled from. */
export const sourceTag = (): string =>
  `etcdsim_${fingerprintOf(goFilesIn(DRIVER_SOURCE).map((name) => [name, readFileSync(join(DRIVER_SOURCE, name), 'utf8')]))}`;

/** From now on, a record may execute this file. Undefined: it is no driver of this etcdsim. */
export function driverAt(file: string): Driver | undefined {
  const tags = buildSetting(programBytes(file), '-tags')?.split(',') ?? [];
  if (!tags.includes(sourceTag())) return undefined;
  return {
    file,
    sha256: rememberProgram(file),
    features: FEATURES.map(({tag}) => tag).filter((tag) => tags.includes(tag)),
  };
}
