// cli/program.ts: the tree of commands and options. Each command loads its code when it runs, so that `--help` is quick.
import {Argument, Command, Help} from 'commander';
import {CODE_VERSION} from '../base/code-version.ts';
import {SETTING_NAMES} from '../cluster/protocol/generator/setting-names.ts';
import {DISK_PARTS} from '../commands/fidelity/disk/places.ts';
import {addCampaign} from './campaign/campaign-program.ts';
import {addWorker} from './campaign/worker-program.ts';
import {addCases} from './case/case-program.ts';
import {addDataDir} from './data-dir/data-dir-program.ts';
import {addDiagnose} from './diagnose/diagnose-program.ts';
import {skipCommitsWithoutResult} from './exit-code.ts';
import {addShortHelp} from './help.ts';
import {addKnownBugs} from './known-bugs/known-bugs-program.ts';
import {FORMATS, MODELS} from './options/check-names.ts';
import {
  addRealTime,
  binaryOption,
  hiddenOption,
  jobsOption,
  listedOption,
  pathOptions,
  seedsOption,
} from './options/options.ts';
import {addVerbose} from './output/verbose.ts';
import {withProgramName} from './program-name.ts';
import {addPullRequest} from './pull-request/pull-request-program.ts';
import {OF_BUG_REPORT, OF_RUN, recordIn} from './records/record-in.ts';
import {addRecover} from './recover/recover-program.ts';
import {addRun} from './run/run-program.ts';
import {recordArgument, recordsForJournals} from './serve/journal-argument.ts';
import {addPorts} from './serve/ports-option.ts';
import {addServe} from './serve/serve-program.ts';
import {addStress} from './stress/stress-program.ts';
import {addUpgrade} from './upgrade/upgrade-program.ts';

/** The empty default of a repeatable option is not the real default. */
const SHORTER_HELP: Partial<Help> = {
  optionDescription(this: Help, option) {
    return Help.prototype.optionDescription.call(this, option).replace(' (default: [])', '');
  },
};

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
    .showHelpAfterError('(see --help)')
    .configureHelp(SHORTER_HELP)
    .exitOverride()
    .hook('preAction', (_program, command) => recordsForJournals(command))
    .configureOutput({
      writeOut: (text) => process.stdout.write(withProgramName(text)),
      writeErr: (text) => process.stderr.write(withProgramName(text)),
    });
  addDemo(program);
  addRun(program, exits);
  addCampaign(program, exits);
  addPullRequest(program, exits);
  addWorker(program, exits);
  addStress(program);
  addUpgrade(program, exits);
  addRecover(program, exits);
  addServe(program, exits);
  addScenarios(program);
  addReplay(program);
  addDebug(program);
  addExplain(program);
  addBugReport(program);
  addLogs(program);
  addCheck(program);
  addReport(program);
  addCompare(program);
  addDataDir(program, exits);
  addDiagnose(program, exits);
  addKnownBugs(program, exits);
  addCases(program, exits);
  addDiskFaults(program);
  addCompletion(program);
  addFilesOfRecords(program);
  addPorts(program);
  for (const command of program.commands.flatMap((one) => [one, ...one.commands]))
    if (['run', 'campaign', 'pull-request', 'merge', 'serve', 'bisect'].includes(command.name())) addVerbose(command);
  addShortHelp(program);
  return program;
}

/** The commands that can execute the binaries of a record. */
const OF_BINARIES = ['replay', 'debug', 'explain', 'bug-report', 'logs', 'report', 'check', 'cause', 'accept'];

/** A record is data: etcdsim executes a program or a case of it only if the user has named that file, now or before. */
function addFilesOfRecords(program: Command): void {
  for (const command of program.commands.flatMap((one) => [one, ...one.commands])) {
    const name = command.name();
    if (['explain', 'bug-report', 'cause', 'accept'].includes(name)) {
      command
        .option('--case <file>', 'allow etcdsim to execute this case file, which the recorded run used')
        .hook('preAction', async () => {
          const {case: file} = command.opts<{readonly case?: string}>();
          if (file !== undefined) await (await import('../library/file/load-case.ts')).loadCases(file);
        });
    }
    if (!OF_BINARIES.includes(name)) continue;
    const option = binaryOption(
      `allow etcdsim to execute this binary or Go program, which the recorded run used${name === 'replay' ? '; or give another build of etcd, of a tool or of your program, to check whether it fixes the failure' : ''}`,
    );
    command.addOption(option).hook('preAction', async () => {
      const {binary} = command.opts<{readonly binary?: readonly string[]}>();
      if (binary === undefined) return;
      const {useBinaries} = await import('./options/binary-option.ts');
      const {useBinariesFor} = await import('./options/record-binaries.ts');
      const [given = ''] = command.args;
      const {recordOfCause} = await import('./records/record-of-cause.ts');
      const path =
        (name === 'bug-report' ? (recordIn(given, OF_BUG_REPORT) ?? recordOfCause(given)) : recordIn(given, OF_RUN)) ??
        given;
      // `check` takes many files, and journals that are too large to be read whole.
      if (name === 'check') await useBinaries(binary);
      else command.setOptionValue('replacement', await useBinariesFor(path, binary, {triesFix: name === 'replay'}));
    });
  }
}

function addDemo(program: Command): void {
  program
    .command('demo')
    .description('take a first look: find and explain a real bug of etcd')
    .addOption(jobsOption())
    .addHelpText('after', '\nExample: etcdsim demo --jobs 1')
    .action(exits(async (given) => (await import('./run/demo-command.ts')).demoCommand(given)));
}

function addCompletion(program: Command): void {
  program
    .command('completion')
    .description('print a script that lets your shell complete commands, options and values')
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish']))
    .addHelpText('after', '\nExample: etcdsim completion bash >> ~/.bashrc')
    .action(exits(async (shell) => (await import('./completion.ts')).completionCommand(program, shell)));
}

function addDiskFaults(program: Command): void {
  const command = program
    .command('disk-faults')
    .description('what a member does when its disk fails: a table of files, failures and phases (docs/disk-faults.md)')
    .option('--release <x.y.z>', 'etcd release to simulate (default: that of --real-time, or the newest)')
    .addOption(listedOption('--only <text>', 'only parts with this text in their name, as in WAL', DISK_PARTS))
    .addOption(jobsOption('all cores, or 1 with --real-time'));
  addRealTime(command, 'this etcd starts on the same damaged files, in real time')
    .addOption(hiddenOption('--write', 'write docs/disk-faults.md'))
    .addHelpText('after', '\nExample: etcdsim disk-faults --only snapshots')
    .action(exits(async (given) => (await import('./run/disk-faults.ts')).diskFaultsCommand(given)));
}

function addScenarios(program: Command): void {
  const scenarios = program
    .command('scenarios')
    .description('list the scenarios')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim scenarios show swarm --seed 7')
    .action(exits(async (given) => (await import('./run/scenarios-command.ts')).scenariosCommand(given)));
  const show = scenarios
    .command('show')
    .description('show a scenario and the plan that it generates for a seed')
    .argument('<name>')
    .option('--seed <n>', 'seed of the plan', '1')
    .option('--json', 'print one JSON document')
    .action(
      exits(async (name: string, _given, command: Command) =>
        (await import('./run/scenarios-command.ts')).scenarioShowCommand(name, command.optsWithGlobals()),
      ),
    );
  for (const option of pathOptions()) show.addOption(option.helpGroup('Upgrades:'));
}

function addReplay(program: Command): void {
  program
    .command('replay')
    .description('replay a recorded run, or tell whether its failure is fixed in another binary')
    .addArgument(recordArgument())
    .option('--until-event <n>', 'stop after this event number')
    .option('--trace', 'print every event')
    .option('--member <name>', 'with --trace: only what this member did, sent and received, as in m2')
    .option('--kind <text>', 'with --trace: only lines that have these words, as in MsgApp or "disk sync"')
    .option('--last <n>', 'with --trace: only the last n of these lines')
    .option(
      '--bisect',
      'with --binary, for `git bisect run`: exit with 125 if the result is undecided, or the run fails in a different way',
    )
    .on('option:bisect', skipCommitsWithoutResult)
    .hook('preAction', async (command) => {
      const {bisect, binary} = command.opts<{readonly bisect?: boolean; readonly binary?: readonly string[]}>();
      if (bisect === true)
        (await import('./records/replay-bisect.ts')).requireBisectable(command.processedArgs[0], binary);
    })
    .option('--json', 'print one JSON document')
    .addHelpText(
      'after',
      '\nExample: etcdsim replay etcdsim-out/swarm-7/run.json --until-event 120345 --trace --member m2 --last 50\n' +
        'Example: etcdsim replay etcdsim-out/search-7/small.json --binary bin/etcd\n' +
        'Example: etcdsim replay etcdsim-out/lease-1/small.json --binary new/controller',
    )
    .action(
      exits(async (path: string, given) => (await import('./records/replay-command.ts')).replayCommand(path, given)),
    );
}

function addDebug(program: Command): void {
  program
    .command('debug')
    .description('replay a run of a binary or a Go program, and open Delve in it; arguments after -- go to Delve')
    .usage('[options] <run.json> [-- <arguments for dlv>]')
    .addArgument(recordArgument())
    .option('--member <name>', 'stop in this member or program, as in m2 (default: that of the finding)')
    .option('--at <time>', 'stop at this time of the run, as in 12.5s (default: at the panic, the hold or the request)')
    .addHelpText('after', '\nExample: etcdsim debug etcdsim-out/swarm-7/small.json --member m2 --at 12.5s')
    .action(
      exits(async (path: string, given) => (await import('./records/debug-command.ts')).debugCommand(path, given)),
    );
}

function addExplain(program: Command): void {
  program
    .command('explain')
    .description('find the root cause of a failed run, and shrink it to a minimal reproduction')
    .addArgument(recordArgument())
    .option(
      '--out <folder>',
      'write the minimal reproduction and the page to this folder (default: that of the record)',
    )
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim explain etcdsim-out/swarm-7/run.json')
    .action(exits(async (path: string, given) => (await import('./records/explain.ts')).explainCommand(path, given)));
}

function addBugReport(program: Command): void {
  program
    .command('bug-report')
    .description('write a failure as an issue, a script that is tried on real servers, and a Go test for etcd')
    .argument('<run>', 'a run.json, which is shrunk first; a small.json; or the folder of a failed run or of a cause')
    .option('--out <folder>', 'write the files to this folder (default: that of the record)')
    .option('--baseline <path>', 'a build without the bug, or a release to download: the script must pass there')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim bug-report etcdsim-out/swarm-7')
    .action(
      exits(async (path: string, given) =>
        (await import('./records/bug-report-command.ts')).bugReportCommand(path, given),
      ),
    );
}

function addLogs(program: Command): void {
  program
    .command('logs')
    .description('print what the members of a recorded run logged, as their releases write it')
    .addArgument(recordArgument())
    .option('--member <name>', 'only this member, as in m2')
    .option('--since <duration>', 'only from this time of the run on, as in 12s')
    .option(
      '--stacks-at <duration>',
      'for binaries: print the stacks of all goroutines at this time, in place of the logs',
    )
    .addHelpText('after', '\nExample: etcdsim logs etcdsim-out/swarm-7/run.json --member m2 --since 12s')
    .action(exits(async (path: string, given) => (await import('./records/logs-command.ts')).logsCommand(path, given)));
}

function addCheck(program: Command): void {
  program
    .command('check')
    .description("check a recorded history, such as one from Jepsen or from etcd's robustness tests")
    .argument('<file...>', "files, folders with files, or reports of etcd's robustness tests")
    .addOption(listedOption('--format <name>', 'format of the files', FORMATS).default('auto'))
    .addOption(listedOption('--model <name>', 'model for the check', MODELS, 'default: that of the format'))
    .option('--budget <steps>', 'stop the search after this number of steps; the verdict is then unknown')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim check store/latest/history.edn')
    .action(
      exits(async (paths: string[], given) => (await import('./records/check-command.ts')).checkCommand(paths, given)),
    );
}

function addCompare(program: Command): void {
  const command = program
    .command('compare')
    .description('send the same requests to a real etcd and a simulated cluster; report differences')
    .optionsGroup('Clusters:')
    .addOption(
      binaryOption('an etcd to run on the virtual clock; to compare upgrades, also give the previous minor release'),
    );
  addRealTime(command, 'an etcd to run in real time; its path alone is enough')
    .option('--release <x.y.z>', 'etcd release to simulate (default: that of the binary)')
    .option('--members <1|3>', 'number of members of each cluster', '1')
    .option('--older <path>', 'an etcd binary of the previous minor release: some sequences start with it and upgrade')
    .addOption(hiddenOption('--self', 'compare two real clusters, to see what may differ'))
    .optionsGroup('Sequences:')
    .option('--seed <n>', 'seed of the sequence (default: random, and printed)')
    .addOption(seedsOption('each is a sequence'))
    .option('--ops <n>', 'number of operations in a sequence', '2000')
    .addOption(
      listedOption('--setting <name>', 'flags and kind of the sequence', SETTING_NAMES, 'default: chosen by the seed'),
    )
    .addOption(
      jobsOption('as many as leave a core for each real member. A sequence with a difference is repeated alone'),
    )
    .optionsGroup('Output:')
    .option('--no-shrink', 'do not search for the smallest sequence with a difference')
    .option('--rules', 'print what is not compared, and why')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim compare --binary 3.7 --members 3 --seed 7 --ops 500')
    .action(
      exits(async (given) =>
        (await import('./compare/compare-command.ts')).compareCommand({...given, realTime: given.realTime.at(-1)}),
      ),
    );
}

function addReport(program: Command): void {
  program
    .command('report')
    .description('render a run as an HTML page')
    .addArgument(recordArgument())
    .option('--out <file.html>', 'write the page to this file (default: next to the record)')
    .option('--open', 'open the page in the browser')
    .addHelpText('after', '\nExample: etcdsim report etcdsim-out/swarm-7/run.json --open')
    .action(
      exits(async (path: string, given) => (await import('./records/report-command.ts')).reportCommand(path, given)),
    );
}
