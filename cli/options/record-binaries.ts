// cli/options/record-binaries.ts: `--binary PATH` for the commands that repeat a record. It names the record's own
// programs, or for `replay` those that take their places.

import {statSync} from 'node:fs';
import {basename, join, resolve} from 'node:path';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {
  inspectBuild,
  namedFileWith,
  rememberProgram,
  requireGoProgram,
  sha256Of,
} from '../../cluster/engines/binary/build-file.ts';
import {ETCD, programsOf, type RecordedProgram, startedIn} from '../../explain/fix/record-programs.ts';
import {type Replacement, replacePrograms, untestableClient} from '../../explain/fix/replace-programs.ts';
import {requireSameProcessor} from '../../explain/repeat/other-processor.ts';
import {type Build, buildsIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {selectionOptions, shellWord} from '../../reports/reproduce.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {whyNotGoProgram} from '../../sim/linux/executable/go-program.ts';
import {programBytes} from '../../sim/linux/executable/program-bytes.ts';
import {announce, useBinaries} from './binary-option.ts';
import {useDriver} from './driver-option.ts';

const isFile = (path: string): boolean => statSync(path, {throwIfNoEntry: false})?.isFile() === true;
const isFolder = (path: string): boolean => statSync(path, {throwIfNoEntry: false})?.isDirectory() === true;

/** Undefined: there is no record, which the command itself reports if it needs one. */
function recordAt(path: string): RunRecord | undefined {
  try {
    return isFile(path) ? decodeRunRecord(readText(path), path) : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

const isFailureOfBinaries = ({verdict, overrides = [], plan}: RunRecord): boolean =>
  verdict === 'violation' && buildsIn(overrides) !== undefined && !isTestPlan(plan);

const buildsOf = ({overrides = []}: RunRecord): Build[] => Object.values(buildsIn(overrides) ?? {});

/** From now on, the record finds these files. Throws InputError. */
function nameFiles(paths: readonly string[]): string[] {
  const files = paths.map((one) => requireGoProgram(resolve(one), `--binary ${one}`));
  for (const file of files) rememberProgram(file);
  announce(files);
  return files;
}

/** The same source and the same Go give the same driver, so a record from another computer may not need its copy. */
async function rebuildDrivers(record: RunRecord): Promise<void> {
  for (const {driver, ...build} of usesDriver(record.plan) ? buildsOf(record) : []) {
    const file = namedFileWith(build.sha256, build.file);
    const isMissing = driver !== undefined && namedFileWith(driver.sha256, driver.file) === undefined;
    // The rest of the record's build is not trusted to choose what is compiled.
    if (isMissing && file !== undefined) await useDriver(inspectBuild(file, `--binary ${file}`));
  }
}

/** Throws InputError if the record does not have one of these programs. */
async function useRecorded(record: RunRecord, path: string, paths: readonly string[]): Promise<void> {
  const recorded = [...buildsOf(record), ...startedIn(record)];
  const isRecorded = (hash: string | undefined): boolean => recorded.some(({sha256}) => sha256 === hash);
  const exact = paths.filter((one) => isRecorded(sha256Of(one)));
  nameFiles(exact);
  const builds = buildsIn(await useBinaries(paths.filter((one) => !exact.includes(one)))) ?? {};
  const other = Object.values(builds).find(({sha256}) => !isRecorded(sha256));
  if (other === undefined) return rebuildDrivers(record);
  const options = [`--plan ${shellWord(path)}`, `--binary ${shellWord(other.file)}`, ...selectionOptions(record)];
  throw new InputError(
    `--binary ${other.file}: ${path} was not recorded with this file, and another one gives another run. ` +
      (isFailureOfBinaries(record)
        ? `To see whether it has the failure: replay ${shellWord(path)} --binary ${shellWord(other.file)}`
        : `To try its plan on this one: run ${options.join(' ')} --seeds 1..20`),
  );
}

/** Is it a file for one of these programs, and not for the members? A program of the user can contain all of etcd. */
function isOtherProgram(file: string, others: readonly RecordedProgram[]): boolean {
  if (others.length === 0 || !isFile(file)) return false;
  if (others.some((one) => one.sha256 === sha256Of(file))) return true;
  const bytes = programBytes(file);
  const isNamed = basename(file) !== ETCD && others.some((one) => basename(one.file) === basename(file));
  return isNamed || (whyNotGoProgram(bytes) === undefined && !bytes.includes('/etcdmain.Main'));
}

/** A fix can be in the client alone, so the recorded driver must not stand in unnoticed. Throws InputError. */
async function withItsClient(given: Build, record: RunRecord, path: string): Promise<Build> {
  const build = await useDriver(given);
  const {file, sha256, withoutDriver} = build;
  if (build.isClientBroken === true) throw untestableClient(build, path);
  // Any other etcd without a driver is refused when the programs are paired.
  if (withoutDriver !== undefined && buildsOf(record).some((one) => one.sha256 === sha256))
    console.error(printable(`The replay uses the recorded Go client, not that of ${file}, because ${withoutDriver}.`));
  return build;
}

/** Throws InputError. */
async function replacementBy(
  record: RunRecord,
  path: string,
  paths: readonly string[],
  withOwnDriver: readonly Build[],
): Promise<Replacement> {
  const programs = programsOf(record);
  const others = programs.filter(({origin}) => origin?.name !== ETCD);
  const foldersOf = (one: string): string[] => (isFolder(one) ? [resolve(one), resolve(one, 'bin')] : []);
  const filesIn = (one: string, names: readonly string[]): string[] =>
    foldersOf(one).flatMap((folder) => names.map((name) => join(folder, name)).filter(isFile));
  const names = others.map(({file}) => basename(file));
  // A folder without etcd is otherwise taken for an unpacked image.
  const lacksEtcd = (one: string): boolean => filesIn(one, [ETCD]).length === 0 && filesIn(one, names).length > 0;
  const files = paths.flatMap((one) =>
    lacksEtcd(one) ? filesIn(one, names) : isOtherProgram(one, others) ? [one] : [],
  );
  const chosen = await useBinaries(paths.filter((one) => !lacksEtcd(one) && !files.includes(one)));
  const builds = {...buildsIn(chosen)};
  for (const [release, build] of usesDriver(record.plan) ? Object.entries(builds) : [])
    if (!withOwnDriver.some(({sha256}) => sha256 === build.sha256))
      builds[release] = await withItsClient(build, record, path);
  const replacement = replacePrograms(
    programs,
    {builds, files: nameFiles(files), folders: paths.flatMap(foldersOf)},
    path,
  );
  announce(replacement.programs.filter(({of, by}) => of.sha256 !== by.sha256).map(({by}) => by.file));
  return replacement;
}

/**
 * For a command that repeats the record at `path`: names its binaries and Go programs. Throws InputError if the record
 * does not have one of them. With `triesFix`, it returns what they replace instead, if the record is a failure of binaries.
 */
export async function useBinariesFor(
  path: string,
  paths: readonly string[],
  {triesFix = false} = {},
): Promise<Replacement | undefined> {
  const record = recordAt(path);
  if (record === undefined) return void (await useBinaries(paths));
  requireSameProcessor(record, path);
  const isDriverOf = ({driver}: Build, file: string): boolean =>
    driver !== undefined && driver.sha256 === sha256Of(file);
  const drivers = paths.filter((one) => buildsOf(record).some((build) => isDriverOf(build, one)));
  nameFiles(drivers);
  const others = paths.filter((one) => !drivers.includes(one));
  if (!triesFix || !isFailureOfBinaries(record)) return void (await useRecorded(record, path, others));
  // Whoever gives the recorded etcd and its driver wants the recorded run, whatever client a checkout has now.
  const withOwnDriver = buildsOf(record).filter((build) => drivers.some((one) => isDriverOf(build, one)));
  const replacement = await replacementBy(record, path, others, withOwnDriver);
  return replacement.replaced.length === 0 ? undefined : replacement;
}
