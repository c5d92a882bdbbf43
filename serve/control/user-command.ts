// serve/control/user-command.ts: the user's command, which runs while the cluster is served.
import type {ChildProcess} from 'node:child_process';
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';

/** One of the two is null. */
export interface CommandEnd {
  readonly exitCode: number | null;
  readonly signal: string | null;
}

export interface RunningCommand {
  readonly child: ChildProcess;
  readonly ended: Promise<CommandEnd>;
}

/** Without a shell. `output`: the file descriptor for its standard output. Throws InputError if it cannot be started. */
export async function startCommand(
  [program = '', ...words]: readonly string[],
  variables: Readonly<Record<string, string>>,
  output: 1 | 2,
): Promise<RunningCommand> {
  try {
    const child = spawn(program, words, {stdio: [0, output, 2], env: {...process.env, ...variables}});
    const ended = new Promise<CommandEnd>((done) => child.on('exit', (exitCode, signal) => done({exitCode, signal})));
    await once(child, 'spawn');
    return {child, ended};
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    const solution = /[\s=]/.test(program) ? "for a line of a shell, write -- sh -c '…'" : 'check its name and PATH';
    const problem = code === 'ENOENT' ? `there is no such program; ${solution}` : `cannot be started (${code})`;
    throw new InputError(`-- ${printable(program)}: ${problem}`);
  }
}
