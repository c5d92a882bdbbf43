// runs/comparison/pages-to-show.ts: which runs of a campaign get a page with both builds, and which have it.
// Guarantee: a page only illustrates. No verdict reads it, and one that could not be made is not tried again.

import {join} from 'node:path';
import {RECORD_FILE} from '../../base/run-files.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {Found, Group, KeptRun} from '../causes/found.ts';
import type {RunSource} from '../causes/run-source.ts';
import type {ShowTask} from '../causes/tasks.ts';
import type {Job} from '../jobs/job.ts';
import {baselineOf, jobOf, type LocalFiles} from '../local-files.ts';
import {keyOfLine} from '../output/result-line.ts';
import type {CampaignSpec, RunKey} from '../spec.ts';
import type {ChangeTally} from './change-tally.ts';

export interface PagesOptions {
  readonly out: string;
  readonly spec: CampaignSpec;
  readonly local?: LocalFiles | undefined;
  readonly jobOf?: ((run: RunKey) => Job) | undefined;
  readonly saved?: readonly (Found | undefined)[] | undefined;
  /** Each kind of changed behaviour gets a page too. */
  readonly changes?: Pick<ChangeTally, 'examples'> | undefined;
}

/** What the causes know. */
export interface CauseRuns {
  readonly isWanted: (group: Group) => boolean;
  readonly comparisonOf: (group: Group) => BaselineComparison | undefined;
  readonly decidedBy: (group: Group) => KeptRun | undefined;
  readonly sourceOf: (run: KeptRun) => RunSource | undefined;
}

type Subject = Pick<ShowTask, 'name' | 'run' | 'command' | 'known'>;

export class PagesToShow {
  private readonly options: PagesOptions;
  private readonly runs: CauseRuns;
  /** The names whose page has been begun; true: it is written. */
  private readonly pages: Map<string, boolean>;

  constructor(options: PagesOptions, runs: CauseRuns) {
    this.options = options;
    this.runs = runs;
    this.pages = new Map((options.saved ?? []).flatMap((one) => one?.shown ?? []).map((name) => [name, true]));
  }

  get found(): Pick<Found, 'shown'> {
    const shown = [...this.pages].flatMap(([name, isWritten]) => (isWritten ? [name] : []));
    return shown.length === 0 ? {} : {shown};
  }

  /** Causes come before changed behaviour. */
  next(causes: Iterable<Group>): [ShowTask] | undefined {
    const {spec, local, out} = this.options;
    const [baseline, change] = [baselineOf(spec, local), spec.baseline];
    if (baseline === undefined || change === undefined) return undefined;
    const subject = this.ofCause(causes) ?? this.ofChange();
    if (subject === undefined) return undefined;
    this.pages.set(subject.name, false);
    return [{kind: 'show', out, baseline, change, ...subject}];
  }

  finish({name}: ShowTask, isWritten: boolean): void {
    this.pages.set(name, isWritten);
  }

  private ofCause(causes: Iterable<Group>): Subject | undefined {
    const {isWanted, comparisonOf, decidedBy, sourceOf} = this.runs;
    for (const group of causes) {
      const {name, runs} = group;
      const comparison = comparisonOf(group);
      if (this.pages.has(name) || comparison === undefined || comparison.verdict === 'old' || !isWanted(group))
        continue;
      if (runs.some(({experiment}) => experiment !== undefined) || comparison.experiment !== undefined) continue;
      const withVerdict = (verdict: KeptRun['twinVerdict']) => runs.filter(({twinVerdict}) => twinVerdict === verdict);
      for (const one of [...withVerdict('new'), decidedBy(group), ...withVerdict(undefined)]) {
        const run = one && sourceOf(one);
        if (run !== undefined) return {name, run, command: one?.reproduce};
      }
    }
    return undefined;
  }

  private ofChange(): Subject | undefined {
    const {spec, local = {}, out, changes} = this.options;
    const [name, line] = changes?.examples.find(([one]) => !this.pages.has(one)) ?? [];
    if (name === undefined || line === undefined) return undefined;
    const key = keyOfLine(line);
    const job = {...(this.options.jobOf?.(key) ?? jobOf(spec, key, local)), baseline: undefined, wantRecord: true};
    const run = {scenario: key.scenario, record: line.folder && join(out, line.folder, RECORD_FILE), job};
    return {name, run, command: line.reproduce, known: line.twin?.difference};
  }
}
