// cli/pull-request/pull-request-program.ts: the command `pull-request`: the options of `campaign`, with other defaults, and those for building.
import {type Command, Option} from 'commander';
import {must} from '../../base/assert.ts';
import {addCampaignOptions} from '../campaign/campaign-program.ts';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addBuild} from '../options/options.ts';
import {collect} from '../options/values.ts';

const AFTER = `
Lines "Etcdsim-Accept: NAME" in the commit messages, or in the description of a pull request on GitHub, are added to --accept.
Exit codes: those of \`campaign\`. A build that fails is invalid input.

Example: etcdsim pull-request --build ./my-build.sh --time 5m`;

const DESCRIPTIONS: Readonly<Record<string, string>> = {
  '--time':
    'end the search after this time, which does not include the builds or the Go tests (default: 10m without --seeds; with --heads, 3m for each)',
  '--stop-after': 'stop after finding this many root causes that fail the job',
  '--min-runs': 'do not pass with fewer runs (default: one for each 30 s of --time)',
  '--binary': 'the finished build with your change; with --build, an older release for upgrades',
  '--baseline':
    'the finished build before your change, or a release to download; with --build, the base is then not built',
  '--shard': "this machine's part of the seeds, or of --heads, as in 3/16",
  '--diff': 'a unified diff of the change, for finished builds (default: the one since --base)',
  '--state': 'the state of your nightly campaigns, which is only read',
  '--out':
    'write results, reports and both builds to this folder (default: etcdsim-pull-request, or $ARTIFACTS/etcdsim in Prow)',
};

export function addPullRequest(program: Command, exits: Exits): void {
  const command = program
    .command('pull-request')
    .description('test a change of etcd against the build before it, on your computer or in CI')
    .argument('[scenario...]', 'names from `etcdsim scenarios`, case files, or `all` (default)')
    .addHelpText('after', AFTER)
    .optionsGroup('Builds:');
  addBuild(command, 'it runs at both commits')
    .option(
      '--base <ref>',
      'the branch or commit into which the change will be merged (default: in CI, the base of the pull request; else the nearest of the default and release branches)',
    )
    .option(
      '--heads <refs>',
      'review each of these branches, commits or numbers of pull requests in a sandbox, applied to --base (default: HEAD), and print one table; can be repeated, or a list with commas',
      collect,
      [],
    )
    .addOption(new Option('--only-base').hideHelp())
    .action(
      exits(async (names: string[], given) => {
        const typed = command.options.filter((one) => command.getOptionValueSource(one.attributeName()) === 'cli');
        const {pullRequestCommand} = await import('./pull-request-command.ts');
        return pullRequestCommand(names, {...given, typed: typed.map(({long}) => long)});
      }),
    );
  addCampaignOptions(command);
  const optionOf = (name: string): Option =>
    must(
      command.options.find(({long}) => long === name),
      'campaign has this option',
    );
  for (const [name, text] of Object.entries(DESCRIPTIONS)) optionOf(name).description = text;
  for (const name of ['--binary', '--baseline']) optionOf(name).helpGroup('Builds:');
  // It is rejected with a reason, which is more useful than `unknown option`.
  optionOf('--real-time').hideHelp();
  for (const [name, value] of [['--stop-after', '1'] as const, ['--out', undefined] as const])
    command.setOptionValueWithSource(optionOf(name).default(value).attributeName(), value, 'default');
}
