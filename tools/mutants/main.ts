// tools/mutants/main.ts: `npm run mutants`: how many small defects of the server do campaigns find? Prints a row as soon as a search has ended, and the
// total. Exit codes: 1 if a mutant was not found (with --generate: if less than 80 % of those that unit tests notice were found), 3 if the command was
// interrupted.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {parseCount, parseSeed} from '../../cli/values.ts';
import {runTool} from '../run-tool.ts';
import {ROOT} from '../source-files.ts';
import {MUTANTS} from './all.ts';
import {generateMutants} from './generate.ts';
import {measureGenerated} from './generated.ts';
import {searchHandWritten} from './hand-written.ts';
import {type Defect, diffLines} from './mutant.ts';
import {RULE_NAMES} from './rules.ts';

const HELP = `npm run mutants -- [options]: makes small defects in a copy of the server, and counts how many campaigns find

  --only NAME,…     only these mutants
  --all             searches with all scenarios, as 'run all' does, instead of the one that suits a mutant
  --runs N          runs for each mutant (500)
  --cpu SECONDS     CPU time for each mutant (no limit; with --generate: 300)
  --jobs N          mutants at the same time (2)
  --list            prints the mutants
  --show NAME,…     prints their changes as a diff
  --json            prints one JSON document

  --generate N      makes N mutants by rule in raft, mvcc, lease, auth, watch and membership, and runs the unit tests of the part with each.
                    Campaigns search those that the tests notice; the goal is to find 80 % of them
                    "not executed": the first runs never reach the place, so traffic or a fault is missing. Otherwise a check is
  --seed S          which mutants are made (1). Equal seeds give equal mutants for the same code
  --search-all      also searches mutants that the unit tests do not notice

Rules: ${RULE_NAMES.join(', ')}.

Results are kept in etcdsim-out/mutants/, for each version of the code: after an interruption the same command continues.`;

function chosen<M extends {readonly name: string}>(mutants: readonly M[], option: string, names: string | undefined) {
  if (names === undefined) return mutants;
  return names.split(',').map((name) => {
    const mutant = mutants.find((known) => known.name === name);
    if (mutant === undefined) throw new InputError(`${option} ${name}: there is no such mutant; see --list`);
    return mutant;
  });
}

function show(mutants: readonly Omit<Defect, 'scenarios'>[]): number {
  for (const mutant of mutants) {
    const text = readFileSync(join(ROOT, 'server-core', mutant.file), 'utf8');
    console.log(`${diffLines(mutant, text).join('\n')}\n`);
  }
  return EXIT_OK;
}

async function main(): Promise<number> {
  const {values} = parseArgs({
    options: {
      only: {type: 'string'},
      all: {type: 'boolean', default: false},
      runs: {type: 'string', default: '500'},
      cpu: {type: 'string'},
      jobs: {type: 'string', default: '2'},
      list: {type: 'boolean', default: false},
      show: {type: 'string'},
      json: {type: 'boolean', default: false},
      generate: {type: 'string'},
      seed: {type: 'string'},
      'search-all': {type: 'boolean', default: false},
      help: {type: 'boolean', default: false},
    },
  });
  if (values.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  const cpuSecondsMax = values.cpu === undefined ? undefined : parseCount(values.cpu, '--cpu', 1, 1_000_000);
  const runsMax = parseCount(values.runs, '--runs', 1, 1_000_000);
  const options = {jobCount: parseCount(values.jobs, '--jobs', 1, 256), isJson: values.json};
  if (values.generate === undefined) {
    if (values.seed !== undefined || values['search-all'])
      throw new InputError('--seed and --search-all need --generate');
    if (values.show !== undefined) return show(chosen(MUTANTS, '--show', values.show));
    const mutants = chosen(MUTANTS, '--only', values.only);
    if (values.list) {
      for (const {name, scenario, rule, source} of mutants) console.log(`${name} (${scenario})\n  ${rule} (${source})`);
      return EXIT_OK;
    }
    return searchHandWritten(mutants, {
      ...options,
      usesAll: values.all,
      limits: {runsMax, cpuSecondsMax: cpuSecondsMax ?? Number.POSITIVE_INFINITY},
    });
  }
  if (values.all) throw new InputError('--all is for written mutants; remove it or --generate');
  const count = parseCount(values.generate, '--generate', 1, 100_000);
  const generated = generateMutants(count, parseSeed(values.seed ?? '1'));
  if (values.show !== undefined) return show(chosen(generated, '--show', values.show));
  const mutants = chosen(generated, '--only', values.only);
  if (values.list) {
    const width = Math.max(...mutants.map(({name}) => name.length));
    for (const {name, rule, change} of mutants) console.log(`${name.padEnd(width)}  ${change} (${rule})`);
    return EXIT_OK;
  }
  const limits = {runsMax, cpuSecondsMax: cpuSecondsMax ?? 300};
  return measureGenerated(mutants, {...options, limits, searchesAll: values['search-all']});
}

await runTool('mutants', main);
