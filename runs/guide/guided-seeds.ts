// runs/guide/guided-seeds.ts: the runs of `run --guided`. They keep the order of their seeds, and the guide
// replaces the plans of about half of them.

import {join} from 'node:path';
import {RECORD_FILE} from '../../base/run-files.ts';
import {runFolder, withOwnPlanFile} from '../../explain/repeat/run-folder.ts';
import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {Guide, reachedBy} from './guide.ts';

/** Growth has stopped if this part of all runs, and at least QUIET_MIN, reach nothing new in a row. */
const QUIET_PARTS = 4;
const QUIET_MIN = 50;

/** What a guided campaign has reached. */
export interface Growth {
  readonly runs: number;
  readonly marks: number;
  /** Different combinations of fault, role, phase of the store and call. */
  readonly situations: number;
  /** Different pairs of situations. */
  readonly pairs: number;
  /** Of binaries: the Go functions that have run. */
  readonly functions?: number;
  /** The number of the run that reached something new last; 0: none. */
  readonly lastNewRun: number;
  readonly hasStopped: boolean;
}

export interface GuideOptions {
  /** Where the records of the campaign are saved: the page of a run names its plan there. */
  readonly out: string;
}

export class GuidedSeeds {
  private readonly out: string;
  private readonly marks = new Set<string>();
  private readonly situations = new Set<string>();
  private readonly pairs = new Set<string>();
  private readonly guide = new Guide();
  /** Jobs without a result yet, and those that failed, by scenario and seed. */
  private readonly chosen = new Map<string, RunJob>();
  private runs = 0;
  private lastNewRun = 0;

  constructor({out}: GuideOptions) {
    this.out = out;
  }

  /** The job as it is, or with a changed plan. */
  choose(job: RunJob): RunJob {
    const chosen = this.guide.choose(job, join(runFolder(this.out, job), RECORD_FILE));
    this.chosen.set(nameOf(job), chosen);
    return chosen;
  }

  /** Remembers what the run has reached. */
  learn(result: JobResult): void {
    const {marks, situations = [], pairs = [], verdict} = result;
    const job = this.chosen.get(nameOf(result));
    if (job === undefined) return;
    if (verdict === 'ok') this.chosen.delete(nameOf(result));
    else this.chosen.set(nameOf(result), {...job, overrides: this.overridesOf(result) ?? job.overrides});
    this.runs++;
    for (const mark of Object.keys(marks)) this.marks.add(mark);
    for (const situation of situations) this.situations.add(situation);
    for (const pair of pairs) this.pairs.add(pair);
    if (this.guide.learn(job, reachedBy(result)) > 0) this.lastNewRun = this.runs;
  }

  /** With these overrides, the seed of a run that failed repeats it. */
  overridesOf(run: Pick<JobResult, 'scenario' | 'seed' | 'folder'>): RunJob['overrides'] | undefined {
    const job = this.chosen.get(nameOf(run));
    if (job === undefined || run.folder === undefined) return job?.overrides;
    return withOwnPlanFile(job.overrides, runFolder(this.out, job), run.folder);
  }

  get growth(): Growth {
    const {runs, lastNewRun} = this;
    const hasStopped = runs - lastNewRun >= Math.max(QUIET_MIN, runs / QUIET_PARTS);
    return {
      runs,
      marks: this.marks.size,
      situations: this.situations.size,
      pairs: this.pairs.size,
      ...(this.guide.functions.size === 0 ? {} : {functions: this.guide.functions.size}),
      lastNewRun,
      hasStopped,
    };
  }
}

const nameOf = ({scenario, seed}: Pick<RunJob, 'scenario' | 'seed'>): string => `${scenario} ${seed}`;
