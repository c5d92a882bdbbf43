// tools/bench/bugs/trial.ts: one campaign on members that have all bugs of the benchmark. Each is taken out when it is found.
import {must} from '../../../base/assert.ts';
import {cpuSeconds as cpuSecondsNow} from '../../../base/host/cpu-time.ts';
import {campaignRuns} from './campaign-runs.ts';
import {Confirmation} from './confirmation.ts';
import {SUBJECTS, withOnly} from './subjects.ts';

export interface TrialTask {
  /** The folder of the version that is measured. */
  readonly checkout: string;
  /** It chooses the seeds. */
  readonly id: string;
  readonly scenarios: readonly string[];
  /** Absent: all of the benchmark. */
  readonly bugs?: readonly string[];
  /** With the runs that confirm a find. */
  readonly cpuSeconds: number;
}

/** Counted from the start of the campaign. */
export interface Moment {
  readonly work: number;
  /** The CPU time of the campaign's own runs. */
  readonly seconds: number;
  /** With the runs that have confirmed this and earlier finds. */
  readonly allSeconds: number;
}

export interface Find extends Moment {
  readonly run: string;
  readonly symptom: string;
}

export interface Trial {
  readonly reached: Readonly<Record<string, Moment>>;
  readonly found: Readonly<Record<string, Find>>;
  readonly end: Moment;
  readonly runCount: number;
}

export async function makeTrial(
  {checkout, id, scenarios, cpuSeconds, bugs = SUBJECTS.map((bug) => bug.id)}: TrialTask,
  onFind: (bug: string, find: Find) => void,
): Promise<Trial> {
  const nextRun = await campaignRuns(checkout, id, scenarios);
  const confirmation = new Confirmation();
  const reached: Record<string, Moment> = {};
  const found: Record<string, Find> = {};
  const openBugs = (): string[] => bugs.filter((bug) => !(bug in found));
  const startSeconds = cpuSecondsNow();
  const used = {work: 0, seconds: 0};
  const now = (): Moment => ({...used, allSeconds: cpuSecondsNow() - startSeconds});
  let runCount = 0;
  for (; runCount === 0 || (now().allSeconds < cpuSeconds && openBugs().length > 0); runCount++) {
    const before = cpuSecondsNow();
    const run = nextRun();
    let made = run.make(withOnly(openBugs()));
    let runSeconds = cpuSecondsNow() - before;
    const finds = new Map<string, string>();
    // A run ends at its first finding, so it is repeated without each bug that it has found. It is charged once.
    while (made !== undefined) {
      const open = openBugs().filter((bug) => !finds.has(bug));
      for (const {change} of made.acts) if (open.includes(change)) reached[change] ??= now();
      const bug = confirmation.bugOf(run, made, open);
      if (bug === undefined) break;
      reached[bug.id] ??= now();
      finds.set(bug.id, bug.symptom);
      const again = cpuSecondsNow();
      made = run.make(withOnly(open.filter((other) => other !== bug.id)));
      runSeconds = Math.max(runSeconds, cpuSecondsNow() - again);
    }
    used.seconds += runSeconds;
    used.work += run.charge(made);
    for (const [bug, symptom] of finds) {
      found[bug] = {...now(), run: run.name, symptom};
      onFind(bug, must(found[bug], 'it was just added'));
    }
  }
  return {reached, found, end: now(), runCount};
}
