// reports/page/story/draw.ts: the parts of the picture as SVG. Positions and texts come from the layout; colours from picture.css.
import type {Selection} from 'd3';
import type {Box} from '../../story/picture/free-space.ts';
import {barStyle, type LegendItem, releaseStyle, toneOf} from '../../story/picture/legend.ts';
import {POINT_RADIUS} from '../../story/picture/picture-layout.ts';
import type {Arrow, PictureLayout, PlacedLane} from '../../story/picture/picture-parts.ts';
import {TEXT_HEIGHT} from '../../story/picture/picture-texts.ts';
import {h, svgElement} from '../dom.ts';

export type Plot<E extends Element> = Selection<E, unknown, null, undefined>;
type Items<T> = Selection<SVGGElement, T, SVGGElement, unknown>;

const eventOf = (item: object): number | null =>
  'event' in item && typeof item.event === 'number' ? item.event : null;

/** A layer with one group for each item. `event` connects it with the list of events. */
function layer<T extends object>(
  plot: Plot<SVGSVGElement>,
  data: readonly T[],
  className: (item: T) => string,
): Items<T> {
  return plot
    .append('g')
    .selectAll<SVGGElement, T>('g')
    .data(data)
    .join('g')
    .attr('class', className)
    .attr('data-event', eventOf);
}

function rects<T extends Box>(items: Items<T>, radius = 3): void {
  items
    .append('rect')
    .attr('x', ({x}) => x)
    .attr('y', ({y}) => y)
    .attr('width', ({width}) => width)
    .attr('height', ({height}) => height)
    .attr('rx', radius);
}

const tips = <T extends {readonly tip: string}>(items: Items<T>) => items.append('title').text(({tip}) => tip);

/** The names at the left edge. */
export function drawNames(names: Plot<SVGSVGElement>, lanes: readonly PlacedLane[]): void {
  const items = names.selectAll('g').data(lanes).join('g');
  items
    .append('text')
    .attr('class', 'name')
    .attr('x', 10)
    .attr('y', ({y, height}) => y + height / 2 + 4)
    .text(({name}) => name);
  items
    .append('text')
    .attr('class', 'note')
    .attr('x', 10)
    .attr('y', ({y, height}) => y + height / 2 + 18)
    .text(({note}) => note);
}

/** Everything under the cursor: faults, bars, and messages that belong to no event. */
export function drawBars(plot: Plot<SVGSVGElement>, layout: PictureLayout, width: number): void {
  const faults = layer(plot, layout.faults, () => 'fault');
  rects(faults, 5);
  tips(faults);
  const lanes = layer(plot, layout.lanes, ({kind}) => `lane ${kind}`);
  lanes
    .append('line')
    .attr('x2', width)
    .attr('y1', ({y, height}) => y + height / 2)
    .attr('y2', ({y, height}) => y + height / 2);
  drawArrows(
    plot,
    layout.messages.filter(({event}) => event === undefined),
  );
  drawMembers(plot, layout);
  const operations = layer(
    plot,
    layout.operations,
    (bar) => `${barStyle(bar)} ${bar.event === undefined ? 'other' : ''}`,
  );
  rects(operations, 4);
  tips(operations);
}

/** Everything over the cursor: texts, numbers, and messages of events. */
export function drawExplanation(plot: Plot<SVGSVGElement>, layout: PictureLayout): void {
  drawArrows(
    plot,
    layout.messages.filter(({event}) => event !== undefined),
  );
  layer(
    plot,
    layout.roles.filter(({text}) => text !== ''),
    ({role}) => `role ${role}`,
  )
    .append('text')
    .attr('x', ({textX}) => textX)
    .attr('y', ({y}) => y + 15)
    .text(({text}) => text);
  const texts = layer(
    plot,
    layout.texts,
    ({kind, isBad, outcome = ''}) => `text ${kind} ${outcome} ${isBad ? 'bad' : ''}`,
  );
  texts
    .selectAll('text')
    .data(({x, y, lines}) => lines.map((text, line) => ({x, y: y + (line + 1) * TEXT_HEIGHT - 3, text})))
    .join('text')
    .attr('x', ({x}) => x)
    .attr('y', ({y}) => y)
    .text(({text}) => text);
  const points = layer(plot, layout.points, ({isBad}) => `point ${isBad ? 'bad' : ''}`);
  points.attr('transform', ({x, y}) => `translate(${x} ${y})`);
  points.append('circle').attr('r', POINT_RADIUS);
  points
    .append('text')
    .attr('y', 4)
    .text(({event}) => event + 1);
}

/** Roles and releases of members. */
function drawMembers(plot: Plot<SVGSVGElement>, layout: PictureLayout): void {
  const roles = layer(plot, layout.roles, ({role}) => `role ${role}`);
  rects(roles);
  tips(roles);
  const releases = layer(plot, layout.releases, ({rank}) => releaseStyle(rank));
  rects(releases, 1);
  releases
    .append('text')
    .attr('x', ({x}) => x + 3)
    .attr('y', ({y}) => y + 15)
    .text(({text}) => text);
}

const ENDS = {delivered: 'head', late: 'head', lost: 'cross', waiting: 'ring'} as const;

function drawArrows(plot: Plot<SVGSVGElement>, messages: readonly Arrow[]): void {
  const arrows = layer(plot, messages, (arrow) => `message ${toneOf(arrow)} ${arrow.fate}`);
  const lines = () => arrows.append('polyline').attr('points', ({path}) => path.join(' '));
  // A wide invisible line under each arrow, so that the mouse finds it.
  lines().attr('class', 'reach');
  lines()
    .attr('class', 'arrow')
    .attr('marker-end', (arrow) => `url(#${ENDS[arrow.fate]}-${toneOf(arrow)})`);
  tips(arrows);
}

/** A sample with the classes of the parts that it explains, and its text. */
export function legendItem({shape, style, text}: LegendItem): HTMLElement {
  const sample = svgElement('g', {class: style});
  if (shape === 'bar') sample.append(svgElement('rect', {x: 1, y: 2, width: 18, height: 10, rx: 3}));
  else if (shape === 'number') sample.append(svgElement('circle', {cx: 12, cy: 7, r: 7}));
  else {
    const [, kind = '', tone = ''] = style.split(' ');
    const end = kind in ENDS ? `${ENDS[kind as Arrow['fate']]}-${tone}` : `head-${kind}`;
    sample.append(svgElement('polyline', {points: '0,7 26,7', 'marker-end': `url(#${end})`}));
  }
  const svg = svgElement('svg', {width: shape === 'arrow' ? 32 : 20, height: 14});
  svg.append(sample);
  return h('span', {}, svg, text);
}

/** Ends of arrows in each colour, and the pattern of members that are off. */
export function drawMarkers(plot: Plot<SVGSVGElement>): void {
  const defs = plot.append('defs');
  for (const kind of ['story', 'bad', 'other']) {
    for (const [name, path] of [
      ['head', 'M0 0L8 4L0 8z'],
      ['cross', 'M1 1L7 7M7 1L1 7'],
      ['ring', 'M1 4a3 3 0 1 0 6 0a3 3 0 1 0 -6 0'],
    ] as const) {
      defs
        .append('marker')
        .attr('id', `${name}-${kind}`)
        .attr('class', `${name} ${kind}`)
        .attr('viewBox', '0 0 8 8')
        .attr('refX', name === 'head' ? 7 : 4)
        .attr('refY', 4)
        .attr('markerWidth', name === 'head' ? 9 : 11)
        .attr('markerHeight', name === 'head' ? 9 : 11)
        .attr('markerUnits', 'userSpaceOnUse')
        .attr('orient', name === 'head' ? 'auto' : 0)
        .append('path')
        .attr('d', path);
    }
  }
  defs
    .append('pattern')
    .attr('id', 'hatch')
    .attr('width', 6)
    .attr('height', 6)
    .attr('patternUnits', 'userSpaceOnUse')
    .attr('patternTransform', 'rotate(45)')
    .append('line')
    .attr('y2', 6);
}

/** Of the field that shows the time of the cursor. */
export const TIME_WIDTH = 76;

/** The dashed line, and a group with its time. */
export function drawCursor(plot: Plot<SVGSVGElement>, height: number): Plot<SVGGElement> {
  const cursor = plot.append('g').attr('class', 'cursor');
  cursor
    .append('line')
    .attr('y1', 26)
    .attr('y2', height - 30);
  const time = cursor.append('g');
  time
    .append('rect')
    .attr('x', -TIME_WIDTH / 2)
    .attr('y', 6)
    .attr('width', TIME_WIDTH)
    .attr('height', 20)
    .attr('rx', 10);
  time.append('text').attr('y', 20);
  return cursor;
}
