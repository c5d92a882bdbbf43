// cli/short-help.ts: for commands with many options, `--help` shows those that most people need, and `--help-all` shows all.
import {type Command, Help, Option} from 'commander';

interface ShortHelp {
  /** Without their dashes, in the order in which they are shown. */
  readonly options: string;
  /** A second one, after that of the command. */
  readonly example: string;
}

export const SHORT_HELP: Readonly<Record<string, ShortHelp>> = {
  run: {
    options: 'seed seeds time release binary members for set accept out junit json',
    example: 'run my.case.ts --binary 3.6.18',
  },
  campaign: {
    options: 'time release binary baseline members shard state fail-on accept jobs out json',
    example: 'campaign --time 1h --binary bin/etcd --state state',
  },
  'pull-request': {
    options: 'build built base binary baseline time same-behaviour fail-on accept jobs out json',
    example: 'pull-request --binary new/etcd --baseline old/etcd',
  },
  upgrade: {
    options: 'from to via config data-dir snapshot endpoints members steps binary rehearse out json',
    example: 'upgrade --to 3.6.18 --config etcd.yaml --snapshot backup.db --steps',
  },
  serve: {
    options: 'release binary members config snapshot port chaos seed case fail-on-warning out json',
    example: 'serve --members 1 --port 2379',
  },
};

function shorten(command: Command, {options, example}: ShortHelp): void {
  const longs = [...options.split(' '), 'help-all'].map((name) => `--${name}`);
  const short: Partial<Help> = {
    visibleOptions: () => longs.flatMap((name) => command.options.filter(({long}) => long === name)),
    // So few options need no headings.
    groupItems: (all, visible, groupOf) =>
      Help.prototype.groupItems(all, visible, (item) => (item instanceof Option ? 'Options:' : groupOf(item))),
  };
  let showsAll = false;
  command
    .addOption(new Option('--help-all', 'show all options').helpGroup('Help:'))
    .on('option:help-all', () => {
      showsAll = true;
      command.help();
    })
    .addHelpText('after', `Example: etcdsim ${example}`)
    // Only the text is shorter: the manual and the completion still get all options.
    .configureHelp({
      ...command.configureHelp(),
      formatHelp: (own, help) =>
        Help.prototype.formatHelp.call(help, own, showsAll ? help : Object.assign(help, short)),
    });
}

export function addShortHelp(program: Command): void {
  for (const command of program.commands) {
    const help = SHORT_HELP[command.name()];
    if (help !== undefined) shorten(command, help);
  }
}
