// reports/page/story/axis.ts: seconds below the picture, at round times, and the length of each period that was cut.

import type {ScaleLinear} from 'd3';
import {roughDuration, roundTime, secondsText} from '../../story/picture/seconds.ts';
import type {Step} from '../../story/picture/time-scale.ts';
import type {Plot} from './draw.ts';

interface Axis {
  readonly x: ScaleLinear<number, number>;
  readonly steps: readonly Step[];
  readonly width: number;
  readonly height: number;
  /** Of the times of events. */
  readonly decimals: number;
  readonly textWidth: (text: string) => number;
}

/** Between the middles of two texts. */
const STEP = 78;
/** A tick may be this far from its ideal place, to have a rounder time. */
const SLACK = 34;
const TOP = 30;
/** '6.8 ms later' */
const CUT_TEXT_WIDTH = 70;
/** From the bottom: the end of the lines, and the two rows of texts. */
const LINES_END = 30;
const TICK_TEXT = 18;
const CUT_TEXT = 4;

export function drawAxis(plot: Plot<SVGSVGElement>, {x, steps, width, height, decimals, textWidth}: Axis): void {
  /** Which texts of one row, from left to right, are whole and apart from each other. */
  const newRow = () => {
    let end = 0;
    return (middle: number, text: string): boolean => {
      const half = textWidth(text) / 2;
      const fits = middle - half >= end && middle + half <= width;
      if (fits) end = middle + half + 2;
      return fits;
    };
  };
  const [fitsCut, fitsTick] = [newRow(), newRow()];
  const bands = bandsOf(x, steps).map(({left, right, texts}) => {
    return {left, right, text: texts.find((text) => fitsCut((left + right) / 2, text)) ?? ''};
  });
  const ticks = ticksOf(x, width, decimals).filter(
    ({at, text}) => bands.every(({left, right}) => at < left - 2 || at > right + 2) && fitsTick(at, text),
  );
  const axis = plot.append('g').attr('class', 'axis');
  const lines = axis.selectAll('.tick').data(ticks).join('g').attr('class', 'tick');
  lines
    .append('line')
    .attr('x1', ({at}) => at)
    .attr('x2', ({at}) => at)
    .attr('y1', TOP)
    .attr('y2', height - LINES_END);
  lines
    .append('text')
    .attr('x', ({at}) => at)
    .attr('y', height - TICK_TEXT)
    .text(({text}) => text);
  const gaps = axis.selectAll('.cut').data(bands).join('g').attr('class', 'cut');
  gaps
    .append('rect')
    .attr('x', ({left}) => left)
    .attr('width', ({left, right}) => right - left)
    .attr('y', TOP)
    .attr('height', height - LINES_END - TOP);
  gaps
    .append('text')
    .attr('x', ({left, right}) => (left + right) / 2)
    .attr('y', height - CUT_TEXT)
    .text(({text}) => text);
}

/** Periods that were cut, with their lengths. If one follows another, there is room for less. */
function bandsOf(x: Axis['x'], steps: readonly Step[]) {
  return steps.flatMap(({fromUs, toUs, isCut}, index) => {
    if (!isCut) return [];
    const [left, right] = [x(fromUs), x(toUs)];
    const hasNeighbour = steps[index - 1]?.isCut === true || steps[index + 1]?.isCut === true;
    const length = roughDuration(toUs - fromUs);
    return [
      {left, right, texts: hasNeighbour && right - left < CUT_TEXT_WIDTH ? [length] : [`${length} later`, length]},
    ];
  });
}

/** Round times at nearly equal distances, although the axis is stretched. */
function ticksOf(x: Axis['x'], width: number, least: number): {readonly at: number; readonly text: string}[] {
  const times: {readonly us: number; readonly decimals: number}[] = [];
  for (let left = SLACK; left < width - SLACK; left = Math.max(left, x(times.at(-1)?.us ?? 0)) + STEP) {
    times.push(roundTime(Math.max(0, x.invert(left)), x.invert(Math.min(width - SLACK / 2, left + SLACK))));
  }
  const most = Math.max(least, ...times.map(({decimals}) => decimals));
  return times.map(({us}) => ({at: x(us), text: secondsText(us, most)}));
}
