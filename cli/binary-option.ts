// cli/binary-option.ts: `--binary PATH`, for every command that has it.
import {createHash} from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import {homedir} from 'node:os';
import {basename, delimiter, join} from 'node:path';
import {readText} from '../base/host/files.ts';
import {InputError} from '../base/input-error.ts';
import {releaseNamed} from '../cluster/binary/binary-cache.ts';
import {BINARIES_VARIABLE, otherPlaces} from '../cluster/binary/build-file.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {unpack} from '../commands/etcd-files/archive.ts';
import {formatOf} from '../commands/etcd-files/file-format.ts';
import {getRelease} from '../commands/get-binaries/get-release.ts';
import {type Build, buildOverride, buildsIn, type PlanOverride} from '../history/overrides.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import {shellWord} from '../reports/reproduce.ts';
import {isNewerThanTables, modelOf} from '../server-core/release/released.ts';
import {downloadOutput} from './download-progress.ts';

const PROGRAMS = ['etcd', 'etcdctl', 'etcdutl'];

function isArchive(path: string): boolean {
  const isFile = statSync(path, {throwIfNoEntry: false})?.isFile() === true;
  return isFile && ['zip', 'tar', 'gzip'].includes(formatOf(path));
}

/** The folder with the programs of an archive. It is in the user's cache, so that records can be replayed later. */
async function unpacked(archive: string, place: string): Promise<string> {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'etcdsim', 'binaries');
  const folder = join(cache, createHash('sha256').update(readFileSync(archive)).digest('hex').slice(0, 16));
  if (existsSync(folder)) return folder;
  const found = await unpack(archive, {name: (name) => PROGRAMS.includes(basename(name))});
  if (!found.names.some((name) => basename(name) === 'etcd'))
    throw new InputError(`${place}: the archive has no file named etcd; give that of a release for Linux`);
  try {
    mkdirSync(cache, {recursive: true});
    const partial = mkdtempSync(`${folder}-`);
    for (const name of found.names) {
      copyFileSync(join(found.folder, name), join(partial, basename(name)));
      chmodSync(join(partial, basename(name)), 0o755);
    }
    // Another etcdsim may have unpacked the same archive meanwhile.
    if (existsSync(folder)) rmSync(partial, {recursive: true});
    else renameSync(partial, folder);
  } catch (error) {
    const {message} = error as Error;
    throw new InputError(`${place}: cannot be unpacked (${message}); XDG_CACHE_HOME chooses another folder`);
  }
  return folder;
}

/** Each build with the release that it is judged as, oldest first. Throws InputError. */
export async function buildsAt(paths: readonly string[], option: string): Promise<[string, Build][]> {
  const given = [];
  for (const path of paths) {
    const place = `${option} ${path}`;
    // The user has not typed the names that `--download` asks for, so a folder of that name is a coincidence.
    const release = option !== '--download' && existsSync(path) ? undefined : releaseNamed(path, place);
    if (release === undefined) given.push({path: isArchive(path) ? await unpacked(path, place) : path, place});
    else {
      if (!path.endsWith(release)) console.error(`${place} means ${release}, the newest patch that etcdsim knows.`);
      given.push({path: await getRelease(release, place, downloadOutput()), place});
    }
  }
  return Object.entries(findBuilds(given));
}

/**
 * The overrides that choose these binaries. From now on, a record that names one of them by its hash finds it here.
 * Throws InputError.
 */
export async function useBinaries(paths: readonly string[]): Promise<PlanOverride[]> {
  const builds = await buildsAt(paths, '--binary');
  for (const [release] of builds)
    if (isNewerThanTables(release))
      console.error(`etcdsim does not know etcd ${release}, and expects it to behave like ${modelOf(release)}.`);
  const places = new Set([...builds.map(([, {file}]) => file), ...otherPlaces()]);
  if (builds.length > 0) process.env[BINARIES_VARIABLE] = [...places].join(delimiter);
  return builds.map(([release, build]) => buildOverride(release, build));
}

/** For a command that repeats the record at `path`. Throws InputError if the record has none of these binaries. */
export async function useBinariesFor(path: string, paths: readonly string[]): Promise<void> {
  const given = Object.values(buildsIn(await useBinaries(paths)) ?? {});
  // The command itself says what is wrong with its argument.
  if (statSync(path, {throwIfNoEntry: false})?.isFile() !== true) return;
  const recorded = Object.values(buildsIn(decodeRunRecord(readText(path), path).overrides ?? []) ?? {});
  const other = given.find(({sha256}) => !recorded.some((build) => build.sha256 === sha256));
  if (other !== undefined)
    throw new InputError(
      `--binary ${other.file}: ${path} was not recorded with this file, and another one gives another run. ` +
        `To try its plan on this one: run --plan ${shellWord(path)} --binary ${shellWord(other.file)} --seeds 1..20`,
    );
}
