// reports/page/campaign-nights.ts: the last nights of a campaign as bars: small ones for a row of a table, and a chart of all runs.
import {max, range, scaleBand, scaleLinear, select, sum} from 'd3';
import type {CampaignReport, Night} from '../campaign/campaign-report.ts';
import {dayText} from '../campaign/words.ts';
import {counted, grouped} from '../format.ts';
import {h, svgElement} from './dom.ts';

const NIGHTS_SHOWN = 14;
const BARS = {width: 140, height: 32};
/** A night with a single run must not look like one without any. */
const BAR_MIN = 4;

/** A bar for each night, the newest at the right. A night for which `countIn` is undefined has a dash. */
export function nightBars(
  {nights, date}: CampaignReport,
  countIn: (night: Night) => number | undefined,
  noun: string,
): SVGElement {
  const shown = nights.slice(-NIGHTS_SHOWN).map((night) => ({day: dayText(night.date, date), count: countIn(night)}));
  const x = scaleBand<number>(range(shown.length - NIGHTS_SHOWN, shown.length), [0, BARS.width]).paddingInner(0.3);
  const y = scaleLinear([0, max(shown, ({count}) => count) || 1], [0, BARS.height]);
  const heightOf = (count: number | undefined) => (count === undefined ? 1.5 : Math.max(BAR_MIN, y(count)));
  const label = `${noun}s by night: ${shown.map(({count = 0}) => count).join(', ')}`;
  const svg = svgElement('svg', {
    class: 'bars',
    viewBox: `0 0 ${BARS.width} ${BARS.height}`,
    role: 'img',
    'aria-label': label,
  });
  select(svg)
    .selectAll('rect')
    .data(shown)
    .join('rect')
    .classed('none', ({count}) => count === undefined)
    .attr('x', (_, at) => x(at) ?? 0)
    .attr('width', x.bandwidth())
    .attr('y', ({count}) => BARS.height - heightOf(count))
    .attr('height', ({count}) => heightOf(count))
    .attr('rx', 1.5)
    .append('title')
    .text(({day, count = 0}) => `${day}: ${counted(count, noun)}`);
  return svg;
}

const CHART = {height: 132, top: 20, bottom: 20, barWidthMax: 44, labelWidth: 52};

/** The runs of each night, with the failed ones on top. It is drawn for its width, so that its texts keep their size. */
export function nightsChart({nights}: CampaignReport): HTMLElement {
  const shown = nights.slice(-NIGHTS_SHOWN);
  const label = shown.map(nightText).join('; ');
  const svg = svgElement('svg', {width: '100%', height: CHART.height, role: 'img', 'aria-label': label});
  const most = max(shown, ({runCount}) => runCount) ?? 0;
  const note = `Runs in each night, at most ${grouped(most)}. The number above a bar counts its failures; one run can have several.`;
  const figure = h('figure', {class: 'nights'}, svg, h('figcaption', {class: 'note'}, note));
  new ResizeObserver(() => draw(svg, shown, most)).observe(figure);
  return figure;
}

const failedIn = ({causes}: Night): number => sum(Object.values(causes));

const nightText = (night: Night): string =>
  `${dayText(night.date)}: ${counted(night.runCount, 'run')}, ${counted(failedIn(night), 'failure')}, ${counted(Object.keys(night.causes).length, 'cause')}`;

/** At most four characters. */
const shortCount = (count: number): string => (count < 1000 ? String(count) : `${Math.round(count / 1000)}k`);

function draw(svg: SVGElement, nights: readonly Night[], most: number): void {
  const {height, top, bottom, barWidthMax, labelWidth} = CHART;
  const x = scaleBand<number>(range(nights.length), [0, svg.getBoundingClientRect().width])
    .paddingInner(0.2)
    .paddingOuter(0.4);
  const y = scaleLinear([0, most || 1], [0, height - top - bottom]);
  const width = Math.min(barWidthMax, x.bandwidth());
  const topOf = (night: Night) => height - bottom - Math.max(BAR_MIN, y(night.runCount));
  svg.replaceChildren();
  const groups = select(svg)
    .selectAll('g')
    .data(nights)
    .join('g')
    .attr('transform', (_, at) => `translate(${(x(at) ?? 0) + x.bandwidth() / 2})`);
  groups.append('title').text(nightText);
  const bar = (name: string, countOf: (night: Night) => number) =>
    groups
      .filter((night) => countOf(night) > 0)
      .append('rect')
      .attr('class', name)
      .attr('x', -width / 2)
      .attr('width', width)
      .attr('y', topOf)
      .attr('height', (night) => Math.max(BAR_MIN, y(countOf(night))));
  bar('passed', ({runCount}) => runCount);
  bar('failed', failedIn);
  groups
    .append('text')
    .attr('class', (night) => (failedIn(night) > 0 ? 'failed' : ''))
    .attr('y', (night) => topOf(night) - 5)
    .text((night) => shortCount(failedIn(night)));
  const every = Math.ceil(labelWidth / x.step());
  groups
    .filter((_, at) => (nights.length - 1 - at) % every === 0)
    .append('text')
    .attr('y', height - 5)
    .text(({date}) => dayText(date).replace(/(\p{L}{3})\p{L}+/u, '$1'));
}
