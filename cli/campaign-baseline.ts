// cli/campaign-baseline.ts: `campaign --baseline PATH`: the build before the change, and how the tested build differs from it.

import {must} from '../base/assert.ts';
import {InputError} from '../base/input-error.ts';
import {compareBuilds} from '../cluster/binary/changed-functions.ts';
import type {CampaignSpec} from '../commands/campaign/spec.ts';
import {type Build, buildsIn, nameOfBuild, type PlanOverride} from '../history/overrides.ts';
import {counted} from '../reports/format.ts';
import {missingRestoreTool} from '../scenarios/setup-problem.ts';

export interface Baseline {
  readonly inSpec: NonNullable<CampaignSpec['baseline']>;
  /** With its path on this machine. */
  readonly build: Build;
  /** For the user: what is compared with what. */
  readonly notes: readonly string[];
}

const named = (build: Build): string => `etcd ${nameOfBuild(build)}`;

/** `overrides`: those of `--binary`. Throws InputError. */
export function baselineOf([release, build]: readonly [string, Build], overrides: readonly PlanOverride[]): Baseline {
  const builds = buildsIn(overrides);
  if (builds === undefined)
    throw new InputError(
      `--baseline ${build.file}: it is the build before a change; add the build after it with --binary PATH`,
    );
  // Older binaries are only the start of upgrades.
  const replaces = release in builds ? release : must(Object.keys(builds).at(-1), 'there is a build');
  const tested = must(builds[replaces], 'it is one of the builds');
  const compared = compareBuilds(tested, build);
  const changed = compared.kind === 'compared' ? [...compared.changed] : [];
  const {sha256, version, commit} = build;
  const inSpec = {build: {sha256, version, ...(commit !== undefined && {commit})}, release, replaces, changed};
  const lacked = missingRestoreTool(replaces, tested) === undefined ? missingRestoreTool(release, build) : undefined;
  const ofTool = lacked === undefined ? [] : [`A failure after a restore cannot be compared: ${lacked.message}.`];
  return {inSpec, build, notes: [`${named(tested)}; ${differenceText(compared, build)}`, ...ofTool]};
}

function differenceText(compared: ReturnType<typeof compareBuilds>, baseline: Build): string {
  if (compared.kind === 'same-file')
    return 'the baseline is the same file, so the search is not aimed. Did both paths get the same commit?';
  if (compared.kind === 'other-go')
    return (
      `it was built with ${compared.go} and the baseline with ${compared.baselineGo}, so their functions cannot be ` +
      'compared, and the search is not aimed. Build both with the same Go'
    );
  const {length} = compared.changed;
  if (length === 0) return `no function differs from the baseline, ${named(baseline)}, so the search is not aimed`;
  return `${counted(length, 'function differs', 'functions differ')} from the baseline, ${named(baseline)}`;
}
