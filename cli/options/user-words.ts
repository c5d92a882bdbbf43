// cli/options/user-words.ts: the user's own command after `--`, for `serve`, `run` and `campaign`, and the arguments for Delve.

let command: readonly string[] | undefined;

/**
 * The arguments of the process without that command. It must stay as it is: commander would read its --help, and
 * passwords in arguments are hidden.
 */
export function withoutUserCommand(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--');
  // Tools run several command lines in one process.
  command = undefined;
  if (end < 0 || !['serve', 'run', 'campaign', 'debug'].includes(argv[2] ?? '')) return argv;
  command = argv.slice(end + 1);
  return argv.slice(0, end);
}

/** Undefined: there was no `--`. */
export const userCommand = (): readonly string[] | undefined => command;
