// cli/stress/stress-program.ts: the options of `etcdsim stress`.
import type {Command} from 'commander';
import {jobsOption, seedsOption} from '../options/options.ts';
import {collect} from '../options/values.ts';

export function addStress(program: Command): void {
  program
    .command('stress')
    .description('run Go tests on the virtual clock, and find the delays with which they fail')
    .usage('[options] -- <test binary> [arguments]')
    .option('--time <duration>', 'search for this long; reducing a failure can take as long again (default: 1m)')
    .addOption(seedsOption('each test runs with each; default: from 1 on'))
    .addOption(jobsOption())
    .option('--plan <file>', 'repeat the test and the delays of this run.json, for example to check a fix')
    .option('--env <name=value>', 'an environment variable of the tests; may be repeated', collect)
    .option('--out <folder>', 'write the records of failures to this folder (default: etcdsim-out)')
    .addHelpText('after', '\nExample: etcdsim stress --time 5m -- ./mvcc.test -test.run TestWatchRestore')
    .action(async (given) => {
      process.exitCode = await (await import('./stress-command.ts')).stressCommand(given);
    });
}
