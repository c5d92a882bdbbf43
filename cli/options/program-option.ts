// cli/options/program-option.ts: the Go program after `--` of `etcdsim run` and `etcdsim campaign`, with its options.
import {InputError} from '../../base/input-error.ts';
import {goNoticesOf} from '../../cluster/engines/binary/go-notices.ts';
import {inspectProgram, needsBinary} from '../../cluster/engines/binary/program-file.ts';
import {type GoProgram, nameOfProgram, REPLICAS_MAX} from '../../history/go-program.ts';
import {buildsIn, type PlanOverride, programIn, programOverride} from '../../history/overrides.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {lastingPath, usualFiles} from './go-test-exec.ts';
import {programTlsOf, type TlsGiven} from './program-tls.ts';
import {parseCount} from './values.ts';

export interface ProgramGiven extends TlsGiven {
  readonly out?: string | undefined;
  /** The words after `--`. */
  readonly command?: readonly string[] | undefined;
  readonly env?: readonly string[];
  readonly file?: readonly string[];
  readonly service?: boolean;
  readonly replicas?: string;
  readonly put?: readonly string[];
  readonly localPorts?: string;
}

const OPTIONS = {
  env: '--env',
  file: '--file',
  service: '--service',
  replicas: '--replicas',
  put: '--put',
  localPorts: '--local-ports',
  certFile: '--cert-file',
  keyFile: '--key-file',
  trustedCaFile: '--trusted-ca-file',
} as const;
const PORT_MAX = 65_535;

/** None without a program. Throws InputError. */
export function programOverrides(given: ProgramGiven): PlanOverride[] {
  const {command, env = [], file = [], service, replicas = service === true ? '1' : undefined, put, localPorts} = given;
  const [, option] = Object.entries(OPTIONS).find(([name]) => given[name as keyof typeof OPTIONS] !== undefined) ?? [];
  if (command === undefined && option === undefined) return [];
  if (command === undefined || command.length === 0)
    throw new InputError(
      `${command === undefined ? option : 'run'}: name a Go program after --, as in -- ./controller.test`,
    );
  const variables = Object.fromEntries(env.map(variableOf));
  const [name = '', ...args] = command;
  const inspected = inspectProgram({
    command: [lastingPath(name, given.out ?? DEFAULT_OUT), ...args],
    variables,
    files: [...usualFiles(name), ...file],
    directory: '.',
  });
  for (const notice of goNoticesOf(inspected.file)) console.error(notice);
  const tls = programTlsOf(given, Object.values(inspected.files));
  const program: GoProgram = {
    ...inspected,
    ...(tls && {tls}),
    ...(replicas !== undefined && {replicas: parseCount(replicas, '--replicas', 1, REPLICAS_MAX)}),
    ...(put !== undefined && {keys: Object.fromEntries(put.map(keyOf))}),
    ...(localPorts !== undefined && {
      localPorts: localPorts.split(',').map((text) => parseCount(text, '--local-ports', 1, PORT_MAX)),
    }),
  };
  return [programOverride(program)];
}

/** Another build for the plan of a record. It runs as the recorded one has, unless the user says otherwise. */
export function inPlaceOf(recorded: GoProgram, given: readonly PlanOverride[] = []): PlanOverride {
  const {replicas, keys, localPorts, tls, profile} = recorded;
  const own = programIn(given);
  return programOverride(
    own === undefined
      ? recorded
      : {
          ...(replicas && {replicas}),
          ...(keys && {keys}),
          ...(localPorts && {localPorts}),
          ...(tls && {tls}),
          ...(profile && {profile}),
          ...own,
        },
  );
}

function keyOf(text: string): [key: string, value: string] {
  const [, key, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (key === undefined) throw new InputError(`--put ${text}: write KEY=VALUE`);
  return [key, value];
}

export function variableOf(text: string): [name: string, value: string] {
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
