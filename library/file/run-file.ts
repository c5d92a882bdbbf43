// library/file/run-file.ts: runs a case from its file, by name, so that a worker thread can do it: functions do not cross threads.

import {existsSync} from 'node:fs';
import {FileNotNamed, InputError, MissingProgram} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {findPlant} from '../../cluster/plants.ts';
import type {BugAct} from '../../history/acts.ts';
import {
  type Engine,
  namedReleasesOf,
  onRealMembers,
  optionForBinary,
  releasesWithBinary,
  repeatingOverrides,
  virtualEngineOf,
} from '../../history/engine.ts';
import {caseChangesIn, hasNoExemptions} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {compareReleases, minorOf, releaseOf} from '../../server-core/release/release.ts';
import type {TakenReleases} from '../../server-core/release/released.ts';
import {ALL_RELEASES, isV2Only, modelOf} from '../../server-core/release/released.ts';
import type {ServerDefects} from '../../server-core/server/config.ts';
import type {Case} from '../api/case.ts';
import {recordOf} from '../journal/record.ts';
import {engineOfCase} from '../run/case-world.ts';
import {defaultRelease, whyNotSimulated} from '../run/define-case.ts';
import type {Omissions} from '../run/omissions.ts';
import {runCase} from '../run/simulate.ts';
import {loadCases} from './load-case.ts';
import {isNamedCase} from './named-case.ts';
import {releaseNamed, releasesIn} from './release-range.ts';

/** The names of all cases in a file: its path, or `path#2` for the second of several. */
export async function caseNames(path: string, warn?: (line: string) => void): Promise<string[]> {
  const cases = await loadCases(path, warn);
  return cases.length === 1 ? [path] : cases.map((_, index) => `${path}#${index + 1}`);
}

/** The case with this name. Throws InputError. */
export async function namedCase(name: string): Promise<Case> {
  const [, path = name, number = '1'] = /^(.*)#(\d+)$/.exec(name) ?? [];
  const found = (await loadCases(path))[Number(number) - 1];
  if (found === undefined) throw new InputError(`${path}: there is no case ${number} in this file`);
  return found;
}

export interface CaseFileRun {
  /** Default: that of the case. */
  readonly seed: number | undefined;
  /** Default: that of the case, or the newest one in which it makes sense. */
  readonly release?: string | undefined;
  /** Paths of real binaries, by release. */
  readonly etcd?: Readonly<Record<string, string>> | undefined;
  readonly plant?: {readonly name: string; readonly defects: ServerDefects} | undefined;
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /** Actions of the case that are not executed. */
  readonly omissions?: Omissions;
  /** Receives the acts of known bugs, which a record does not have. */
  readonly onActs?: (acts: readonly BugAct[]) => void;
  /** Receives what the code of the case has thrown. With it, a run with a wrong argument also gets a record. */
  readonly onFailure?: (failure: unknown) => void;
  /** What differs from the file, for the command that repeats the run. */
  readonly overrides: RunRecord['overrides'];
}

/** A case for etcd 2 says so, because its clients need the v2 API. */
const takenBy = ({options: {appliesTo = ALL_RELEASES}, title}: Case): TakenReleases =>
  releasesIn(appliesTo, `${title}: appliesTo`).some(isV2Only) ? 'v2-and-v3' : 'v3';

/** Runs a case once. */
export async function runCaseFile(name: string, given: CaseFileRun): Promise<RunRecord> {
  const {etcd, plant, overrides, fixes = []} = given;
  const one = await namedCase(name);
  const {options, title, run} = one;
  const engine = etcd === undefined ? engineOfCase({...options, engine: virtualEngineOf(given)}) : onRealMembers(etcd);
  const release =
    given.release === undefined
      ? releaseOn(one, engine)
      : releaseNamed(given.release, '--release', takenBy(one), namedReleasesOf(engine));
  const seed = given.seed ?? options.seed ?? 1;
  const done = await runCase(
    {
      ...options,
      ...(hasNoExemptions(overrides ?? []) && {exemptions: false}),
      seed,
      release,
      fixes,
      ...(engine.clock === 'virtual' ? {engine} : {etcd: engine.binaries}),
      ...(plant === undefined ? {} : {defects: plant.defects}),
    },
    run,
    {omissions: given.omissions, changes: caseChangesIn(overrides ?? []), keepsMistake: given.onFailure !== undefined},
  );
  given.onActs?.(done.acts);
  if (done.failure !== undefined) given.onFailure?.(done.failure);
  const broken = options.brokenIn === undefined ? [] : releasesIn(options.brokenIn, `${title}: brokenIn`);
  const isBroken = typeof release === 'string' && broken.includes(modelOf(release));
  const isSimulated = typeof release === 'string' && engine.program === 'model';
  const notSimulated = isSimulated ? whyNotSimulated(one, release) : undefined;
  return recordOf(done, {title, name, options, seed, plant: plant?.name, overrides, isBroken, notSimulated});
}

/** Runs the case of a record again from its file, with these changes. Throws InputError. */
export async function runCaseAgain(record: RunRecord, changes: Partial<CaseFileRun>): Promise<RunRecord> {
  const {scenario, seed, plant} = record;
  const overrides = repeatingOverrides(record);
  if (!isNamedCase(scenario)) {
    const file = printable(scenario.replace(/#\d+$/, ''));
    const why = existsSync(file) ? 'only the record names it, so add --case FILE' : 'there is no such file';
    throw new FileNotNamed(`${file}: the code of this case is needed, but ${why}`);
  }
  const release = overrides.find(({path}) => path === 'cluster.release')?.value;
  return runCaseFile(scenario, {
    seed,
    overrides,
    release: typeof release === 'string' ? release : undefined,
    plant: plant === undefined ? undefined : {name: plant, defects: findPlant(plant).defects},
    ...changes,
  });
}

/** False: the case says that it makes no sense in this release, so passing there would show nothing. */
export async function caseAppliesTo(name: string, release: string): Promise<boolean> {
  const {options, title} = await namedCase(name);
  return options.appliesTo === undefined || releasesIn(options.appliesTo, `${title}: appliesTo`).includes(release);
}

const byAge = (a: string, b: string): number => compareReleases(releaseOf(a), releaseOf(b));

/** Without --release, a case runs on the newest of the given binaries in which it makes sense. */
export function releaseOn(one: Case, engine: Engine): ReturnType<typeof defaultRelease> {
  const given = releasesWithBinary(engine);
  if (given === undefined) return defaultRelease(one);
  const {options, title} = one;
  if (typeof options.release === 'string' && given.includes(options.release)) return options.release;
  const possible = releasesIn(options.appliesTo ?? ALL_RELEASES, `${title}: appliesTo`);
  const fitting = given.toSorted(byAge).filter((release) => possible.includes(modelOf(release)));
  const newest = fitting.findLast((release) => minorOf(release) === options.release) ?? fitting.at(-1);
  if (newest !== undefined) return newest;
  throw new MissingProgram(
    `${title}: makes sense in ${spelledOut(options.appliesTo ?? ALL_RELEASES)}; add ${optionForBinary(engine, 'RELEASE')} for one of these releases`,
  );
}
