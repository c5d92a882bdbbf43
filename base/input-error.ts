// base/input-error.ts: errors for invalid user input.
// Guarantee: one line that names the place and the solution; the command line prints it and exits with code 2.

/** Invalid input by the user: a broken file, an unknown name, a number out of range. Not a bug of ours. */
export class InputError extends Error {
  override readonly name: string = 'InputError';
}

/**
 * An invalid value that users can give under several names, such as `port` in the library and `--port` on the command
 * line. The caller that knows which name was used asks for the message with that name.
 */
export class OptionError extends InputError {
  readonly option: string;
  private readonly messageWith: (name: string) => string;

  constructor(option: string, messageWith: (name: string) => string, name: string = option) {
    super(messageWith(name));
    this.option = option;
    this.messageWith = messageWith;
  }

  /** The same error for another name of the option. */
  named(name: string): OptionError {
    return new OptionError(this.option, this.messageWith, name);
  }
}

/** A file that cannot be used. A caller that continues without the file reports the problem, but not the solution. */
export class UnusableFile extends InputError {
  readonly problem: string;

  constructor(problem: string, solution: string) {
    super(`${problem}; ${solution}`);
    this.problem = problem;
  }
}

/**
 * A run needs a binary or a tool that the user has not given. For a single run that is a mistake in the input. Among
 * many, it ends only that run.
 */
export class MissingProgram extends InputError {}

/**
 * A limit of this computer, such as `ulimit -v`, has stopped a real process. That is no event of the simulated world,
 * so it ends the whole command, and never becomes a finding.
 */
export class HostLimit extends InputError {}

/** How the refusal on another system begins. A class would not survive the way from a case or a thread to the command line. */
export const NEEDS_LINUX = 'the supervisor needs Linux on';

/** A record needs a program or a case that is not here, cannot run here, or that this user has not named. The message has the solution. */
export class FileNotNamed extends InputError {}

/** The binaries are there, but a tool next to them is missing, or they reject a flag. */
export class SetupProblem extends MissingProgram {}
