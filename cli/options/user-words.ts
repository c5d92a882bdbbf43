// cli/options/user-words.ts: the user's own command after `--`, for `serve`, `run`, `campaign` and `stress`, and the arguments for Delve.

let command: readonly string[] | undefined;

/**
 * The arguments of the process without that command. It must stay as it is: commander would read its --help, and
 * passwords in arguments are hidden.
 */
export function withoutUserCommand(argv: readonly string[]): readonly string[] {
  // Tools run several command lines in one process.
  command = undefined;
  const [start, end] = argv[2] === 'stress' ? placeOfTest(argv) : [argv.indexOf('--') + 1, argv.indexOf('--')];
  if (end < 0 || !['serve', 'run', 'campaign', 'debug', 'stress'].includes(argv[2] ?? '')) return argv;
  command = argv.slice(start);
  return argv.slice(0, end);
}

/** `go test -exec` adds the test binary without `--`. Each option of `stress` has a value. */
function placeOfTest(argv: readonly string[]): [start: number, endOfOptions: number] {
  let index = 3;
  for (; index < argv.length && /^-./.test(argv[index] ?? '') && argv[index] !== '--'; index++)
    if (/^--(?!help)[^=]+$/.test(argv[index] ?? '')) index++;
  return index >= argv.length ? [0, -1] : [argv[index] === '--' ? index + 1 : index, index];
}

/** Undefined: there was no `--`. */
export const userCommand = (): readonly string[] | undefined => command;
