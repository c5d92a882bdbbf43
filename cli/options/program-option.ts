// cli/options/program-option.ts: the Go program after `--` of `etcdsim run`, with `--env` and `--file`.
import {InputError} from '../../base/input-error.ts';
import {inspectProgram, needsBinary} from '../../cluster/binary/program-file.ts';
import {buildsIn, nameOfProgram, type PlanOverride, programIn, programOverride} from '../../history/overrides.ts';

export interface ProgramGiven {
  /** The words after `--`. */
  readonly command?: readonly string[] | undefined;
  readonly env?: readonly string[];
  readonly file?: readonly string[];
}

/** None without a program. Throws InputError. */
export function programOverrides({command, env = [], file = []}: ProgramGiven): PlanOverride[] {
  if (command === undefined && env.length + file.length === 0) return [];
  if (command === undefined || command.length === 0) {
    const place = command !== undefined ? 'run' : env.length > 0 ? '--env' : '--file';
    throw new InputError(`${place}: name a Go program after --, as in -- ./controller.test`);
  }
  const variables = Object.fromEntries(env.map(variableOf));
  return [programOverride(inspectProgram({command, variables, files: file, directory: '.'}))];
}

function variableOf(text: string): [name: string, value: string] {
  const [, name, value = process.env[text]] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InputError(`--env ${text}: write NAME=VALUE, or the name of a variable that is set`);
  return [name, value];
}

/** Throws InputError if there is a program, and no binary for it. */
export function requireBinaryFor(overrides: readonly PlanOverride[]): void {
  const program = programIn(overrides);
  if (program !== undefined && buildsIn(overrides) === undefined) throw needsBinary(nameOfProgram(program));
}
