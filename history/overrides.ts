// history/overrides.ts: what the user chose for a run besides scenario and seed: settings, a plan file, and the engine.
// Records keep all of them in one list of paths and values. Only this file reads and writes the prefixes that
// distinguish them there.

import {SCHEDULE_VERSION, type ScheduleVersion} from '../base/schedule-version.ts';
import {type CaseChanges, caseChangesOf, NO_CHANGES} from './case-changes.ts';
import {type GoProgram, programOf} from './go-program.ts';

/** As it is stored. For a setting: a place in the plan, dots between the names, and the JSON value to put there. */
export interface PlanOverride {
  readonly path: string;
  readonly value: unknown;
}

/** The program in `driver/`, compiled with the Go client of one build. The hash identifies it, and the path is where it was. */
export interface Driver {
  readonly file: string;
  readonly sha256: string;
  /** The build tags that it was compiled with, which name the parts of the client that not every build has. */
  readonly features: readonly string[];
}

/** A binary of etcd for the virtual world. The hash identifies it, and the path is where it was. */
export interface Build {
  readonly file: string;
  readonly sha256: string;
  /** If `file` is in the cache: the release, archive or image that it came from, which other computers can use too. */
  readonly source?: string;
  /** Such as x86-64 or arm64. Absent in the records of etcdsim 0.4.0 and earlier, which are all of x86-64. */
  readonly processor?: string;
  /** What it says of itself, such as 3.8.0-alpha.0. */
  readonly version: string;
  /** Absent if its build has not recorded one. */
  readonly commit?: string;
  /** The minor of the Go that built it: 26 for go1.26.8. */
  readonly goMinor?: number;
  /** The flags that it accepts, and its feature gates. Absent in the records of etcdsim 0.3.0. */
  readonly flags?: readonly string[];
  readonly gates?: readonly string[];
  /** It was built with gofail. */
  readonly hasFailpoints?: true;
  /** It was built with -race. Absent in the records of etcdsim 0.5.0 and earlier. */
  readonly hasRaceDetector?: true;
  readonly driver?: Driver;
  /** Why there is no driver. Both are absent if the command had no use for one. */
  readonly withoutDriver?: string;
  /** It has no driver because the client in its checkout does not compile. */
  readonly isClientBroken?: true;
}

/** '3.8.0-alpha.0 (commit c34dc7ee)'. Two builds of a release differ at least in their hashes. */
export const nameOfBuild = ({
  version,
  commit,
  sha256,
}: Pick<Build, 'version' | 'sha256'> & {readonly commit?: string | undefined}): string =>
  `${version} (${commit === undefined ? `SHA-256 ${sha256.slice(0, 8)}` : `commit ${commit.slice(0, 9)}`})`;

/** The commit or hash in such a name; undefined: it is a release of the model. */
export const idOfBuild = (name: string): string | undefined => / (\w+)\)$/.exec(name)?.[1];

/** The releases of a run for people: those that were binaries have the names of their builds. */
export function namesOfReleases(releases: readonly string[], overrides: readonly PlanOverride[] = []): string[] {
  const builds = new Map(Object.entries(buildsIn(overrides) ?? {}));
  return releases.map((release) => {
    const build = builds.get(release);
    return build === undefined ? release : nameOfBuild(build);
  });
}

/** The words of `--fail-on` that select an independent finding. Each is stored after `engine:`. */
const SELECTED_AS = ['difference', 'race', 'finding'] as const;

/** An independent finding that counts while others do not. `selectionOf` in counted-findings.ts makes it from a finding. */
export interface Selection {
  readonly as: (typeof SELECTED_AS)[number];
  readonly about: string;
}

/** What becomes of warnings. */
export interface WarningChoice {
  /** They are failures. */
  readonly fails: boolean;
  /** The names of the rules that are turned off. */
  readonly off: readonly string[];
}

/** What an override means. */
export type Choice =
  | ({readonly kind: 'setting'} & PlanOverride)
  | {readonly kind: 'plan-file'; readonly file: string; readonly plan: unknown}
  | {readonly kind: 'binary'; readonly release: string; readonly file: string}
  | {readonly kind: 'build'; readonly release: string; readonly build: Build}
  | {readonly kind: 'program'; readonly program: GoProgram}
  | {readonly kind: 'selection'; readonly selection: Selection}
  | ({readonly kind: 'warnings'} & WarningChoice)
  | {readonly kind: 'schedule'; readonly version: ScheduleVersion}
  | {readonly kind: 'case-changes'; readonly changes: CaseChanges}
  | {readonly kind: 'black-box'};

const PLAN_FILE = 'plan:';
const ETCD_BINARY = 'etcd:';
const BUILD = 'binary:';
const ENGINE = 'engine:';
const PROGRAM = 'engine:program';
const WARNINGS = 'engine:warnings';
const SCHEDULE = 'engine:schedule';
const CASE_CHANGES = 'case:changes';

/** Replaces the whole plan. */
export const planFileOverride = (file: string, plan: unknown): PlanOverride => ({
  path: `${PLAN_FILE}${file}`,
  value: plan,
});

/** Members of this release are real processes in real time. */
export const binaryOverride = (release: string, file: string): PlanOverride => ({
  path: `${ETCD_BINARY}${release}`,
  value: file,
});

/** Members of this release are real processes in the virtual world. */
export const buildOverride = (release: string, build: Build): PlanOverride => ({
  path: `${BUILD}${release}`,
  value: build,
});

/** A record is the user's input, so the value may have any form. */
function buildIn(value: unknown): Build {
  const fields: Readonly<Record<string, unknown>> = Object(value);
  const {file, sha256, source, processor, version, commit, goMinor, flags, gates} = fields;
  const {hasFailpoints, hasRaceDetector, driver, withoutDriver, isClientBroken} = fields;
  return {
    file: String(file),
    sha256: String(sha256),
    ...(typeof source === 'string' && {source}),
    ...(typeof processor === 'string' && {processor}),
    version: String(version),
    ...(typeof commit === 'string' && {commit}),
    ...(typeof goMinor === 'number' && {goMinor}),
    ...(Array.isArray(flags) && {flags: flags.map(String)}),
    ...(Array.isArray(gates) && {gates: gates.map(String)}),
    ...(hasFailpoints === true && {hasFailpoints}),
    ...(hasRaceDetector === true && {hasRaceDetector}),
    ...(driver !== undefined && {driver: driverIn(driver)}),
    ...(typeof withoutDriver === 'string' && {withoutDriver}),
    ...(isClientBroken === true && {isClientBroken}),
  };
}

function driverIn(value: unknown): Driver {
  const {file, sha256, features}: Readonly<Record<string, unknown>> = Object(value);
  return {file: String(file), sha256: String(sha256), features: Array.isArray(features) ? features.map(String) : []};
}

/** This program is a client of the members. */
export const programOverride = (program: GoProgram): PlanOverride => ({path: PROGRAM, value: program});

export const programIn = (overrides: readonly PlanOverride[]): GoProgram | undefined =>
  overrides.map(choiceOf).find((choice) => choice.kind === 'program')?.program;

export const warningsOverride = ({fails, off}: WarningChoice): PlanOverride => ({path: WARNINGS, value: {fails, off}});

export function warningChoiceIn(overrides: readonly PlanOverride[]): WarningChoice | undefined {
  const choice = overrides.map(choiceOf).find((one) => one.kind === 'warnings');
  return choice && {fails: choice.fails, off: choice.off};
}

function warningChoiceOf(value: unknown): WarningChoice {
  const {fails, off} = Object(value) as Readonly<Record<string, unknown>>;
  return {fails: fails === true, off: Array.isArray(off) ? off.map(String) : []};
}

/** The model is observed only from outside. */
export const BLACK_BOX_OVERRIDE: PlanOverride = {path: 'engine:view', value: 'outside'};

export const selectionOverride = ({as, about}: Selection): PlanOverride => ({path: `${ENGINE}${as}`, value: about});

export const selectionsIn = (overrides: readonly PlanOverride[]): Selection[] =>
  overrides.map(choiceOf).flatMap((choice) => (choice.kind === 'selection' ? [choice.selection] : []));

export const withoutSelections = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  overrides.filter((override) => choiceOf(override).kind !== 'selection');

/** The run has the schedule of an earlier etcdsim. */
export const scheduleOverride = (version: ScheduleVersion): PlanOverride => ({path: SCHEDULE, value: version});

export const scheduleIn = (overrides: readonly PlanOverride[]): ScheduleVersion | undefined =>
  overrides.map(choiceOf).find((choice) => choice.kind === 'schedule')?.version;

export const caseChangesIn = (overrides: readonly PlanOverride[]): CaseChanges =>
  overrides.map(choiceOf).find((choice) => choice.kind === 'case-changes')?.changes ?? NO_CHANGES;

/** No option of `run` gives such changes, so the overrides have them only if there are any. */
export function withCaseChanges(overrides: readonly PlanOverride[], changes: CaseChanges): PlanOverride[] {
  const others = overrides.filter(({path}) => path !== CASE_CHANGES);
  const isChanged = changes.isShifted || changes.programs.length > 0 || Object.keys(changes.places).length > 0;
  return isChanged ? [...others, {path: CASE_CHANGES, value: changes}] : others;
}

/** `--no-exemptions`. It is a field of the plan, so a plan that is reduced or kept has it too. */
export const NO_EXEMPTIONS_OVERRIDE: PlanOverride = {path: 'exemptions', value: false};

export const hasNoExemptions = (overrides: readonly PlanOverride[]): boolean =>
  overrides.some(({path, value}) => path === NO_EXEMPTIONS_OVERRIDE.path && value === false);

export function choiceOf({path, value}: PlanOverride): Choice {
  const as = SELECTED_AS.find((word) => path === `${ENGINE}${word}`);
  if (as !== undefined) return {kind: 'selection', selection: {as, about: String(value)}};
  if (path === SCHEDULE) return {kind: 'schedule', version: value === 1 ? 1 : SCHEDULE_VERSION};
  if (path === WARNINGS) return {kind: 'warnings', ...warningChoiceOf(value)};
  if (path === CASE_CHANGES) return {kind: 'case-changes', changes: caseChangesOf(value)};
  if (path === PROGRAM) return {kind: 'program', program: programOf(value)};
  if (path === BLACK_BOX_OVERRIDE.path) return {kind: 'black-box'};
  if (path.startsWith(PLAN_FILE)) return {kind: 'plan-file', file: path.slice(PLAN_FILE.length), plan: value};
  if (path.startsWith(ETCD_BINARY))
    return {kind: 'binary', release: path.slice(ETCD_BINARY.length), file: String(value)};
  if (path.startsWith(BUILD)) return {kind: 'build', release: path.slice(BUILD.length), build: buildIn(value)};
  return {kind: 'setting', path, value};
}

/** The binaries for the virtual world that the overrides name, by release; undefined: there are none. */
export function buildsIn(overrides: readonly PlanOverride[]): Readonly<Record<string, Build>> | undefined {
  const given = overrides.map(choiceOf).filter((choice) => choice.kind === 'build');
  return given.length === 0 ? undefined : Object.fromEntries(given.map(({release, build}) => [release, build]));
}

/** The same as overrides, with the selected findings and the warnings that count in their runs, and their schedule. */
export const buildOverridesIn = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  overrides.filter((override) => ['build', 'selection', 'warnings', 'schedule'].includes(choiceOf(override).kind));

/** Paths of the binaries that the overrides name for real time, by release; undefined: the run is simulated. */
export function binariesIn(overrides: readonly PlanOverride[]): Readonly<Record<string, string>> | undefined {
  const given = overrides.map(choiceOf).filter((choice) => choice.kind === 'binary');
  return given.length === 0 ? undefined : Object.fromEntries(given.map(({release, file}) => [release, file]));
}

export const isBlackBox = (overrides: readonly PlanOverride[]): boolean =>
  overrides.some((override) => choiceOf(override).kind === 'black-box');

/** The plan of the user that the overrides contain; undefined: the plan is drawn. */
export const planFileIn = (overrides: readonly PlanOverride[]): Extract<Choice, {kind: 'plan-file'}> | undefined =>
  overrides.map(choiceOf).find((choice) => choice.kind === 'plan-file');

/** The same run in the simulation. */
export const withoutBinaries = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  overrides.filter((override) => choiceOf(override).kind !== 'binary');

/** Those that change one place of a plan. */
export const settingsIn = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  overrides.filter((override) => choiceOf(override).kind === 'setting');
