// cli/run/run-seeds.ts: `etcdsim run` with many seeds: a campaign without a state. Results are saved while it runs. At the
// end, also after Ctrl-C, SIGTERM or a limit, come the table, the page and the JUnit file.

import {cpuSeconds} from '../../base/host/cpu-time.ts';
import {EXPLAIN_SECONDS_MIN} from '../../explain/save-explanation.ts';
import {planFileIn} from '../../history/overrides.ts';
import type {Outcome} from '../../reports/campaign/campaign-report.ts';
import {scenarioWord} from '../../reports/reproduce.ts';
import {keyOfRun} from '../../runs/causes/run-key.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {type RunsEnd, storeRuns} from '../../runs/jobs/store-runs.ts';
import {ResultStore} from '../../runs/output/result-store.ts';
import {writeJunit, writeSharedPage} from '../../runs/output/write-reports.ts';
import type {AcceptedFailures} from '../../runs/results/accepted-failures.ts';
import {BroadLines} from '../../runs/results/broad-lines.ts';
import type {CampaignResults} from '../../runs/results/campaign-results.ts';
import {type Growth, GuidedSeeds} from '../../runs/results/guided-seeds.ts';
import type {FailedRun} from '../../runs/results/tally.ts';
import {type RunKey, RunOrder} from '../../runs/spec.ts';
import type {Stopper} from '../../runs/stopper.ts';
import {exitCodeOfOutcome, verdictOfOutcome} from '../exit-code.ts';
import type {SeedRange} from '../options/values.ts';
import {showsProgress} from '../output/busy.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {Progress} from '../output/progress.ts';
import {programName} from '../program-name.ts';
import {announceProgram, campaignLines, failureNote, outputLines} from './print-run.ts';
import {optionsLine, reproduceLine} from './reproduce.ts';
import {causeDocument, causeLines, type ListedCause, labelOf, listedCauses, withRunDetails} from './run-causes.ts';
import {resultsFor, type SeedRuns} from './run-results.ts';

/** After a violation, the last third of --time is for its cause, and at most this long. */
const KEPT_SECONDS_MAX = 120;
/**
 * An explanation takes about half a minute, and a user is waiting. Further causes get the command that explains them.
 */
const EXPLANATIONS_MAX = 5;

/** What the user has named. */
export interface NamedRuns extends Pick<SeedRuns, 'scenarios' | 'inTurns' | 'skipped'> {
  /** For the command that repeats the campaign. */
  readonly words: readonly string[];
}

export interface SeedsToRun extends NamedRuns, SeedRuns {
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
  /** False: failures are listed, not explained. */
  readonly explain?: boolean;
}

/** A campaign after its runs. */
interface Finished {
  readonly results: CampaignResults;
  readonly store: ResultStore;
  readonly end: RunsEnd;
  readonly guide: GuidedSeeds | undefined;
  /** With --digests, one line for each run. They are sorted, so that equal campaigns print equal lines. */
  readonly digests: readonly string[];
  /** Of the user's program, in the first run that has failed. */
  readonly programOutput: string | undefined;
  /** About the lines of the accept file. */
  readonly advice: readonly string[];
}

/** Runs the seeds and prints the results; returns the exit code. */
export async function runSeeds(runs: SeedsToRun, given: SeedsOutput): Promise<number> {
  const finished = await makeRuns(runs, given);
  const {results, store, end, guide, digests} = finished;
  const {tally} = results;
  const {stopper} = given;
  const wantsPage = given.out !== undefined || tally.failureCount > 0;
  const save = async (causes: readonly ListedCause[]) => {
    const report = withRunDetails(results.report({...end, spec: results.options.spec}), results, causes);
    if (given.junit !== undefined) await writeJunit(given.junit, report);
    const folders = tally.failures.map(({saved, line}) => saved?.folder ?? line.reproduce).sort();
    const page = wantsPage ? await writeSharedPage(store.out, report, folders) : undefined;
    return {outcome: report.outcome, reason: report.reason, page};
  };
  // The search for causes takes a while. If etcdsim is killed during it, the reports exist already.
  const early = await save([]);
  const isExplained = given.explain !== false && !stopper.isInterrupted && tally.total('violationCount') > 0;
  const [first] = tally.failures;
  const print = (lines: readonly string[]): void => {
    for (const line of given.json === true ? [] : lines) console.log(line);
  };
  const isOwnPlan = planFileIn(runs.base.overrides) !== undefined;
  print(campaignLines(tally, end, {...early, store, isExplained, inTurns: runs.inTurns ?? [], isOwnPlan}));
  for (const line of finished.advice) console.error(`warning: ${line}`);
  if (isExplained && given.json !== true && first?.finding.check === 'program')
    announceProgram(first, finished.programOutput);
  const causes = isExplained ? await findCauses(finished, runs, stopper) : [];
  const {outcome} = isExplained ? await save(causes) : early;
  if (given.json === true)
    console.log(JSON.stringify(documentOf(finished, {...given, range: runs.range, outcome, causes})));
  print([
    ...(isExplained ? ['', ...causeLines(causes, tally, stopper.secondsLeft < EXPLAIN_SECONDS_MIN)] : []),
    ...(!isExplained && first?.finding.check === 'program' ? outputLines(finished.programOutput) : []),
    ...(guide === undefined ? [] : growthLines(guide.growth)),
    ...digests,
  ]);
  // The table above has the runs before the seed that does not fit.
  if (end.invalid !== undefined) throw end.invalid;
  return exitCodeOfOutcome(outcome);
}

async function makeRuns(runs: SeedsToRun, given: SeedsOutput): Promise<Finished> {
  const {range, base, threadCount} = runs;
  const {stopper, accepted, out = DEFAULT_OUT} = given;
  const guide = runs.isGuided === true ? new GuidedSeeds() : undefined;
  const isOneOfMany = runs.scenarios.length > 1;
  const jobOf = ({scenario, seed}: RunKey): RunJob => ({...base, scenario, seed, isOneOfMany, wantRecord: false});
  const results = await resultsFor(runs, {
    out,
    command: commandLine(runs, given),
    jobOf: (run) => ({...jobOf(run), twice: false, hasNoPage: true}),
  });
  const order = new RunOrder(results.options.spec);
  function* jobs(): Generator<RunJob> {
    for (let number = 0; number < order.count; number++) {
      const job = jobOf(order.at(number));
      yield guide?.measured(job) ?? job;
    }
  }
  const progress = new Progress(isEndless(range) ? undefined : order.count);
  const store = new ResultStore({
    out,
    program: programName(),
    reproduce: (run) => reproduceLine(run, jobOf(run)),
    warn: (line) => progress.note(line),
  });
  const keptSeconds = given.explain === false ? 0 : Math.min(KEPT_SECONDS_MAX, stopper.secondsLeft / 3);
  const digests: string[] = [];
  let programOutput: string | undefined;
  const broadLines = new BroadLines(accepted);
  const announced = new Set<string | undefined>();
  const end = await storeRuns({
    jobs: jobs(),
    threadCount,
    stopper,
    store,
    accepted,
    onResult: (line, details) => {
      const {result} = details;
      results.add(line, details);
      if (line.accepted === true) broadLines.add(line);
      if (stopper.secondsLeft < keptSeconds && results.expectsFailures) stopper.stopRuns('--time');
      if (given.digests === true && result.digest !== undefined)
        digests.push(`${result.scenario} ${result.seed} ${result.digest}`);
      if (result.verdict === 'violation') programOutput ??= result.programOutput;
      if (line.verdict === 'violation' && line.accepted !== true && !announced.has(line.check) && showsProgress()) {
        announced.add(line.check);
        progress.note(failureNote(result));
      }
      guide?.learn(result);
      progress.add(result.verdict !== 'ok' && !results.tally.isSkipped(line));
    },
  }).finally(() => progress.stop());
  return {results, store, end, guide, digests: digests.sort(), programOutput, advice: broadLines.advice};
}

/** The experiments follow the runs, so that the same seeds give the same groups with any number of threads. */
async function findCauses(
  {results, end}: Finished,
  {threadCount, range, base}: SeedsToRun,
  stopper: Stopper,
): Promise<ListedCause[]> {
  const explained = new Set<string>();
  await results.findCauses({
    threadCount,
    stopper,
    explanationsMax: EXPLANATIONS_MAX,
    warn: console.error,
    onStart: (task) => {
      if (task.kind !== 'explain' || task.run.job === undefined) return;
      explained.add(keyOfRun(task.run.job));
      const count = Math.max(explained.size, Math.min(EXPLANATIONS_MAX, results.causes.count));
      if (showsProgress()) console.error(`explaining ${explained.size} of ${count}`);
    },
  });
  const hasAllSeeds = end.ended === 'seeds';
  return listedCauses(results, explained, {overrides: base.overrides, seeds: hasAllSeeds ? range : undefined});
}

function growthLines({runs, marks, situations, functions, lastNewRun, hasStopped}: Growth): string[] {
  const places = functions === undefined ? `${marks} marked places` : `${functions} functions`;
  const reached = `guided: ${places} and ${situations} situations of faults reached; run ${lastNewRun} of ${runs} was the last with a new one`;
  return hasStopped
    ? [reached, 'growth has stopped: more runs of these scenarios will rarely show something new']
    : [reached];
}

interface DocumentOptions extends SeedsOutput {
  readonly range: SeedRange;
  readonly outcome: Outcome;
  readonly causes: readonly ListedCause[];
}

function documentOf({results: {tally}, end, guide, digests}: Finished, given: DocumentOptions): object {
  const {range, causes} = given;
  const {stoppedBy, abandonedCount} = end;
  const failureDocument = (run: FailedRun): object => {
    const {scenario, seed, finding, saved} = run;
    const {releases, digest, seconds, eventCount, verdict, reproduce} = run.line;
    const own = causes.find(({runs}) => runs.includes(run));
    const cause = own && labelOf(own);
    return {scenario, seed, releases, digest, seconds, eventCount, ...finding, verdict, saved, cause, reproduce};
  };
  return {
    verdict: verdictOfOutcome(given.outcome),
    releases: tally.releases,
    seeds: isEndless(range) ? {first: range.first} : range,
    seconds: Math.round(end.seconds * 1000) / 1000,
    cpuSeconds: Math.round(cpuSeconds() * 1000) / 1000,
    ...(stoppedBy === undefined ? {} : {stoppedBy, abandonedCount}),
    scenarios: tally.scenarios,
    failureCount: tally.failureCount,
    failures: tally.failures.map(failureDocument),
    causes: causes.map(causeDocument),
    explanations: Object.fromEntries(causes.map((cause) => [labelOf(cause), cause.explanation?.lines])),
    leftOut: tally.leftOut,
    incomplete: tally.incomplete,
    warnings: tally.warnings.length === 0 ? undefined : tally.warnings,
    skipped: tally.skipped.size === 0 ? undefined : Object.fromEntries(tally.skipped),
    marks: Object.fromEntries([...tally.marks].sort(([a], [b]) => (a < b ? -1 : 1))),
    guided: guide?.growth,
    digests: given.digests === true ? digests : undefined,
  };
}

/** The command that repeats the campaign. */
function commandLine({words, range, base, isGuided = false}: SeedsToRun, {time}: SeedsOutput): string {
  const seeds = isEndless(range) ? `--time ${time}` : `--seeds ${range.first}..${range.last}`;
  // A plan file contains the name of its scenario, and `run` refuses both together.
  const named = planFileIn(base.overrides) === undefined ? words.map(scenarioWord) : [];
  return [`${programName()} run`, ...named, seeds, ...(isGuided ? ['--guided'] : []), ...optionsLine(base)].join(' ');
}

/** True if only the time limit ends the campaign. */
const isEndless = ({last}: SeedRange): boolean => last === Number.MAX_SAFE_INTEGER;
