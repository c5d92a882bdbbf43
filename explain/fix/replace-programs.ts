// explain/fix/replace-programs.ts: which of the given files takes the place of each program of a record. The rule: a
// program that came from a recorded build is taken from the new build, and a file that is given by itself replaces the
// program of its name.

import {basename, dirname, join} from 'node:path';
import {must} from '../../base/assert.ts';
import {namedPaths} from '../../base/host/named-files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {DRIVER_NAME, rememberProgram, requireGoProgram, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import type {ReplacedProgram} from '../../history/case-changes.ts';
import type {Build} from '../../history/overrides.ts';
import {listed} from '../../reports/format.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {TOOLS} from '../repeat/machine-facts.ts';
import {ETCD, type RecordedProgram} from './record-programs.ts';

/** What the user has named with --binary. All paths are absolute. */
export interface GivenPrograms {
  /** By release. */
  readonly builds: Readonly<Record<string, Build>>;
  /** Go programs that are not etcd, and any file that has a recorded hash. */
  readonly files: readonly string[];
  readonly folders: readonly string[];
}

interface NamedBuild {
  readonly release: string;
  readonly build: Build;
}

export interface Replacement {
  /** By the recorded release. A build with the same etcd is here if one of its tools differs. */
  readonly builds: ReadonlyMap<string, NamedBuild>;
  /** Each program that was started by its path, also if it stays the same. */
  readonly programs: readonly ReplacedProgram[];
  /** The programs that are other files now. */
  readonly replaced: readonly RecordedProgram[];
  /** The others, which run as recorded. */
  readonly kept: readonly RecordedProgram[];
  /** Those of `kept` that came from a replaced build, and for which no file was given. The fix may be in them. */
  readonly missing: readonly RecordedProgram[];
}

export const nameOf = ({use, file, origin}: RecordedProgram): string =>
  printable(use === 'member' ? `etcd ${origin.release}` : basename(file));

export const untestableClient = ({file, withoutDriver}: Build, place: string): InputError =>
  new InputError(
    `--binary ${file}: ${place} runs etcd's Go client, and that of this build cannot be tested, because ${withoutDriver}`,
  );

/** A new build takes the place of the only recorded one, or else of the one of its minor. Throws InputError. */
function pairBuilds(
  members: readonly RecordedProgram[],
  {builds}: GivenPrograms,
  place: string,
): Map<string, NamedBuild> {
  const paired = new Map<string, NamedBuild>();
  const releases = members.flatMap(({origin}) => origin?.release ?? []);
  for (const [release, build] of Object.entries(builds)) {
    if (members.some(({sha256}) => sha256 === build.sha256)) continue;
    const name = releases.findLast(
      (one) => !paired.has(one) && (releases.length === 1 || minorOf(one) === minorOf(release)),
    );
    if (name === undefined)
      throw new InputError(
        `--binary ${build.file}: ${place} has no binary that etcd ${release} could replace; it has ${listed(releases)}`,
      );
    // Two builds of one version differ by a number in their names, which the other recorded build may have.
    paired.set(name, {release: releases.includes(release) ? name : release, build});
  }
  // The same etcd can lie next to other tools.
  for (const {sha256, origin} of members) {
    const build = Object.values(builds).find((one) => one.sha256 === sha256);
    if (build && origin && !paired.has(origin.release)) paired.set(origin.release, {release: origin.release, build});
  }
  return paired;
}

/** A file with another name than the program can only be meant for it if there is no other. Throws InputError. */
function pairFiles(
  programs: readonly RecordedProgram[],
  {files}: GivenPrograms,
  place: string,
): Map<RecordedProgram, string> {
  const paired = new Map<RecordedProgram, string>();
  const started = programs.filter(({use, origin}) => use === 'started' && origin?.name !== ETCD);
  for (const file of files.filter((one) => !programs.some(({sha256}) => sha256 === sha256Of(one)))) {
    const name = basename(file);
    const free = started.filter((one) => !paired.has(one));
    const named = free.filter((one) => basename(one.file) === name);
    const isTool = (one: string): boolean => TOOLS.includes(one);
    const [program, other] =
      named.length > 0 || isTool(name) || name === DRIVER_NAME
        ? named
        : free.filter((one) => !isTool(basename(one.file)));
    if (program !== undefined && other === undefined) paired.set(program, file);
    else if (programs.some((one) => one.use !== 'started' && one.origin.name === name))
      throw new InputError(
        `--binary ${file}: the steps of ${place} take ${name} from the folder of etcd, so give a folder with both`,
      );
    else
      throw new InputError(
        `--binary ${file}: it is not etcd, and no single program of ${place} has this name. Give it the name of the ` +
          `program that it replaces; the record runs ${listed([...new Set(programs.map(nameOf))])}`,
      );
  }
  return paired;
}

/**
 * The file for this program in a new build or in a given folder. The name comes from the record, so apart from etcd's
 * own tools it must be in a folder that the user has named, or at a path that the user has executed before.
 */
function fileInBuild(program: RecordedProgram, build: Build | undefined, given: GivenPrograms): string | undefined {
  const {name = basename(program.file)} = program.origin ?? {};
  if (name === ETCD) return build?.file;
  if (program.use === 'driver') return build?.driver?.file;
  const near = build === undefined ? [] : [join(dirname(build.file), name)];
  const isAllowed = (file: string): boolean => TOOLS.includes(name) || namedPaths(program.sha256).includes(file);
  const inFolders = given.folders.map((folder) => join(folder, name));
  const files =
    program.use === 'tool' ? near : [...near.filter((one) => isAllowed(one) || inFolders.includes(one)), ...inFolders];
  const existing = files.filter((file) => sha256Of(file) !== undefined);
  // The recorded build can be given too, to measure how often it fails.
  return existing.find((file) => sha256Of(file) !== program.sha256) ?? existing[0];
}

/** The recorded files that lie next to a given copy of the recorded etcd. They measure how often the record fails. */
const recordedCopies = (recorded: readonly RecordedProgram[], {builds, folders}: GivenPrograms): string[] =>
  Object.values(builds).flatMap((build) =>
    recorded.flatMap(({origin, sha256}) => {
      const file = join(dirname(build.file), origin?.name ?? ETCD);
      const isNamed = [...TOOLS, DRIVER_NAME].includes(basename(file)) || folders.includes(dirname(file));
      return isNamed && sha256Of(file) === sha256 ? [file] : [];
    }),
  );

/** If anything is replaced, the files that were chosen may be executed from now on. `place`: the path of the record. Throws InputError. */
export function replacePrograms(
  recorded: readonly RecordedProgram[],
  given: GivenPrograms,
  place: string,
): Replacement {
  const builds = pairBuilds(
    recorded.filter(({use}) => use === 'member'),
    given,
    place,
  );
  const byName = pairFiles(recorded, given, place);
  const choices = recorded.map((program) => {
    const {build} = builds.get(program.origin?.release ?? '') ?? {};
    const file =
      byName.get(program) ??
      fileInBuild(program, build, given) ??
      given.files.find((one) => program.use === 'started' && sha256Of(one) === program.sha256);
    const by = file === undefined ? undefined : {file, sha256: must(sha256Of(file), 'it was found', {file})};
    return {program, by, isOther: by !== undefined && !by.sha256.startsWith(program.sha256)};
  });
  const replaced = choices.filter(({isOther}) => isOther).map(({program}) => program);
  if (replaced.length > 0)
    for (const file of [...choices.flatMap(({by}) => by?.file ?? []), ...recordedCopies(recorded, given)])
      rememberProgram(requireGoProgram(file));
  const isOfReplacedBuild = (release: string | undefined): boolean =>
    replaced.some(({use, origin}) => use !== 'started' && origin.release === release);
  const missing = choices
    .filter(({program, by}) => by === undefined && isOfReplacedBuild(program.origin?.release))
    .map(({program}) => program);
  const tool = missing.find(({use}) => use === 'tool');
  const {build: lacking} = builds.get(tool?.origin?.release ?? '') ?? {};
  if (tool !== undefined && lacking !== undefined)
    throw new InputError(
      `--binary ${lacking.file}: the steps of ${place} need ${nameOf(tool)}; build it into ${dirname(lacking.file)}`,
    );
  const {build: driverless} = builds.get(missing.find(({use}) => use === 'driver')?.origin?.release ?? '') ?? {};
  if (driverless !== undefined) throw untestableClient(driverless, place);
  return {
    builds: new Map([...builds].filter(([release]) => isOfReplacedBuild(release))),
    programs: choices.flatMap(({program: {use, file, sha256}, by = {file, sha256}}) =>
      use === 'started' ? [{of: {file, sha256}, by}] : [],
    ),
    replaced,
    kept: recorded.filter((program) => !replaced.includes(program)),
    missing,
  };
}
