// cli/options/options.ts: options that several commands have, and options whose values the help and the completion list.
// Import only small modules here: `--help` loads all of them.

import {type Command, Option} from 'commander';
import {parseAddress} from '../../commands/campaign/queue/postgres-address.ts';
import {HISTORY_NAMES} from '../../scenarios/operations/history-names.ts';
import {collect} from './values.ts';

const VALUES = new WeakMap<Option, readonly string[]>();

/** An option whose values the completion offers. */
export function optionWithValues(flags: string, description: string, values: readonly string[]): Option {
  const option = new Option(flags, description);
  VALUES.set(option, values);
  return option;
}

/** An option with these values. Its command checks them, because it can say more about a wrong one than commander. */
export function listedOption(flags: string, description: string, values: readonly string[], after = ''): Option {
  const shown = values.map((value) => (value.includes(' ') ? `"${value}"` : value)).join(', ');
  return optionWithValues(flags, `${description}: ${shown}${after === '' ? '' : ` (${after})`}`, values);
}

/** The values that the help lists for an option; undefined: it has no list. */
export const valuesOf = (option: Option): readonly string[] | undefined => VALUES.get(option) ?? option.argChoices;

/** An option for the maintenance of etcdsim. It works, but the help does not list it. */
export const hiddenOption = (flags: string, description: string): Option => new Option(flags, description).hideHelp();

/** `--jobs`; jobs.ts reads its value. `auto`: what that word means for the command. */
export const jobsOption = (auto = 'all cores'): Option =>
  new Option('--jobs <n>', `parallel runs: a number, a share of the cores such as 50%, or auto for ${auto}`).default(
    'auto',
  );

/** `--queue`. It is read first, because a password with a space arrives as two arguments, and a message about the second would show it. */
export const queueOption = (description: string): Option =>
  new Option(
    '--queue <url>',
    `${description}, as in postgres://USER@HOST/DATABASE; the password can be in PGPASSWORD`,
  ).argParser(parseAddress);

/** The releases through which a scenario takes its cluster, and the cluster's history; release-path.ts reads them. */
export const pathOptions = (): Option[] => [
  new Option('--path <a,b,…>', 'upgrade path: releases in order, as in 3.4.23,3.5.16,3.6'),
  new Option('--from <release>', 'the release to upgrade from; use it with --to, in place of --path'),
  new Option(
    '--via <a,b,…>',
    'intermediate releases between --from and --to (default: the newest patch of each minor between)',
  ),
  new Option('--to <release>', 'the release to upgrade to; use it with --from'),
  listedOption('--cluster-history <name>', 'what happened to the cluster before the upgrade', HISTORY_NAMES),
];

/** `purpose`: what the command does with it. */
export const binaryOption = (purpose: string): Option =>
  new Option(
    '--binary <path>',
    `${purpose}. The value is a path, a saved image, or a release to download (3.7.4, or "previous" for the minor release before another binary); may be repeated`,
  ).argParser(collect);

/** `--real-time`. Unlike `--binary`, it runs etcd as ordinary processes, so no run can be repeated. */
export const addRealTime = (command: Command, description: string): Command =>
  command.option('--real-time <release=path>', description, collect, []);

/** `--seeds`. What one number means differs between commands: see oneSeedNote(). */
export const seedsOption = (rest = ''): Option =>
  new Option('--seeds <a..b>', `use these seeds, as in 1..20${rest === '' ? '' : ` (${rest})`}`);

export function addProgramOptions(command: Command): void {
  command
    .optionsGroup('With --binary, a Go program after -- is a client on the virtual clock:')
    .option('--env <name=value>', 'an environment variable of the program; may be repeated', collect)
    .option('--file <path>', 'a file or folder that the program can read; may be repeated', collect)
    .option('--service', 'the program is a server: restart it if it exits, and stop it with SIGTERM at the end')
    .option(
      '--replicas <n>',
      'run this many copies of the server; {replica} in arguments and variables is replaced by the number of the copy',
    )
    .option(
      '--local-ports <a,b,…>',
      'more ports of localhost at which the program reaches m1, m2 and so on, besides 2379',
    )
    .option('--put <key=value>', 'put this key before the program starts; may be repeated', collect)
    .optionsGroup('TLS for that program:')
    .option('--cert-file <file>', 'the members serve the program with TLS and this certificate, for localhost')
    .option('--key-file <file>', 'the key of that certificate')
    .option('--trusted-ca-file <file>', 'the members require a client certificate signed by this CA');
}

/** `use`: what the command does with it. */
export const addBuild = (command: Command, use: string): Command =>
  command
    .option('--build <command>', `your shell command that builds etcd, in a temporary worktree; ${use}`)
    .option('--built <path>', 'the path of the etcd binary that --build produces (default: bin/etcd)');
