// cli/campaign/worker-program.ts: the command `worker` and its options.
import type {Command} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addRealTime, binaryOption, jobsOption, queueOption} from '../options/options.ts';

const AFTER = `
It ends when its campaign has finished. It can be stopped or killed at any time: other workers get its jobs.
Exit codes: 0 done, whatever the runs found, 2 invalid input, no database, or a campaign that it cannot run, 4 etcdsim failed

Example: etcdsim worker --queue postgres://etcdsim@db/etcdsim`;

export function addWorker(program: Command, exits: Exits): void {
  const worker = program
    .command('worker')
    .description('execute runs for a campaign that was started with --queue')
    .argument(
      '[case...]',
      'copies of the case files with code that the campaign runs; they are matched by their contents',
    )
    .addOption(queueOption('the database of the campaign').makeOptionMandatory())
    .addOption(binaryOption('an etcd that the campaign runs on the virtual clock'))
    .option('--baseline <path>', 'the baseline of the campaign, which its experiments need');
  addRealTime(worker, 'an etcd that the campaign runs in real time; may be repeated')
    .addOption(jobsOption('all cores, or 1 for real binaries'))
    .option('--wait <duration>', 'exit if no campaign has been running for this long', '5m')
    .addHelpText('after', AFTER)
    .action(exits(async (cases: string[], given) => (await import('./worker-command.ts')).workerCommand(cases, given)));
}
