// cli/testing/stored.ts: files that releases of etcdsim wrote, and commands that run in the process of the test. The files in stored/ are
// never written again: each folder has what users keep of one format of records, or of one release.
import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gunzipSync} from 'node:zlib';
import {onTestFinished, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {makeProgram} from '../program.ts';

const STORED = join(import.meta.dirname, 'stored');

/** Such as `format-1/failing-run.json`. */
const ALL_NAMES = readdirSync(STORED).flatMap((format) =>
  readdirSync(join(STORED, format)).map((name) => `${format}/${name.replace(/\.gz$/, '')}`),
);

/** The records that need Debian's 3.3.25 for a replay. */
export const STORED_OF_BINARIES = ALL_NAMES.filter((name) =>
  /^0\.[34]\.0\/(binary-failing|binary-served|case|program|service)-run\.json$/.test(name),
);

/** A record and its plan, which need a build of 3.7.5. */
export const STORED_EXPERIMENT = {record: '0.5.0/experiment-run.json', plan: '0.5.0/plan-experiment.json'} as const;

/** Records that need a changed build of 3.7.5, and the binary of a Go test. */
export const STORED_OF_OWN_BUILDS = ['0.6.0/differential-run.json', '0.6.0/stress-run.json'] as const;

/** Records and plans that need 3.5.16 or a build of etcd's main, and most of them its driver. */
export const STORED_OF_PROCESSES = ALL_NAMES.filter((name) => /^0\.8\.0\/.*\.json$/.test(name));

const WITH_BINARIES = [
  ...STORED_OF_BINARIES,
  ...STORED_OF_OWN_BUILDS,
  ...STORED_OF_PROCESSES,
  ...Object.values(STORED_EXPERIMENT),
];

/** All other files. */
export const STORED_NAMES = ALL_NAMES.filter((name) => !WITH_BINARIES.includes(name));

/** A folder for one test, with all stored files. Returns the function that gives a path in it. */
export function unpackStored(): (name: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-stored-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  for (const format of readdirSync(STORED)) mkdirSync(join(folder, format));
  const unpack = (name: string): void =>
    writeFileSync(join(folder, name), gunzipSync(readFileSync(join(STORED, `${name}.gz`))));
  // The archive of data directories has 400 MB, so an archive is written only for a test that asks for its path.
  const archives = new Set(ALL_NAMES.filter((name) => name.endsWith('.tar')));
  for (const name of ALL_NAMES) if (!archives.has(name)) unpack(name);
  return (name) => {
    if (archives.delete(name)) unpack(name);
    return join(folder, name);
  };
}

/** Returns the function that gives a path in the unpacked archive. The stored files are in `..`. */
export function unpackArchive(archive: string): (name: string) => string {
  const at = unpackStored();
  mkdirSync(at('unpacked'));
  execFileSync('tar', ['-xf', at(archive), '-C', at('unpacked'), '--no-same-owner']);
  return (name) => at(`unpacked/${name}`);
}

/** A file's JSON without the name and version of its format. */
export function contentsOf(path: string): object {
  const {format, formatVersion, ...contents} = jsonIn(path);
  const hasVerdicts = formatVersion === 1 && ['etcdsim-state', 'etcdsim-causes'].includes(format);
  return hasVerdicts ? {...withoutVerdicts(contents), causes: contents.causes.map(withoutVerdicts)} : contents;
}

export const jsonIn = (path: string) => JSON.parse(readFileSync(path, 'utf8'));

/** Runs a command line. A mistake of etcdsim is thrown. */
export async function etcdsim(...args: string[]) {
  const printed = {stdout: '', stderr: ''};
  const add = (stream: keyof typeof printed, end: string) => (text: unknown) => {
    printed[stream] += `${text}${end}`;
    return true;
  };
  const spies = [
    vi.spyOn(console, 'log').mockImplementation(add('stdout', '\n')),
    vi.spyOn(console, 'error').mockImplementation(add('stderr', '\n')),
    vi.spyOn(process.stdout, 'write').mockImplementation(add('stdout', '')),
  ];
  try {
    await makeProgram().parseAsync(args, {from: 'user'});
    return {status: process.exitCode, ...printed};
  } catch (error) {
    if (error instanceof InputError) return {status: 2, stdout: printed.stdout, stderr: error.message};
    throw error;
  } finally {
    process.exitCode = undefined;
    for (const spy of spies) spy.mockRestore();
  }
}

/** They become trials, which runs/trials/version-1.test.ts and the merges of stored campaigns test. */
const withoutVerdicts = (cause: object): object =>
  Object.fromEntries(
    Object.entries(cause).filter(
      ([key]) => !['comparison', 'age', 'regression', 'isUndated', 'isUntried', 'fixes'].includes(key),
    ),
  );
