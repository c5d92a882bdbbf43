// tools/docs/examples/testing/parse-command.ts: reads command lines of the manual with the real commands and options, and runs nothing.
import {type Command, CommanderError} from 'commander';
import {split} from 'shlex';
import {withoutUserCommand} from '../../../../cli/options/user-words.ts';
import {makeProgram} from '../../../../cli/program.ts';
import {OMISSION} from '../shown-output.ts';

const OPERATOR = /^(?:[|&;]|\d?[<>])/;

/** The arguments of each call of etcdsim in a line for the shell, also within quotes as in `go test -exec '…'`. */
export function callsIn(line: string): string[][] {
  const words = split(line).filter((word) => word !== OMISSION);
  return words.flatMap((word, at) => {
    if (word.startsWith('etcdsim ')) return callsIn(word);
    const isCommand = at === 0 || words[at - 1] === '--no-install' || OPERATOR.test(words[at - 1] ?? '');
    if (!isCommand || !/^(?:bin\/)?etcdsim$/.test(word)) return [];
    const rest = words.slice(at + 1);
    const end = rest.findIndex((one) => OPERATOR.test(one));
    return [end < 0 ? rest : rest.slice(0, end)];
  });
}

/** Why etcdsim would reject these arguments before it runs the command; undefined if it would not. */
export async function rejectionOf(args: readonly string[]): Promise<CommanderError | undefined> {
  const program = makeProgram();
  const parsed = new Error('the action would run');
  const disarm = (command: Command): void => {
    command.configureOutput({writeOut: () => {}, writeErr: () => {}}).commands.forEach(disarm);
  };
  disarm(program);
  // The hooks of subcommands come after this one, and some of them download binaries.
  program.hook('preAction', () => {
    throw parsed;
  });
  try {
    await program.parseAsync([...withoutUserCommand(['node', 'etcdsim', ...args])]);
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? undefined : error;
    if (error !== parsed) throw error;
  } finally {
    // It keeps the user's command in its module, which the quick tests share.
    withoutUserCommand([]);
  }
  return undefined;
}
