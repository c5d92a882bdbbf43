// cli/pull-request/review-builds.ts: the two builds of a review: made from the user's checkout, with the change's own tests, or
// finished ones.

import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {type Change, hasCode} from '../../commands/pull-request/change.ts';
import {OwnTests} from '../../commands/pull-request/own-tests/own-tests.ts';
import type {Build} from '../../history/overrides.ts';
import type {OwnTest} from '../../reports/baseline/own-tests.ts';
import {type BuildFiles, copyBuild, haveSamePrograms, keepBuild} from '../../runs/baseline/build-copies.ts';
import {readDiff} from '../../runs/baseline/change/source-diff.ts';
import {checkoutAt, commitOf} from '../../runs/bisect/history.ts';
import {Worktree} from '../../runs/bisect/worktree.ts';
import type {CampaignArguments} from '../campaign/campaign-command.ts';
import {buildsAt} from '../options/binary-option.ts';
import {buildCommandOf} from '../options/build-option.ts';
import {useDriver} from '../options/driver-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {lateFinder} from './late-goroutines.ts';

export interface Job {
  readonly given: Pick<CampaignArguments, 'build' | 'built' | 'binary' | 'baseline' | 'jobs'>;
  readonly out: string;
  readonly needsDriver: boolean;
  readonly say: (line: string) => void;
}

/** Paths of etcd. `binary` can begin with older releases. */
interface Builds {
  readonly binary: readonly string[];
  readonly baseline: string;
  /** They are known to be those after and before the change. */
  readonly isOfChange: boolean;
}

/** Why there is nothing to run. */
interface NoCampaign {
  readonly reason: string;
}

export type Built = (Builds | NoCampaign) & {readonly ownTests?: OwnTest[]};

const buildsOf = async (paths: readonly string[], option: string): Promise<Build[]> =>
  (await buildsAt(paths, option)).map(([, build]) => build);

const baselineAt = async (path: string): Promise<Build> =>
  must((await buildsOf([path], '--baseline'))[0], 'a path has one');

/** Throws InputError and BuildInterrupted. */
export async function ownBuilds(job: Job, change: Change): Promise<Built> {
  const {given, out, say, needsDriver} = job;
  const {build: command, binary: older = []} = given;
  // A job with a wrong base must not be green for every pull request.
  if (change.files.length === 0 && change.commits.length === 0)
    throw new InputError(
      `${change.source}: nothing has changed since then; name the commit before your change with --base`,
    );
  if (!hasCode(change, command)) return {reason: 'the change touches no code of the binary'};
  const how = buildCommandOf(given, needsDriver);
  const finished = given.baseline === undefined ? undefined : await baselineAt(given.baseline);
  const worktree = await Worktree.open(change);
  try {
    say('building the change');
    const tested = await worktree.build({name: 'the change', commit: change.head, patch: change.uncommitted}, how);
    const tests = new OwnTests(worktree, change, job);
    await tests.runWithChange();
    const base = {name: 'the base', commit: change.base};
    let baseline: BuildFiles;
    if (finished === undefined) {
      say('building the base');
      baseline = await worktree.build(base, how);
    } else {
      baseline = needsDriver ? await useDriver(finished, {isBaseline: true}) : finished;
      // etcd's end-to-end tests start the programs in this folder.
      copyBuild(baseline, join(worktree.enter(base), 'bin'));
    }
    const diff = readDiff(change.diff.toString(), change.source);
    const findLate = lateFinder({diff, say, threadCount: parseJobs(given.jobs), signal: worktree.signal});
    const ownTests = await tests.runWithoutChange(findLate);
    worktree.requireGoingOn('the tests of the change');
    const builds = kept([tested], baseline, true, out);
    return {...('reason' in builds ? builds : {...builds, binary: [...older, ...builds.binary]}), ownTests};
  } finally {
    worktree.close();
  }
}

/** Throws InputError. */
export async function finishedBuilds({given, out, needsDriver}: Job, change: Change | undefined): Promise<Built> {
  const tested = await buildsOf(given.binary ?? [], '--binary');
  const baseline = await baselineAt(must(given.baseline, 'it was checked'));
  // etcd's scripts/build_lib.sh links the commit into the binary.
  const isAt = (hash: string, {commit}: Build): boolean => commit !== undefined && hash.startsWith(commit);
  const isOfChange =
    change !== undefined &&
    change.files.length > 0 &&
    (!hasCode(change) || (isAt(change.base, baseline) && tested.some((one) => isAt(change.head, one))));
  if (!needsDriver) return kept(tested, baseline, isOfChange, out);
  const withDrivers = [];
  for (const one of tested) withDrivers.push(await useDriver(one));
  return kept(withDrivers, await useDriver(baseline, {isBaseline: true}), isOfChange, out);
}

function kept(
  binary: readonly BuildFiles[],
  baseline: BuildFiles,
  isOfChange: boolean,
  out: string,
): Builds | NoCampaign {
  if (binary.every((one) => haveSamePrograms(one, baseline))) return {reason: 'both builds are the same file'};
  return {binary: binary.map((one) => keepBuild(one, out)), baseline: keepBuild(baseline, out), isOfChange};
}

/** Builds the commit that is checked out, into `bin` in the output folder. Throws InputError and BuildInterrupted. */
export async function buildHead({given, out, needsDriver}: Job): Promise<void> {
  const checkout = checkoutAt(process.cwd());
  const source = {name: 'the base', commit: must(commitOf(checkout.root, 'HEAD'), 'it is a clone at the base')};
  const worktree = await Worktree.open(checkout);
  try {
    copyBuild(await worktree.build(source, buildCommandOf(given, needsDriver)), join(out, 'bin'));
  } finally {
    worktree.close();
  }
}
