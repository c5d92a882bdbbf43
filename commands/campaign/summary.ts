// commands/campaign/summary.ts: the totals of many runs by scenario, and the first failures. Independent of the order in which results arrive.
// Its size does not grow with the number of runs: records are on disk, and only the failures with the lowest seeds are kept.

import {basename} from 'node:path';
import {must} from '../../base/assert.ts';
import type {Availability} from '../../history/availability.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {type CountedLeftOut, type LeftOutName, leftOutOf} from '../../history/left-out.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {verdictOfAll} from '../../history/verdict.ts';
import {identitiesOf, lineOf, type ResultLine} from './output/result-line.ts';
import type {SavedRun} from './output/result-store.ts';
import type {JobResult} from './runs/job.ts';
import {decidingIdentity} from './runs/job.ts';

type Mutable<T> = {-readonly [Name in keyof T]: T[Name]};

/** All runs of one scenario. */
export interface ScenarioSummary extends Mutable<Availability> {
  readonly scenario: string;
  /** Of all members in all runs, oldest first. */
  releases: readonly string[];
  runCount: number;
  okCount: number;
  violationCount: number;
  /** Violations that the user accepts. They are not in `violationCount`. */
  acceptedCount: number;
  /** The lowest seeds of these runs. */
  acceptedSeeds: readonly number[];
  errorCount: number;
  unknownCount: number;
  /** Runs whose second run had another digest. */
  mismatchCount: number;
  simulatedUs: number;
  operationCount: number;
  eventCount: number;
  /** Real time of all runs; with several threads more than the campaign took. */
  seconds: number;
}

/** A run that is not ok. */
export interface FailedSeed extends Identity {
  readonly scenario: string;
  readonly seed: number;
  /** Absent if the run did not finish. */
  readonly releases?: readonly string[] | undefined;
  readonly verdict: Exclude<VerdictKind, 'ok'>;
  readonly digest: string | undefined;
  readonly seconds: number;
  /** What it costs to repeat the run. */
  readonly eventCount?: number;
  /** Its files; undefined if they could not be written. */
  readonly saved: SavedRun | undefined;
}

/** The cause of a failed run, if experiments found one. */
export type CauseOf = (failure: FailedSeed) => string | undefined;

/** The explanation of a cause in lines; undefined: there was no time for it. */
export type LinesOf = (cause: string) => readonly string[] | undefined;

/** The order in which failures are listed. */
const VERDICTS = ['violation', 'error', 'unknown'] as const;
/** Failures that are kept for each scenario and verdict; the others are counted. */
const KEPT_MAX = 100;

export class CampaignSummary {
  private readonly byScenario = new Map<string, ScenarioSummary>();
  private readonly kept = new Map<string, FailedSeed[]>();
  private readonly lines = new WeakMap<FailedSeed, ResultLine>();
  private readonly markCounts = new Map<string, number>();
  private readonly pairs = new Set<string>();
  private readonly leftOutCounts = new Map<LeftOutName, number>();
  private readonly digests: Map<string, string> | undefined;

  /** Lists the scenarios in this order, also those without a run. Digests need memory for each run, so they are kept on request only. */
  constructor(scenarios: readonly string[], {keepDigests = false} = {}) {
    this.digests = keepDigests ? new Map() : undefined;
    for (const scenario of scenarios) {
      this.byScenario.set(scenario, {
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
    }
  }

  /** Counts a run; `saved`: where its files are; `isAccepted`: its failure is known and does not count. */
  add(result: JobResult, {saved, isAccepted = false}: {saved?: SavedRun | undefined; isAccepted?: boolean} = {}): void {
    const row = this.byScenario.get(result.scenario);
    if (row === undefined) return;
    row.runCount++;
    row.releases = inOrder([...row.releases, ...(result.releases ?? [])]);
    if (isAccepted) {
      row.acceptedCount++;
      row.acceptedSeeds = [...row.acceptedSeeds, result.seed].sort((a, b) => a - b).slice(0, KEPT_MAX);
    } else row[`${result.verdict}Count`]++;
    if (result.otherDigest !== undefined) row.mismatchCount++;
    row.simulatedUs += result.simulatedUs;
    row.operationCount += result.operationCount;
    row.eventCount += result.eventCount;
    row.seconds += result.seconds;
    row.leaderChangeCount += result.availability?.leaderChangeCount ?? 0;
    row.leaderlessUs += result.availability?.leaderlessUs ?? 0;
    row.rejectedCount += result.availability?.rejectedCount ?? 0;
    for (const [mark, count] of Object.entries(result.marks)) {
      this.markCounts.set(mark, (this.markCounts.get(mark) ?? 0) + count);
    }
    for (const pair of result.pairs ?? []) this.pairs.add(pair);
    if (result.digest !== undefined) this.digests?.set(`${result.scenario} ${result.seed}`, result.digest);
    const {verdict} = result;
    for (const {name} of verdict === 'ok' ? (result.leftOut ?? []) : [])
      this.leftOutCounts.set(name, (this.leftOutCounts.get(name) ?? 0) + 1);
    if (verdict === 'ok' || isAccepted) return;
    const failure = {...headOf(result), verdict, saved};
    const folder = saved?.folder === undefined ? {} : {folder: basename(saved.folder)};
    this.lines.set(failure, {
      ...lineOf(result),
      findings: identitiesOf(result),
      eventCount: result.eventCount,
      ...folder,
    });
    this.keep(failure);
  }

  /** One of `failures`, with what the search for its cause needs. */
  lineOf(failure: FailedSeed): ResultLine {
    return must(this.lines.get(failure), 'the summary has kept this failure');
  }

  private keep(failure: FailedSeed): void {
    const name = `${failure.scenario} ${failure.verdict}`;
    const list = this.kept.get(name) ?? [];
    this.kept.set(name, list);
    list.push(failure);
    list.sort((a, b) => a.seed - b.seed);
    if (list.length > KEPT_MAX) list.pop();
  }

  get scenarios(): readonly ScenarioSummary[] {
    return [...this.byScenario.values()];
  }

  /** Of all members in all runs, oldest first. */
  get releases(): readonly string[] {
    return inOrder(this.scenarios.flatMap(({releases}) => releases));
  }

  get runCount(): number {
    return this.scenarios.reduce((sum, {runCount}) => sum + runCount, 0);
  }

  /** Sums over all runs. */
  get availability(): Availability {
    const sum = (name: keyof Availability) => this.scenarios.reduce((total, row) => total + row[name], 0);
    return {
      leaderChangeCount: sum('leaderChangeCount'),
      leaderlessUs: sum('leaderlessUs'),
      rejectedCount: sum('rejectedCount'),
    };
  }

  /** Runs that are not ok and not accepted, also those that are not in `failures`. */
  get failureCount(): number {
    return this.scenarios.reduce((sum, row) => sum + row.runCount - row.okCount - row.acceptedCount, 0);
  }

  /** The first failures by verdict, scenario and seed. */
  get failures(): readonly FailedSeed[] {
    const scenarios = [...this.byScenario.keys()];
    return VERDICTS.flatMap((verdict) => scenarios.flatMap((name) => this.kept.get(`${name} ${verdict}`) ?? []));
  }

  /** What the runs that are ok do not cover. */
  get leftOut(): CountedLeftOut[] {
    const counts = this.leftOutCounts;
    return leftOutOf(counts.keys()).map((part) => ({...part, runCount: counts.get(part.name) ?? 0}));
  }

  /** How often each mark was reached in all runs, by name. */
  get marks(): Record<string, number> {
    return Object.fromEntries([...this.markCounts].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Different pairs of situations in all runs. */
  get pairCount(): number {
    return this.pairs.size;
  }

  /** One line for each run, sorted: equal campaigns print equal lines. Empty unless digests are kept. */
  digestLines(): string[] {
    return [...(this.digests ?? [])].map(([run, digest]) => `${run} ${digest}`).sort();
  }

  /** The verdict of all runs; unknown if there was none, because then nothing was checked. */
  get verdict(): VerdictKind {
    if (this.runCount === 0) return 'unknown';
    return verdictOfAll(VERDICTS.filter((verdict) => this.scenarios.some((row) => row[`${verdict}Count`] > 0)));
  }
}

const BY_NUMBER = new Intl.Collator('en', {numeric: true});

const inOrder = (releases: readonly string[]): string[] => [...new Set(releases)].sort(BY_NUMBER.compare);

function headOf(result: JobResult): Omit<FailedSeed, 'verdict' | 'saved'> {
  const {scenario, seed, releases, digest, seconds, eventCount} = result;
  return {scenario, seed, releases, digest, seconds, eventCount, ...decidingIdentity(result)};
}
