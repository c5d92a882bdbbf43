// runs/results/tally.ts: the totals of a campaign by scenario, and its first failed runs. They do not
// depend on the order in which results arrive, and their size does not grow with the number of runs.

import {isCasePath, listedName} from '../../base/case-path.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import type {Availability} from '../../history/availability.ts';
import {type Identity, identityOf} from '../../history/findings/same-failure.ts';
import {type CountedLeftOut, type LeftOutName, leftOutOf} from '../../history/left-out.ts';
import type {ReportedScenario} from '../../reports/campaign/campaign-report.ts';
import {inOrder} from '../causes/describe.ts';
import {ChangeTally} from '../comparison/change-tally.ts';
import {CostTally} from '../comparison/cost-tally.ts';
import {DifferentialTally} from '../comparison/differential-tally.ts';
import {ExperimentTally} from '../comparison/experiment-tally.ts';
import {CASE_MISTAKE, isWithoutRun, type JobResult} from '../jobs/job-result.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {SavedRun} from '../output/result-store.ts';
import {type CampaignSpec, inTurnsOf, optionalScenariosOf, realKeyOf, scenariosOf} from '../spec.ts';
import type {StoredPlan} from '../state/stored-plans.ts';

type Mutable<T> = {-readonly [Name in keyof T]: T[Name]};

/** The sums that results.jsonl does not have. They stay 0 unless add() gets the whole result of each run. */
interface Statistics extends Availability {
  /** Runs whose second run had another digest. */
  readonly mismatchCount: number;
  readonly simulatedUs: number;
  readonly operationCount: number;
  readonly eventCount: number;
}

/** All runs of one scenario. A run that is accepted later, by an experiment, stays in `violationCount`. */
export interface ScenarioTotals extends Mutable<ReportedScenario & Statistics> {
  /** Of all members in all runs, oldest first. */
  releases: readonly string[];
  okCount: number;
  /** The lowest seeds of the accepted runs. */
  acceptedSeeds: readonly number[];
}

type Sum = Exclude<keyof ScenarioTotals, 'scenario' | 'releases' | 'acceptedSeeds'>;

/** A run that is neither ok nor accepted. */
export interface FailedRun {
  readonly scenario: string;
  readonly seed: number;
  /** The one that decides its verdict. */
  readonly finding: Identity;
  readonly line: ResultLine;
  /** Its files, if they were written by this process. */
  readonly saved: SavedRun | undefined;
}

/** What `etcdsim run` knows about a run besides its line. */
export interface RunDetails {
  readonly result: JobResult;
  readonly saved?: SavedRun | undefined;
}

/** A rule for the requests of the user's program, with the first run that has broken it. */
export interface CountedWarning {
  readonly rule: string;
  readonly message: string;
  /** As in `clients seed 7`. */
  readonly run: string;
  readonly runCount: number;
}

/** Runs that have done less than their plan says: a fault had no effect, or requests were not sent. */
export interface IncompleteRuns {
  readonly runCount: number;
  /** Of the one with the lowest seed. */
  readonly example: {readonly scenario: string; readonly seed: number; readonly lines: readonly string[]};
}

/** The order in which failures are listed. */
const VERDICTS = ['violation', 'error', 'unknown'] as const;
/** Failures that are kept for each scenario and verdict; the others are counted. */
const KEPT_MAX = 100;

export class Tally {
  /** How often each mark was reached. Lines omit repetitions, so only whole results give the exact numbers. */
  readonly marks = new Map<string, number>();
  /** By situation: how often it was reached, and in how many runs. */
  readonly situations = new Map<string, {readonly count: number; readonly runCount: number}>();
  /** The Go functions that binaries have executed, and the plans that were the first to get further into some. */
  readonly functions = new Set<string>();
  readonly plans: StoredPlan[] = [];
  /** The ids of the branches and calls that have run. */
  readonly decisions = new Set<number>();
  /** The changed functions and lines that have run. */
  readonly called = new Set<string>();
  readonly change = new ChangeTally();
  readonly experiments = new ExperimentTally();
  readonly differential = new DifferentialTally();
  readonly cost = new CostTally();
  /** The scenarios, and the shipped cases of `all`, that have turned out to need something that these members lack, with the reason. */
  readonly skipped = new Map<string, string>();
  /** Those of them that are skipped for a mistake of ours, which must not pass for the usual lack of a binary or a flag. */
  readonly mistaken = new Set<string>();
  incomplete: IncompleteRuns | undefined;
  /** The runs without a verdict that have only failed in a way that a lowered limit can explain. */
  atSmallLimitCount = 0;
  /** Those that have none on the baseline either, for the same reason. */
  unknownOnBothCount = 0;
  private readonly warned = new Map<string, CountedWarning>();
  private readonly inTurns: ReadonlySet<string>;
  private readonly rows: ReadonlyMap<string, ScenarioTotals>;
  /** They are listed only once they have run. */
  private readonly optional: Set<string>;
  private readonly spec: CampaignSpec;
  private readonly kept = new Map<string, readonly FailedRun[]>();
  private readonly leftOutCounts = new Map<LeftOutName, number>();

  constructor(spec: CampaignSpec) {
    this.spec = spec;
    this.rows = new Map([...scenariosOf(spec), WITHHELD_RUNS].map((scenario) => [scenario, emptyRow(scenario)]));
    this.inTurns = new Set(inTurnsOf(spec));
    this.optional = optionalScenariosOf(spec).add(WITHHELD_RUNS);
  }

  /** Such a line is no run. A case that the user has named is never skipped: its verdict is `unknown`. */
  isSkipped(line: ResultLine): boolean {
    const {scenario} = keyOfLine(line);
    return isWithoutRun(line.rule) && (this.inTurns.has(scenario) || !isCasePath(scenario));
  }

  add(line: ResultLine, details?: RunDetails): void {
    const {scenario, seed} = keyOfLine(line);
    const row = this.rows.get(scenario);
    if (row === undefined) return;
    if (this.isSkipped(line)) {
      if (line.rule === CASE_MISTAKE) this.mistaken.add(scenario);
      else if (this.mistaken.has(scenario)) return;
      return void this.skipped.set(scenario, line.message ?? '');
    }
    // Its scenario has run, and a row without runs would point at it.
    if (scenario === WITHHELD_RUNS) this.optional.add(realKeyOf(this.spec, {scenario, seed}).scenario);
    const {verdict, releases = []} = line;
    row.runCount++;
    row.seconds += line.seconds;
    if (releases.some((release) => !row.releases.includes(release)))
      row.releases = inOrder([...row.releases, ...releases]);
    for (const mark of line.reached ?? []) increase(this.marks, mark, 1);
    this.addSituations(line.counts ?? details?.result.counts ?? {});
    this.addCoverage(scenario, line);
    for (const id of line.decisions ?? []) this.decisions.add(id);
    this.change.add(line);
    if (line.cost !== undefined) this.cost.add(line.cost);
    if (line.differential !== undefined) this.differential.add(line.differential);
    for (const name of line.differential?.executed ?? []) this.called.add(name);
    if (line.experiments !== undefined) {
      this.experiments.add(line.experiments);
      for (const name of this.experiments.executed) this.called.add(name);
    }
    for (const {rule, detail, message} of line.warnings ?? []) {
      const key = [rule, detail].join();
      const first = this.warned.get(key) ?? {rule, message, run: `${listedName(scenario)} seed ${seed}`, runCount: 0};
      this.warned.set(key, {...first, runCount: first.runCount + 1});
    }
    if (details !== undefined) this.addStatistics(row, details.result);
    if (line.accepted === true) {
      row.acceptedCount++;
      row.acceptedSeeds = [...row.acceptedSeeds, seed].sort((a, b) => a - b).slice(0, KEPT_MAX);
      return;
    }
    row[`${verdict}Count`]++;
    if (verdict === 'ok') return;
    if (verdict === 'unknown' && line.findings?.every(({excuse}) => excuse === 'lowered-limit'))
      this.atSmallLimitCount++;
    else if (line.twin?.isAlsoUnknown === true) this.unknownOnBothCount++;
    const finding = line.findings?.[0] ?? identityOf(line as Identity);
    this.keep({scenario, seed, finding, line, saved: details?.saved});
  }

  /** In the order of the campaign, also those that should have run and did not. */
  get scenarios(): readonly ScenarioTotals[] {
    const isExpected = (scenario: string): boolean => !(this.optional.has(scenario) || this.skipped.has(scenario));
    return [...this.rows.values()].filter(({scenario, runCount}) => runCount > 0 || isExpected(scenario));
  }

  get warnings(): CountedWarning[] {
    return [...this.warned.values()];
  }

  total(sum: Sum): number {
    return this.scenarios.reduce((total, row) => total + row[sum], 0);
  }

  /** Of all members in all runs, oldest first. */
  get releases(): readonly string[] {
    return inOrder(this.scenarios.flatMap(({releases}) => releases));
  }

  /** Runs that are neither ok nor accepted, also those that are not in `failures`. */
  get failureCount(): number {
    return this.total('runCount') - this.total('okCount') - this.total('acceptedCount');
  }

  /** The first failures by verdict, scenario and seed. */
  get failures(): readonly FailedRun[] {
    const scenarios = [...this.rows.keys()];
    return VERDICTS.flatMap((verdict) => scenarios.flatMap((name) => this.kept.get(`${name} ${verdict}`) ?? []));
  }

  /** What the runs that are ok do not cover. */
  get leftOut(): CountedLeftOut[] {
    const counts = this.leftOutCounts;
    return leftOutOf(counts.keys()).map((part) => ({...part, runCount: counts.get(part.name) ?? 0}));
  }

  private addSituations(counts: Readonly<Record<string, number>>): void {
    for (const [name, more] of Object.entries(counts)) {
      const {count = 0, runCount = 0} = this.situations.get(name) ?? {};
      this.situations.set(name, {count: count + more, runCount: runCount + 1});
    }
  }

  private addCoverage(scenario: string, line: ResultLine): void {
    const {functions: given = [], deepened = [], calls = {}, plan, recipe, verdict} = line;
    for (const name of Object.keys(calls)) this.called.add(name);
    const functions = given.filter((name) => !this.functions.has(name));
    for (const name of functions) this.functions.add(name);
    const own = [...new Set([...functions, ...deepened])];
    if (plan !== undefined && verdict === 'ok' && own.length > 0)
      this.plans.push({scenario, plan, functions: own, ...(recipe && {recipe})});
  }

  private addStatistics(row: ScenarioTotals, result: JobResult): void {
    if (result.otherDigest !== undefined) row.mismatchCount++;
    row.simulatedUs += result.simulatedUs;
    row.operationCount += result.operationCount;
    row.eventCount += result.eventCount;
    row.leaderChangeCount += result.availability?.leaderChangeCount ?? 0;
    row.leaderlessUs += result.availability?.leaderlessUs ?? 0;
    row.rejectedCount += result.availability?.rejectedCount ?? 0;
    for (const [mark, count] of Object.entries(result.marks)) increase(this.marks, mark, count);
    if (result.verdict === 'ok') for (const {name} of result.leftOut ?? []) increase(this.leftOutCounts, name, 1);
    this.addIncomplete(result);
  }

  private addIncomplete({scenario, seed, idleFaults = [], unsentRequests = []}: JobResult): void {
    const own = {scenario, seed, lines: [...idleFaults, ...unsentRequests]};
    if (own.lines.length === 0) return;
    const {runCount = 0, example = own} = this.incomplete ?? {};
    const isEarlier = (seed - example.seed || scenario.localeCompare(example.scenario)) < 0;
    this.incomplete = {runCount: runCount + 1, example: isEarlier ? own : example};
  }

  private keep(failure: FailedRun): void {
    const key = `${failure.scenario} ${failure.line.verdict}`;
    const all = [...(this.kept.get(key) ?? []), failure];
    this.kept.set(key, all.sort((a, b) => a.seed - b.seed).slice(0, KEPT_MAX));
  }
}

function increase<Key>(counts: Map<Key, number>, key: Key, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

const emptyRow = (scenario: string): ScenarioTotals => ({
  scenario,
  releases: [],
  runCount: 0,
  okCount: 0,
  violationCount: 0,
  acceptedCount: 0,
  acceptedSeeds: [],
  errorCount: 0,
  unknownCount: 0,
  mismatchCount: 0,
  simulatedUs: 0,
  operationCount: 0,
  eventCount: 0,
  leaderChangeCount: 0,
  leaderlessUs: 0,
  rejectedCount: 0,
  seconds: 0,
});
