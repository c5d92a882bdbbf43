// tools/bench/bugs/summary.ts: the medians of several trials. A bug that a trial has missed counts as found after an infinite time.
import {type Figure, ofTurns} from '../figure.ts';
import type {Curve} from './plot.ts';
import {isSetAside, SUBJECTS} from './subjects.ts';
import type {Moment, Trial} from './trial.ts';

const NEVER = Number.POSITIVE_INFINITY;
const IDS = SUBJECTS.map(({id}) => id);

const medianOf = (trials: readonly Trial[], measure: (trial: Trial) => number | undefined): number =>
  ofTurns(trials.map((trial) => measure(trial) ?? NEVER)).value;

const findTimes = ({found}: Trial, clock: keyof Moment): number[] =>
  IDS.flatMap((id) => found[id]?.[clock] ?? []).sort((a, b) => a - b);

export function curveOf(name: string, trials: readonly Trial[], clock: keyof Moment = 'seconds'): Curve {
  const seconds = IDS.map((_, index) => medianOf(trials, (trial) => findTimes(trial, clock)[index])).filter(
    Number.isFinite,
  );
  return {
    name,
    seconds,
    endSeconds: Math.max(
      ...seconds,
      medianOf(trials, ({end}) => end[clock]),
    ),
  };
}

export const BUG_COLUMNS = ['bug', 'reached, CPU s', 'found, CPU s', 'found, work', 'by'];

/** Without the bugs that are set aside. */
export function bugRows(trials: readonly Trial[]): string[][] {
  const cell = (measure: (trial: Trial) => number | undefined): string => {
    const median = medianOf(trials, measure);
    return median === NEVER ? 'no' : median.toFixed(0);
  };
  return IDS.filter((id) => !isSetAside(id)).map((id) => [
    id,
    cell(({reached}) => reached[id]?.seconds),
    cell(({found}) => found[id]?.seconds),
    cell(({found}) => found[id]?.work),
    trials.map(({found}) => found[id]?.run.split(' ')[0] ?? '-').join(', '),
  ]);
}

export function totalsOf(name: string, trials: readonly Trial[], hasGoals: boolean): Figure[] {
  const total = (what: 'reached' | 'found', ids: readonly string[], which: string, goalPart?: number): Figure => ({
    name: `${name}: ${what}, of ${ids.length}${which}`,
    ...ofTurns(trials.map((trial) => ids.filter((id) => id in trial[what]).length)),
    unit: 'bugs',
    better: 'higher',
    goal: hasGoals && goalPart !== undefined ? Math.ceil(goalPart * ids.length) : undefined,
  });
  return [
    total('reached', IDS, ''),
    total('found', IDS, '', 0.9),
    total('found', IDS.filter(isSetAside), ' set aside', 0.8),
  ];
}

/** How soon `own` has as many bugs as a whole trial of `other`. */
export function comparisonOf(own: readonly Trial[], other: readonly Trial[]): Figure[] {
  const clocks = [
    ['seconds', ''],
    ['allSeconds', ', with confirmations'],
  ] as const;
  return clocks.map(([clock, words]) => {
    const {seconds, endSeconds} = curveOf('', other, clock);
    return {
      name: `time for the other version's ${seconds.length} bugs${words}`,
      ...ofTurns(own.map((trial) => (findTimes(trial, clock)[seconds.length - 1] ?? NEVER) / endSeconds)),
      unit: 'of its trial',
      better: 'lower',
      goal: 0.2,
    };
  });
}
