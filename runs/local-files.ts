// runs/local-files.ts: a run of a campaign as a job on this machine. A campaign names cases and
// binaries; each machine has its own paths for them.

import {createHash} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {must} from '../base/assert.ts';
import {isCasePath} from '../base/case-path.ts';
import {reasonOf} from '../base/host/file-failure.ts';
import {InputError} from '../base/input-error.ts';
import {findEtcd} from '../cluster/engines/binary/etcd-binary.ts';
import {
  type Build,
  binaryOverride,
  buildOverridesIn,
  buildsIn,
  hasNoExemptions,
  type PlanOverride,
  planFileIn,
} from '../history/overrides.ts';
import {compareReleases, releaseOf} from '../server-core/release/release.ts';
import {minorsBetween} from '../server-core/release/released.ts';
import type {ExperimentsTask, Side, Subject} from './baseline/experiments/task.ts';
import type {BaselineChoice} from './baseline/runs/same-seed.ts';
import type {Job, RunJob} from './jobs/job.ts';
import {secretOf} from './secrecy/withhold.ts';
import type {CampaignSpec, RunKey} from './spec.ts';
import {isOwnBaseline, isPart, partIndexOf, SEARCH} from './spec.ts';
import type {EarlierBuild} from './trials/try-builds.ts';

/** Paths on this machine. */
export interface LocalFiles {
  /** By the name in the campaign. Absent: the name is the path. */
  readonly cases?: Readonly<Record<string, string>>;
  /** By release; all that the campaign names. */
  readonly binaries?: Readonly<Record<string, string>>;
  /** A worker of a queue can lack it. */
  readonly baseline?: Build | undefined;
  /** Those of `past.earlier` that can be executed. Only the machine with the state has them. */
  readonly earlier?: readonly EarlierBuild[] | undefined;
  /** The user allows the scripts in the state to run. That needs consent, because a state can come with a checkout. */
  readonly mayExecuteState?: boolean | undefined;
  /** See ExperimentsTask. */
  readonly sharedFolder?: string | undefined;
}

/** SHA-256, in hex. Throws InputError. */
export function hashOfFile(path: string): string {
  try {
    return createHash('sha256').update(readFileSync(path)).digest('hex');
  } catch (error) {
    throw new InputError(`${path}: cannot read it: ${reasonOf(error)}`);
  }
}

interface Binary {
  readonly release: string;
  readonly path: string;
}

/** Throws InputError: a binary that does not start is a mistake in the input, not a campaign full of errors. */
export async function checkedBinary(given: Binary): Promise<Binary & {readonly hash: string}> {
  const {path} = await findEtcd(given.path, given.release);
  return {release: given.release, path, hash: hashOfFile(path)};
}

/** Each comparison costs a second run. A quarter of the time goes to them, unless they decide the verdict. */
const PAIRED_ONE_IN = 3;
/** About as many as the job for a pull request makes. */
const SEEDS_OF_BEGINNING = 100;

/** Is the run about the change? A night then goes on to search. */
export const isBeginning = ({past, seeds}: CampaignSpec, {seed}: Pick<RunKey, 'seed'>): boolean =>
  past === undefined || seed - seeds.first < SEEDS_OF_BEGINNING;

/** Undefined: the campaign has none, or this machine lacks its file. */
export function baselineOf(spec: CampaignSpec, {baseline: build}: LocalFiles = {}): BaselineChoice | undefined {
  const {baseline, limits} = spec;
  if (baseline === undefined || build === undefined) return undefined;
  const oneIn = isOwnBaseline(spec) ? 0 : limits.sameBehaviour === true ? 1 : PAIRED_ONE_IN;
  return {build, release: baseline.release, replaces: baseline.replaces, oneIn};
}

/** What the experiments test. Without a baseline, that is the `named` release, or else the last binary. */
export function subjectOf(spec: CampaignSpec, local: LocalFiles, named?: string): Subject {
  const {baseline, overrides, plant} = spec;
  const builds = buildsIn(overrides) ?? {};
  const release = baseline?.replaces ?? named ?? must(Object.keys(builds).at(-1), 'experiments have a binary');
  const sideAt = (distance: number): Side | undefined =>
    Object.entries(builds)
      .map(([name, build]) => ({release: name, build}))
      .findLast((one) => minorsBetween(release, one.release) === distance);
  return {
    build: {release, build: must(builds[release], 'the release has a binary')},
    baseline: baseline && local.baseline && {release: baseline.release, build: local.baseline},
    change: spec.baseline,
    others: {'previous minor': sideAt(-1), 'next minor': sideAt(1)},
    plant,
    hasExemptions: !hasNoExemptions(overrides),
  };
}

function experimentsOf(spec: CampaignSpec, run: RunKey, local: LocalFiles): ExperimentsTask {
  const {limits, plant} = spec;
  return {
    ...subjectOf(spec, local, run.release),
    needsBaseline: spec.baseline !== undefined,
    sharedFolder: local.sharedFolder,
    index: partIndexOf(spec, run),
    accepted: plant === undefined ? (limits.accepted ?? []) : [],
  };
}

export function jobOf(spec: CampaignSpec, run: RunKey, local: LocalFiles): Job {
  const job = runJobOf(spec, run, local);
  if (!isPart(spec, run.scenario)) return {...job, seed: secretOf(spec)?.seedOf(run.scenario, run.seed) ?? run.seed};
  const {scenario, seed, plant, overrides, isOneOfMany} = job;
  return {scenario, seed, plant, overrides, isOneOfMany, experiments: experimentsOf(spec, run, local)};
}

/** The search gets a path from the campaign's older releases, so that some of its runs begin there and upgrade. */
function releaseChoice({targets, overrides}: CampaignSpec, scenario: string, release: string): PlanOverride {
  const compare = (a: string, b: string): number => compareReleases(releaseOf(a), releaseOf(b));
  const drawsUpgrades = scenario === SEARCH && planFileIn(overrides) === undefined;
  const own = (drawsUpgrades ? targets : [])
    .flatMap((target) => (target.scenario === scenario ? (target.release ?? []) : []))
    .sort(compare);
  const pathTo = (last: string, hopCount: number): string[] => {
    const older = own.findLast((other) => compare(other, last) < 0 && minorsBetween(other, last) <= 1);
    return older === undefined || hopCount === 0 ? [last] : [...pathTo(older, hopCount - 1), last];
  };
  const path = pathTo(release, 2);
  return path.length === 1 ? {path: 'cluster.release', value: release} : {path: 'path', value: path.join()};
}

/** A failed run returns its record, and no page: its cause gets one. */
export function runJobOf(spec: CampaignSpec, {scenario, release, seed}: RunKey, local: LocalFiles): RunJob {
  const [, file = scenario, number = ''] = /^(.*)(#\d+)$/.exec(scenario) ?? [];
  const path = local.cases?.[file];
  const overrides = [
    ...(isCasePath(scenario) ? buildOverridesIn(spec.overrides) : spec.overrides),
    ...(release === undefined ? [] : [releaseChoice(spec, scenario, release)]),
    ...spec.binaries.map((one) =>
      binaryOverride(one.release, must(local.binaries?.[one.release], 'each binary has a local path')),
    ),
  ];
  const caseFile = path === undefined ? undefined : `${path}${number}`;
  const baseline = baselineOf(spec, local);
  const options = {
    twice: false,
    wantRecord: false,
    wantRecordOfDifference: true,
    hasNoPage: true,
    isOneOfMany: spec.targets.length > 1,
    baseline: baseline && !isBeginning(spec, {seed}) ? {...baseline, oneIn: 0} : baseline,
  };
  return {scenario, seed, caseFile, plant: spec.plant, overrides, ...options};
}
