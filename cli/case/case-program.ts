// cli/case/case-program.ts: the commands for cases: `init`, `new` and `bisect`; `run` takes case files too.
import {type Command, Option} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addBuild, binaryOption, jobsOption} from '../options/options.ts';

export function addCases(program: Command, exits: Exits): void {
  program
    .command('init')
    .description('set up a project: a first case, lines for .gitignore and, with --ci, a nightly workflow')
    .addOption(
      new Option('--ci <system>', 'also write a workflow for a nightly campaign').choices(['github', 'gitlab']),
    )
    .option('--yaml', 'write the case in YAML instead of TypeScript')
    .addHelpText('after', '\nExisting files are never overwritten.\n\nExample: etcdsim init --ci github')
    .action(exits(async (given) => (await import('../campaign/init-command.ts')).initCommand(given)));
  const bisect = program
    .command('bisect')
    .description('find the releases in which a case or a record fails, or the commit that brought or fixed a failure')
    .argument(
      '<case...>',
      'case files (.ts, .js, .yaml or .json), or names or numbers of the cases that come with etcdsim; or else records of failures, or folders of causes',
    )
    .option('--releases <range>', "releases to run, as in '3.4-3.7' or '3.5.16+' (default: all)")
    .addOption(binaryOption('run only these binaries, each on the virtual clock'))
    .option('--download', 'run the official binary of each release from 3.3 on, and download those that are missing');
  addBuild(bisect, 'finds the commit that brought or fixed the failure of a record')
    .option(
      '--git-range <a..b>',
      'the commits for --build (default: up to HEAD, from where the newest release branched off; for a fix, from the recorded commit)',
    )
    .addOption(jobsOption())
    .option('--json', 'one JSON document on standard output')
    .addHelpText('after', '\nExample: etcdsim bisect my.case.ts --releases 3.4-3.7')
    .action(
      exits(async (paths: string[], given) =>
        (await import('../records/bisect-command.ts')).bisectCommand(paths, given),
      ),
    );
  program
    .command('new')
    .description('write a new case that you can edit')
    .argument('<title>', 'what the case shows; the file is named after it')
    .option('--yaml', 'write a YAML file instead of TypeScript')
    .addHelpText('after', '\nExample: etcdsim new "a key survives a leader change"')
    .action(exits(async (title: string, given) => (await import('./new-command.ts')).newCommand(title, given)));
}
