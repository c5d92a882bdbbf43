// cli/testing/whole-help.ts: the help of a command with all its options.
import type {EventEmitter} from 'node:events';
import {type Command, CommanderError} from 'commander';

export function wholeHelpOf(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (more) => {
      text += more;
    },
  });
  try {
    if (!(command as Command & EventEmitter).emit('option:help-all')) command.outputHelp();
  } catch (error) {
    // That is how commander ends the program after a help.
    if (!(error instanceof CommanderError)) throw error;
  }
  return text;
}
