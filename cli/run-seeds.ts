// cli/run-seeds.ts: `etcdsim run` with many seeds: a campaign. Results are saved while it runs; at the end, also after Ctrl-C, SIGTERM or
// a limit, come the table, the page and the JUnit file.

import {cpuSeconds} from '../base/host/cpu-time.ts';
import type {CampaignOutcome} from '../commands/campaign/campaign.ts';
import {runCampaign} from '../commands/campaign/campaign.ts';
import {saveCampaign, saveJunit} from '../commands/campaign/campaign-files.ts';
import type {ExplainedCause} from '../commands/campaign/causes/explain-causes.ts';
import {causeDocuments, causeNames, explainCampaign, explanations} from '../commands/campaign/causes/explain-causes.ts';
import {ResultStore} from '../commands/campaign/output/result-store.ts';
import type {AcceptedFailures} from '../commands/campaign/results/accepted-failures.ts';
import type {Growth} from '../commands/campaign/runs/guide.ts';
import {GUIDE_AHEAD, Guide} from '../commands/campaign/runs/guide.ts';
import type {Job} from '../commands/campaign/runs/job.ts';
import {type RunKey, RunOrder} from '../commands/campaign/spec.ts';
import type {Stopper} from '../commands/campaign/stopper.ts';
import type {CauseOf, LinesOf} from '../commands/campaign/summary.ts';
import {EXPLAIN_SECONDS_MIN} from '../explain/save-explanation.ts';
import {showsProgress} from './busy.ts';
import type {Search} from './compat/known-bug-fields.ts';
import {exitCodeOf} from './exit-code.ts';
import {causeLines} from './explain-campaign.ts';
import {campaignLines} from './print-run.ts';
import {programName} from './program-name.ts';
import {Progress} from './progress.ts';
import {optionsLine, reproduceLine} from './reproduce.ts';
import {DEFAULT_OUT} from './save.ts';
import type {SeedRange} from './values.ts';

type Base = Pick<Job, 'plant' | 'overrides' | 'twice'>;

/** After a violation, the last third of --time is for its cause, and at most this long. */
const KEPT_SECONDS_MAX = 120;

/** What the user has named. */
export interface NamedRuns {
  /** Scenarios and cases, in the order of their runs. */
  readonly scenarios: readonly string[];
  /** The shipped cases of `all` among them. */
  readonly inTurns: readonly string[];
  /** For the command that repeats the campaign. */
  readonly words: readonly string[];
}

/** The runs of a campaign. */
export interface SeedsToRun extends NamedRuns {
  readonly range: SeedRange;
  readonly base: Base;
  readonly threadCount: number;
  /** Changes plans that reached something new. */
  readonly isGuided?: boolean;
}

/** Options of `run` that concern the output. */
export interface SeedsOutput {
  readonly stopper: Stopper;
  readonly accepted: AcceptedFailures;
  readonly time?: string;
  readonly out?: string;
  readonly junit?: string;
  readonly digests?: boolean;
  readonly json?: boolean;
  readonly search?: Search;
  /** False: failures are listed, not explained. */
  readonly explain?: boolean;
}

/** Runs the seeds and prints the results; returns the exit code. */
export async function runSeeds(runs: SeedsToRun, given: SeedsOutput): Promise<number> {
  const {scenarios, inTurns, range, base, threadCount} = runs;
  const targets = scenarios.map((scenario) =>
    inTurns.includes(scenario) ? {scenario, takesTurns: true as const} : {scenario},
  );
  const order = new RunOrder({targets, seeds: range, shard: {index: 1, count: 1}});
  const progress = new Progress(isEndless(range) ? undefined : order.count);
  const warn = (line: string) => progress.note(line);
  const out = given.out ?? DEFAULT_OUT;
  const guide = runs.isGuided === true ? new Guide({out}) : undefined;
  const reproduce = (failure: {scenario: string; seed: number}) =>
    reproduceLine(failure, {...base, overrides: guide?.overridesOf(failure) ?? base.overrides});
  const store = new ResultStore({out, program: programName(), reproduce, warn});
  const keptSeconds = given.explain === false ? 0 : Math.min(KEPT_SECONDS_MAX, given.stopper.secondsLeft / 3);
  let hasViolation = false;
  let outcome: CampaignOutcome;
  try {
    outcome = await runCampaign({
      scenarios,
      jobs: guide === undefined ? jobsOf(order, base) : guided(jobsOf(order, base), guide),
      threadCount,
      ahead: guide && GUIDE_AHEAD,
      stopper: given.stopper,
      store,
      accepted: given.accepted,
      keepDigests: given.digests,
      onResult: (result) => {
        hasViolation ||= result.verdict === 'violation' && !given.accepted.has(result);
        if (hasViolation && given.stopper.secondsLeft < keptSeconds) given.stopper.stopRuns('--time');
        guide?.learn(result);
        given.search?.add(result);
        progress.add(result.verdict !== 'ok');
      },
    });
  } finally {
    progress.stop();
  }
  const {summary} = outcome;
  const {isInterrupted} = given.stopper;
  const isExplained =
    given.explain !== false && !isInterrupted && summary.scenarios.some(({violationCount}) => violationCount > 0);
  const campaign = {
    summary,
    out: store.out,
    reproduce,
    startOf: (run: RunKey) => ({...base, overrides: guide?.overridesOf(run) ?? base.overrides}),
    seeds: guide === undefined && outcome.stoppedBy === undefined ? range : undefined,
  };
  const wantsPage = given.out !== undefined || summary.failureCount > 0;
  const command = commandLine(runs, given);
  const save = async (causes?: readonly ExplainedCause[]): Promise<string | undefined> => {
    const options = {out: store.out, reproduce, command, warn, isInterrupted: outcome.isInterrupted, causes};
    if (given.junit !== undefined) saveJunit(given.junit, summary, options);
    return wantsPage ? await saveCampaign(summary, options) : undefined;
  };
  // The search for causes takes a while. If etcdsim is killed during it, the results exist already.
  let page = await save();
  const onExplanation = (number: number, count: number): void => {
    if (showsProgress()) console.error(`explaining ${number} of ${count}`);
  };
  const how = {threadCount, stopper: given.stopper, program: programName(), warn, onExplanation};
  const causes = isExplained ? await explainCampaign(campaign, how) : [];
  const causeOf = causeNames(causes);
  const linesOf = explanations(causes);
  if (causes.length > 0) page = await save(causes);
  if (given.json === true)
    console.log(
      JSON.stringify(
        documentOf(outcome, {...given, range}, {reproduce, guide, causeOf, linesOf, causes: causeDocuments(causes)}),
      ),
    );
  else {
    for (const line of campaignLines(outcome, {store, reproduce, page, isExplained, inTurns})) console.log(line);
    if (isExplained)
      for (const line of ['', ...causeLines(causes, campaign, given.stopper.secondsLeft < EXPLAIN_SECONDS_MIN)])
        console.log(line);
    for (const line of guide === undefined ? [] : growthLines(guide.growth)) console.log(line);
    for (const line of summary.digestLines()) console.log(line);
  }
  // The table above has the runs before the seed that does not fit.
  if (outcome.invalid !== undefined) throw outcome.invalid;
  return exitCodeOf(outcome.verdict);
}

function* jobsOf(order: RunOrder, base: Base): Generator<Job> {
  for (let number = 0; number < order.count; number++) yield {...base, ...order.at(number), wantRecord: false};
}

/** Each job is chosen with the results up to GUIDE_AHEAD places before it. */
function* guided(jobs: Iterable<Job>, guide: Guide): Generator<Job> {
  for (const job of jobs) yield guide.choose(job);
}

function growthLines({runs, marks, situations, pairs, lastNewRun, hasStopped}: Growth): string[] {
  const reached = `guided: ${marks} marked places, ${situations} situations of faults and ${pairs} pairs reached; run ${lastNewRun} of ${runs} was the last with a new one`;
  return hasStopped
    ? [reached, 'growth has stopped: more runs of these scenarios will rarely show something new']
    : [reached];
}

function documentOf(
  {summary, verdict, seconds, stoppedBy, abandonedCount}: CampaignOutcome,
  {digests, search, range}: SeedsOutput & Pick<SeedsToRun, 'range'>,
  {
    reproduce,
    guide,
    causeOf,
    linesOf,
    causes,
  }: {
    readonly reproduce: (failure: {scenario: string; seed: number}) => string;
    readonly guide: Guide | undefined;
    readonly causeOf: CauseOf;
    readonly linesOf: LinesOf;
    readonly causes: readonly object[];
  },
) {
  return {
    ...search?.fields(),
    verdict,
    releases: summary.releases,
    seeds: isEndless(range) ? {first: range.first} : range,
    seconds: Math.round(seconds * 1000) / 1000,
    cpuSeconds: Math.round(cpuSeconds() * 1000) / 1000,
    ...(stoppedBy === undefined ? {} : {stoppedBy, abandonedCount}),
    scenarios: summary.scenarios,
    failureCount: summary.failureCount,
    failures: summary.failures.map((failure) => ({...failure, cause: causeOf(failure), reproduce: reproduce(failure)})),
    causes,
    explanations: Object.fromEntries(
      [...new Set(summary.failures.flatMap((failure) => causeOf(failure) ?? []))].map((name) => [name, linesOf(name)]),
    ),
    leftOut: summary.leftOut,
    marks: summary.marks,
    pairCount: summary.pairCount,
    ...(guide === undefined ? {} : {guided: guide.growth}),
    ...(digests === true ? {digests: summary.digestLines()} : {}),
  };
}

/** The command that repeats the campaign. */
function commandLine({words, range, base, isGuided = false}: SeedsToRun, {time}: SeedsOutput): string {
  const seeds = isEndless(range) ? `--time ${time}` : `--seeds ${range.first}..${range.last}`;
  return [`${programName()} run`, ...words, seeds, ...(isGuided ? ['--guided'] : []), ...optionsLine(base)].join(' ');
}

/** True if only the time limit ends the campaign. */
const isEndless = ({last}: SeedRange): boolean => last === Number.MAX_SAFE_INTEGER;
