// tools/interface/main.ts: runs etcdsim's commands, and prints the entries of released.txt that they no longer offer;
// exit code 1 if there is one. `--etcd FOLDER` includes commands that need FOLDER/RELEASE/etcd. `--add` adds all that
// is offered today to the list.
import {cpSync, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {EXIT_ERROR, EXIT_INPUT} from '../../cli/exit-code.ts';
import {withoutUserCommand} from '../../cli/options/user-words.ts';
import {makeProgram} from '../../cli/program.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {caseOf} from '../../runs/shipped-cases.ts';
import {ROOT} from '../source-files.ts';
import {declaredIn} from './declared.ts';
import type {Entry} from './list.ts';
import {ADVICE, missingEntries, readList, writeList} from './list.ts';
import {outputOf, PROBES, REAL_PROBES} from './outputs.ts';

const {values} = parseArgs({options: {add: {type: 'boolean'}, etcd: {type: 'string'}}});
const binaries = resolve(values.etcd ?? '');

/** All commands run in this process: starting one for each would take longer than the runs. */
async function etcdsim(given: readonly string[]): Promise<string> {
  const args = given.map((word) => (word === 'BUG' ? caseOf('18667') : word.replace('ETCD/', `${binaries}/`)));
  const {write} = process.stdout;
  const parts: unknown[] = [];
  process.stdout.write = (part) => parts.push(part) > 0;
  try {
    await makeProgram().parseAsync(withoutUserCommand(['node', 'etcdsim', ...args]));
  } catch (cause) {
    throw new Error(`etcdsim ${given.join(' ')}: failed`, {cause});
  } finally {
    process.stdout.write = write;
  }
  if (process.exitCode === EXIT_INPUT || process.exitCode === EXIT_ERROR)
    throw new Error(`etcdsim ${given.join(' ')}: exit code ${process.exitCode}\n${parts.join('').slice(0, 2_000)}`);
  return parts.join('');
}

const offered = new Map<string, readonly Entry[]>(declaredIn(ROOT, makeProgram(), PLANTS));
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-interface-'));
try {
  cpSync(join(import.meta.dirname, 'inputs'), folder, {recursive: true});
  process.chdir(folder);
  for (const probe of [...PROBES, ...(values.etcd === undefined ? [] : REAL_PROBES)])
    for (const [title, entries] of await outputOf(probe, etcdsim))
      offered.set(title, [...(offered.get(title) ?? []), ...entries]);
} finally {
  process.chdir(ROOT);
  rmSync(folder, {recursive: true});
}

const promised = readList();
const missing = missingEntries(promised, offered);
if (missing.length > 0) console.log([`${ADVICE}:`, ...missing].join('\n'));
else if (values.add === true) writeList(promised, offered);
process.exitCode = missing.length > 0 ? 1 : 0;
