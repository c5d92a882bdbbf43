// cli/upgrade/upgrade-program.ts: the command `upgrade`.
import type {Command} from 'commander';
import {METHODS, PROPERTIES, SIZES} from '../../deployment/steps/setting.ts';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addAccept, addFailOn} from '../options/failure-options.ts';
import {addRealTime, binaryOption, jobsOption, listedOption, seedsOption} from '../options/options.ts';
import {collect} from '../options/values.ts';

const DEFAULT_SIZES = 'default: what your inputs show, or else 1, 3 and 5';

const FOR_ONE_CLUSTER = [
  'With several clusters, --from, --was, --members, --cluster-history, --use and',
  '--flags apply to all. To describe one cluster, repeat the option with its name,',
  'as in --was team-a/store:3.4.23.',
].join('\n');

const appended = (more: string, before?: string): string => (before === undefined ? more : `${before},${more}`);

export function addUpgrade(program: Command, exits: Exits): void {
  const ways = Object.entries(METHODS).map(([way, what]) => `${way}: ${what}`);
  const command = program
    .command('upgrade')
    .description('check whether an upgrade or downgrade is safe, by trying it on many simulated clusters')
    .optionsGroup('The upgrade:')
    .option(
      '--from <x.y.z>',
      'the release that the cluster runs now, or its image or image tag (default: that of the image in --config); with several clusters, only for those whose files name none',
      collect,
    )
    .option('--to <x.y.z>', 'the release to upgrade or downgrade to, or its image; 3.6 is the newest patch of 3.6')
    .option('--via <a,b,…>', 'intermediate releases (default: the newest patch of each minor between)')
    .option('--path <a,b,…>', 'in place of --from, --via and --to: the releases in order')
    .option(
      '--kubernetes <a,b,…>',
      'upgrade to the etcd that kubeadm installs with this Kubernetes, as in 1.34; with 1.33,1.34, start from the etcd of 1.33',
    )
    .addOption(
      listedOption(
        '--by <way>',
        'how the members move to the new release',
        Object.keys(METHODS),
        ways.join('; '),
      ).default('in-place'),
    );
  withEndpointOptions(withClusterOptions(command)).optionsGroup('In CI:');
  addFailOn(addAccept(command, ['name', 'config']), ['notice', 'newerPatch'])
    .optionsGroup('Runs:')
    .addOption(seedsOption('for each kind of cluster; default: 1..1'))
    .addOption(jobsOption())
    .optionsGroup('Output:')
    .option('--steps', 'also write the steps as a script, with health checks and the rollback')
    .option(
      '--out <file|dir>',
      'also write an HTML page with the verdict and the steps (FILE.html, or DIR/upgrade.html and DIR/junit.xml)',
    )
    .option('--json', 'print one JSON document')
    .optionsGroup('Real etcd:')
    .addOption(binaryOption('also test real binaries, one for each release; their runs then decide the verdict'))
    .option('--download', 'like --binary, but download the official binary of each release for which you gave none')
    .option(
      '--rehearse',
      'also run the upgrade on real servers, with --data-dir on isolated copies; needs --real-time',
    );
  addRealTime(command, 'the etcd that --rehearse runs in real time; repeat it for each release')
    .option(
      '--cost [requests]',
      "with --rehearse: measure the members' memory and CPU time under the same load before and after (default: 50000 requests)",
    )
    .addHelpText('after', `\n${FOR_ONE_CLUSTER}\n\nExample: etcdsim upgrade --from 3.5.9 --to 3.6`)
    .action(exits(async (given) => (await import('./upgrade-command.ts')).upgradeCommand(given)));
}

const withClusterOptions = (command: Command): Command =>
  command
    .optionsGroup('Your cluster:')
    .option(
      '--config <file>',
      'how the members are started: a static pod, StatefulSet, EtcdCluster, configuration of kubeadm, Compose file, systemd unit, environment file, configuration file or command line; - reads it from a pipe. You can repeat the option, also for several clusters',
      collect,
      [],
    )
    .option(
      '--before <file>',
      'the files of --config before a change, such as a pull request: each cluster then goes from its old release and flags to its new ones, a difference that etcdsim cannot judge makes it undecided, and --to is a minimum for those that keep their release. You can repeat the option',
      collect,
    )
    .option(
      '--data-dir <dir,…>',
      'data directories of your members, or archives of them (tar, tar.gz, zip); they are only read. You can repeat the option',
      appended,
    )
    .option('--wal-dir <dir,…>', 'separate WAL directories of your members, in the order of --data-dir', appended)
    .option(
      '--snapshot <file>',
      'a file of `etcdctl snapshot save`, which may be compressed; etcdsim checks the cluster that it came from (with --by restoring, a cluster restored from it)',
    )
    .option(
      '--was <a,b,…>',
      'the releases that the cluster ran earlier, oldest first, or none (default: try both none and the previous minor release)',
      collect,
    )
    .addOption(
      listedOption('--members <n,…>', 'sizes of the cluster', SIZES.toSorted(), DEFAULT_SIZES).argParser(collect),
    )
    .addOption(
      listedOption(
        '--cluster-history <name,…>',
        'what has happened to the cluster',
        PROPERTIES.past,
        'default: all that are possible',
      ).argParser(collect),
    )
    .addOption(listedOption('--use <name,…>', 'what clients do', PROPERTIES.use, 'default: all').argParser(collect))
    .option('--flags <flags>', "flags of your members, as in '--quota-backend-bytes=8000000000 --pre-vote'", collect);

const withEndpointOptions = (command: Command): Command =>
  command
    .optionsGroup('Your running cluster (as in etcdctl, also with its ETCDCTL_* variables):')
    .option(
      '--endpoints [url,…]',
      'read status, members and alarms from these client URLs; without a value, from ETCDCTL_ENDPOINTS',
    )
    .option('--fetch-snapshot', 'also fetch a snapshot from --endpoints, into a temporary file')
    .option('--cacert <file>', 'verify the members with this CA')
    .option('--cert <file>', 'identify with this client certificate')
    .option('--key <file>', 'use this key for --cert')
    .option('--insecure-skip-tls-verify', 'accept any certificate of a member')
    .option('--user <name[:password]>', 'log in as this user')
    .option('--password <password>', 'log in with this password; ETCDCTL_PASSWORD keeps it out of the process list')
    .option('--dial-timeout <duration>', 'wait this long for a connection (default: 2s)')
    .option('--command-timeout <duration>', 'wait this long for an answer (default: 5s)');
