// cli/known-bugs/known-bugs-program.ts: `etcdsim known-bugs` and its subcommands on the command line.

import type {Command} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {jobsOption, seedsOption} from '../options/options.ts';
import {recordArgument} from '../serve/journal-argument.ts';

/** Adds the command. */
export function addKnownBugs(program: Command, exits: Exits): void {
  const knownBugs = program
    .command('known-bugs')
    .description('list, explain and reproduce the known bugs of etcd')
    .option('--release <x.y.z>', 'list only the bugs of this release')
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim known-bugs find 15271 --release 3.5.7')
    .action(exits(async (given) => (await import('./known-bugs-list.ts')).knownBugsCommand(given)));
  knownBugs
    .command('show')
    .description('explain one bug')
    .argument('<id>')
    .option('--json', 'print one JSON document')
    .action(
      exits(async (id: string, _given, command: Command) =>
        (await import('./known-bugs-list.ts')).knownBugsShowCommand(id, command.optsWithGlobals()),
      ),
    );
  knownBugs
    .command('find')
    .description('run the case that shows a bug; exit code 1 if the bug appears')
    .argument('<id>')
    .option('--release <x.y.z>', 'release to run (default: the newest one with the bug)')
    .addOption(seedsOption('default: that of the case'))
    .addOption(jobsOption())
    .option('--json', 'print one JSON document')
    .action(
      exits(async (id: string, _given, command: Command) =>
        (await import('./known-bugs-find.ts')).knownBugsFindCommand(id, command.optsWithGlobals()),
      ),
    );
  knownBugs
    .command('cause')
    .description(
      'find the known bug that made a run fail: repeats it with single bugs fixed; exit code 1 if there is none',
    )
    .addArgument(recordArgument())
    .option('--json', 'print one JSON document')
    .action(
      exits(async (path: string, _given, command: Command) =>
        (await import('./known-bugs-cause.ts')).knownBugsCauseCommand(path, command.optsWithGlobals()),
      ),
    );
  knownBugs
    .command('accept')
    .description('print the lines for an --accept file that tolerate the failure of a run, or all of a campaign')
    .addArgument(recordArgument('the record of a run, or the output folder of a campaign'))
    .option(
      '--hash',
      'print hashes in place of names; that of a vulnerability needs ETCDSIM_SECRET, and reveals nothing',
    )
    .action(
      exits(async (path: string, given) =>
        (await import('./known-bugs-accept.ts')).knownBugsAcceptCommand(path, given),
      ),
    );
  knownBugs
    .command('verify', {hidden: true})
    .description('run the cases on every release and check that each fails exactly where etcd has the bug')
    .argument('[id...]')
    .option('--all', 'verify every known bug')
    .option('--releases <range>', "releases to run, as in '3.4-3.7' or '3.5.16+' (default: all)")
    .option('--edges', 'only the first and last release of each minor, and those around each change of the result')
    .addOption(jobsOption())
    .option('--write', 'write the results to docs/track-record.md')
    .option('--json', 'print one JSON document')
    .action(
      exits(async (ids: string[], _given, command: Command) =>
        (await import('./known-bugs-verify.ts')).knownBugsVerifyCommand(ids, command.optsWithGlobals()),
      ),
    );
}
