// cli/output/verbose.ts: `--verbose`. By default, whatever a command skipped or did not check takes one line of its output.
import type {Command} from 'commander';
import {Option} from 'commander';

let verbose = false;

export const isVerbose = (): boolean => verbose;

/** Adds the option to a command, in the same group of the help as its `--json`. */
export function addVerbose(command: Command): void {
  const option = new Option('--verbose', 'also print what was skipped or not checked, and statistics');
  const heading = command.options.find(({long}) => long === '--json')?.helpGroupHeading;
  command.addOption(heading === undefined ? option : option.helpGroup(heading)).hook('preAction', (_own, running) => {
    verbose = running.optsWithGlobals().verbose === true;
  });
}
