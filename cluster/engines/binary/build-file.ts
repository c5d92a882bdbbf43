// cluster/engines/binary/build-file.ts: the file of an etcd binary for the virtual world: what it is, and where it is now.

import {createHash} from 'node:crypto';
import {accessSync, constants, statSync} from 'node:fs';
import {delimiter, dirname, join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {namedPaths, rememberNamed} from '../../../base/host/named-files.ts';
import {FileNotNamed, InputError, SetupProblem} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Build} from '../../../history/overrides.ts';
import {hasRaceDetector} from '../../../sim/linux/executable/go-build.ts';
import {whyNotGoProgram} from '../../../sim/linux/executable/go-program.ts';
import {programBytes} from '../../../sim/linux/executable/program-bytes.ts';
import {ProgramExited, startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import {HOST, UNNAMED_PROCESSOR} from '../../../sim/linux/processors/processors.ts';
import {requireAddressSpace} from '../../../sim/linux/tracing/host-limits.ts';
import {CannotSupervise, loadLibc} from '../../../sim/linux/tracing/native.ts';
import {ThreadSpins} from '../../../sim/linux/tracing/thread.ts';
import {isBuiltWithGofail} from '../../../sim/linux/traps/gofail.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {World} from '../../../sim/world.ts';
import {describeBinary} from './ask-binary.ts';
import {unsupportedPlatform} from './binary-flags.ts';

/** Further places of binaries, for records from another computer. Threads and child processes inherit it. */
export const BINARIES_VARIABLE = 'ETCDSIM_BINARIES';

/** The name of the driver's file. A copy of a build has it next to etcd, like etcdctl. */
export const DRIVER_NAME = 'etcdsim-driver';

/** etcd maps 10 GiB for its database. This is checked early, because below it Node's own threads can abort too. */
const ADDRESS_BYTES_OF_MEMBER = 13e9;
const VERSION_US_MAX = 10 * SECOND_US;
/** Several times the help of etcd. */
const OUTPUT_SIZE_MAX = 100_000;

const hashes = new Map<string, string>();
/** By hash. */
const inspected = new Map<string, Build>();

/** Undefined: there is no such file. A run asks for each start, so a file is read again only after it has changed. */
export function sha256Of(path: string): string | undefined {
  const stat = statSync(path, {throwIfNoEntry: false});
  if (stat?.isFile() !== true) return undefined;
  const key = `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs} ${path}`;
  return hashes.getOrInsertComputed(key, () => createHash('sha256').update(programBytes(path)).digest('hex'));
}

export const otherPlaces = (): string[] => process.env[BINARIES_VARIABLE]?.split(delimiter) ?? [];

/**
 * A file with this hash that the user has named, now or in an earlier command. A record's own path is only preferred
 * among those: whoever made the record could have put anything there, or next to it, where the tools are.
 */
export function namedFileWith(sha256: string, preferred: string): string | undefined {
  const named = [...otherPlaces(), ...namedPaths(sha256)];
  const ordered = named.includes(preferred) ? [preferred, ...named] : named;
  return ordered.find((path) => path !== '' && sha256Of(path) === sha256);
}

/** Why a file of a record is not executed; follows its path. */
export function whyNotUsed(file: string, sha256: string): string {
  const found = sha256Of(file);
  if (found === undefined) return 'is missing';
  return found === sha256 ? 'is named only by the record, so etcdsim does not execute it' : 'is another file now';
}

/** Throws InputError if no binary can run on this computer, so that nothing is downloaded, unpacked or built in vain. */
export function requireSupervisor(place: string, explain: typeof cannotRun = cannotRun): void {
  try {
    loadLibc();
  } catch (error) {
    if (!(error instanceof CannotSupervise)) throw error;
    // The page of a record is still made then.
    throw new FileNotNamed(explain(place, error.message).message);
  }
}

const goPrograms = new Set<string | undefined>();

/** Returns the path. Throws InputError: GitHub's artifacts, for example, lose the permission to execute. */
export function requireGoProgram(file: string, place: string = file): string {
  requireSupervisor(place);
  const bytes = goPrograms.has(sha256OfReadable(file, place)) ? undefined : programBytes(file);
  const problem = bytes && whyNotGoProgram(bytes);
  if (!mayAccess(file, constants.X_OK))
    throw new InputError(`${place}: the file cannot be executed: ${problem ?? 'run chmod +x on it'}`);
  if (problem !== undefined) throw cannotRun(place, problem);
  goPrograms.add(sha256Of(file));
  return file;
}

function sha256OfReadable(file: string, place: string): string | undefined {
  if (!mayAccess(file, constants.R_OK)) throw new InputError(`${place}: the file cannot be executed: no permission`);
  return sha256Of(file);
}

const cannotRun = (place: string, reason: string): InputError =>
  new InputError(
    `${place}: cannot run on the virtual clock: ${reason}. ` +
      'An etcd that runs on this computer can be tested in real time with --real-time RELEASE=PATH',
  );

/** The user has named this program, so a record with its hash may execute it. Returns the hash. */
export function rememberProgram(file: string): string {
  const sha256 = must(sha256Of(file), 'the file was found before', {file});
  rememberNamed(sha256, file);
  return sha256;
}

/** Undefined: it is for this computer's processor. */
export const whyOtherProcessor = ({processor = UNNAMED_PROCESSOR.name, version}: Build): string | undefined =>
  processor === HOST.name
    ? undefined
    : `this run was made with etcd ${version} for ${processor}, and this computer has ${HOST.name}. ` +
      `A binary for another processor has other code and gives another run, so replay it on ${processor}`;

/** The path of the file with this hash. Throws InputError: another file would give another run. */
export function locateBuild(build: Build): string {
  const {file, sha256, version} = build;
  const why = whyOtherProcessor(build);
  if (why !== undefined) throw new FileNotNamed(printable(why));
  requireSupervisor(printable(`etcd ${version}`));
  const found = namedFileWith(sha256, file);
  if (found !== undefined) return requireGoProgram(found);
  const others = otherPlaces();
  const given = others.length === 0 ? '' : `, and ${others.join(', ')} has another hash`;
  throw new FileNotNamed(
    printable(
      `this run needs the binary of etcd ${version} with the SHA-256 ${sha256.slice(0, 16)}…, but ${file} ` +
        `${whyNotUsed(file, sha256)}${given}. ` +
        'Give that binary with --binary PATH, or try a failure on another one: replay RECORD --binary PATH',
    ),
  );
}

export const noDriverIn = ({withoutDriver, version}: Build): SetupProblem =>
  new SetupProblem(
    printable(
      `this run needs the Go client of etcd ${version}, but ${withoutDriver ?? 'this command does not build it'}. docs/reference/binaries.md#build-the-driver-for-the-go-client says how to get it`,
    ),
  );

/**
 * The path of the file with the hash of the build's driver. Like etcd's tools, it may also lie next to a binary that the
 * user has named. Throws InputError: another file would give another run.
 */
export function locateDriver(build: Build): string {
  const {driver, version} = build;
  if (driver === undefined) throw noDriverIn(build);
  const {file, sha256} = driver;
  const beside = join(dirname(locateBuild(build)), DRIVER_NAME);
  const found = namedFileWith(sha256, file) ?? (sha256Of(beside) === sha256 ? beside : undefined);
  if (found !== undefined) return requireGoProgram(found);
  throw new FileNotNamed(
    printable(
      `this run needs the driver for the Go client of etcd ${version} with the SHA-256 ${sha256.slice(0, 16)}…, but ` +
        `${file} ${whyNotUsed(file, sha256)}. A campaign keeps it in drivers/ of its output folder. ` +
        'Give that file with --binary PATH, or try a failure on the client of another build: replay RECORD --binary PATH',
    ),
  );
}

/** What a program prints, under the supervisor and on an empty machine. Throws CannotSupervise. */
export function supervisedOutput(path: string, argv: readonly string[], variables = {}): string {
  const world = new World({seed: 1});
  let output = '';
  let end: ProcessEnd | undefined;
  world.onProcessEnd((_machine, _process, how) => {
    end = how;
  });
  const collect = (text: string): void => {
    output = (output + text).slice(0, OUTPUT_SIZE_MAX);
  };
  const program = startLinuxProcess(world.addMachine('localhost'), 'version', {
    path,
    argv,
    variables: {...unsupportedPlatform(), ...variables},
    isBrief: true,
    output: collect,
  });
  try {
    world.runUntil(VERSION_US_MAX, () => end === undefined);
  } finally {
    program.release();
  }
  if (end?.how === 'panic' && end.error instanceof ThreadSpins) return `${output}${end.error.message}`;
  if (end?.how === 'panic' && !(end.error instanceof ProgramExited))
    throw new CannotSupervise(end.error instanceof Error ? end.error.message : end.message);
  return output;
}

/**
 * Asks a binary that the user has named about itself. `place` begins each message. A build that crashes or hangs before
 * it prints its version is taken for one like `baseline`, so that its runs show the regression. Throws InputError.
 */
export function inspectBuild(file: string, place: string, baseline?: Build): Build {
  const sha256 = rememberProgram(requireGoProgram(file, place));
  const known = inspected.get(sha256);
  if (known !== undefined) return {...known, file};
  try {
    const bytes = programBytes(file);
    requireAddressSpace(ADDRESS_BYTES_OF_MEMBER);
    const ask = (args: readonly string[]): string => supervisedOutput(file, ['etcd', ...args]);
    const output = ask(['--version']);
    const own = {
      file,
      sha256,
      processor: HOST.name,
      ...(isBuiltWithGofail(bytes) && {hasFailpoints: true as const}),
      ...(hasRaceDetector(file) && {hasRaceDetector: true as const}),
    };
    const said = describeBinary(output, bytes, ask);
    if (said !== undefined) {
      inspected.set(sha256, {...own, ...said});
      return {...own, ...said};
    }
    const [line = ''] = output.trim().split('\n');
    const printed = line === '' ? 'nothing' : `'${printable(line.slice(0, 200))}'`;
    if (!bytes.includes('/etcdmain.Main'))
      throw new InputError(`${place}: this is not etcd: for --version it prints ${printed}`);
    if (baseline === undefined)
      throw new InputError(`${place}: this build of etcd does not start: for --version it prints ${printed}`);
    return {...own, version: baseline.version};
  } catch (error) {
    throw error instanceof CannotSupervise ? cannotRun(place, error.message) : error;
  }
}

function mayAccess(file: string, mode: number): boolean {
  try {
    accessSync(file, mode);
    return true;
  } catch {
    return false;
  }
}

/** Undefined: the build has no driver, or this machine lacks its file. */
export function driverPathOf(build: Build): string | undefined {
  try {
    return locateDriver(build);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
