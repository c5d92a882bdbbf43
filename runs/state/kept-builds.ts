// runs/state/kept-builds.ts: the builds of the last nights, with their tools and drivers. They tell a regression from an old bug.
// Guarantee: builds.json is replaced in one step, after the folder that it names is written or has failed. This file executes nothing.
import {existsSync, rmSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {namesIn, writeText} from '../../base/host/files.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import {InputError} from '../../base/input-error.ts';
import {DRIVER_NAME, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {BUILDS_FOLDER, type BuildFiles, copyBuild, hashOfBuild} from '../baseline/build-copies.ts';
import {BUILD_NAME, type TestedBuild} from '../baseline/change/change.ts';

const FORMAT = {format: 'etcdsim-builds', formatVersion: 1} as const;
const FILE = 'builds.json';

/** In the output folder of the first shard. */
export const BUILD_FOLDER = 'tested-build';

const KEY_LENGTH = 12;
const BUILDS_MAX = 5;
/** GitHub's cache has 10 GB for a repository. The last build is kept even if it is larger. */
const BYTES_MAX = 700e6;

const keptBuild = z.object({
  /** The name of its folder, from the hashes of its programs. */
  key: z.string().regex(/^[0-9a-f]{12}$/),
  build: BUILD_NAME,
  /** The id of the first campaign that has tested it. */
  night: z.string(),
});

export type KeptBuild = z.infer<typeof keptBuild>;

export const testedBuildOf = ({key, build}: KeptBuild): TestedBuild => ({...build, key});

export const keyOfBuild = (build: BuildFiles): string => hashOfBuild(build).slice(0, KEY_LENGTH);

export const folderOfBuild = (folder: string, key: string): string => join(folder, BUILDS_FOLDER, key);

/** The newest first. Throws InputError. */
export function readKeptBuilds(state: string): KeptBuild[] {
  const path = join(state, FILE);
  if (!existsSync(path)) return [];
  const advice = 'restore it, or remove it; the next campaign then has no build to compare with';
  return readVersioned(path, FORMAT, z.object({builds: z.array(keptBuild)}), advice).builds;
}

/** The files of a copy, as a shard leaves it for the merge. Undefined: it is missing. */
export function filesOfCopy(folder: string): BuildFiles | undefined {
  const [file, driver] = [join(folder, 'etcd'), join(folder, DRIVER_NAME)];
  const sha256 = sha256Of(driver);
  return existsSync(file) ? {file, ...(sha256 && {driver: {file: driver, sha256, features: []}})} : undefined;
}

const sizeOf = (folder: string): number =>
  existsSync(folder) ? namesIn(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0) : 0;

/**
 * Makes it the newest build of the state, and drops the oldest ones. Its name is stored even if its files cannot be, or
 * the next night would look like a first one, and pass. Throws InputError.
 */
export function keepInState(state: string, files: BuildFiles | undefined, build: TestedBuild, night: string): void {
  const isReplaced = files !== undefined && sha256Of(files.file) !== build.sha256;
  const key = build.key ?? (files === undefined ? build.sha256.slice(0, KEY_LENGTH) : keyOfBuild(files));
  try {
    if (isReplaced)
      throw new InputError(`${files.file} was replaced during the campaign, so the state does not keep it`);
    if (files !== undefined) copyBuild(files, folderOfBuild(state, key));
  } finally {
    listBuild(state, {key, build: BUILD_NAME.parse(build), night});
  }
}

function listBuild(state: string, tonight: KeptBuild): void {
  const {key} = tonight;
  const before = readKeptBuilds(state);
  const newest = before[0]?.key === key ? before[0] : tonight;
  let bytes = 0;
  const builds = [newest, ...before.filter((one) => one.key !== key)].filter((one, at) => {
    bytes += sizeOf(folderOfBuild(state, one.key));
    return at === 0 || (at < BUILDS_MAX && bytes <= BYTES_MAX);
  });
  writeText(join(state, FILE), `${JSON.stringify({...FORMAT, builds})}\n`);
  for (const one of before)
    if (!builds.some((other) => other.key === one.key))
      rmSync(folderOfBuild(state, one.key), {recursive: true, force: true});
}
