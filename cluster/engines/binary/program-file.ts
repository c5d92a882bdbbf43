// cluster/engines/binary/program-file.ts: from what the user says about a Go program to its description in a record, and back
// to its file.

import {accessSync, constants, readdirSync, readFileSync, statSync} from 'node:fs';
import {basename, delimiter, join, posix, resolve} from 'node:path';
import {explained} from '../../../base/host/file-failure.ts';
import {FileNotNamed, InputError} from '../../../base/input-error.ts';
import {LIMITS, limitText} from '../../../base/limits.ts';
import {printable} from '../../../base/printable.ts';
import type {ProgramFile, ReplacedProgram} from '../../../history/case-changes.ts';
import type {GoProgram} from '../../../history/go-program.ts';
import {whyNotForThisComputer, whyNotGoProgram} from '../../../sim/linux/executable/go-program.ts';
import {
  namedFileWith,
  rememberProgram,
  requireGoProgram,
  requireSupervisor,
  sha256Of,
  whyNotUsed,
} from './build-file.ts';

export interface GivenProgram {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Files and folders. */
  readonly files: readonly string[];
  /** Of relative paths. */
  readonly directory: string;
}

/** The one message for everything that keeps a program out of the virtual world. */
export const cannotRunProgram = (name: string, reason: string): InputError =>
  new InputError(
    `${name} cannot run on the virtual clock: ${reason}. ` +
      'To test it in real time, use: etcdsim serve --chaos clients -- COMMAND',
  );

export const withoutEtcd = (name: string, address: string): InputError =>
  new InputError(
    `${name} failed without reaching etcd: there is no ${printable(address)}. The members are in ETCDCTL_ENDPOINTS and at localhost:2379; ` +
      'for other ports of localhost, add --local-ports PORT,…',
  );

export const needsBinary = (name: string): InputError =>
  cannotRunProgram(name, 'it needs real members there, so add --binary PATH');

const isFile = (path: string): boolean => statSync(path, {throwIfNoEntry: false})?.isFile() === true;

/** The program may have been rebuilt or deleted since it was recorded, or be in another checkout. */
function replacementFor(
  name: string,
  directory: string,
  replaced: readonly ReplacedProgram[],
): ProgramFile | undefined {
  if (replaced.length === 0) return undefined;
  const file = pathsOf(name, directory).find(isFile) ?? resolve(directory, name);
  const found =
    replaced.find(({of}) => of.file === file) ??
    replaced.find(({of}) => of.sha256 === sha256Of(file)) ??
    replaced.find(({of}) => basename(of.file) === basename(file));
  return found?.by;
}

/** `replaced` comes from a record, so its files run only if the user has named them: see locateProgram(). Throws InputError. */
export function inspectProgram(
  {command, variables, files, directory}: GivenProgram,
  replaced: readonly ReplacedProgram[] = [],
): GoProgram {
  const [name = '', ...args] = command;
  requireSupervisor(name, cannotRunProgram);
  const other = replacementFor(name, directory, replaced);
  if (other !== undefined) return {...other, args, variables, files: readFiles(files, directory)};
  const file = fileOf(name, directory);
  const bytes = explained(name, 'read', () => readFileSync(file));
  const foreign = whyNotForThisComputer(bytes);
  if (foreign !== undefined) throw new InputError(`${name} cannot run on this computer: ${foreign}`);
  const problem = whyNotGoProgram(bytes);
  if (problem !== undefined) throw cannotRunProgram(name, problem);
  if (basename(file) === 'go')
    throw cannotRunProgram(name, 'it starts other processes; build your program with `go test -c` or `go build`');
  try {
    accessSync(file, constants.X_OK);
  } catch {
    throw new InputError(`${name}: the file cannot be executed; run chmod +x on it`);
  }
  return {file, sha256: rememberProgram(file), args, variables, files: readFiles(files, directory)};
}

/** A name without a slash is looked up as a shell does it. */
function pathsOf(name: string, directory: string): string[] {
  const folders = name.includes('/') ? [] : (process.env['PATH']?.split(delimiter) ?? []);
  return [directory, ...folders].map((folder) => resolve(folder, name));
}

function fileOf(name: string, directory: string): string {
  const found = pathsOf(name, directory).find(isFile);
  if (found === undefined)
    throw new InputError(`${name}: no such file; build the program with \`go test -c\` or \`go build\``);
  return found;
}

/** In base64, by the paths under which the user knows them. */
function readFiles(paths: readonly string[], directory: string): Record<string, string> {
  const files = new Map<string, string>();
  let sizeBytes = 0;
  const add = (path: string): void => {
    const real = resolve(directory, path);
    const stat = explained(path, 'read', () => statSync(real));
    if (stat.isDirectory()) {
      for (const name of explained(path, 'read', () => readdirSync(real).sort())) add(join(path, name));
      return;
    }
    if (!stat.isFile()) throw new InputError(`${path}: a program can only get files and folders`);
    sizeBytes += stat.size;
    if (sizeBytes > LIMITS.programFiles.value)
      throw new InputError(`${path}: the program's files exceed the limit of ${limitText('programFiles')}; give fewer`);
    files.set(posix.normalize(path), explained(path, 'read', () => readFileSync(real)).toString('base64'));
  };
  for (const path of paths) add(path);
  return Object.fromEntries(files);
}

/** The path of the file with the program's hash. Throws InputError: another file would give another run. */
export function locateProgram({file, sha256}: ProgramFile): string {
  const found = namedFileWith(sha256, file);
  if (found !== undefined) return requireGoProgram(found);
  throw new FileNotNamed(
    printable(
      `this run needs the program with the SHA-256 ${sha256.slice(0, 16)}…, but ${file} ${whyNotUsed(file, sha256)}. ` +
        'Give that program with --binary PATH, or try the plan on another build: run RECORD --seeds 1..20 -- PROGRAM',
    ),
  );
}
