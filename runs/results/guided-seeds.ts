// runs/results/guided-seeds.ts: what the runs of `run --guided` have reached, and whether more runs still reach something new.

import {programHashesOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';

/** Growth has stopped if this part of all runs, and at least QUIET_MIN, reach nothing new in a row. */
const QUIET_PARTS = 4;
const QUIET_MIN = 50;

/** What the runs have reached so far. */
export interface Growth {
  readonly runs: number;
  readonly marks: number;
  /** Different combinations of fault, role, phase of the store and call. */
  readonly situations: number;
  /** Of binaries: the Go functions that have run. */
  readonly functions?: number;
  /** The number of the run that reached something new last; 0: none. */
  readonly lastNewRun: number;
  readonly hasStopped: boolean;
}

export class GuidedSeeds {
  private readonly marks = new Set<string>();
  private readonly situations = new Set<string>();
  private readonly functions = new Set<string>();
  private readonly decisions = new Set<number>();
  private runs = 0;
  private lastNewRun = 0;

  /** The job, which on a binary also reports the code that it reaches. */
  measured(job: RunJob): RunJob {
    if (!offers(engineOf(job), 'functions')) return job;
    const decisionsIn = Object.values(buildsIn(job.overrides) ?? {}).flatMap(programHashesOf);
    return {...job, measuresCoverage: true, decisionsIn, knownDecisions: [...this.decisions]};
  }

  /** Remembers what the run has reached. */
  learn(result: JobResult): void {
    const {marks, situations = [], functions = [], decisions = []} = result;
    const before = this.reachedCount;
    this.runs++;
    for (const mark of Object.keys(marks)) this.marks.add(mark);
    for (const situation of situations) this.situations.add(situation);
    for (const name of functions) this.functions.add(name);
    for (const id of decisions) this.decisions.add(id);
    if (this.reachedCount > before) this.lastNewRun = this.runs;
  }

  private get reachedCount(): number {
    return this.marks.size + this.situations.size + this.functions.size + this.decisions.size;
  }

  get growth(): Growth {
    const {runs, lastNewRun} = this;
    const hasStopped = runs - lastNewRun >= Math.max(QUIET_MIN, runs / QUIET_PARTS);
    return {
      runs,
      marks: this.marks.size,
      situations: this.situations.size,
      ...(this.functions.size === 0 ? {} : {functions: this.functions.size}),
      lastNewRun,
      hasStopped,
    };
  }
}
