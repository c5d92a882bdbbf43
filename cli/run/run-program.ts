// cli/run/run-program.ts: the command `run` and its options.
import type {Command} from 'commander';
import {PLANTS} from '../../cluster/plants.ts';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addAccept, addFailOn} from '../options/failure-options.ts';
import {
  addProgramOptions,
  addRealTime,
  binaryOption,
  hiddenOption,
  jobsOption,
  listedOption,
  pathOptions,
  seedsOption,
} from '../options/options.ts';
import {userCommand} from '../options/user-words.ts';
import {collect} from '../options/values.ts';

export function addRun(program: Command, exits: Exits): void {
  const run = program
    .command('run')
    .description('run scenarios or your own cases, with one seed or many')
    .usage('[options] [scenario...] [-- program…]')
    .argument('[scenario...]', 'names from `etcdsim scenarios`, `all`, or files: cases, plans, or a run.json')
    .addHelpText('after', '\nExample: etcdsim run swarm --seeds 1..500 --release 3.5')
    .action(
      exits(async (words: string[], options) => {
        const command = userCommand();
        // Without a scenario or a binary, `--` only ends the options.
        const isProgram = words.length > 0 || (options.plan ?? options.binary) !== undefined;
        const names = isProgram ? words : (command ?? []);
        const given = isProgram ? {...options, command} : options;
        return given.bisect === true
          ? (await import('./run-bisect.ts')).runForBisect(names, given)
          : (await import('./run-command.ts')).runCommand(names, given);
      }),
    );
  addSeeds(run.optionsGroup('Seeds and limits:'));
  addCluster(run.optionsGroup('Cluster and plan:'));
  for (const option of pathOptions()) run.optionsGroup('Upgrades:').addOption(option);
  addFailures(run.optionsGroup('Failures:'));
  addOutput(run.optionsGroup('Output:'));
  addReal(run.optionsGroup('Real etcd:'));
  addProgramOptions(run);
}

function addSeeds(run: Command): void {
  run
    .option('--seed <n>', 'run one seed (default: random, and printed; for a case, its own seed or 1)')
    .addOption(seedsOption())
    .option(
      '--time <duration>',
      'stop after this time, which includes explaining failures, as in 20m; without --seeds, run seeds 1, 2, 3 and so on',
    )
    .option('--max-failures <n>', 'stop after this number of failed runs (violation or error)')
    .addOption(jobsOption('all cores, half of them for a few runs, or 1 with --real-time'))
    .option('--guided', 'report what the runs have covered, and whether more seeds still add coverage')
    .addOption(hiddenOption('--twice', 'run each seed twice and compare digests'));
}

function addCluster(run: Command): void {
  const plants = PLANTS.map(({name}) => name);
  run
    .option(
      '--release <x.y.z>',
      'etcd release to simulate; 3.5 is the newest patch of 3.5 (default: the newest, unless the scenario or case chooses)',
    )
    .option('--members <n>', 'number of initial members, from 1 to 9')
    .option('--for <duration>', 'length of the phase with faults, as in 10m')
    .option('--plan <file>', 'run the plan in this file (from `scenarios show --json` or a run.json)')
    .option('--no-exemptions', 'also send requests that trigger known bugs of etcd, and report those bugs as failures')
    .option('--set <path=value>', 'change a field of the plan; can be repeated', collect, [])
    .addOption(listedOption('--plant <name>', 'enable a deliberate defect', plants));
}

function addFailures(run: Command): void {
  addFailOn(run, ['warning', 'difference', 'race', 'finding']);
  addAccept(run, ['file', 'warning'])
    .option('--bisect', 'for `git bisect run`: stop at the first failure; exit with 125 if there is no result')
    .option('--no-explain', 'only list the findings of failed runs; do not search for root causes or shrink')
    .option('--as-case', 'with a run.json: print the run as a YAML case, for a bug report');
}

function addOutput(run: Command): void {
  run
    .option(
      '--out <folder>',
      'write results and failed runs to this folder; with --seed, also a run that passes (default: etcdsim-out)',
    )
    .option('--junit <file>', 'write a JUnit report')
    .option('--json', 'print one JSON document')
    .addOption(hiddenOption('--digests', 'print the digest of every run'))
    .option('--trace', 'print every event of the run')
    .option(
      '--robustness-report <folder>',
      "write the run as a report of etcd's robustness tests: for etcd's own checker, and `check` (3.1 or newer)",
    );
}

function addReal(run: Command): void {
  run.addOption(binaryOption('run this etcd on the virtual clock'));
  addRealTime(run, 'run this etcd in real time; may be repeated, oldest first')
    .option('--black-box', 'observe the model only from outside, as real members are observed')
    .option('--compare', 'with --real-time: run the steps in the simulation too, and compare what the members report');
}
