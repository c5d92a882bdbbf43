// runs/state/regression-fixed.ts: whether tonight's build has fixed a regression. It is the comparison that has shown the
// regression, the other way round, so it needs no rate and no minimal reproduction.
// Guarantee: there is a row only if the reproduction fails on a kept build.

import {must} from '../../base/assert.ts';
import {failedBy, selectionOf} from '../../history/counted-findings.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {buildOverride, buildsIn, choiceOf} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {BuildName} from '../baseline/change/change.ts';
import {compareFailure} from '../baseline/runs/compare-failure.ts';
import type {Baseline} from '../baseline/runs/paired-runs.ts';
import type {JobResult} from '../jobs/job-result.ts';
import type {CampaignSpec} from '../spec.ts';
import {REPLAYED, type Trial, trialOf} from '../trials/trial.ts';
import type {EarlierBuild} from '../trials/try-builds.ts';

interface Reproduction {
  /** Its runs with the recorded seed, in this campaign. */
  readonly runsIn: (spec: CampaignSpec) => Promise<readonly JobResult[]>;
  readonly isSame: (finding: Finding) => boolean;
}

const PLACE = 'the reproduction';

/** The kept builds that came after the last one without it. `builds`: the newest first. */
export function buildsSince(without: BuildName, builds: readonly EarlierBuild[]): readonly EarlierBuild[] {
  const at = builds.findIndex(({name}) => name.sha256 === without.sha256);
  return at < 0 ? builds : builds.slice(0, at);
}

function withBuild(spec: CampaignSpec, {build, release, replaces}: Baseline): CampaignSpec {
  const overrides = spec.overrides.map((one) => {
    const choice = choiceOf(one);
    return choice.kind === 'build' && choice.release === replaces ? buildOverride(release, build) : one;
  });
  const targets = spec.targets.map((one) => (one.release === replaces ? {...one, release} : one));
  return {...spec, overrides, targets, baseline: undefined, past: undefined};
}

/** The row of tonight's build, if any. `builds`: those that may have the bug, as from buildsSince(). Throws InputError. */
export async function trialsOfFix(
  {runsIn, isSame}: Reproduction,
  spec: CampaignSpec,
  builds: readonly Baseline[],
): Promise<Trial[]> {
  for (const broken of builds) {
    const failed = (await runsIn(withBuild(spec, broken))).find(({findings}) => findings.some(isSame));
    const finding = failed?.findings.find(isSame);
    if (failed?.record === undefined || finding === undefined) continue;
    const record = failedBy(decodeRunRecord(failed.record, PLACE), selectionOf(finding));
    const build = must(buildsIn(spec.overrides)?.[broken.replaces], 'tonight has the build');
    const baseline = {build, release: broken.replaces, replaces: broken.release};
    const about = {...record, findings: record.findings.filter(isSame)};
    const {comparison} = await compareFailure(about, PLACE, {baseline, isQuick: true});
    return [{...trialOf(REPLAYED, build.sha256, comparison), witness: broken.build.sha256}];
  }
  return [];
}
