// cli/binary-option.ts: `--binary PATH`, for every command that has it.
import {statSync} from 'node:fs';
import {delimiter} from 'node:path';
import {readText} from '../base/host/files.ts';
import {InputError} from '../base/input-error.ts';
import {BINARIES_VARIABLE, otherPlaces} from '../cluster/binary/build-file.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {pathOfBinary, pathOfRelease} from '../commands/get-binaries/given-binary.ts';
import {type Build, buildOverride, buildsIn, type PlanOverride} from '../history/overrides.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import {shellWord} from '../reports/reproduce.ts';
import {isNewerThanTables, modelOf} from '../server-core/release/released.ts';
import {downloadOutput} from './download-progress.ts';

/** Each build with the release that it is judged as, oldest first. Downloads releases that are named. Throws InputError. */
export async function buildsAt(paths: readonly string[], option: string): Promise<[string, Build][]> {
  const given = [];
  for (const path of paths) {
    const place = `${option} ${path}`;
    // The user has not typed the names that `--download` asks for, so a folder of that name is a coincidence.
    const find = option === '--download' ? pathOfRelease : pathOfBinary;
    given.push({path: await find(path, place, downloadOutput()), place});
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
