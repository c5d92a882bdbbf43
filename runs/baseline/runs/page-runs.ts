// runs/baseline/runs/page-runs.ts: makes the runs for the page that shows both builds: one on each to find the first
// difference, and one that traces the changed lines before it. All of them end soon after the moment of interest.
import {must} from '../../../base/assert.ts';
import {virtualEngineOf} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {nameOfBuild} from '../../../history/overrides.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {BaselinePage} from '../../../reports/baseline/baseline-page.ts';
import type {Change} from '../change/change.ts';
import {type LineHit, linesOfDiff, withChangedLines} from '../change/last-changed-lines.ts';
import {differenceOf, isOfDatabase, partingOf, type Views} from './first-difference.ts';
import {timeOf} from './judge-pair.ts';
import {type Baseline, PairedRuns} from './paired-runs.ts';
import {sharedPast} from './shared-past.ts';
import {answersAtFailure, sideBySide} from './side-by-side.ts';

export interface PageRunsOptions {
  readonly baseline: Baseline;
  readonly change: Change;
  /** Of a run that passes: when its first difference showed. */
  readonly known?: {readonly kind: string; readonly atUs?: number | undefined} | undefined;
}

/** The other build gets this long for its response. */
const AFTERWARDS_US = 1_000_000;
/** Each changed line that runs in this time before the difference stops its member, which takes real time. */
const TRACED_US = 1_000_000;
const LINES_SHOWN = 12;

/** What two views show. `foundUs`: when the run has failed, or has differed. */
export function comparedViews(
  views: Views,
  foundUs: number,
): Pick<BaselinePage, 'atUs' | 'sharedCount' | 'shared' | 'pending' | 'difference' | 'parting'> {
  const found = differenceOf(views);
  const difference = found && sideBySide(views, found);
  const parted = partingOf(views);
  const parting = parted && {atUs: parted.atUs, member: parted.member};
  const atUs = difference?.atUs ?? parting?.atUs ?? foundUs;
  return {atUs, ...sharedPast(views, atUs, difference), difference, parting};
}

/** A loop would fill the list with the same few lines. */
export function lastOfEach(hits: readonly LineHit[]): LineHit[] {
  const isSame = (a: LineHit, b: LineHit): boolean => a.member === b.member && a.file === b.file && a.line === b.line;
  return hits.filter((hit) => hits.findLast((one) => isSame(one, hit)) === hit).slice(-LINES_SHOWN);
}

/** `record`: a run of binaries. `finding`: its failure, if it has one. Throws InputError. */
export async function baselinePageOf(
  record: RunRecord,
  finding: Finding | undefined,
  {baseline, change, known}: PageRunsOptions,
): Promise<BaselinePage> {
  const failure = finding && {atUs: timeOf(finding, record), message: finding.message};
  const foundUs = failure?.atUs ?? known?.atUs ?? record.statistics.simulatedUs;
  const untilUs = foundUs + AFTERWARDS_US;
  // The run itself need not read the databases at that time.
  const options = {untilUs, storedAtUs: known !== undefined && isOfDatabase(known) ? known.atUs : undefined};
  const runs = new PairedRuns(record, baseline);
  const views: Views = [(await runs.onBuild(options)).view, (await runs.onBaseline(options)).view];
  const compared = comparedViews(views, foundUs);
  const {atUs, difference} = compared;
  const engine = virtualEngineOf(record);
  const build = must(
    engine.program === 'model' ? undefined : engine.binaries[baseline.replaces],
    'it has run the build',
  );
  const isOfDiff = linesOfDiff(change, build).length > 0 || change.diff?.ofDriver !== undefined;
  const fromUs = Math.max(0, (difference?.sentUs ?? atUs) - TRACED_US);
  const trace = () => withChangedLines(build, change, {fromUs, untilUs: atUs}, () => runs.onBuild({untilUs: atUs + 1}));
  const traced = isOfDiff || change.changed.length > 0 ? await trace() : undefined;
  return {
    scenario: record.scenario,
    seed: record.seed,
    builds: {own: nameOfBuild(build), baseline: nameOfBuild(baseline.build)},
    ...compared,
    untilUs,
    failure,
    answers: failure && difference === undefined ? answersAtFailure(views, failure.atUs) : undefined,
    code: traced && {fromUs, isOfDiff, lines: lastOfEach(traced.hits)},
  };
}
