// cli/options/binary-option.ts: `--binary PATH`, for every command that has it.

import {existsSync} from 'node:fs';
import {delimiter, dirname, resolve} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {releaseFolder, releaseNamed} from '../../cluster/engines/binary/binary-cache.ts';
import {BINARIES_VARIABLE, otherPlaces} from '../../cluster/engines/binary/build-file.ts';
import {findBuilds, type GivenBuild} from '../../cluster/engines/binary/find-builds.ts';
import {goNoticesOf} from '../../cluster/engines/binary/go-notices.ts';
import type {DownloadOutput} from '../../deployment/binaries/download-release.ts';
import {pathOfBinary, pathOfRelease} from '../../deployment/binaries/given-binary.ts';
import {type Build, buildOverride, nameOfBuild, type PlanOverride} from '../../history/overrides.ts';
import {versionOf} from '../../server-core/release/release.ts';
import {isNewerThanTables, modelOf} from '../../server-core/release/released.ts';
import {progressLine} from '../output/progress-line.ts';
import {namesPrevious, releaseBefore} from './previous-minor.ts';

const downloadOutput = (): DownloadOutput => ({progress: progressLine(), warn: (line) => console.error(line)});

/** Each build with the release that it is judged as, oldest first. Downloads releases that are named. Throws InputError. */
export async function buildsAt(paths: readonly string[], option: string, baseline?: Build): Promise<[string, Build][]> {
  const given = [];
  for (const path of paths.filter((one) => !namesPrevious(one))) given.push(await givenBuild(path, option));
  const previous = paths.find(namesPrevious);
  if (previous !== undefined) {
    const place = `${option} ${previous}`;
    const source = releaseBefore(Object.keys(findBuilds(given, baseline)).at(-1), place);
    console.error(`${place} means ${source}.`);
    given.push({path: await pathOfRelease(source, place, downloadOutput()), place, source});
  }
  const builds = Object.entries(findBuilds(given, baseline));
  for (const [name, build] of builds) requireNamedRelease(name, build);
  return builds;
}

async function givenBuild(path: string, option: string): Promise<GivenBuild> {
  const place = `${option} ${path}`;
  // The user has not typed the names that `--download` asks for, so a folder of that name is a coincidence.
  const find = option === '--download' ? pathOfRelease : pathOfBinary;
  const found = await find(path, place, downloadOutput());
  // A minor means another patch in a later etcdsim.
  const source = existsSync(path) && option !== '--download' ? path : releaseNamed(path, place);
  return {path: found, place, source: found === path ? undefined : source};
}

/** Only the program knows its release for sure. Throws InputError. */
function requireNamedRelease(name: string, {file, source}: Build): void {
  if (source === undefined || dirname(file) !== resolve(releaseFolder(source)) || versionOf(name) === source) return;
  throw new InputError(
    `the download of etcd ${source} is etcd ${versionOf(name)}; correct that file on the mirror, and delete ${dirname(file)}`,
  );
}

/** Threads and child processes find these files by their hashes, even if no folder can remember them. */
export function announce(files: readonly string[]): void {
  if (files.length > 0) process.env[BINARIES_VARIABLE] = [...new Set([...files, ...otherPlaces()])].join(delimiter);
}

/**
 * The overrides that choose these binaries. From now on, a record that names one of them by its hash finds it here.
 * `baseline`: the build before the change, if there is one. Throws InputError.
 */
export async function useBinaries(paths: readonly string[], baseline?: Build): Promise<PlanOverride[]> {
  const builds = await buildsAt(paths, '--binary', baseline);
  for (const [release, build] of builds)
    if (isNewerThanTables(release))
      console.error(`etcd ${nameOfBuild(build)} is expected to behave like ${modelOf(release)}, the nearest model.`);
  const files = new Set([...builds.map(([, {file}]) => file), ...(baseline === undefined ? [] : [baseline.file])]);
  for (const file of files) for (const notice of goNoticesOf(file, file)) console.error(notice);
  announce(builds.map(([, {file}]) => file));
  return builds.map(([release, build]) => buildOverride(release, build));
}
