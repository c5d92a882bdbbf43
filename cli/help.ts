// cli/help.ts: `--help` shows the commands and options that most people need, and `--help-all` shows all.
import type {EventEmitter} from 'node:events';
import {type Command, Help, Option} from 'commander';

interface ShortHelp {
  /** Without their dashes, in the order in which they are shown. */
  readonly options: string;
  /** A second one, after that of the command. */
  readonly example: string;
}

export const SHORT_HELP: Readonly<Record<string, ShortHelp>> = {
  run: {
    options: 'seed seeds time release binary members for set fail-on accept out junit json',
    example: 'run my.case.ts --binary 3.6',
  },
  campaign: {
    options: 'time seeds release binary baseline members shard state fail-on accept jobs out json',
    example: 'campaign --time 1h --binary bin/etcd --state state',
  },
  'pull-request': {
    options: 'build built base heads binary baseline time state fail-on accept jobs out json',
    example: 'pull-request --binary new/etcd --baseline old/etcd',
  },
  upgrade: {
    options: 'from to config before data-dir snapshot endpoints members steps binary accept out json',
    example: 'upgrade --to 3.6 --config etcd.yaml --snapshot backup.db --steps',
  },
  serve: {
    options: 'release binary members config snapshot port chaos seed case fail-on out json',
    example: 'serve --members 1 --port 2379',
  },
};

/** Every command that the manual has, under its heading. Those with a summary are in the short help. */
const COMMANDS: Readonly<Record<string, Readonly<Record<string, string | undefined>>>> = {
  'Get started:': {demo: 'find and explain a real bug of etcd', init: 'write a first test', new: undefined},
  'Test etcd:': {
    run: 'run scenarios or your own cases',
    campaign: 'search for failures, as in a nightly job',
    'pull-request': 'test a change of etcd against the build before it',
    stress: 'find the delays with which a Go test fails',
    bisect: undefined,
    scenarios: 'list the scenarios',
    'known-bugs': 'list and show the known bugs of etcd',
    worker: undefined,
  },
  'Operate a cluster:': {
    upgrade: 'check whether an upgrade or downgrade is safe',
    diagnose: 'find the cause in a log',
    recover: 'find the recovery that loses least',
    'data-dir': undefined,
  },
  'Test your program:': {serve: 'serve a cluster with faults to real clients'},
  'Understand a run:': {
    explain: 'find the root cause of a failed run, and shrink it',
    replay: 'repeat a recorded run exactly, or try a fix',
    debug: 'open a recorded run of a binary in Delve',
    'bug-report': 'write a failure as a report for etcd',
    logs: undefined,
    report: undefined,
    check: undefined,
  },
  'Check the model:': {compare: undefined, 'disk-faults': undefined},
};

const AFTER_PROGRAM = `
Example: etcdsim run swarm --seeds 1..10
Example: etcdsim upgrade --from 3.5.16 --to 3.6
Exit codes: 0 ok, 1 violation, 2 invalid input, 3 no result, 4 etcdsim failed`;

/** Commander gives an option to the first command that has it, wherever it stands. */
function namedBelow(command: Command): Command & EventEmitter {
  let root = command;
  while (root.parent !== null) root = root.parent;
  const {rawArgs} = root as Command & {readonly rawArgs: readonly string[]};
  const below = (parent: Command, word: string): Command =>
    parent.commands.find((one) => one.name() === word) ?? parent;
  return rawArgs.reduce(below, command) as Command & EventEmitter;
}

function shorten(command: Command, all: string, short: Partial<Help>): void {
  let showsAll = false;
  command
    .addOption(new Option('--help-all', `show all ${all}`).helpGroup('Options:'))
    .on('option:help-all', () => {
      const named = namedBelow(command);
      if (named !== command && named.emit('option:help-all')) return;
      showsAll = true;
      named.help();
    })
    // Only the text is shorter: the manual and the completion still get everything.
    .configureHelp({
      ...command.configureHelp(),
      formatHelp: (own, help) =>
        Help.prototype.formatHelp.call(help, own, showsAll ? help : Object.assign(help, short)),
    });
}

function shortenOptions(command: Command, {options, example}: ShortHelp): void {
  const longs = [...options.split(' '), 'help-all'].map((name) => `--${name}`);
  shorten(command.addHelpText('after', `Example: etcdsim ${example}`), 'options', {
    visibleOptions: () => longs.flatMap((name) => command.options.filter(({long}) => long === name)),
    // So few options need no headings.
    groupItems: (all, visible, groupOf) =>
      Help.prototype.groupItems(all, visible, (item) => (item instanceof Option ? 'Options:' : groupOf(item))),
  });
}

function shortenCommands(program: Command): void {
  const rows = Object.entries(COMMANDS).flatMap(([heading, commands]) =>
    Object.entries(commands).map(([name, summary]) => ({heading, name, summary})),
  );
  const listed = rows.flatMap(({heading, name, summary}) =>
    program.commands.filter((one) => one.name() === name).map((one) => ({command: one.helpGroup(heading), summary})),
  );
  const summaryOf = (command: Command): string | undefined => listed.find((one) => one.command === command)?.summary;
  shorten(program.addHelpText('after', AFTER_PROGRAM), 'commands', {
    visibleCommands: () => listed.map(({command}) => command).filter(summaryOf),
    subcommandTerm: (command) => command.name(),
    subcommandDescription: (command) => summaryOf(command) ?? '',
  });
}

/** Call it when the program has all its commands, because a new one would inherit its help. */
export function addShortHelp(program: Command): void {
  for (const command of program.commands) {
    const help = SHORT_HELP[command.name()];
    if (help !== undefined) shortenOptions(command, help);
  }
  shortenCommands(program);
}
