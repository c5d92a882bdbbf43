// runs/baseline/experiments/tried.ts: what one part has tried, as plain data for the line of its run. The report adds these up.
import type {Unexpected} from '../../../cluster/experiments/experiment-schema.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {Made, Suspect} from './judge.ts';
import type {Part} from './schedule.ts';
import {nameOfSetting} from './settings.ts';
import {isOnlyOfHolds, type Unit} from './units.ts';

export interface TriedLine {
  readonly function: string;
  /** Some of the actions that reach it, and how many do. */
  readonly actions: readonly string[];
  readonly actionCount: number;
  /** Experiments that hold it or a line that is alike, and those without a hold that execute it. */
  readonly plannedCount: number;
}

/** A finding with its record. */
export interface Shown {
  readonly record: RunRecord;
  readonly unexpected: Unexpected;
  /** Where a reviewer would put it: `file.go:12`. */
  readonly line: string | undefined;
}

export interface Tried {
  /** Of the part, over all shards and nights. */
  readonly index: number;
  /** Its place in the systematic search; absent: it was drawn. */
  readonly number?: number | undefined;
  /** Present once the last systematic part is known. */
  readonly partCount?: number | undefined;
  /** In the units of costOf(), with the surveys before it and the examination of odd outcomes. */
  readonly cost?: number | undefined;
  /** Those whose outcome was judged. */
  readonly madeCount: number;
  /** By changed line. */
  readonly made: Readonly<Record<string, number>>;
  /** Changed lines that only its experiments have executed, and no survey. */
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
  /** Only in the first part after a survey: all that is planned so far. */
  readonly plan?:
    | {readonly plannedCount: number; readonly isComplete: boolean; readonly lines: Readonly<Record<string, TriedLine>>}
    | undefined;
}

export interface TriedInput extends Pick<Tried, 'index' | 'number' | 'partCount' | 'cost'> {
  readonly shown: Shown | undefined;
  readonly changed: readonly Shown[];
  readonly known: Part;
  readonly isFirstOfSurvey: boolean;
  readonly made: readonly Made[];
  readonly unexamined: readonly Suspect[];
  readonly old: ReadonlySet<string>;
}

const ACTIONS_NAMED = 3;

/** For each experiment of the unit, the lines at which it counts. */
const linesOfEach = (unit: Unit): (readonly string[])[] => [
  ...(isOnlyOfHolds(unit) ? [] : unit.sequences.map(() => unit.lines)),
  ...unit.places.map(({alike}) => alike),
];

function countsOf(experiments: readonly (readonly string[])[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const line of experiments.flat()) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}

function planOf({places, reaches, planned, isPlanComplete}: Part): NonNullable<Tried['plan']> {
  const experiments = planned.flatMap(linesOfEach);
  const counts = countsOf(experiments);
  const changed = [...places.values()].filter(({distance}) => distance === 'changed');
  const lines = changed.map((line): [string, TriedLine] => {
    const own = reaches
      .filter((reach) => reach.lines.some((one) => one.line === line.name))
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
  return {plannedCount: experiments.length, isComplete: isPlanComplete, lines: Object.fromEntries(lines)};
}

export const textOf = ({unexpected: {what, otherwise}}: Shown): string =>
  `${what} ${otherwise}`.trim().replace(/\.$/, '');

export function triedIn(input: TriedInput): Tried {
  const {index, number, partCount, cost, known, isFirstOfSurvey, made, unexamined, old, shown, changed} = input;
  const isChanged = (line: string): boolean => known.places.get(line)?.distance === 'changed';
  const open = new Set(unexamined.map(({result}) => result));
  const all = made.flatMap(({unit, sequences, holds}) =>
    [...sequences, ...holds].map((result, at) => ({
      result,
      lines: linesOfEach(unit)[at] ?? [],
      isMissed: at >= sequences.length && result.stack === undefined,
    })),
  );
  const judged = all.filter(({result, isMissed}) => !isMissed && !open.has(result) && result.obstacle === undefined);
  const reached = all.flatMap(({result}) => result.reached.flat().map(({line}) => line));
  const isSurveyed = (line: string): boolean => known.reaches.some(({lines}) => lines.some((one) => one.line === line));
  const some = <T>(items: Iterable<T>): T[] | undefined => ([...items].length === 0 ? undefined : [...new Set(items)]);
  return {
    index,
    number,
    partCount,
    cost,
    madeCount: judged.length,
    made: Object.fromEntries([...countsOf(judged.map(({lines}) => lines))].filter(([line]) => isChanged(line))),
    alsoReached: some([...new Set(reached)].filter((line) => isChanged(line) && !isSurveyed(line))),
    missedCount: all.filter(({isMissed}) => isMissed).length || undefined,
    unexaminedCount: open.size || undefined,
    old: some(old),
    obstacles: some(all.flatMap(({result}) => result.obstacle ?? [])),
    comment: shown && {text: textOf(shown), line: shown.line},
    changes: some(changed.map((one) => ({kind: one.unexpected.expectation, text: textOf(one)}))),
    plan: isFirstOfSurvey ? planOf(known) : undefined,
  };
}
