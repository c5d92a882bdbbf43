// runs/comparison/comparisons.ts: what the runs of a cause say about it together, and which of them need a
// comparison with the baseline because the same seed has not decided them. A quick comparison takes the plan as it is,
// and a thorough one reduces it first.
// Guarantee: a cause is new if one of its runs is, and old only if every run that is kept is. So an old bug hides no new
// one with the same finding. A data race is known by its functions, so it is old as soon as the baseline has shown it.

import {isIndependentViolation} from '../../history/findings/independent.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import {bySameSeed, type Compared} from '../baseline/runs/compare-failure.ts';
import type {Group, KeptRun} from '../causes/found.ts';
import {keyOfRun} from '../causes/groups.ts';

const VERDICTS: readonly BaselineComparison['verdict'][] = ['old', 'undecided', 'new'];

/** The answer that counts, of those for the runs of one cause. */
export function decisive(all: readonly (BaselineComparison | undefined)[]): BaselineComparison | undefined {
  const isOpen = ({isUnfinished}: BaselineComparison): number => Number(isUnfinished === true);
  return all
    .filter((one) => one !== undefined)
    .sort(
      (a, b) =>
        VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict) ||
        isOpen(b) - isOpen(a) ||
        b.failedCount - a.failedCount,
    )[0];
}

interface Tried extends Pick<Compared, 'reduced'> {
  readonly run: KeptRun;
  readonly isThorough: boolean;
  comparison?: BaselineComparison | undefined;
}

export class Comparisons {
  private readonly tried = new Map<Group, Tried[]>();
  private readonly running = new Set<Group>();

  private triedOf(group: Group, run: KeptRun): Tried | undefined {
    return this.tried.get(group)?.find((one) => keyOfRun(one.run) === keyOfRun(run));
  }

  /** The runs of the cause that are worth such a comparison now, the best first. */
  candidates(group: Group, isQuick: boolean): KeptRun[] {
    if (group.comparison?.verdict === 'new' || this.oldIndependentOf(group) || this.running.has(group)) return [];
    if (isQuick) return group.runs.filter((run) => run.twinVerdict === undefined && !this.triedOf(group, run));
    const failedCountOf = ({comparison}: Tried): number => comparison?.failedCount ?? 0;
    return (this.tried.get(group) ?? [])
      .filter(({comparison, isThorough}) => !isThorough && comparison?.verdict === 'undecided')
      .sort((a, b) => failedCountOf(b) - failedCountOf(a))
      .map(({run}) => run);
  }

  start(group: Group, run: KeptRun, isQuick: boolean): void {
    const others = this.tried.get(group)?.filter((one) => one.run !== run) ?? [];
    const {comparison} = this.triedOf(group, run) ?? {};
    this.tried.set(group, [...others, {run, isThorough: !isQuick, comparison}]);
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
    this.update(group);
  }

  /** After a run has joined the cause. */
  update(group: Group): void {
    const old = this.oldIndependentOf(group);
    if (old !== undefined) group.comparison = old;
    if (old !== undefined || group.comparison?.verdict === 'new') return;
    const ofSameSeed = group.counts.map(({like}) => like.twinVerdict && bySameSeed(like.twinVerdict, like.difference));
    const found = decisive([...ofSameSeed, ...(this.tried.get(group) ?? []).map(({comparison}) => comparison)]);
    const waits = group.runs.some((run) => (run.twinVerdict ?? this.triedOf(group, run)?.comparison) === undefined);
    if (!waits || found?.verdict === 'new') group.comparison = found;
    else group.comparison = found?.verdict === 'undecided' ? {...found, isUnfinished: true} : undefined;
  }

  /** If the cause is an independent violation, whose name is exact: what shows that the baseline has it too. */
  private oldIndependentOf(group: Group): BaselineComparison | undefined {
    if (!group.counts.some(({like}) => isIndependentViolation(like.finding))) return undefined;
    if (group.counts.some(({like}) => like.twinVerdict === 'old')) return bySameSeed('old');
    return this.tried.get(group)?.find(({comparison}) => comparison?.verdict === 'old')?.comparison;
  }

  hasBegun(group: Group): boolean {
    return this.tried.has(group);
  }

  isRunning(group: Group): boolean {
    return this.running.has(group);
  }

  /** The run that the verdict rests on; undefined: the same seed, an earlier attempt or a shard has decided it. */
  decidedBy(group: Group): Pick<Tried, 'run' | 'reduced'> | undefined {
    return this.tried.get(group)?.find(({comparison}) => comparison === group.comparison);
  }
}

/** Has the cause its verdict? */
export const isCompared = ({comparison}: Group): boolean =>
  comparison !== undefined && comparison.isUnfinished !== true;
