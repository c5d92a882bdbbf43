// cli/campaign/nightly-change.ts: what a campaign without a baseline aims at: the functions that differ from those of the last build in its state.
import {driverPathOf, locateBuild} from '../../cluster/binary/build-file.ts';
import {clientOf, engineOf} from '../../history/engine.ts';
import {type Build, buildsIn, nameOfBuild, planFileIn} from '../../history/overrides.ts';
import {aimText} from '../../reports/campaign/coverage-rows.ts';
import {BUILD_NAME, type Change, type NightlyChange} from '../../runs/baseline/change/change.ts';
import {changeOf, compareWithDigests, joined} from '../../runs/baseline/change/changed-functions.ts';
import {stallLinesAt} from '../../runs/baseline/experiments/places.ts';
import {aimOf} from '../../runs/schedule/weights.ts';
import {type CampaignSpec, changeKeyOf} from '../../runs/spec.ts';
import type {LastBuild} from '../../runs/state/last-build.ts';
import {aimedCursorOf, type State} from '../../runs/state/state.ts';
import {goVersionOf} from '../../sim/linux/executable/go-build.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';

export interface Tonight {
  /** For the state. */
  readonly last: LastBuild;
  /** Why the campaign is not aimed, if it is not. */
  readonly reason: string;
}

/** Older binaries are only the start of upgrades. Undefined: the campaign is not a search in the newest one. */
function searchedBuildOf(spec: CampaignSpec): Build | undefined {
  const {baseline, overrides, targets} = spec;
  if (baseline !== undefined || planFileIn(overrides) !== undefined || clientOf(engineOf(spec)) !== undefined)
    return undefined;
  const [newest, build] = Object.entries(buildsIn(overrides) ?? {}).at(-1) ?? [];
  return targets.some(({release = newest}) => release === newest) ? build : undefined;
}

/** Undefined: the campaign neither uses nor replaces the last build. Throws InputError. */
export function compareWithLast(spec: CampaignSpec, before: LastBuild | undefined): Tonight | undefined {
  const build = searchedBuildOf(spec);
  if (build === undefined) return undefined;
  const driverPath = driverPathOf(build);
  const hasSameDriver = driverPath === undefined || build.driver?.sha256 === before?.driver?.sha256;
  if (build.sha256 === before?.build.sha256 && hasSameDriver)
    return {last: before, reason: 'the last campaign had the same build'};
  const table = tableOf(locateBuild(build));
  if (table === undefined) return undefined;
  const compiler = `${goVersionOf(table.file)}${build.hasRaceDetector === true ? ' -race' : ''} for ${build.processor}`;
  const {digests, compared} = compareWithDigests(table, before?.digests ?? {});
  const driverTable = driverPath === undefined ? undefined : tableOf(driverPath);
  const ofDriver = driverTable && compareWithDigests(driverTable, before?.driver?.digests ?? {});
  const driver = driverTable &&
    ofDriver &&
    build.driver && {sha256: build.driver.sha256, compiler: goVersionOf(driverTable.file), digests: ofDriver.digests};
  const last = {build: BUILD_NAME.parse(build), compiler, digests, ...(driver && {driver})};
  if (before === undefined) return {last, reason: 'the state has no earlier build'};
  if (before.compiler !== compiler)
    return {last, reason: `this build was made with ${compiler}, and the last one with ${before.compiler}`};
  // The driver is built with the user's Go, which need not be that of the binary.
  const canCompareDrivers = before.driver !== undefined && before.driver.compiler === driver?.compiler;
  const change = changeOf({build}, joined(compared, canCompareDrivers ? ofDriver?.compared : undefined));
  const since = `since etcd ${nameOfBuild(before.build)}`;
  if (change.isTooDifferent === true) return {last, reason: `too many functions have changed ${since}`};
  if (change.changed.length === 0) return {last, reason: `no function has changed ${since}`};
  return {
    last: {
      ...last,
      change: {
        ...change,
        since: before.build,
        stallLines: change.sparesMembers === true ? [] : stallLinesAt(locateBuild(build), change.changed, []),
      },
    },
    reason: 'earlier campaigns have made all experiments for the change',
  };
}

/** A build keeps its aim until earlier nights have made all experiments for it. */
export function openChangeOf(
  spec: CampaignSpec,
  tonight: Tonight | undefined,
  state: State,
): NightlyChange | undefined {
  const change = tonight?.last.change;
  const cursor = change && aimedCursorOf(state, spec.id, changeKeyOf(spec, change));
  return cursor?.hasEnded === true ? undefined : change;
}

/** For the log. */
export function aimNotes(spec: CampaignSpec, tonight: Tonight | undefined): string[] {
  const aim = aimOf(spec);
  if (aim !== undefined) return [`focused on ${aimText(aim)}`, ...throughNotes(spec.nightlyChange)];
  return tonight === undefined ? [] : [`not focused on a change: ${tonight.reason}`];
}

/** For the log. */
export function throughNotes(change: Change | undefined): string[] {
  const names = (change?.intermediaries ?? []).map(
    (one) => one.program + (one.package === undefined ? '' : ` with ${one.package}`),
  );
  const share = change?.sparesMembers === true ? 'most' : 'half of the';
  return names.length === 0 ? [] : [`${share} runs of the search go through the changed code: ${names.join(', ')}`];
}
