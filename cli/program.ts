// cli/program.ts: the tree of commands and options. Each command loads its code when it runs, so that `--help` is quick.
import {Command, Option} from 'commander';
import {CODE_VERSION} from '../base/code-version.ts';
import {addCases} from './case-program.ts';
import {addReal} from './compat/real-program.ts';
import {addDataDir} from './data-dir-program.ts';
import {addErrata} from './errata-program.ts';
import {jobsOption} from './options.ts';
import {withProgramName} from './program-name.ts';
import {addUpgrade} from './upgrade-program.ts';
import {collect} from './values.ts';

const EXIT_CODES = `
Exit codes: 0 ok, 1 violation, 2 invalid usage or input, 3 unknown (a check has no result), 4 error (etcdsim itself failed)`;

/** Sets the exit code from what a command returns. */
const exits =
  <A extends unknown[]>(act: (...given: A) => number | Promise<number>) =>
  async (...given: A): Promise<void> => {
    process.exitCode = await act(...given);
  };

/** Builds the tree of commands and runs nothing. */
export function makeProgram(): Command {
  const program = new Command('etcdsim')
    .description('A deterministic cluster simulator and correctness tester for etcd.')
    .version(CODE_VERSION)
    .addHelpText('after', EXIT_CODES)
    .showHelpAfterError('(see --help)')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => process.stdout.write(withProgramName(text)),
      writeErr: (text) => process.stderr.write(withProgramName(text)),
    });
  addRun(program);
  addUpgrade(program, exits);
  addScenarios(program);
  addReplay(program);
  addExplain(program);
  addLogs(program);
  addCheck(program);
  addReport(program);
  addCompare(program);
  addDataDir(program, exits);
  addErrata(program, exits);
  addCases(program, exits);
  addDiskFaults(program);
  addReal(program, exits);
  program
    .command('demo', {hidden: true})
    .description('what `npm start` shows')
    .option('--jobs <n>', 'number of threads', '1')
    .action(exits(async (given) => (await import('./demo-command.ts')).demoCommand(given)));
  return program;
}

function addDiskFaults(program: Command): void {
  program
    .command('disk-faults')
    .description('what a member does when its disk fails: a table of files, failures and phases (docs/disk-faults.md)')
    .option('--release <x.y.z>', 'etcd release to simulate (default: that of --etcd, or 3.5.16)')
    .option('--only <text>', 'only parts with this text in their name, as in WAL')
    .option('--etcd <release=path>', 'a real binary, which starts on the same damaged files')
    .option('--write', 'write docs/disk-faults.md')
    .addHelpText('after', '\nExample: etcdsim disk-faults --only snapshots')
    .action(exits(async (given) => (await import('./disk-faults.ts')).diskFaultsCommand(given)));
}

function addRun(program: Command): void {
  program
    .command('run')
    .description('run scenarios with one or many seeds')
    .argument('[scenario...]', 'names from `etcdsim scenarios`, `all`, or files: cases, plans, or a run.json')
    .option('--seed <n>', 'run one seed (default: random, and printed)')
    .option('--seeds <a..b>', 'run many seeds')
    .addOption(jobsOption('; 1 with --etcd'))
    .option('--members <n>', 'number of initial members, from 1 to 9')
    .option('--release <x.y.z>', 'etcd release to simulate')
    .option('--path <a,b,…>', 'upgrade path: releases in order, as in 3.4.23,3.5.16,3.6.0')
    .option('--history <name>', 'state of the cluster before the path starts: fresh, promoted-learner, …')
    .option('--plan <file>', 'run the plan in this file (from `scenarios show --json` or a run.json)')
    .option('--for <duration>', 'length of the phase with faults, as in 10m')
    .option('--set <path=value>', 'change a field of the plan; can be repeated', collect, [])
    .option('--plant <name>', 'enable a deliberate defect')
    .option('--time <duration>', 'stop after this time, as in 20m; without --seeds: run all seeds from 1')
    .option('--guided', 'change the plans of runs that reached something new; shows when growth has stopped')
    .option('--max-failures <n>', 'stop after this number of failed runs (violation or error)')
    .option(
      '--accept <file>',
      'do not count the failures listed there; `etcdsim known-bugs accept run.json` prints lines',
    )
    .option('--out <folder>', 'write results, records and pages to this folder (default: etcdsim-out)')
    .option('--junit <file>', 'write a JUnit report')
    .option('--no-explain', 'list the findings of failed runs, without causes and small cases')
    .option('--digests', 'print the digest of every run')
    .option('--twice', 'run each seed twice and compare digests')
    .option('--trace', 'print every event of the run')
    .option(
      '--robustness-report <folder>',
      "write the run as a report of etcd's robustness tests: for etcd's own checker, and `check` (3.1 or newer)",
    )
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim run swarm --seeds 1..500 --jobs 2 --twice')
    .option(
      '--etcd <release=path>',
      'run on this real binary instead of a simulated one; may be repeated, oldest first',
      collect,
      [],
    )
    .option('--shrink', 'with a run.json: as `explain`')
    .option('--as-case', 'with a run.json: print that case, for a bug report')
    .option('--compare', 'with --etcd: run the steps in the simulation too, and compare what the members report')
    .action(exits(async (names: string[], given) => (await import('./run-command.ts')).runCommand(names, given)));
}

function addScenarios(program: Command): void {
  const scenarios = program
    .command('scenarios')
    .description('list the scenarios')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim scenarios show swarm --seed 7')
    .action(exits(async (given) => (await import('./scenarios-command.ts')).scenariosCommand(given)));
  scenarios
    .command('show')
    .description('show a scenario and the plan that a seed draws')
    .argument('<name>')
    .option('--seed <n>', 'seed of the plan', '1')
    .option('--path <a,b,…>', 'upgrade path: releases in order')
    .option('--history <name>', 'state of the cluster before the path starts')
    .option('--json', 'print one JSON document')
    .action(
      exits(async (name: string, _given, command: Command) =>
        (await import('./scenarios-command.ts')).scenarioShowCommand(name, command.optsWithGlobals()),
      ),
    );
}

function addReplay(program: Command): void {
  program
    .command('replay')
    .description('replay a recorded run')
    .argument('<run.json>')
    .option('--until-event <n>', 'stop after this event number')
    .option('--trace', 'print every event')
    .option('--member <name>', 'with --trace: only what this member did, sent and received, as in m2')
    .option('--kind <text>', 'with --trace: only lines that have these words, as in MsgApp or "disk sync"')
    .option('--last <n>', 'with --trace: only the last n of these lines')
    .option('--json', 'print one JSON document')
    .addHelpText(
      'after',
      '\nExample: etcdsim replay etcdsim-out/swarm-7/run.json --until-event 120345 --trace --member m2 --last 50',
    )
    .action(exits(async (path: string, given) => (await import('./replay-command.ts')).replayCommand(path, given)));
}

function addExplain(program: Command): void {
  program
    .command('explain')
    .description('explain a failed run: its cause, a small case, what clients notice, and what makes it pass')
    .argument('<run.json>')
    .option('--out <folder>', 'write the small case and the page to this folder (default: that of the record)')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim explain etcdsim-out/swarm-7/run.json')
    .action(exits(async (path: string, given) => (await import('./explain.ts')).explainCommand(path, given)));
}

function addLogs(program: Command): void {
  program
    .command('logs')
    .description('print what the members of a recorded run logged, as their releases write it')
    .argument('<run.json>')
    .option('--member <name>', 'only this member, as in m2')
    .option('--since <duration>', 'only from this time of the run on, as in 12s')
    .addHelpText('after', '\nExample: etcdsim logs etcdsim-out/swarm-7/run.json --member m2 --since 12s')
    .action(exits(async (path: string, given) => (await import('./logs-command.ts')).logsCommand(path, given)));
}

function addCheck(program: Command): void {
  program
    .command('check')
    .description('check recorded histories')
    .argument('<file...>', "files, folders with files, or reports of etcd's robustness tests")
    .option('--format <name>', 'format of the files: auto, jepsen, porcupine-kv or etcdsim', 'auto')
    .option('--model <name>', 'model for the check (default: that of the format)')
    .option('--budget <steps>', 'stop the search after this number of steps; the verdict is then unknown')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim check store/latest/history.edn')
    .action(exits(async (paths: string[], given) => (await import('./check-command.ts')).checkCommand(paths, given)));
}

function addCompare(program: Command): void {
  program
    .command('compare')
    .description('send the same requests to a real etcd and a simulated cluster; report differences')
    .option('--etcd <path>', 'an etcd binary, or a folder with one')
    .option('--release <x.y.z>', 'etcd release to simulate (default: that of the binary)')
    .option('--members <1|3>', 'number of members of each cluster', '1')
    .option('--seed <n>', 'seed of the sequence (default: random, and printed)')
    .option('--seeds <a..b>', 'run several sequences')
    .option('--ops <n>', 'number of operations in a sequence', '2000')
    .option('--setting <name>', 'flags and kind of the sequence, such as "small quota" (default: drawn from the seed)')
    .option('--older <path>', 'an etcd binary of the minor before: some sequences start with it and upgrade')
    .option('--no-shrink', 'do not search for the smallest sequence with a difference')
    .addOption(new Option('--self', 'compare two real clusters, to see what may differ').hideHelp())
    .option('--rules', 'print what is not compared, and why')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim compare --etcd ~/.cache/real-etcd/3.5.16 --members 3 --seed 7 --ops 500')
    .action(exits(async (given) => (await import('./compare-command.ts')).compareCommand(given)));
}

function addReport(program: Command): void {
  program
    .command('report')
    .description('render a run as an HTML page')
    .argument('<run.json>')
    .option('--out <file.html>', 'write the page to this file (default: next to the record)')
    .option('--open', 'open the page in the browser')
    .addHelpText('after', '\nExample: etcdsim report etcdsim-out/swarm-7/run.json --open')
    .action(exits(async (path: string, given) => (await import('./report-command.ts')).reportCommand(path, given)));
}
