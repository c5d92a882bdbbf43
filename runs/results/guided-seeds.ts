// runs/results/guided-seeds.ts: what the runs of `run --guided` have reached, and whether more runs still reach something new.

import {hashText} from '../../base/digest.ts';
import {KnownBlocks} from '../../cluster/engines/binary/etcd-blocks.ts';
import {engineOf, offers} from '../../history/engine.ts';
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
  private readonly functions = new Set<string>();
  private readonly blocks = new KnownBlocks();
  private runs = 0;
  private lastNewRun = 0;

  /** The job, which on a binary also reports the code that it reaches. */
  measured(job: RunJob): RunJob {
    return offers(engineOf(job), 'functions') ? {...job, measuresCoverage: true, knownBlocks: this.blocks.hashes} : job;
  }

  /** Remembers what the run has reached. */
  learn(result: JobResult): void {
    const {marks, situations = [], pairs = [], functions = [], newBlocks = []} = result;
    const before = this.reachedCount;
    this.runs++;
    for (const mark of Object.keys(marks)) this.marks.add(mark);
    for (const situation of situations) this.situations.add(situation);
    for (const pair of pairs) this.pairs.add(pair);
    for (const name of functions) this.functions.add(name);
    this.blocks.add(newBlocks.map((name) => hashText(name)));
    if (this.reachedCount > before) this.lastNewRun = this.runs;
  }

  private get reachedCount(): number {
    return this.marks.size + this.situations.size + this.pairs.size + this.functions.size + this.blocks.count;
  }

  get growth(): Growth {
    const {runs, lastNewRun} = this;
    const hasStopped = runs - lastNewRun >= Math.max(QUIET_MIN, runs / QUIET_PARTS);
    return {
      runs,
      marks: this.marks.size,
      situations: this.situations.size,
      pairs: this.pairs.size,
      ...(this.functions.size === 0 ? {} : {functions: this.functions.size}),
      lastNewRun,
      hasStopped,
    };
  }
}
