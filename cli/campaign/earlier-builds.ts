// cli/campaign/earlier-builds.ts: what a campaign on a binary takes from the builds that its state has kept: the baseline
// of the night, the older builds, and the commits since then.
// Guarantee: a kept build is executed only with the user's consent. Anyone could have put the folder there.
import {join} from 'node:path';
import {askGit} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {checkoutOf} from '../../cluster/engines/binary/driver/etcd-checkout.ts';
import {functionsOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {carriedAccepts} from '../../commands/pull-request/carried-accepts.ts';
import {type Change, readChange} from '../../commands/pull-request/change.ts';
import {type Build, buildsIn, idOfBuild, nameOfBuild, type PlanOverride} from '../../history/overrides.ts';
import {BUILD_NAME, type BuildName} from '../../runs/baseline/change/change.ts';
import {readDiff} from '../../runs/baseline/change/source-diff.ts';
import type {CampaignSpec} from '../../runs/spec.ts';
import {folderOfBuild, keyOfBuild, readKeptBuilds, testedBuildOf} from '../../runs/state/kept-builds.ts';
import type {EarlierBuild} from '../../runs/trials/try-builds.ts';
import {buildsAt} from '../options/binary-option.ts';
import {useDriver} from '../options/driver-option.ts';
import {type Baseline, baselineOf} from './campaign-baseline.ts';
import {type ListedBuild, withLackingBuilds} from './lacking-builds.ts';
import type {NightBuilder} from './night-builder.ts';

export interface EarlierBuilds {
  readonly past: NonNullable<CampaignSpec['past']>;
  /** Those that differ from tonight's and may be executed, the newest first. */
  readonly builds: readonly EarlierBuild[];
  /** Present if the build has changed since the last night. */
  readonly baseline?: Baseline | undefined;
  readonly notes: readonly string[];
}

interface Night {
  readonly state: string;
  readonly mayExecute: boolean;
  /** Undefined: it is drawn, so no earlier night has it. */
  readonly id: string | undefined;
  /** Those of --binary. Older binaries are only the start of upgrades. */
  readonly overrides: readonly PlanOverride[];
  /** It makes the builds that the state lacks, or that may not be executed. */
  readonly builder?: NightBuilder | undefined;
}

/** Undefined: the campaign has no binary on the virtual clock. Throws InputError. */
export async function earlierBuildsOf(night: Night): Promise<EarlierBuilds | undefined> {
  const {state, id, overrides, builder} = night;
  const mayExecute = night.mayExecute || builder !== undefined;
  const [replaces, tested] = Object.entries(buildsIn(overrides) ?? {}).at(-1) ?? [];
  if (replaces === undefined || tested === undefined) return undefined;
  const checkout = builder?.checkout.root ?? checkoutOf(tested.file);
  const commit = tested.commit ?? (checkout && askGit(checkout, ['rev-parse', '--verify', '--quiet', 'HEAD']));
  const key = keyOfBuild(tested);
  // A night that runs again is judged as it was the first time. But one id can also be given to several builds.
  const stored = readKeptBuilds(state);
  const ofOtherNights = stored.filter(({night}) => night !== id);
  const kept = ofOtherNights.length > 0 ? ofOtherNights : stored.filter((one) => one.key !== key);
  const listed = kept.filter((one) => one.key !== key);
  const notes: string[] = [];
  const made: readonly ListedBuild[] =
    builder === undefined ? listed : await withLackingBuilds(listed, {...night, builder}, notes);
  // Nothing that reaches the binary may have changed since the release.
  const others = made.filter((one) => (one.keyOfMade ?? one.key) !== key);
  if (!mayExecute && others.length > 0)
    notes.push(`the earlier builds in ${state} are executed only with --state or --fail-on regression`);
  const builds: EarlierBuild[] = [];
  const lacks: string[] = [];
  for (const one of mayExecute ? others : []) {
    const found = await openBuild(state, one, tested);
    if (typeof found === 'string')
      lacks.push(`the earlier build ${idOfBuild(nameOfBuild(one.build))} cannot be used: ${found}`);
    else builds.push({...found, replaces, name: testedBuildOf(one)});
  }
  notes.push(...lacks);
  const [newest] = builds;
  const isSameBuild = kept[0]?.key === key;
  const since = (build: BuildName | undefined): Change | undefined => changeSince(build, checkout, notes);
  const day = isSameBuild ? undefined : since(newest?.name);
  const diff = day && day.diff.length > 0 ? readDiff(day.diff.toString(), `the change since ${day.base}`) : undefined;
  // The last night's release can be among tonight's older binaries, and must not be compared with itself.
  const baseline = isSameBuild
    ? undefined
    : newest && baselineOf([newest.release, newest.build], overrides, diff, replaces);
  // A cause can be found some nights after its commit, for as long as a build without it is kept.
  const all = builds.length === 1 && !isSameBuild ? day : since(builds.at(-1)?.name);
  const accepts = acceptsIn((all ?? day)?.commits ?? [], notes);
  const past = {
    build: {...BUILD_NAME.parse({...tested, commit}), key},
    earlier: mayExecute ? others.map(testedBuildOf) : [],
    ...(lacks.length > 0 && {whyLacking: lacks.at(-1)}),
    change: isSameBuild ? ('none' as const) : kindOfChange(baseline, tested, newest?.name.key === kept[0]?.key),
    accepts,
  };
  return {past, builds, baseline, notes: [...new Set(notes)]};
}

/** A string says why it cannot be used. */
async function openBuild(
  state: string,
  {key, build: name, made, whyLacking}: ListedBuild,
  tested: Build,
): Promise<Pick<EarlierBuild, 'build' | 'release'> | string> {
  if (whyLacking !== undefined) return whyLacking;
  const path = made ?? join(folderOfBuild(state, key), 'etcd');
  if (sha256Of(path) !== name.sha256) return `${path} is missing or damaged`;
  try {
    const [[release, build] = []] = await buildsAt([path], '--state');
    if (release === undefined || build === undefined) return `${path} is no build of etcd`;
    if (build.hasRaceDetector !== tested.hasRaceDetector) return 'only one of the builds has the race detector';
    return {release, build: await useDriver(build, {isBaseline: true})};
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

/** Only etcd's own functions are measured, so a change in a library could concern any reproduction. */
function kindOfChange(baseline: Baseline | undefined, tested: Build, isOfLastNight: boolean): 'located' | 'unknown' {
  if (baseline === undefined || baseline.inSpec.isTooDifferent === true || !isOfLastNight) return 'unknown';
  const {changed} = baseline.inSpec;
  const own = new Set(functionsOf(tested).names);
  return changed.every((name) => own.has(name)) ? 'located' : 'unknown';
}

/** Undefined: the binary lies in no checkout, or that lacks the commit. */
function changeSince(build: BuildName | undefined, checkout: string | undefined, notes: string[]): Change | undefined {
  if (build?.commit === undefined || checkout === undefined) return undefined;
  try {
    return readChange(checkout, build.commit, {isCi: false});
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    notes.push(`${checkout} lacks the commits since ${build.commit.slice(0, 9)}, so their Etcdsim-Accept is not read`);
    return undefined;
  }
}

/** A commit on main cannot be amended, so a wrong line must not stop every night. */
function acceptsIn(commits: Change['commits'], notes: string[]): string[] {
  return commits.flatMap((commit) => {
    try {
      const carried = carriedAccepts([commit]);
      notes.push(...carried.map(({name, place}) => `accepts ${name}, as ${place} says`));
      return carried.map(({name}) => name);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      notes.push(`warning: ${error.message}`);
      return [];
    }
  });
}
