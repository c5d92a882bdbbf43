// reports/reproduce.ts: commands that reproduce a run, quoted for a shell.

import {argumentFor} from '../base/case-path.ts';
import {CODE_VERSION} from '../base/code-version.ts';
import {RECORD_FILE} from '../base/run-files.ts';
import {engineOf, offers} from '../history/engine.ts';
import {isRaceOfProgram} from '../history/findings/data-race.ts';
import type {GoProgram} from '../history/go-program.ts';
import {
  type Choice,
  choiceOf,
  NO_EXEMPTIONS_OVERRIDE,
  planFileIn,
  selectionOverride,
  selectionsIn,
} from '../history/overrides.ts';
import type {RunRecord} from '../history/run-record.ts';

/** What the commands on a page depend on, as the user's shell takes it. */
export interface CommandPlace {
  /** The name of the program, such as `bin/etcdsim`, already quoted. */
  readonly program: string;
  /** The path of the run record. */
  readonly record: string;
}

/** For a page that may be read in any folder. */
export const ANYWHERE: CommandPlace = {program: 'etcdsim', record: RECORD_FILE};

/** A browser has no `process`. */
const {process: host} = globalThis as {readonly process?: {readonly platform: string; cwd(): string}};
const IS_WINDOWS = host?.platform === 'win32';

/** The scenario or case as `run` takes it in the current folder. */
export const scenarioWord = (scenario: string): string => shellWord(argumentFor(scenario, host?.cwd()));

/** A file below the current folder has the same place in another checkout or job. */
function fromHere(path: string): string {
  const folder = `${host?.cwd()}/`;
  return path.startsWith(folder) ? `./${path.slice(folder.length)}` : path;
}

/** Overrides that have their own option. */
const OWN_OPTIONS: Readonly<Record<string, string>> = {
  'cluster.release': '--release',
  path: '--path',
  history: '--cluster-history',
};

/** The command that reproduces the run from its seed. */
export function reproduceLine(
  {scenario, seed, plant, overrides = []}: Pick<RunRecord, 'scenario' | 'seed' | 'plant' | 'overrides'>,
  program: string = ANYWHERE.program,
): string {
  // A plan file contains the name of its scenario.
  const isOwn = planFileIn(overrides) !== undefined;
  const parts = [`${program} run`, ...(isOwn ? [] : [scenarioWord(scenario)]), `--seed ${seed}`];
  if (plant !== undefined) parts.push(`--plant ${shellWord(plant)}`);
  return [...parts, ...optionsFor({overrides})].join(' ');
}

/** For a stored run. Its seed draws another plan in another version of etcdsim, and no seed gives the requests of real clients again. */
export function repeatLine(record: RunRecord, place: CommandPlace): string {
  const hasSeed = isThisVersion(record.codeVersion) && record.plan['served'] === undefined;
  // The record of an experiment is its own plan file, and was made before its folder was known.
  const isOwnPlan = planFileIn(record.overrides ?? [])?.file === RECORD_FILE;
  const needsRecord = record.overrides?.some((one) => ['case-changes', 'schedule'].includes(choiceOf(one).kind));
  return hasSeed && !isOwnPlan && needsRecord !== true ? reproduceLine(record, place.program) : replayLine(place);
}

/** `code`: a version, perhaps with its commit. */
export const isThisVersion = (code: string): boolean => code.split(' ', 1)[0] === CODE_VERSION;

/** The options of `run` that give these overrides. Nothing may follow them, because a program takes all words after it. */
export function optionsFor({overrides = []}: Pick<RunRecord, 'overrides'>): string[] {
  // Only a record has these two.
  const choices = overrides
    .map(choiceOf)
    .filter((choice) => choice.kind !== 'case-changes' && choice.kind !== 'schedule');
  const isProgram = ({kind}: Choice): boolean => kind === 'program';
  return [...choices.filter((choice) => !isProgram(choice)), ...choices.filter(isProgram)].map(optionFor);
}

/** Without it, the plan of a record that has failed by a difference from the model passes on every build, and any other independent finding fails it. */
export const selectionOptions = ({overrides = []}: Pick<RunRecord, 'overrides'>): string[] =>
  optionsFor({overrides: selectionsIn(overrides).map(selectionOverride)});

function programOptions({file, args, variables, files, replicas, keys = {}, localPorts, tls}: GoProgram): string {
  const words = [
    ...(replicas === undefined ? [] : ['--replicas', String(replicas)]),
    ...Object.entries(keys).flatMap(([key, value]) => ['--put', `${key}=${value}`]),
    ...(localPorts === undefined ? [] : ['--local-ports', localPorts.join()]),
    ...(tls?.options ?? []),
    ...Object.entries(variables).flatMap(([name, text]) => ['--env', `${name}=${text}`]),
    ...Object.keys(files).flatMap((path) => ['--file', path]),
  ];
  return [...words, '--', fromHere(file), ...args].map((word) => shellWord(word)).join(' ');
}

function optionFor(choice: Exclude<Choice, {kind: 'case-changes' | 'schedule'}>): string {
  if (choice.kind === 'plan-file') return `--plan ${shellWord(choice.file)}`;
  if (choice.kind === 'binary') return `--real-time ${shellWord(`${choice.release}=${choice.file}`)}`;
  if (choice.kind === 'build') return `--binary ${shellWord(choice.build.source ?? fromHere(choice.build.file))}`;
  if (choice.kind === 'program') return programOptions(choice.program);
  if (choice.kind === 'warnings')
    return [
      ...(choice.fails ? ['--fail-on warning'] : []),
      ...choice.off.map((rule) => `--accept warning=${shellWord(rule)}`),
    ].join(' ');
  if (choice.kind === 'black-box') return '--black-box';
  if (choice.kind === 'selection') return `--fail-on ${shellWord(`${choice.selection.as}=${choice.selection.about}`)}`;
  const {path, value} = choice;
  if (path === NO_EXEMPTIONS_OVERRIDE.path && value === false) return '--no-exemptions';
  const option = typeof value === 'string' ? OWN_OPTIONS[path] : undefined;
  return option === undefined
    ? `--set ${shellWord(`${path}=${JSON.stringify(value)}`)}`
    : `${option} ${shellWord(String(value))}`;
}

/** The command that replays the record of a run. */
export function replayLine({program, record}: CommandPlace): string {
  return `${program} replay ${shellWord(record)}`;
}

export const traceLine = (place: CommandPlace): string => `${replayLine(place)} --trace`;

/** The command that opens the record of a run of binaries in Delve. */
export const debugLine = ({program, record}: CommandPlace): string => `${program} debug ${shellWord(record)}`;

/** Undefined: the run has no Go code that can be replayed. */
export const debugLineFor = (run: Parameters<typeof engineOf>[0], place: CommandPlace): string | undefined =>
  offers(engineOf(run), 'functions') ? debugLine(place) : undefined;

/** What to do next with the failure of a binary. */
export interface BinaryCommands {
  readonly debug?: string | undefined;
  readonly report?: string | undefined;
  /** Both are for the same path, after another build has been put there. */
  readonly fix?: string | undefined;
  readonly bisect?: string | undefined;
}

export const reportLine = ({program, record}: CommandPlace): string => `${program} bug-report ${shellWord(record)}`;

/** None for the model, and only `debug` if it is the user's program that has failed. */
export function binaryCommandsFor(run: RunRecord, place: CommandPlace): BinaryCommands {
  const debug = debugLineFor(run, place);
  const newest = (run.overrides ?? [])
    .map(choiceOf)
    .filter((one) => one.kind === 'build')
    .findLast(({release}) => run.releases.includes(release));
  if (
    debug === undefined ||
    newest === undefined ||
    run.findings.some((one) => one.check === 'program' || isRaceOfProgram(one, run))
  )
    return {debug};
  const fix = `${replayLine(place)} ${optionFor(newest)}`;
  return {debug, report: reportLine(place), fix, bisect: `${fix} --bisect`};
}

/** The command that lets real clients read the members at a moment of the run, without that moment. */
export const serveLine = ({program, record}: CommandPlace): string => `${program} serve ${shellWord(record)} --at`;

/** The word as a shell passes it to a program: in quotes, unless it has only harmless characters. Windows: as cmd.exe and Node do. */
export function shellWord(word: string, isWindows = IS_WINDOWS): string {
  if (!isWindows) return /^[\w./:=,@+%-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  if (/^[\w./\\:@+-]+$/.test(word)) return word;
  // A backslash is itself, except before a quote.
  return `"${word.replace(/(\\*)"/g, '$1$1\\"').replace(/\\+$/, '$&$&')}"`;
}
