// cli/serve/serve-program.ts: the command `serve` and its options.
import type {Command} from 'commander';
import {InputError} from '../../base/input-error.ts';
import {PLANTS} from '../../cluster/plants.ts';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addAccept, addFailOn} from '../options/failure-options.ts';
import {binaryOption, listedOption} from '../options/options.ts';
import {userCommand} from '../options/user-words.ts';
import {collect} from '../options/values.ts';

const AFTER = `
Flags of etcd, such as --quota-backend-bytes=8000000 or --cert-file=server.crt, are for all members.
A command after -- gets ETCDCTL_ENDPOINTS and ETCDSIM_API, and the run ends with it. Without one, type commands such as
\`kill leader\`; \`help\` lists them, and Ctrl-C ends the run. The record contains all keys and values.
Exit codes: 0 ok, 1 the command failed or etcd broke a guarantee, 2 invalid input, 3 unknown, 4 etcdsim failed

Example: etcdsim serve --release 3.6 --chaos swarm -- go test ./...`;

export function addServe(program: Command, exits: Exits): void {
  const plants = PLANTS.map(({name}) => name);
  const serve = program
    .command('serve')
    .description('serve a simulated cluster to real clients, with faults; the run is checked and can be replayed')
    .usage('[options] [flags of etcd] [-- command…]\n       etcdsim serve run.json --at <time>')
    .allowUnknownOption()
    .allowExcessArguments()
    .optionsGroup('Cluster:')
    .option('--release <x.y.z>', 'etcd release to simulate; 3.5 is the newest patch of 3.5 (default: the newest)')
    .addOption(binaryOption('serve this etcd in place of the model; it runs on the virtual clock'))
    .option('--members <n>', 'number of initial members, from 1 to 9 (default: 3)')
    .option('--flags <flags>', "flags of etcd in one string, as in '--quota-backend-bytes=8000000 --pre-vote'")
    .option(
      '--config <file>',
      "a member's static pod, configuration file, environment file, systemd unit or command line. You can repeat the option",
      collect,
      [],
    )
    .option('--snapshot <file>', 'begin with the data in this file of `etcdctl snapshot save`')
    .option(
      '--data-dir <dir,…>',
      'begin with these data directories, one for each member; they are only read',
      collect,
      [],
    )
    .addOption(listedOption('--plant <name>', 'enable a deliberate defect', plants))
    .optionsGroup('Addresses:')
    .option(
      '--port <n>',
      'client port of m1; its peer port and the ports of m2, … follow. 0: free ports (default: 2379, with a command 0)',
    )
    .option(
      '--host <address>',
      'listen on this address; anyone who can reach it can use the cluster (default: 127.0.0.1)',
    )
    .option('--api-port <n>', 'port of the HTTP API for commands, always on 127.0.0.1 (default: a free one)')
    .optionsGroup('Faults:')
    .option(
      '--chaos <scenario>',
      'inject the faults and steps of a scenario from `etcdsim scenarios` until the run ends',
    )
    .option('--seed <n>', 'seed of the faults and of the cluster (default: with --chaos random, and printed; else 1)')
    .option('--path <a,b,…>', 'with --chaos: the releases of a scenario with upgrades, as in 3.5,3.6')
    .option('--case <file>', 'execute this case on the served cluster')
    .optionsGroup('A moment of a recorded run:')
    .option(
      '--at <time>',
      'with a run.json: serve its members read-only, as they were at this time, as in 12.4s or failure',
    )
    .optionsGroup('Output:')
    .option('--out <folder>', 'write the journal and the record to this folder (default: etcdsim-out)')
    .option('--no-check', 'only serve: write no journal and no record, and do not check what etcd has answered')
    .option('--json', 'print one line of JSON when the cluster is ready, and one with the result')
    .addHelpText('after', AFTER)
    .action(
      exits(async (given, {args: words, options}: Command) => {
        const command = userCommand();
        const all = {...given, words, command, optionNames: options.flatMap(({long}) => long ?? [])};
        if (command?.length === 0) throw new InputError('serve: write a command after --, as in -- go test ./...');
        if (given.at !== undefined) return (await import('./serve-moment.ts')).serveMomentCommand(all);
        return (await import('./serve-command.ts')).serveCommand(all);
      }),
    );
  addFailOn(serve.optionsGroup('Failures:'), ['warning']);
  addAccept(serve, ['warning']);
}
