// cli/compat/real-program.ts: the hidden command `real` of etcdsim 0.1. Its successor is `run … --real-time … --compare`.
import type {Command} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addRealTime} from '../options/options.ts';
import type {RealGiven} from './real-command.ts';

const SUCCESSOR = `
In new scripts, use \`run\`: etcdsim run rolling-upgrade --path 3.4.23,3.5.16 --real-time 3.4.23=PATH --real-time 3.5.16=PATH --compare`;

/** Adds the command. */
export function addReal(program: Command, exits: Exits): void {
  const real = program
    .command('real', {hidden: true})
    .description('run the same steps on real and simulated members; exit code 1 if they differ')
    .addHelpText('afterAll', SUCCESSOR);
  const subcommand = (name: string, description: string, order: string): Command =>
    addRealTime(real.command(name).description(description), `a real binary; repeat it for each release${order}`)
      .option('--seed <n>', 'seed of the run (default: random, and printed)')
      .option('--json', 'print one JSON document');
  for (const [direction, order] of [
    ['upgrade', ', the oldest first'],
    ['downgrade', ', the newest first'],
  ] as const) {
    subcommand(`rolling-${direction}`, `${direction} a cluster member by member`, order)
      .option('--members <1|3|5>', 'number of members of each cluster', '3')
      .option('--kill', 'stop members with SIGKILL for their new binary')
      .action(exits(async (given: RealGiven) => (await import('./real-command.ts')).realRolling(direction, given)));
  }
  subcommand('run', 'run the steps of a plan', '')
    .option('--plan <file>', 'the plan; kills are the only faults that it may have')
    .action(exits(async (given: RealGiven) => (await import('./real-command.ts')).realRun(given)));
}
