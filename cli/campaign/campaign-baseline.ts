// cli/campaign/campaign-baseline.ts: `campaign --baseline PATH`: the build before the change, and how the tested build differs from it.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {locateBuild} from '../../cluster/engines/binary/build-file.ts';
import {type Build, buildsIn, nameOfBuild, type PlanOverride} from '../../history/overrides.ts';
import {counted, someOf} from '../../reports/format.ts';
import {haveSamePrograms} from '../../runs/baseline/build-copies.ts';
import {type Change, changedLinesIn} from '../../runs/baseline/change/change.ts';
import {type BuildComparison, changeOf, compareBuilds} from '../../runs/baseline/change/changed-functions.ts';
import type {FileDiff} from '../../runs/baseline/change/source-diff.ts';
import type {CampaignSpec} from '../../runs/spec.ts';
import {missingRestoreTool} from '../../scenarios/plan/setup-problem.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';

export interface Baseline {
  readonly inSpec: NonNullable<CampaignSpec['baseline']>;
  /** With its path on this machine. */
  readonly build: Build;
  /** For the user: what is compared with what. */
  readonly notes: readonly string[];
}

const named = (build: Build): string => `etcd ${nameOfBuild(build)}`;

/** `overrides`: those of `--binary`. `testedRelease`: of the one that it is compared with, if that is known. Throws InputError. */
export function baselineOf(
  [release, build]: readonly [string, Build],
  overrides: readonly PlanOverride[],
  diff?: readonly FileDiff[],
  testedRelease: string = release,
): Baseline {
  const builds = must(buildsIn(overrides), 'a baseline comes with --binary');
  // Older binaries are only the start of upgrades.
  const replaces = testedRelease in builds ? testedRelease : must(Object.keys(builds).at(-1), 'there is a build');
  const tested = must(builds[replaces], 'it is one of the builds');
  requireSameDetector(tested, build);
  const compared = compareBuilds(tested, build);
  const change = changeOf({build: tested, baseline: build}, compared, diff);
  const hasOtherTools = tested.sha256 === build.sha256 && !haveSamePrograms(tested, build);
  const {sha256, version, commit} = build;
  const inSpec = {
    build: {sha256, version, ...(commit !== undefined && {commit})},
    release,
    replaces,
    ...change,
    ...(hasOtherTools && {hasOtherTools}),
  };
  const lacked = missingRestoreTool(replaces, tested) === undefined ? missingRestoreTool(release, build) : undefined;
  const ofTool = lacked === undefined ? [] : [`A failure after a restore cannot be compared: ${lacked.message}.`];
  const ofDriver =
    tested.driver === undefined || build.withoutDriver === undefined
      ? []
      : [`A failure through the Go client cannot be compared with the baseline, because ${build.withoutDriver}.`];
  const difference = `${named(tested)}; ${hasOtherTools && compared.kind === 'same-file' ? 'only its tools differ from the baseline' : differenceText(compared, build, change)}`;
  return {inSpec, build, notes: [difference, ...diffNotes(change), ...throughNotes(change), ...ofTool, ...ofDriver]};
}

/** The detector changes the code of every function and the order of goroutines, and only one build could have a data race. */
function requireSameDetector(tested: Build, baseline: Build): void {
  const [own, other] = [tested, baseline].map((one) => hasRaceDetector(locateBuild(one)));
  if (own === other) return;
  const which = own
    ? "your build has Go's race detector, and the baseline has not"
    : "the baseline has Go's race detector, and your build has not";
  throw new InputError(`${which}; build both with -race, or both without it`);
}

function differenceText(compared: BuildComparison, baseline: Build, change: Change): string {
  const aim = change.changed.length === 0 ? ', so the search is not focused' : '';
  if (compared.kind === 'same-file') return `the baseline is the same file${aim}. Did both paths get the same commit?`;
  if (compared.kind === 'other-go')
    return (
      `it was built with ${compared.go} and the baseline with ${compared.baselineGo}, so their functions cannot be ` +
      'compared, and the search is not focused. Unless that is your change, build both with the same Go'
    );
  const {edited, moved} = compared;
  const from = `from the baseline, ${named(baseline)}`;
  const differ = ({length}: readonly string[]): string => counted(length, 'function differs', 'functions differ');
  if (edited.length + moved.length === 0) return `no function differs ${from}${aim}`;
  const tooMany = change.isTooDifferent === true ? `. That is too much to focus on${aim}` : '';
  if (edited.length === 0) return `${differ(moved)} ${from}, but only in offsets${tooMany}`;
  const others = moved.length === 0 ? '' : `; in ${counted(moved.length, 'other')}, only offsets have moved`;
  return `${differ(edited)} ${from}${others}${tooMany}`;
}

function diffNotes(change: Change): string[] {
  const {diff} = change;
  if (diff === undefined) return [];
  const lines = changedLinesIn(change);
  const fileCount = new Set(lines.map(({file}) => file)).size;
  const found =
    fileCount === 0
      ? 'no changed line with code was found in the binary'
      : `the search is focused on ${counted(lines.length, 'changed line')} with code, in ${counted(fileCount, 'file')}`;
  const limits = change.largeLimits?.map(({name}) => name);
  const lowered = limits === undefined ? [] : [`some runs lower the limits of those lines: ${someOf(limits)}`];
  return [found, ...lowered, ...diff.warnings.map((warning) => `warning: ${warning}`)];
}

function throughNotes({intermediaries = [], sparesMembers}: Change): string[] {
  const names = intermediaries.map((one) => one.program + (one.package === undefined ? '' : ` with ${one.package}`));
  const share = sparesMembers === true ? 'most' : 'half of the';
  return names.length === 0 ? [] : [`${share} runs of the search go through the changed code: ${names.join(', ')}`];
}
