// cli/serve/serve-options.ts: checks the options of `etcdsim serve`, and makes those of the cluster from them, from --config, the scenario and the case.

import {randomInt} from 'node:crypto';
import {InputError, OptionError} from '../../base/input-error.ts';
import {nearestNames} from '../../base/nearest.ts';
import {printable} from '../../base/printable.ts';
import {MEMBERS_MAX} from '../../cluster/setup/limits.ts';
import type {ListenOptions, ServeOptions} from '../../commands/serve/api.ts';
import type {ChaosChoice, ChaosPlan} from '../../commands/serve/control/chaos.ts';
import {onBuilds, releasesWithBinary} from '../../history/engine.ts';
import {type Build, buildsIn} from '../../history/overrides.ts';
import type {Case} from '../../library/api/case.ts';
import {flagNamed, flagsOf} from '../../server-core/release/flags.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {flagsInWords, wordsOfFlags} from '../options/flag-words.ts';
import {parseCount, parseRelease, parseSeed} from '../options/values.ts';
import {ignoredWarnings, type WarningsGiven} from '../options/warning-options.ts';

/** Options as typed by the user. */
export interface ServeGiven extends WarningsGiven {
  readonly release?: string;
  readonly binary?: readonly string[];
  readonly members?: string;
  readonly flags?: string;
  readonly config: readonly string[];
  readonly snapshot?: string;
  readonly dataDir: readonly string[];
  readonly plant?: string;
  readonly port?: string;
  readonly host?: string;
  readonly apiPort?: string;
  readonly chaos?: string;
  readonly seed?: string;
  readonly path?: string;
  readonly case?: string;
  readonly at?: string;
  readonly out?: string;
  readonly json?: boolean;
  /** False with --no-check. */
  readonly check?: boolean;
  /** The arguments before `--` that are no options of etcdsim. */
  readonly words: readonly string[];
  /** Those after it. */
  readonly command: readonly string[] | undefined;
  /** The options of the command, with dashes. */
  readonly optionNames: readonly string[];
}

export interface ServeSetup {
  readonly options: ServeOptions;
  readonly seed: number;
  readonly apiPort: number;
  readonly chaos: ChaosPlan | undefined;
  readonly case: Case | undefined;
  /** Sentences for the user. */
  readonly notes: readonly string[];
}

/** Where etcdctl looks without options. */
const CLIENT_PORT = 2379;
const PORT_MAX = 65_535;
const MEMBERS = 3;
const RANDOM_SEEDS = 1_000_000;

/** Commands can run next to each other and to a real etcd, because they get their endpoints. */
export const listenOptionsOf = ({port, host, command}: ServeGiven): ListenOptions => ({
  port: port === undefined ? (command === undefined ? CLIENT_PORT : 0) : parseCount(port, '--port', 0, PORT_MAX),
  ...(host === undefined ? {} : {host}),
});

/** Throws the error again, with the names that the command line has for the options of the library. */
export function withOptionNames(error: unknown): never {
  const isOfLibrary = error instanceof OptionError && ['port', 'host'].includes(error.option);
  throw isOfLibrary ? error.named(`--${error.option}`) : error;
}

/** Throws InputError. What only some options need is loaded for them, because the start must be quick. */
export async function setupOf(given: ServeGiven): Promise<ServeSetup> {
  const {snapshot, plant, out = 'etcdsim-out'} = given;
  const one = given.case === undefined ? undefined : await caseOf(given.case);
  const {flags: ofCase = {}, accept, directory, ...cluster} = one?.options ?? {};
  const dataDirs = given.dataDir.flatMap((text) => text.split(','));
  const members =
    given.members === undefined ? cluster.members : parseCount(given.members, '--members', 1, MEMBERS_MAX);
  const isRandom = given.chaos !== undefined && cluster.seed === undefined;
  const seed =
    given.seed === undefined ? (isRandom ? randomInt(RANDOM_SEEDS) : (cluster.seed ?? 1)) : parseSeed(given.seed);
  const builds = await buildsOf(given);
  const real = Object.keys(builds ?? {});
  const chosen = given.release === undefined ? undefined : parseRelease(given.release, real, 'v2-and-v3');
  const chaos = await chaosOf(given, {
    seed,
    release: chosen,
    members: members ?? (dataDirs.length || MEMBERS),
    engine: builds && onBuilds(builds),
  });
  const wanted = chosen ?? chaos?.release ?? real[0] ?? cluster.release;
  const own = flagsGiven(given);
  const configured =
    given.config.length === 0
      ? undefined
      : (await import('./serve-config.ts')).configuredBy(given.config, typeof wanted === 'string' ? wanted : undefined);
  const release = wanted ?? configured?.release;
  const options: ServeOptions = {
    ...listenOptionsOf(given),
    seed,
    out,
    dataDirs,
    flags: {...chaos?.flags, ...ofCase, ...configured?.flags, ...own},
    ...definedOf({
      release,
      binary: builds && Object.values(builds).map(({file}) => file),
      members,
      snapshot,
      plant,
      accept,
      failOnWarning: given.failOnWarning,
      ignoreWarnings: given.acceptedWarnings && ignoredWarnings(given),
      directory: Object.keys(ofCase).length === 0 ? undefined : directory,
    }),
  };
  const apiPort = parseCount(given.apiPort ?? '0', '--api-port', 0, PORT_MAX);
  return {options, seed, apiPort, chaos, case: one, notes: configured?.notes ?? []};
}

const definedOf = <T extends object>(values: T) =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as {
    [Name in keyof T]?: Exclude<T[Name], undefined>;
  };

async function buildsOf({binary}: ServeGiven): Promise<Readonly<Record<string, Build>> | undefined> {
  return binary && buildsIn(await (await import('../options/binary-option.ts')).useBinaries(binary));
}

async function caseOf(name: string): Promise<Case> {
  const [{caseNames, namedCase}, {defaultRelease}] = await Promise.all([
    import('../../library/file/run-file.ts'),
    import('../../library/run/define-case.ts'),
  ]);
  const [first, second] = /#\d+$/.test(name) ? [] : await caseNames(name);
  if (second !== undefined) throw new InputError(`--case ${name}: has several cases; choose one, as in ${first}`);
  const one = await namedCase(name);
  const isFree = one.options.appliesTo === undefined;
  return isFree ? one : {...one, options: {...one.options, release: defaultRelease(one)}};
}

async function chaosOf(
  {chaos: scenario, path}: ServeGiven,
  cluster: Pick<ChaosChoice, 'seed' | 'release' | 'members' | 'engine'>,
): Promise<ChaosPlan | undefined> {
  if (scenario === undefined) {
    if (path === undefined) return undefined;
    throw new InputError('--path is for a scenario: add --chaos rolling-upgrade, or use --release');
  }
  const {drawChaos} = await import('../../commands/serve/control/chaos.ts');
  const real = cluster.engine && releasesWithBinary(cluster.engine);
  const releases =
    path === undefined ? undefined : (await import('../options/release-path.ts')).withPath({path}, real).path;
  return drawChaos({...cluster, scenario, path: releases});
}

/** The flags of etcd among the arguments replace those of --flags. */
function flagsGiven({flags = '', words, optionNames}: ServeGiven): Record<string, string> {
  for (const [index, word] of words.entries()) {
    const name = /^--?(\w[\w-]*)/.exec(word)?.[1];
    const before = flagNamed(words[index - 1]?.replace(/^--?/, '') ?? '');
    if (name === undefined && (before === undefined || before.kind === 'bool')) {
      const solution = /\.jsonl?$/.test(word)
        ? 'for a moment of a record, add --at 12s or --at failure'
        : 'write -- in front of a command, and --case in front of a case';
      throw new InputError(`serve: unexpected argument '${printable(word)}'; ${solution}`);
    }
    if (name === 'config-file') throw new InputError('--config-file: use --config, which also reads such a file');
    if (name === undefined || flagNamed(name) !== undefined) continue;
    const [nearest] = nearestNames(`--${name}`, [...optionNames, ...flagsOf(newestOf()).map((flag) => `--${flag}`)]);
    throw new InputError(`--${name}: neither etcdsim serve nor etcd has this option; the nearest is ${nearest}`);
  }
  return {...flagsInWords(wordsOfFlags(flags)), ...flagsInWords(words)};
}
