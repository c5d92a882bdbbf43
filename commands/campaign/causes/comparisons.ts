// commands/campaign/causes/comparisons.ts: which failed runs of a campaign are compared with the baseline, and what the
// answers mean for their cause. A quick comparison takes the plan as it is, and a thorough one reduces it first.
// Guarantee: a cause that one comparison has shown to be new stays new.
import type {Compared} from '../../../explain/baseline/compare-failure.ts';
import type {BaselineComparison} from '../../../reports/campaign-report.ts';
import type {Group, KeptRun} from './found.ts';
import {keyOfRun, shortestFirst} from './groups.ts';

/** An old bug and a new one can have the same finding, and a failure can be rare in one plan and frequent in another. */
const RUNS_MAX = 3;
const VERDICTS: readonly BaselineComparison['verdict'][] = ['undecided', 'old', 'new'];

const rankOf = (comparison: BaselineComparison | undefined): number =>
  comparison === undefined ? -2 : comparison.isUnfinished === true ? -1 : VERDICTS.indexOf(comparison.verdict);

/** The answer that counts, of those for one cause. */
export const decisive = (all: readonly (BaselineComparison | undefined)[]): BaselineComparison | undefined =>
  all.toSorted((a, b) => rankOf(b) - rankOf(a) || (b?.failedCount ?? 0) - (a?.failedCount ?? 0))[0];

interface Tried extends Pick<Compared, 'reduced'> {
  readonly run: KeptRun;
  isThorough: boolean;
  comparison?: BaselineComparison;
}

export class Comparisons {
  private readonly tried = new Map<Group, Tried[]>();
  private readonly running = new Set<Group>();

  /** The runs of the cause that are worth such a comparison now, the best first. */
  candidates(group: Group, isQuick: boolean): KeptRun[] {
    const tried = this.tried.get(group) ?? [];
    const verdict = group.comparison?.verdict;
    if (verdict === 'new' || this.running.has(group)) return [];
    if (!isQuick) {
      const failedCountOf = ({comparison}: Tried): number => comparison?.failedCount ?? 0;
      const open = verdict === 'undecided' ? tried.filter(({isThorough}) => !isThorough) : [];
      return open.sort((a, b) => failedCountOf(b) - failedCountOf(a)).map(({run}) => run);
    }
    if (tried.length >= RUNS_MAX) return [];
    const untried = [...group.runs, ...group.counts.map(({like}) => like)]
      .filter((one) => !tried.some(({run}) => keyOfRun(run) === keyOfRun(one)))
      .sort(shortestFirst);
    const ofOthers = untried.filter(({scenario}) => !tried.some(({run}) => run.scenario === scenario));
    return verdict === 'old' ? ofOthers : [...ofOthers, ...untried];
  }

  start(group: Group, run: KeptRun, isQuick: boolean): void {
    const others = this.tried.get(group)?.filter((one) => one.run !== run) ?? [];
    this.tried.set(group, [...others, {run, isThorough: !isQuick}]);
    this.running.add(group);
  }

  /** Of the comparison that was started last. `answer` undefined: the thread was ended. */
  finish(group: Group, answer: Compared | undefined): void {
    this.running.delete(group);
    const last = this.tried.get(group)?.at(-1);
    if (answer === undefined || last === undefined) return;
    const isUnfinished = !last.isThorough && answer.comparison.verdict === 'undecided';
    const comparison = isUnfinished ? {...answer.comparison, isUnfinished} : answer.comparison;
    Object.assign(last, {comparison, reduced: answer.reduced});
    group.comparison = decisive([group.comparison, comparison]);
  }

  isRunning(group: Group): boolean {
    return this.running.has(group);
  }

  /** The run that the verdict rests on; undefined: an earlier attempt or a shard has compared it. */
  decidedBy(group: Group): Pick<Tried, 'run' | 'reduced'> | undefined {
    return this.tried.get(group)?.find(({comparison}) => comparison === group.comparison);
  }
}

/** Has the cause its verdict? */
export const isCompared = ({comparison}: Group): boolean => rankOf(comparison) >= 0;
