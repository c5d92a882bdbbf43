// commands/pull-request/own-tests/go-tests.ts: compiles the tests of one package, as far as they compile, and runs one of
// them in real time.

import {existsSync} from 'node:fs';
import {dirname, join, resolve} from 'node:path';
import {readText, writeText} from '../../../base/host/files.ts';
import type {Executed, Worktree} from '../../../runs/bisect/worktree.ts';
import {hasErrorEnd, WITH_MARKERS, withoutMarkers} from '../../../scenarios/go-test/framing.ts';
import {EXCLUDED, TestOutput} from '../../../scenarios/go-test/read-output.ts';
import {declarationsOf} from '../go-source.ts';
import {isTestFile, testNameOf} from './changed-tests.ts';

/** etcd's `tests/common` has no tests without this tag. */
export const COMPILE_TESTS: readonly string[] = ['test', '-c', '-vet=off', '-ldflags=-w', '-tags=integration'];
const COMPILER_ERROR = /^(\S+\.go):(\d+):\d+: (.*)$/gm;
const UNUSED_IMPORT = /^(".*") imported (?:as \S+ )?and not used/;
/** Each removal can break those that use what was removed. */
const ROUNDS_MAX = 12;
/** Without these, the other tests would not run as they were written. */
const SET_UP = ['TestMain', 'init'];
/** After its own timeout, a test binary prints its stacks. */
const GRACE_MS = 10_000;

export interface TestBinary {
  /** Undefined: none of its tests compiles. */
  readonly file: string | undefined;
  /** The tests that do not compile. */
  readonly removed: readonly string[];
  /** The first message of the compiler. */
  readonly error: string | undefined;
}

export interface CompilerError {
  readonly line: number;
  readonly message: string;
}

/** All other lines keep their numbers. Undefined: the errors are in what no test can do without. */
export function withoutErrors(
  source: string,
  errors: readonly CompilerError[],
): {readonly source: string; readonly removed: string[]} | undefined {
  const lines = source.split('\n');
  const removed: string[] = [];
  const declarations = declarationsOf(source);
  for (const {line, message} of errors) {
    const [, path] = UNUSED_IMPORT.exec(message) ?? [];
    const own = declarations.find(({firstLine, lastLine}) => firstLine <= line && line <= lastLine);
    if (path !== undefined) lines[line - 1] = `${/^\s*import\s/.test(lines[line - 1] ?? '') ? 'import ' : ''}_ ${path}`;
    else if (own === undefined || own.names.length === 0 || own.names.some((name) => SET_UP.includes(name)))
      return undefined;
    else {
      lines.fill('', own.firstLine - 1, own.lastLine);
      removed.push(...[testNameOf(own) ?? []].flat());
    }
  }
  return {source: lines.join('\n'), removed};
}

/** `file`: where it is written. `mayRemove`: what does not compile is removed from the package's test files. */
export async function compileTests(
  worktree: Worktree,
  folder: string,
  {file, mayRemove}: {readonly file: string; readonly mayRemove: boolean},
): Promise<TestBinary> {
  const cwd = join(worktree.tree, folder);
  const removed: string[] = [];
  let error: string | undefined;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const {failure, output} = await worktree.execute('go', [...COMPILE_TESTS, '-o', file, '.'], {cwd});
    if (failure === undefined) return {file: existsSync(file) ? file : undefined, removed, error};
    const errors = [...output.matchAll(COMPILER_ERROR)].map(([, path = '', line, message = '']) => ({
      path: resolve(cwd, path),
      line: Number(line),
      message,
    }));
    error ??= errors[0]?.message ?? (output.trim().split('\n').at(-1) || `go ${failure}`);
    const isOwn = errors.length > 0 && errors.every(({path}) => isTestFile(path) && dirname(path) === cwd);
    if (!mayRemove || !isOwn) break;
    for (const [path, own] of Map.groupBy(errors, (one) => one.path)) {
      const rest = withoutErrors(readText(path), own);
      if (rest === undefined) return {file: undefined, removed, error};
      writeText(path, rest.source);
      removed.push(...rest.removed);
    }
  }
  return {file: undefined, removed, error};
}

export interface TestRun {
  readonly result: 'passed' | 'failed' | 'skipped';
  /** Why it has failed, or was skipped. */
  readonly message: string | undefined;
  readonly output: string;
  readonly ms: number;
}

export function runOf({failure, output}: Executed, ms: number): TestRun {
  const read = new TestOutput(true);
  for (const line of output.split('\n')) {
    read.add(line);
    if (hasErrorEnd(line)) read.markFailed(false);
  }
  const run = {output: withoutMarkers(output), ms};
  if (failure !== undefined) {
    const {source, message} = read.failureOf(`the test binary ${failure}`);
    return {...run, result: 'failed', message: source === '' ? message : `${source}: ${message}`};
  }
  const why = read.whySkipped === EXCLUDED ? 'its build constraint excludes it' : read.whySkipped;
  return {...run, result: why === undefined ? 'passed' : 'skipped', message: why};
}

/** Each test has a process of its own, so that its panic or its leak is not blamed on another. */
export async function runTest(
  worktree: Worktree,
  file: string,
  {folder, name}: {readonly folder: string; readonly name: string},
  timeoutMs: number,
): Promise<TestRun> {
  const startMs = performance.now();
  const args = [`-test.run=^${name}$`, WITH_MARKERS, '-test.paniconexit0', `-test.timeout=${Math.ceil(timeoutMs)}ms`];
  const executed = await worktree.execute(file, args, {
    cwd: join(worktree.tree, folder),
    timeoutMs: timeoutMs + GRACE_MS,
  });
  return runOf(executed, performance.now() - startMs);
}
