// cli/campaign/campaign-program.ts: the command `campaign` and its options.

import type {Command} from 'commander';
import {InputError} from '../../base/input-error.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {SEVERITIES} from '../../history/findings/severities.ts';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {type AcceptName, addAccept, addFailOn, type FailOnName, OF_CAUSES} from '../options/failure-options.ts';
import {
  addBuild,
  addProgramOptions,
  addRealTime,
  binaryOption,
  jobsOption,
  listedOption,
  queueOption,
  seedsOption,
} from '../options/options.ts';
import {userCommand} from '../options/user-words.ts';
import {collect} from '../options/values.ts';

const AFTER = `
The same command in the same folder continues a campaign that was interrupted.
Exit codes: 0 passed, 1 failed, 2 invalid input, 3 not enough runs, interrupted or undecided, 4 etcdsim failed

Example: etcdsim campaign swarm power-loss --release 3.5 --time 20m --out out`;

const OF_NIGHTS: readonly FailOnName[] = ['regression', ...SEVERITIES];

export function addCampaign(program: Command, exits: Exits): void {
  const campaign = program
    .command('campaign')
    .description('search with new seeds for a given time, as in a nightly job, and report the root causes of failures')
    .usage('[options] [scenario...] [-- program…]')
    .argument(
      '[scenario...]',
      'names from `etcdsim scenarios`, case files, or `all` (default; with a program, `clients`)',
    )
    .addHelpText('after', AFTER)
    .action(
      exits(async (words: string[], options) => {
        const command = userCommand();
        const [first] = command ?? [];
        const {namesRuns} = await import('../options/scenario-names.ts');
        // Without a binary, or before the name of a scenario, `--` only ends the options.
        const isProgram = (options.binary ?? options.build) !== undefined && first !== undefined && !namesRuns(first);
        const names = isProgram ? words : [...words, ...(command ?? [])];
        return (await import('./campaign-command.ts')).campaignCommand(names, {
          ...options,
          ...(isProgram && {command}),
          isStateNamed: campaign.getOptionValueSource('state') === 'cli',
        });
      }),
    );
  addCampaignOptions(campaign, ['warning'], OF_NIGHTS);
  addBuild(
    campaign.optionsGroup('Builds:'),
    'makes the tested build and the earlier ones that the state lacks, and bisects the regressions for up to 30m after --time',
  );
  addProgramOptions(campaign);
  addMerge(campaign, exits);
}

/** `ofProgram`: the values of --fail-on and --accept that need the user's program. */
export function addCampaignOptions(
  campaign: Command,
  ofProgram: readonly 'warning'[] = [],
  ofNights: readonly FailOnName[] = [],
): void {
  addLimits(campaign.optionsGroup('Seeds and limits:'));
  addCluster(campaign.optionsGroup('Cluster and plan:'));
  addNights(campaign.optionsGroup('Results:'), [...ofNights, 'behaviour', ...ofProgram], ofProgram);
  addChange(campaign.optionsGroup('The change, with --baseline:'));
}

function addMerge(campaign: Command, exits: Exits): void {
  const merge = campaign
    .command('merge')
    .description('combine the shards of a campaign into one result and one report, and update the state')
    .argument('<folder...>', 'the --out folder of each shard')
    .option(
      '--min-runs <n>',
      "do not pass with fewer runs in all shards together (default: the sum of the shards' values)",
    )
    .option('--require-all', 'pass only if every scenario and case that is not skipped has run in at least one shard')
    .option('--time <duration>', 'time limit for explaining the failures that no shard has explained', '2m')
    .addOption(jobsOption())
    .addHelpText(
      'after',
      '\nExit codes: those of `campaign`\n\nExample: etcdsim campaign merge shards/* --fail-on new --out report',
    )
    .action(
      exits(async (folders: string[]) => {
        // commander gives an option to `campaign` wherever it stands.
        const other = campaign.options.find(
          (one) =>
            campaign.getOptionValueSource(one.attributeName()) === 'cli' &&
            !merge.options.some(({long}) => long === one.long),
        );
        if (other !== undefined)
          throw new InputError(`${other.long} is for the shards; \`campaign merge\` takes it from their folders`);
        return (await import('./campaign-merge.ts')).campaignMergeCommand(folders, merge.optsWithGlobals());
      }),
    );
  addBuild(merge, 'bisects the regressions for up to 30m after --time');
  addNights(merge.optionsGroup('Results:'), OF_NIGHTS, []);
}

function addNights(command: Command, failOn: readonly FailOnName[], accept: readonly AcceptName[]): void {
  command
    .option(
      '--baseline <path>',
      'the build before your change, or a release to download: only failures that are new in --binary fail the job',
    )
    .option(
      '--state <folder>',
      'where earlier campaigns keep their root causes and their builds; naming it allows etcdsim to execute those builds',
      '.etcdsim',
    );
  addFailOn(command, [...OF_CAUSES, 'cost', ...failOn]);
  addAccept(command, ['file', ...accept])
    .option('--out <folder>', 'write results, causes and reports to this folder', 'etcdsim-campaign')
    .option('--json', 'print one JSON document');
}

function addChange(campaign: Command): void {
  campaign
    .option(
      '--diff <file>',
      'focus the search on the lines that this unified diff changes, and report those that never ran; - reads standard input',
    )
    .option(
      '--git-range <a..b>',
      'focus the search on the lines that differ between two commits in the current folder, as in origin/main...HEAD',
    );
}

function addLimits(campaign: Command): void {
  campaign
    .option(
      '--time <duration>',
      'stop after this time, which includes explaining failures (default: 10m without --seeds)',
    )
    .addOption(seedsOption('default: those that --id selects'))
    .option(
      '--id <text>',
      'any text, from which the seeds are derived (default: GITHUB_RUN_ID or CI_PIPELINE_ID, else a new id)',
    )
    .option('--shard <i/n>', "this machine's part of the seeds, as in 3/16")
    .option(
      '--stop-after <n>',
      'stop after finding this many root causes that fail the job; without a time limit, 10 unless you say so',
    )
    .option(
      '--min-runs <n>',
      'do not pass with fewer runs (default: one run of each scenario; with `all` on a binary, of the search)',
    )
    .option(
      '--require-all',
      'pass only if every scenario and case that is not skipped has run at least once, even with --min-runs',
    )
    .addOption(queueOption('hand the runs to `etcdsim worker` processes on other machines, through this database'))
    .addOption(jobsOption('all cores, or 1 with --real-time'));
}

function addCluster(campaign: Command): void {
  const plants = PLANTS.map(({name}) => name);
  campaign
    .option(
      '--release <x.y.z>',
      'etcd release; can be repeated, or a list with commas (default: the newest patches of the three newest minors)',
      collect,
      [],
    )
    .addOption(binaryOption('run this etcd on the virtual clock'));
  addRealTime(campaign, 'run this etcd in real time; may be repeated, oldest first')
    .option('--members <n>', 'number of initial members, from 1 to 9')
    .option('--for <duration>', 'length of the phase with faults in each run, as in 30s')
    .option('--plan <file>', 'run the plan in this file with each seed')
    .option('--no-exemptions', 'also send requests that trigger known bugs of etcd, and report those bugs as failures')
    .option('--set <path=value>', 'change a field of the plans; can be repeated', collect, [])
    .addOption(listedOption('--plant <name>', 'enable a deliberate defect', plants));
}
