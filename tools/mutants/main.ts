// tools/mutants/main.ts: `npm run tool -- mutants`: how many small defects of the server do campaigns find? Prints a row as soon as a search has ended, and the
// total. Exit codes: 1 if a mutant was not found, 3 if the command was interrupted.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {parseCount, parseRelease, parseSeed} from '../../cli/options/values.ts';
import {runTool} from '../run-tool.ts';
import {ROOT} from '../source-files.ts';
import {MUTANTS} from './all.ts';
import {checkoutAt, chosenMutants, fitted, named, patchIn} from './choose.ts';
import {searchHandWritten} from './hand-written.ts';
import {diffLines, type Replacement} from './mutant.ts';
import {measureUntilFound} from './until-found.ts';

const HELP = `npm run tool -- mutants [options]: makes small defects in a copy of the server, and counts how many campaigns find

  --only NAME,…     only these mutants
  --sample N        only N, drawn with --seed S (1). These two options add up
  --runs N          runs for each mutant, of the scenario that suits it (500)
  --cpu SECONDS     CPU time for each mutant (no limit; with --all: 120)
  --jobs N          mutants at the same time (2)
  --list            prints the mutants
  --show NAME,…     prints their changes as a diff
  --json            prints one JSON document

  --all             prints the CPU time until 'etcdsim run all --max-failures 1' has found each mutant, in a new process, and the median.
                    A run that also fails without the mutant does not count
  --release R       the release of that campaign (as its scenarios draw it)
  --first-seed N    its first seed (1)
  --threads N       its --jobs (as for a user: one for each core)
  --patch FILE      a defect in the format of 'git apply'; can be repeated
  --checkout DIR    tests the code in this folder, such as that of an earlier commit

Results are kept in etcdsim-out/mutants/, for each version of the code: after an interruption the same command continues.`;

const OPTIONS = {
  only: {type: 'string'},
  sample: {type: 'string'},
  runs: {type: 'string'},
  cpu: {type: 'string'},
  jobs: {type: 'string', default: '2'},
  list: {type: 'boolean', default: false},
  show: {type: 'string'},
  json: {type: 'boolean', default: false},
  all: {type: 'boolean'},
  release: {type: 'string'},
  'first-seed': {type: 'string'},
  threads: {type: 'string'},
  patch: {type: 'string', multiple: true},
  checkout: {type: 'string'},
  seed: {type: 'string'},
  help: {type: 'boolean', default: false},
} as const;

const parsed = () => parseArgs({options: OPTIONS}).values;
type Values = ReturnType<typeof parsed>;

function refuse(values: Values, names: readonly (keyof Values)[], reason: string): void {
  const given = names.find((name) => values[name] !== undefined);
  if (given !== undefined) throw new InputError(`--${given} ${reason}`);
}

function show(mutants: readonly Replacement[]): number {
  for (const one of mutants) {
    const text = readFileSync(join(ROOT, 'server-core', one.file), 'utf8');
    console.log(`${diffLines(one, text).join('\n')}\n`);
  }
  return EXIT_OK;
}

const optionsOf = ({jobs, json}: Values) => ({jobCount: parseCount(jobs, '--jobs', 1, 256), isJson: json});

const limitsOf = ({runs = '500', cpu}: Values, cpuSeconds: number) => ({
  runsMax: parseCount(runs, '--runs', 1, 1_000_000),
  cpuSecondsMax: cpu === undefined ? cpuSeconds : parseCount(cpu, '--cpu', 1, 1_000_000),
});

async function search(values: Values): Promise<number> {
  if (values.sample === undefined) refuse(values, ['seed'], 'needs --sample');
  if (values.show !== undefined) return show(named(MUTANTS, '--show', values.show));
  const count = values.sample === undefined ? undefined : parseCount(values.sample, '--sample', 1, MUTANTS.length);
  const sample = count === undefined ? undefined : {count, seed: parseSeed(values.seed ?? '1')};
  const mutants = chosenMutants({...values, sample}) ?? (values.patch === undefined ? MUTANTS : []);
  if (values.list) {
    for (const {name, scenario, rule, source} of mutants) console.log(`${name} (${scenario})\n  ${rule} (${source})`);
    return EXIT_OK;
  }
  if (values.all === undefined)
    return searchHandWritten(mutants, {...optionsOf(values), limits: limitsOf(values, Number.POSITIVE_INFINITY)});
  refuse(values, ['runs'], 'is for one scenario; limit --all with --cpu');
  const checkout = checkoutAt(values.checkout ?? ROOT);
  const waiting = {
    release: values.release === undefined ? undefined : parseRelease(values.release),
    firstSeed: parseCount(values['first-seed'] ?? '1', '--first-seed', 0, 2 ** 31),
    threadCount: values.threads === undefined ? undefined : parseCount(values.threads, '--threads', 1, 256),
    cpuSecondsMax: limitsOf(values, 120).cpuSecondsMax,
  };
  const patches = (values.patch ?? []).map((file) => patchIn(file, checkout));
  const defects = [...patches, ...(await fitted(mutants, checkout))];
  return measureUntilFound(defects, waiting, {...optionsOf(values), checkout});
}

async function main(): Promise<number> {
  const values = parsed();
  if (values.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  if (values.all === undefined)
    refuse(values, ['release', 'first-seed', 'threads', 'patch', 'checkout'], 'needs --all');
  return search(values);
}

await runTool('mutants', main);
