// reports/story/picture/time-scale.ts: the time axis of a story. A story has 5 ms in which everything happens, and then a second in which
// nothing does. So each message, request and fault needs a minimum width, whatever time it takes, and idle periods are cut.
import type {Period} from './picture-parts.ts';

/** Something that must be visible: it needs at least `width` pixels. An event without duration needs none. */
export interface Need extends Period {
  readonly width: number;
}

/** Between two neighbouring times. `isCut`: nothing happens, and it is drawn much shorter than its surroundings. */
export interface Step extends Period {
  readonly width: number;
  readonly isCut: boolean;
}

/** Where a time is. */
export interface Stop {
  readonly atUs: number;
  readonly x: number;
}

/** Pixels before the first time and after the last one. */
export interface Margins {
  readonly start: number;
  readonly end: number;
}

/** Width of an idle period that is cut: enough for its length in words. */
export const CUT_WIDTH = 46;
/** An idle interval is cut if it is this much longer than what usually happens, and drawn this much shorter than its neighbours. */
const IDLE_RATIO = 5;
const IDLE_US_MIN = 2_000;
const CUT_RATIO = 3;

interface Interval extends Period {
  width: number;
}

/**
 * All times of the needs in order, with the width between them that the needs demand. Intervals that need none are as dense as their neighbours,
 * up to CUT_WIDTH; longer ones are cut.
 */
export function timeSteps(needs: readonly Need[]): Step[] {
  const times = [...new Set(needs.flatMap(({fromUs, toUs}) => [fromUs, toUs]))].sort((a, b) => a - b);
  const intervals = times.slice(1).map((toUs, index): Interval => ({fromUs: times[index] ?? 0, toUs, width: 0}));
  // The shortest first: a request that takes as long as its messages has enough width through them.
  const byLength = [...needs].sort((a, b) => durationOf(a) - durationOf(b));
  for (const need of byLength) widen(intervals, need);
  const usualUs = median(needs.filter(({width}) => width > 0).map(durationOf));
  const isIdle = intervals.map(
    (interval) => interval.width === 0 && durationOf(interval) >= Math.max(IDLE_US_MIN, IDLE_RATIO * usualUs),
  );
  // Events alone have no density that the others could take.
  if (intervals.every(({width}) => width === 0)) for (const interval of intervals) interval.width = CUT_WIDTH;
  evenOut(intervals);
  evenOut(intervals.toReversed());
  return intervals.map((interval, index) => {
    const neighbours = [intervals[index - 1], intervals[index + 1]];
    return {...interval, isCut: isIdle[index] === true && isDenser(neighbours, interval)};
  });
}

export const widthOf = (steps: readonly Step[]): number => steps.reduce((sum, {width}) => sum + width, 0);

const durationOf = ({fromUs, toUs}: Period): number => toUs - fromUs;

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

/** Gives the intervals of a need what they lack. Those without any width come first. */
function widen(intervals: readonly Interval[], need: Need): void {
  const covered = intervals.filter(({fromUs, toUs}) => fromUs >= need.fromUs && toUs <= need.toUs);
  const missing = need.width - covered.reduce((sum, {width}) => sum + width, 0);
  if (missing <= 0) return;
  const empty = covered.filter(({width}) => width === 0);
  const chosen = empty.length > 0 ? empty : covered;
  const duration = chosen.reduce((sum, interval) => sum + durationOf(interval), 0);
  for (const interval of chosen) interval.width += (missing * durationOf(interval)) / duration;
}

/** Makes each interval as dense as the one before it, up to the width of a cut. */
function evenOut(intervals: readonly Interval[]): void {
  let density = 0;
  for (const interval of intervals) {
    const duration = durationOf(interval);
    interval.width = Math.max(interval.width, Math.min(CUT_WIDTH, duration * density));
    density = interval.width / duration;
  }
}

/** Is the interval drawn much shorter than it would be with the density of a neighbour? */
function isDenser(neighbours: readonly (Interval | undefined)[], interval: Interval): boolean {
  const density = Math.max(...neighbours.map((one) => (one === undefined ? 0 : one.width / durationOf(one))));
  return durationOf(interval) * density > CUT_RATIO * interval.width;
}

/**
 * The places of all times in a picture of a given width, which may be wider or narrower than needed. The margins continue with the density next to
 * them. `startUs`: the first time, also if there are no steps.
 */
export function placeTimes(startUs: number, steps: readonly Step[], width: number, margins: Margins): Stop[] {
  const widths = fittedWidths(steps, width - margins.start - margins.end);
  const marginUs = (margin: number, index: number) => {
    const step = steps.at(index);
    const drawn = widths.at(index) ?? 0;
    return step === undefined || drawn === 0 ? 1_000 : (margin * durationOf(step)) / drawn;
  };
  let x = margins.start;
  const inner = steps.map(({toUs}, index) => {
    x += widths[index] ?? 0;
    return {atUs: toUs, x};
  });
  return [
    {atUs: startUs - marginUs(margins.start, 0), x: 0},
    {atUs: startUs, x: margins.start},
    ...inner,
    {atUs: (steps.at(-1)?.toUs ?? startUs) + marginUs(margins.end, -1), x: width},
  ];
}

/** Additional width stretches what is busy, not what is cut; unless hardly anything is busy. */
function fittedWidths(steps: readonly Step[], room: number): number[] {
  const needed = Math.max(1, widthOf(steps));
  const busy = widthOf(steps.filter(({isCut}) => !isCut));
  const isEven = room <= needed || busy < needed / 2;
  const factor = isEven ? room / needed : (room - needed + busy) / busy;
  return steps.map(({width, isCut}) => (isCut && !isEven ? width : width * factor));
}
