// tools/arm64/testing/programs.ts: builds the Go programs of sim/linux/testing for arm64, and runs them in the machine.
import {cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {buildGo} from '../../../base/testing/go-build.ts';
import type {ProgramResult, ProgramRun} from '../../../sim/linux/testing/run-program.ts';
import {bundle} from '../../bundle.ts';
import {ROOT} from '../../source-files.ts';
import {type Machine, runInMachine} from './machine.ts';

/** `source`: a file or a folder. Makes `folder`/programs/`name`, after replacing the first text of `edit` with the second. */
export function buildProgram(go: string, folder: string, name: string, source: string, edit = ['', '']): void {
  const [from, module] = [join(ROOT, 'sim/linux/testing', source), join(folder, 'sources', name)];
  mkdirSync(module, {recursive: true});
  const [old = '', added = ''] = edit;
  if (source.endsWith('.go')) writeFileSync(join(module, 'main.go'), readFileSync(from, 'utf8').replace(old, added));
  else cpSync(from, module, {recursive: true});
  writeFileSync(join(module, 'go.mod'), 'module program\ngo 1.21\n');
  buildGo(go, module, ['build', '-ldflags=-s -w', '-o', join(folder, 'programs', name)], {
    GOOS: 'linux',
    GOARCH: 'arm64',
  });
}

/** Bundles a program of this folder into one file, which Node loads much sooner. */
export async function writeGuest(name: string, path: string): Promise<void> {
  const {code} = await bundle({guest: join(import.meta.dirname, name)});
  writeFileSync(path, `${code}\nexports.guest();\n`);
}

export interface Programs {
  /** Their paths begin with `programs/`. */
  readonly runs: Readonly<Record<string, ProgramRun>>;
  /** Commands to run before them. */
  readonly script: string;
}

/** `out` has the files that the script has written. */
export async function runPrograms(
  parts: string,
  machine: Machine,
  folder: string,
  {runs, script}: Programs,
): Promise<{readonly out: string; readonly results: Record<string, ProgramResult>}> {
  const out = join(folder, machine.kernel);
  const [guest, list] = [`${out}.cjs`, `${out}.json`];
  await writeGuest('guest.ts', guest);
  writeFileSync(list, JSON.stringify(runs));
  const files = {'guest.cjs': guest, 'runs.json': list, programs: join(folder, 'programs')};
  await runInMachine(parts, machine, {files, script: `${script}\nnode guest.cjs`, out});
  return {out, results: JSON.parse(readFileSync(join(out, 'results.json'), 'utf8'))};
}
