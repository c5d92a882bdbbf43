// runs/baseline/experiments/part-summary.ts: what one part has tried, as plain data for the line of its run. The report adds these up.

import {nameOfSetting} from '../../../scenarios/search/space/settings.ts';
import type {PartSearch, RecordedFinding} from './part-search.ts';
import type {Places} from './places.ts';
import type {ExperimentPlan} from './planner.ts';
import {type ExperimentSet, pairHasEvent} from './sets.ts';

export interface LineSummary {
  readonly function: string;
  /** Some of the actions that reach it, and how many do. */
  readonly actions: readonly string[];
  readonly actionCount: number;
  /** Experiments that hold it or a line that is alike, and those without a hold that execute it. */
  readonly plannedCount: number;
}

export interface PartSummary {
  /** Of the part, over all shards and nights. */
  readonly index: number;
  /** The same; absent: it is beyond the last. Up to 0.5.0, such parts had random experiments. */
  readonly number?: number | undefined;
  /** Present once the last part is known. */
  readonly partCount?: number | undefined;
  /** Those whose outcome was judged. */
  readonly madeCount: number;
  /** By changed line. */
  readonly made: Readonly<Record<string, number>>;
  /** Changed lines that only its experiments have executed, and no trace. */
  readonly alsoReached?: readonly string[] | undefined;
  /** Holds that met no goroutine, and odd outcomes that were not examined. */
  readonly missedCount?: number | undefined;
  readonly unexaminedCount?: number | undefined;
  /** The signatures of what the checks have found on the baseline too. */
  readonly old?: readonly string[] | undefined;
  /** Why some clusters could not be set up. */
  readonly obstacles?: readonly string[] | undefined;
  /** What the record of the part shows. */
  readonly comment?: {readonly text: string; readonly line?: string | undefined} | undefined;
  /** Behaviour that differs without a hold or a fault. `kind`: the call and its field. */
  readonly changes?: readonly {readonly kind: string; readonly text: string}[] | undefined;
  /** Only in the first part after the plan has grown: all that is planned so far. */
  readonly plan?:
    | {
        readonly plannedCount: number;
        readonly isComplete: boolean;
        readonly lines: Readonly<Record<string, LineSummary>>;
      }
    | undefined;
}

export interface SummaryInput extends Pick<PartSummary, 'index' | 'number' | 'partCount'> {
  readonly search: PartSearch;
  readonly places: Places;
  readonly plan: ExperimentPlan;
  readonly isPlanNew: boolean;
}

const ACTIONS_NAMED = 3;

/** For each experiment of the set, the lines at which it counts. */
const linesOfEach = (set: ExperimentSet): (readonly string[])[] => [
  ...(pairHasEvent(set) ? [] : set.sequences.map(() => set.lines)),
  ...set.places.map(({alike}) => alike),
];

function countsOf(experiments: readonly (readonly string[])[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const line of experiments.flat()) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}

function planOf({traces, sets, isComplete}: ExperimentPlan, places: Places): NonNullable<PartSummary['plan']> {
  const experiments = sets.flatMap(linesOfEach);
  const counts = countsOf(experiments);
  const changed = [...places.values()].filter(({distance}) => distance === 'changed');
  const lines = changed.map((line): [string, LineSummary] => {
    const own = traces
      .filter((trace) => trace.lines.some((one) => one.line === line.name))
      .toSorted((a, b) => a.site.setting.length - b.site.setting.length || a.action.rank - b.action.rank);
    const setting = own[0]?.site.setting ?? [];
    const names = [...new Set(own.map(({action}) => action.name))];
    const words =
      setting.length === 0 ? '' : ` with ${setting.length > ACTIONS_NAMED ? 'other settings' : nameOfSetting(setting)}`;
    const actions = names.slice(0, ACTIONS_NAMED).map((name) => `${name}${words}`);
    return [
      line.name,
      {function: line.function, actions, actionCount: names.length, plannedCount: counts.get(line.name) ?? 0},
    ];
  });
  return {plannedCount: experiments.length, isComplete, lines: Object.fromEntries(lines)};
}

export const textOf = ({unexpected: {what, otherwise}}: RecordedFinding): string =>
  `${what} ${otherwise}`.trim().replace(/\.$/, '');

/** What the record of the part shows, and what the baseline has too. */
export const findingsOf = ({old, shown}: PartSearch): Pick<PartSummary, 'old' | 'comment'> => ({
  old: old.size === 0 ? undefined : [...old],
  comment: shown && {text: textOf(shown), line: shown.line},
});

export function summaryOf({index, number, partCount, search, places, plan, isPlanNew}: SummaryInput): PartSummary {
  const {runs, unexamined, changed} = search;
  const isChanged = (line: string): boolean => places.get(line)?.distance === 'changed';
  const open = new Set(unexamined.map(({result}) => result));
  const all = runs.flatMap(({set, sequences, holds}) =>
    [...sequences, ...holds].map((result, at) => ({
      result,
      lines: linesOfEach(set)[at] ?? [],
      isMissed: at >= sequences.length && result.stack === undefined,
    })),
  );
  const judged = all.filter(({result, isMissed}) => !isMissed && !open.has(result) && result.obstacle === undefined);
  const reached = all.flatMap(({result}) => result.reached.flat().map(({line}) => line));
  const isTraced = (line: string): boolean => plan.traces.some(({lines}) => lines.some((one) => one.line === line));
  const some = <T>(items: Iterable<T>): T[] | undefined => ([...items].length === 0 ? undefined : [...new Set(items)]);
  return {
    index,
    number,
    partCount,
    ...findingsOf(search),
    madeCount: judged.length,
    made: Object.fromEntries([...countsOf(judged.map(({lines}) => lines))].filter(([line]) => isChanged(line))),
    alsoReached: some([...new Set(reached)].filter((line) => isChanged(line) && !isTraced(line))),
    missedCount: all.filter(({isMissed}) => isMissed).length || undefined,
    unexaminedCount: open.size || undefined,
    obstacles: some(all.flatMap(({result}) => result.obstacle ?? [])),
    changes: some(changed.map((one) => ({kind: one.unexpected.expectation, text: textOf(one)}))),
    plan: isPlanNew ? planOf(plan, places) : undefined,
  };
}
