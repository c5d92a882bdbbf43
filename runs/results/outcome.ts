// runs/results/outcome.ts: judges a campaign, a shard, a merge or the seeds of `run`. Guarantee: it passes only if it has come to its
// end, with enough runs and all its shards, and every failed run is accepted or of a cause that --fail-on lets pass.

import {evidenceOfAskedTests} from '../../history/asked-tests.ts';
import {conclude, type Evidence} from '../../history/conclusion.ts';
import type {CostSummary} from '../../reports/baseline/cost-summary.ts';
import {isOpenWarning} from '../../reports/baseline/cost-words.ts';
import {brokenTestsText, OWN_TESTS} from '../../reports/baseline/own-tests.ts';
import type {CampaignReport, ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {changedBranchesIn, changedFunctionsIn} from '../../reports/campaign/coverage-rows.ts';
import {isFailing, isUndecided, isViolation} from '../../reports/campaign/failing.ts';
import {counted} from '../../reports/format.ts';
import type {Entry} from '../causes/entries.ts';
import {UNTESTED_CHANGE} from '../causes/names.ts';
import {isFinished} from '../output/manifest.ts';
import {type CampaignSpec, hasOnlyCost, isReview, needsEveryScenario, SEARCH, scenariosOf} from '../spec.ts';
import {evidenceOfClient} from './client-evidence.ts';
import {changedLinesOf, coverageOf} from './coverage.ts';
import type {ReportInput} from './report-input.ts';

type Judged = Pick<CampaignReport, 'outcome' | 'reason'>;

/** Among thousands of runs, one check will give up. The first line of the report says so. */
const UNKNOWN_SHARE = 0.01;
/** A check that also gives up on the baseline says nothing about a change. But with more such runs, too little was judged. */
const UNKNOWN_ON_BOTH_SHARE = 0.05;

/** One that is minor, or that the day has not brought, waits for the next night, which still has the earlier builds. */
const mayBeRegression = (cause: ReportedCause): boolean =>
  isViolation(cause) &&
  cause.age?.verdict === 'undecided' &&
  cause.age.isEarlier !== true &&
  cause.severity !== 'minor';

const undecided = (reason: string): Judged => ({outcome: 'undecided', reason});

/** A violation decides before missing shards or runs do, because more runs could not take it back. */
export function outcomeOf(
  input: ReportInput,
  entries: readonly Entry[],
  causes: readonly ReportedCause[],
  cost: CostSummary | undefined,
): Judged {
  const {file, tally, interruption, doubts: [doubt] = []} = input;
  const {minRuns} = file.spec.limits;
  const {isFound, failure} = file.selfCheck ?? {};
  if (isFound === false && failure === undefined) return {outcome: 'etcdsim-failed'};
  if (causes.some((cause) => isFailing(cause, input))) return {outcome: 'failed'};
  const brokenTests = input.accepted.hasCause(OWN_TESTS) ? undefined : brokenTestsText(file.spec.ownTests);
  if (brokenTests !== undefined) return {outcome: 'failed', reason: brokenTests};
  const changes = tally.change.summary(input.accepted).differences.filter(({isAccepted}) => !isAccepted);
  if (file.spec.limits.sameBehaviour === true && changes.length > 0) return {outcome: 'failed'};
  if (cost?.failsJob === true && cost.differences.some(isOpenWarning)) return {outcome: 'failed'};
  if (tally.total('errorCount') > 0) return {outcome: 'etcdsim-failed'};
  if ((file.merged?.missing.length ?? 0) > 0) return {outcome: 'not-enough'};
  if (!isFinished(file)) return {outcome: 'interrupted', reason: interruption};
  if (failure !== undefined) return undecided(`the build fails in the self-check: ${failure}`);
  if (doubt !== undefined) return undecided(doubt);
  if (cost?.failure !== undefined) return undecided(`only the build fails while costs are counted: ${cost.failure}`);
  if (input.passesUndecided !== true && causes.some(isUndecided))
    return undecided('a guarantee was broken, but it is unclear whether this change is the cause');
  const undatedCount = input.failOn === 'regression' ? causes.filter(mayBeRegression).length : 0;
  if (undatedCount > 0) return undecided(`${counted(undatedCount, 'cause')} may or may not be new in this build`);
  if (needsEveryScenario(file.spec) && tally.scenarios.some(({runCount}) => runCount === 0))
    return {outcome: 'not-enough'};
  if (tally.total('runCount') < (minRuns ?? 1)) return {outcome: 'not-enough'};
  const isLong = file.spec.limits.timeMs !== undefined && input.stateFolder !== undefined && !isReview(file.spec);
  const onBothCount = isReview(file.spec)
    ? Math.min(tally.unknownOnBothCount, UNKNOWN_ON_BOTH_SHARE * tally.total('runCount'))
    : 0;
  // Correct code fails at a limit that is too small, and other runs have the real one.
  const unknownCount = tally.total('unknownCount') - tally.atSmallLimitCount - onBothCount;
  if (unknownCount > (isLong ? UNKNOWN_SHARE * tally.total('runCount') : 0)) return {outcome: 'undecided'};
  const inDoubt = entries.flatMap((one) => one.inDoubt).reduce((sum, {count}) => sum + count, 0);
  if (inDoubt > 0) {
    const runs = counted(inDoubt, 'failed run looks', 'failed runs look');
    return undecided(`${runs} like a known cause, but etcdsim has not confirmed that the cause is the same`);
  }
  // With --fail-on any, each of them could have failed the job.
  const unreplayed = (input.failOn === 'any' && !isReview(file.spec) ? (input.found.unreplayed ?? []) : []).filter(
    (name) => !input.accepted.hasCause(name) && !entries.some((entry) => entry.name === name),
  );
  if (unreplayed.length > 0)
    return undecided(`there was no time to replay ${counted(unreplayed.length, 'open cause')}; raise --time`);
  const ofRuns = {count: tally.total('runCount'), lack: 'no run has ended', advice: 'raise --time'};
  // A shard has only a part of the evidence, and its merge has all.
  const ofWhole = file.spec.shard.count === 1 ? [...costEvidence(input, cost), ...changeEvidence(input)] : [];
  const ofAsked = evidenceOfAskedTests(file.spec.overrides, ofRuns.count, tally.leftOut);
  const {untested} = conclude('ok', ofRuns, ...ofAsked, ...clientEvidence(file.spec), ...ofWhole);
  return untested === undefined ? {outcome: 'passed'} : undecided(untested);
}

/** Part of the search needs the driver of the newest build. */
function clientEvidence(spec: CampaignSpec): Evidence[] {
  const isSearched = scenariosOf(spec).includes(SEARCH);
  return isSearched ? evidenceOfClient(spec.overrides, {requiresAll: spec.limits.requireAll === true}) : [];
}

function costEvidence({file, failsOnCost}: ReportInput, cost: CostSummary | undefined): Evidence[] {
  const isAsked = (failsOnCost === true && cost?.actionCount !== 0) || hasOnlyCost(file.spec);
  return isAsked ? [{count: cost?.comparedCount ?? 0, lack: 'no cost was compared', advice: 'raise --time'}] : [];
}

function changeEvidence({file: {spec}, tally, accepted}: ReportInput): Evidence[] {
  const {baseline, limits} = spec;
  if (baseline === undefined || limits.change === undefined || hasOnlyCost(spec)) return [];
  if (accepted.hasCause(UNTESTED_CHANGE)) return [];
  const {executedCount, timingCount, differences} = tally.change.summary(accepted);
  const lines = tally.experiments.summary(0)?.lines ?? [];
  const reachedCount =
    lines.filter(({actionCount}) => actionCount > 0).length +
    differences.length +
    Number(tally.differential.summary().hasExecutedChange);
  const lack = 'your change was not tested';
  // Without a changed function, every passing run counts as one that has executed the change.
  if (baseline.changed.length > 0 || baseline.isTooDifferent === true || limits.change === 'in-build') {
    const advice = `raise --time, or accept that with the line 'Etcdsim-Accept: ${UNTESTED_CHANGE}'`;
    const parts = [
      changedBranchesIn(changedLinesOf(spec, tally)),
      changedFunctionsIn({coverage: coverageOf(spec, tally)}),
    ];
    const hasMostRun = parts.every((one) => one === undefined || 2 * one.ranCount >= one.count);
    return [
      {count: executedCount + reachedCount, lack: `${lack}, because no run has executed it`, advice},
      {count: Number(hasMostRun), lack: 'most of your change was not tested', advice},
    ];
  }
  const advice = 'check that --binary has the change and --baseline lacks it, or use --build';
  return [{count: timingCount + reachedCount, lack: `${lack}, because no function and no run differs`, advice}];
}
