// commands/campaign/results/tally.ts: the totals of the lines of results.jsonl, for a report. Its size does not depend on their number.
import type {ReportedRun, ReportedScenario} from '../../../reports/campaign-report.ts';
import type {ResultLine} from '../output/result-line.ts';
import {keyOfLine} from '../output/result-line.ts';

type Row = {-readonly [Name in keyof ReportedScenario]: ReportedScenario[Name]};

const UNDECIDED_MAX = 10;

export class Tally {
  /** Accepted runs are among the violations here: experiments can accept a run later. */
  readonly scenarios = new Map<string, Row>();
  readonly releases = new Set<string>();
  readonly reached = new Set<string>();
  readonly pairs = new Set<string>();
  /** The first runs with an error or without a verdict. */
  readonly undecided: ReportedRun[] = [];

  private readonly inTurns: ReadonlySet<string>;

  /** Lists these scenarios in this order, also without a run; those that are `inTurns`, from their first run on. */
  constructor(scenarios: readonly string[], inTurns: readonly string[] = []) {
    this.inTurns = new Set(inTurns);
    for (const scenario of scenarios) if (!this.inTurns.has(scenario)) this.list(scenario);
  }

  private list(scenario: string): void {
    const counts = {runCount: 0, violationCount: 0, acceptedCount: 0, errorCount: 0, unknownCount: 0};
    this.scenarios.set(scenario, {scenario, ...counts, seconds: 0});
  }

  add(line: ResultLine): void {
    const {verdict, seconds, releases = [], reached = [], pairs = [], message, reproduce} = line;
    const {scenario, seed} = keyOfLine(line);
    if (this.inTurns.has(scenario) && !this.scenarios.has(scenario)) this.list(scenario);
    const row = this.scenarios.get(scenario);
    if (row === undefined) return;
    row.runCount++;
    row.seconds += seconds;
    for (const release of releases) this.releases.add(release);
    for (const mark of reached) this.reached.add(mark);
    for (const pair of pairs) this.pairs.add(pair);
    if (verdict === 'ok') return;
    row[`${verdict}Count`]++;
    if (verdict !== 'violation' && this.undecided.length < UNDECIDED_MAX)
      this.undecided.push({scenario, seed, message, command: reproduce});
  }

  total(count: 'runCount' | 'violationCount' | 'errorCount' | 'unknownCount'): number {
    return [...this.scenarios.values()].reduce((sum, row) => sum + row[count], 0);
  }
}
