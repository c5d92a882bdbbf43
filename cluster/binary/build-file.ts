// cluster/binary/build-file.ts: the file of an etcd binary for the virtual world: what it is, and where it is now.

import {createHash} from 'node:crypto';
import {accessSync, constants, readFileSync, statSync} from 'node:fs';
import {delimiter} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Build} from '../../history/overrides.ts';
import {whyNotGoProgram} from '../../sim/linux/go-program.ts';
import {isBuiltWithGofail} from '../../sim/linux/gofail.ts';
import {requireAddressSpace} from '../../sim/linux/host-limits.ts';
import {ProgramExited, startLinuxProcess} from '../../sim/linux/linux-process.ts';
import {CannotSupervise} from '../../sim/linux/native.ts';
import type {ProcessEnd} from '../../sim/process.ts';
import {World} from '../../sim/world.ts';

/** Further places of binaries, for records from another computer. Threads and child processes inherit it. */
export const BINARIES_VARIABLE = 'ETCDSIM_BINARIES';

/** etcd maps 10 GiB for its database. This is checked early, because below it Node's own threads can abort too. */
const ADDRESS_BYTES_OF_MEMBER = 13e9;
const VERSION_US_MAX = 10 * SECOND_US;
const OUTPUT_SIZE_MAX = 10_000;

const hashes = new Map<string, string>();

/** Undefined: there is no such file. A run asks for each start, so a file is read again only after it has changed. */
export function sha256Of(path: string): string | undefined {
  const stat = statSync(path, {throwIfNoEntry: false});
  if (stat?.isFile() !== true) return undefined;
  const key = `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs} ${path}`;
  const hash = hashes.get(key) ?? createHash('sha256').update(readFileSync(path)).digest('hex');
  hashes.set(key, hash);
  return hash;
}

export const otherPlaces = (): string[] => process.env[BINARIES_VARIABLE]?.split(delimiter) ?? [];

/** The first of these paths, or of those in the variable, whose file has this hash. */
export const fileWithHash = (paths: readonly string[], sha256: string): string | undefined =>
  [...paths, ...otherPlaces()].find((path) => path !== '' && sha256Of(path) === sha256);

/** The path of the file with this hash. Throws InputError: another file would give another run. */
export function locateBuild({file, sha256, version}: Build): string {
  const found = fileWithHash([file], sha256);
  if (found !== undefined) return found;
  const others = otherPlaces();
  const problem = sha256Of(file) === undefined ? 'is missing' : 'is another file now';
  const given = others.length === 0 ? '' : `, and ${others.join(', ')} has another hash`;
  throw new InputError(
    `this run needs the binary of etcd ${version} with the SHA-256 ${sha256.slice(0, 16)}…, but ${file} ${problem}${given}. ` +
      'Give that binary with --binary PATH, or try the plan on another one: run --plan RECORD --binary PATH',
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
  const program = startLinuxProcess(world.addMachine('localhost'), 'version', {path, argv, variables, output: collect});
  try {
    world.runUntil(VERSION_US_MAX, () => end === undefined);
  } finally {
    program.release();
  }
  if (end?.how === 'panic' && !(end.error instanceof ProgramExited))
    throw new CannotSupervise(end.error instanceof Error ? end.error.message : end.message);
  return output;
}

/** Reads the version and the hash of a program. `place` begins each message. Throws InputError. */
export function inspectBuild(file: string, place: string): Build {
  try {
    accessSync(file, constants.R_OK | constants.X_OK);
  } catch {
    const problem = isReadable(file) ? (whyNotGoProgram(readFileSync(file)) ?? 'run chmod +x on it') : 'no permission';
    throw new InputError(`${place}: the file cannot be executed: ${problem}`);
  }
  try {
    const bytes = readFileSync(file);
    const problem = whyNotGoProgram(bytes);
    if (problem !== undefined) throw new CannotSupervise(problem);
    requireAddressSpace(ADDRESS_BYTES_OF_MEMBER);
    const output = supervisedOutput(file, ['etcd', '--version']);
    const version = /^etcd Version: v?(\d+\.\d+\.\d+\S*)/m.exec(output)?.[1];
    if (version === undefined) {
      const [said = ''] = output.trim().split('\n');
      throw new InputError(`${place}: this is not etcd: for --version it prints '${said.slice(0, 200)}'`);
    }
    return {file, sha256: sha256Of(file) ?? '', version, ...(isBuiltWithGofail(bytes) ? {hasFailpoints: true} : {})};
  } catch (error) {
    if (!(error instanceof CannotSupervise)) throw error;
    throw new InputError(
      `${place}: cannot run on the virtual clock: ${error.message}. ` +
        'An etcd that runs on this computer can be tested in real time with --etcd RELEASE=PATH',
    );
  }
}

function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
