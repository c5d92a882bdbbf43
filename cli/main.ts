// cli/main.ts: starts the command line (program.ts). Exit codes are in exit-code.ts. A user's mistake, or a lack of memory or room,
// gets one line and exit code 2. A mistake of etcdsim gets one line, a file with the stack trace, and exit code 4.

import {resolve} from 'node:path';
import {fileURLToPath} from 'node:url';
import {type Command, CommanderError} from 'commander';
import {reasonOf} from '../base/host/file-failure.ts';
import {hostLackIn} from '../base/host/host-lack.ts';
import {heapBytesMax} from '../base/host/memory.ts';
import {ROOT} from '../base/host/package-root.ts';
import {InputError, NEEDS_LINUX} from '../base/input-error.ts';
import {limitParsing} from '../base/parse-memory.ts';
import {withoutPasswords} from '../commands/campaign/queue/postgres-address.ts';
import {containerAdvice} from './container-command.ts';
import {EXIT_ERROR, EXIT_INPUT, EXIT_UNKNOWN} from './exit-code.ts';
import {failureLines} from './failure.ts';
import {withTypedPath} from './options/typed-path.ts';
import {userCommand, withoutUserCommand} from './options/user-words.ts';
import {showBusy} from './output/busy.ts';
import {makeProgram} from './program.ts';
import {withProgramName} from './program-name.ts';

process.argv = withoutPasswords(withoutUserCommand(process.argv));
limitParsing(heapBytesMax);

let running: Command | undefined;

function adviceForMac(): string {
  const command = userCommand();
  const args = [...process.argv.slice(2), ...(command === undefined ? [] : ['--', ...command])];
  return containerAdvice({args, folder: process.cwd(), env: process.env, root: resolve(fileURLToPath(ROOT))});
}

/** Reports what ended the command, and sets the exit code. */
function fail(thrown: unknown): void {
  const error = hostLackIn(thrown) ?? thrown;
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : EXIT_INPUT;
  else if (error instanceof InputError) {
    const message = withTypedPath(error.message, running?.opts() ?? {});
    console.error(`etcdsim: ${withProgramName(message)}`);
    if (process.platform === 'darwin' && message.includes(NEEDS_LINUX)) console.error(adviceForMac());
    process.exitCode = EXIT_INPUT;
  } else {
    for (const line of failureLines(error, process.argv.slice(1))) console.error(line);
    process.exitCode = EXIT_ERROR;
  }
}

// `| head` closes the pipe: the rest of the output has no reader, which is no failure. A command that has not finished has no result.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(process.exitCode ?? EXIT_UNKNOWN);
    const name = stream === process.stdout ? 'standard output' : 'standard error';
    throw new InputError(`${name}: cannot write it: ${reasonOf(error)}; redirect it to another place`);
  });
}
process.on('uncaughtException', (error) => {
  fail(error);
  process.exit();
});

async function main(): Promise<void> {
  await makeProgram()
    .hook('preAction', (_program, command) => {
      running = command;
      showBusy(`etcdsim ${command.name()}: still running`);
    })
    .parseAsync();
}

/** bin/etcdsim.js waits for it, so a command that never finishes cannot exit with 0. The bundle cannot wait at its top level. */
export const ended: Promise<void> = main().catch(fail);
