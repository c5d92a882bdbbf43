// reports/page/campaign-cost.ts: the costs in which two builds differ, each with a plot of cost against size.
import {line, max, scaleLinear, select} from 'd3';
import type {CostCurve, CostSummary, Measure, ReportedCost} from '../baseline/cost-summary.ts';
import {
  amountText,
  costAdvice,
  costCells,
  costText,
  isOpenWarning,
  mainCosts,
  placeLines,
  pprofCommand,
} from '../baseline/cost-words.ts';
import {grouped} from '../format.ts';
import {commandLine, h, svgElement} from './dom.ts';

const PLOT = {width: 300, height: 144, left: 58, right: 62, top: 24, bottom: 32} as const;
/** Between the names of two curves that end close together. */
const LABEL_GAP = 13;
const ROWS_SHOWN = 12;
const SIDES = ['baseline', 'build'] as const;

function plot(measure: Measure, curve: CostCurve): SVGElement {
  const {width, height, left, right, top, bottom} = PLOT;
  const {sizes, dimension = 'keys, and all else in step'} = curve;
  const most = max([...curve.baseline, ...curve.build]) || 1;
  const x = scaleLinear([0, max(sizes) ?? 1], [left, width - right]);
  const y = scaleLinear([0, most], [height - bottom, top]);
  const textOf = (side: (typeof SIDES)[number]): string =>
    curve[side].map((one) => amountText(measure, one)).join(', ');
  const label = `With ${sizes.join(', ')} ${dimension}: ${SIDES.map((side) => `${side} ${textOf(side)}`).join('; ')}`;
  const svg = svgElement('svg', {class: 'plot', viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': label});
  const all = select(svg);
  const write = (text: string, [atX, atY]: readonly [number, number], anchor: string, name = '') =>
    all.append('text').attr('class', name).attr('x', atX).attr('y', atY).attr('text-anchor', anchor).text(text);
  all
    .append('path')
    .attr('class', 'axes')
    .attr('d', `M${left},${top}V${y(0)}H${width - right}`);
  for (const amount of [0, most])
    write(amount === 0 ? '0' : amountText(measure, amount), [left - 6, y(amount) + 4], 'end');
  for (const size of sizes) write(grouped(size), [x(size), y(0) + 14], 'middle');
  write(dimension, [(left + width - right) / 2, height - 3], 'middle');
  const endOf = (side: (typeof SIDES)[number]): number => y(curve[side].at(-1) ?? 0);
  const lack = Math.max(0, LABEL_GAP - Math.abs(endOf('build') - endOf('baseline')));
  for (const side of SIDES) {
    const points = curve[side].map((amount, at): [number, number] => [x(sizes[at] ?? 0), y(amount)]);
    const own = all.append('g').attr('class', side);
    own.append('title').text(`${side}: ${textOf(side)}`);
    own.append('path').attr('d', line()(points));
    own
      .selectAll('circle')
      .data(points)
      .join('circle')
      .attr('r', 3)
      .attr('cx', ([at]) => at)
      .attr('cy', ([, at]) => at);
    const isUpper = (side === 'build') === endOf('build') <= endOf('baseline');
    write(side, [width - right + 8, endOf(side) - (isUpper ? lack : 0)], 'start', side);
  }
  return svg;
}

function costRow(one: ReportedCost): HTMLElement {
  const [action, measure, baseline, build, change] = costCells(one);
  const tone = isOpenWarning(one) ? 'warn' : one.build < one.baseline ? 'good' : '';
  const command = pprofCommand(one);
  return h(
    'article',
    {class: 'cost'},
    h(
      'div',
      {},
      h('h3', {}, action),
      h('p', {}, `${measure}: from ${baseline} to ${build} · `, h('b', {class: tone}, change)),
      ...placeLines(one).map((text) => h('p', {class: 'note'}, text)),
      command && commandLine(command),
    ),
    one.curve && plot(one.measure, one.curve),
  );
}

export function costList(summary: CostSummary): HTMLElement {
  const main = mainCosts(summary);
  const all = [...main, ...summary.differences.filter((one) => !main.includes(one))];
  const rows = h('div', {}, ...main.slice(0, ROWS_SHOWN).map(costRow));
  const showAll = (): void => {
    rows.replaceChildren(...all.map(costRow));
    button.remove();
  };
  const button = h('button', {type: 'button', class: 'all', click: showAll}, 'Show all');
  const head = h('p', {class: 'change'}, `${costText(summary)}. ${costAdvice(summary)}`);
  return h('div', {}, head, rows, all.length > rows.childElementCount && button);
}
