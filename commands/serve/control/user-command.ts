// commands/serve/control/user-command.ts: the user's command, which runs while the cluster is served.
import type {ChildProcess} from 'node:child_process';
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {onEndSignals} from './signals.ts';
import {isInForeground} from './terminal.ts';

/** One of the two is null. */
export interface CommandEnd {
  readonly exitCode: number | null;
  readonly signal: string | null;
}

export interface RunningCommand {
  /** Rejects with an InputError if it cannot be started. */
  readonly ended: Promise<CommandEnd>;
  terminate(): void;
}

/**
 * Without a shell. `output`: the file descriptor for its standard output. Signals go to the command and end nothing here, because it may need etcd
 * to clean up; the second one kills it.
 */
export function runUserCommand(
  words: readonly string[],
  variables: Readonly<Record<string, string>>,
  output: 1 | 2,
): RunningCommand {
  let child: ChildProcess | undefined;
  let signalCount = 0;
  const terminate = (): void => void child?.kill('SIGTERM');
  const stopSignals = onEndSignals((signal) => {
    if (++signalCount > 1) child?.kill('SIGKILL');
    // A terminal has sent Ctrl-C to the command, too.
    else if (signal !== 'SIGINT' || !isInForeground()) child?.kill(signal);
  });
  // If etcdsim itself fails.
  process.on('exit', terminate);
  const ended = endOf(words[0] ?? '', (program) => {
    child = spawn(program, words.slice(1), {stdio: [0, output, 2], env: {...process.env, ...variables}});
    return child;
  }).finally(() => {
    stopSignals();
    process.off('exit', terminate);
  });
  return {ended, terminate};
}

async function endOf(program: string, start: (program: string) => ChildProcess): Promise<CommandEnd> {
  try {
    const [exitCode, signal] = await once(start(program), 'exit');
    return {exitCode, signal};
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    const solution = /[\s=]/.test(program) ? "for a line of a shell, write -- sh -c '…'" : 'check its name and PATH';
    const problem = code === 'ENOENT' ? `there is no such program; ${solution}` : `cannot be started (${code})`;
    throw new InputError(`-- ${printable(program)}: ${problem}`);
  }
}
