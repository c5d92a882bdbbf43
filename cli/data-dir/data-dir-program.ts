// cli/data-dir/data-dir-program.ts: `etcdsim data-dir …`, registered with the program.

import type {Command} from 'commander';
import {Option} from 'commander';
import {InputError} from '../../base/input-error.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {collect} from '../options/values.ts';
import {recordArgument} from '../serve/journal-argument.ts';
import type {ExportArguments} from './data-dir-export.ts';
import type {ImportArguments} from './data-dir-import.ts';
import type {InspectArguments} from './data-dir-inspect.ts';

/** Wraps an action so that what it returns becomes the exit code. */
export type Exits = <A extends unknown[]>(
  act: (...given: A) => number | Promise<number>,
) => (...given: A) => Promise<void>;

/** Adds `data-dir` and its subcommands. */
export function addDataDir(program: Command, exits: Exits): void {
  const dataDir = program.command('data-dir').description('inspect, write and start on real etcd data directories');
  dataDir
    .command('inspect')
    .description('summarize or list a data directory, WAL directory, snapshot file, database or .snap file')
    .argument(
      '<path>',
      'a data directory, a folder of WAL segments or one of them, a snapshot file, a db file, or a .snap file',
    )
    .option('--wal-dir <dir>', 'the WAL directory, if it is outside the data directory')
    .option('--list', 'print all details and every entry of the log, with keys and values')
    .option('--full', 'like --list, but do not shorten long keys and values of logged requests')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim data-dir inspect /var/lib/etcd')
    .allowExcessArguments()
    .action(
      exits(async (path: string, given: InspectArguments, {args}: Command) => {
        if (args.length > 1)
          throw new InputError(
            `data-dir inspect reads one path. To compare members and find the newest data, run \`etcdsim recover ${args.map((word) => shellWord(word)).join(' ')}\``,
          );
        return (await import('./data-dir-inspect.ts')).dataDirInspectCommand(path, given);
      }),
    );
  dataDir
    .command('export')
    .description('write the disk of a simulated member as a real etcd data directory')
    .addArgument(recordArgument())
    .argument('<dir>', 'an empty or new folder')
    .option('--member <name>', 'name of the member', 'm1')
    .option('--at <time>', 'virtual time since the start, as in 12s (default: the end of the run)')
    .addOption(new Option('--crash <how>', 'how the member is stopped').choices(['kill', 'power']).default('kill'))
    .addHelpText('after', '\nExample: etcdsim data-dir export etcdsim-out/healthy-1/run.json /tmp/m1 --member m1')
    .action(
      exits(async (path: string, folder: string, given: ExportArguments) =>
        (await import('./data-dir-export.ts')).dataDirExportCommand(path, folder, given),
      ),
    );
  dataDir
    .command('import')
    .description('start simulated members on real data directories and print their state')
    .argument('<path...>', 'a snapshot file or a database, or the data directories of the members of a cluster')
    .option(
      '--wal-dir <dir>',
      'a WAL directory that is outside its data directory; repeat it for each data directory',
      collect,
      [],
    )
    .option('--release <x.y.z>', 'etcd release to simulate (default: from the cluster version)')
    .option('--members <n>', 'number of members of the new cluster, for a snapshot file (default: 1)')
    .option('--token <text>', 'token of the new cluster, for a snapshot file (default: etcd-cluster)')
    .option('--seed <n>', 'seed of the simulation', '1')
    .option('--out <dir>', 'write the resulting disks as real data directories')
    .option('--skip-hash-check', 'accept a database without a trailing checksum')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim data-dir import backup.db --members 3')
    .action(
      exits(async (paths: string[], given: ImportArguments) =>
        (await import('./data-dir-import.ts')).dataDirImportCommand(paths, given),
      ),
    );
}
