// runs/guide/guided-seeds.ts: what the runs of `run --guided` have reached, and whether more runs still reach something new.

import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {Guide, reachedBy} from './guide.ts';

/** Growth has stopped if this part of all runs, and at least QUIET_MIN, reach nothing new in a row. */
const QUIET_PARTS = 4;
const QUIET_MIN = 50;

/** What the runs have reached so far. */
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

export class GuidedSeeds {
  private readonly marks = new Set<string>();
  private readonly situations = new Set<string>();
  private readonly pairs = new Set<string>();
  private readonly guide = new Guide();
  private runs = 0;
  private lastNewRun = 0;

  measured(job: RunJob): RunJob {
    return this.guide.measured(job);
  }

  /** Remembers what the run has reached. */
  learn(result: JobResult): void {
    const {marks, situations = [], pairs = []} = result;
    this.runs++;
    for (const mark of Object.keys(marks)) this.marks.add(mark);
    for (const situation of situations) this.situations.add(situation);
    for (const pair of pairs) this.pairs.add(pair);
    if (this.guide.learn(reachedBy(result)) > 0) this.lastNewRun = this.runs;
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
