// deployment/binaries/given-binary.ts: turns what the user has named (a release, an archive, an image or a root) into
// a folder with etcd and its tools. Any other path is returned as it is, and findBuilds() says what is wrong with it.
import {accessSync, constants, existsSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {releaseNamed} from '../../cluster/engines/binary/binary-cache.ts';
import {requireSupervisor} from '../../cluster/engines/binary/build-file.ts';
import {formatOf, isArchive} from '../files/file-format.ts';
import type {DownloadOutput} from './download-release.ts';
import {getRelease} from './get-release.ts';
import {howToSave} from './image-name.ts';

/** An existing path wins over a release of that name. `place` begins each message. Throws InputError. */
export async function pathOfBinary(given: string, place: string, output: DownloadOutput): Promise<string> {
  if (!existsSync(given)) return pathOfRelease(given, place, output);
  const stat = statSync(given);
  const hasProgram = existsSync(join(given, 'etcd')) && statSync(join(given, 'etcd')).isFile();
  if (hasProgram || !(stat.isFile() || stat.isDirectory())) return given;
  try {
    accessSync(given, constants.R_OK);
  } catch {
    throw new InputError(`${place}: no permission to read it; run chmod +r on it`);
  }
  const format = stat.isFile() ? formatOf(given) : undefined;
  if (format === 'packed')
    throw new InputError(`${place}: only gzip and zip are read; decompress it, and give the tar file`);
  if (format !== undefined && !isArchive(format)) return given;
  requireSupervisor(place);
  const {unpackArchive, unpackFolder} = await import('./unpack-binaries.ts');
  return format === undefined ? ((await unpackFolder(given, place)) ?? given) : unpackArchive(given, place);
}

/** For a name that is not meant as a path. Throws InputError. */
export async function pathOfRelease(given: string, place: string, output: DownloadOutput): Promise<string> {
  const release = releaseNamed(given, place);
  if (release !== undefined) {
    if (given.replace(/^v/, '') !== release)
      output.warn(`${place} means ${release}, the newest patch that etcdsim knows.`);
    return getRelease(release, place, output);
  }
  const advice = howToSave(given);
  if (advice !== undefined) throw new InputError(`${place}: ${advice}`);
  return given;
}
