// reports/page/upgrade/routes.ts: draws the routes of an upgrade: in rows, or in columns if the window is narrow.
import {max, scaleLinear, scalePoint, select} from 'd3';
import type {DrawnRoute, RouteStop} from '../../upgrade/upgrade-page.ts';

const PADDING = 16;
const TITLE_HEIGHT = 24;
const BOX_HEIGHT = 38;
const NOTE_HEIGHT = 15;
const LABEL_HEIGHT = 22;
/** Between two releases in a column, and between two rows. */
const COLUMN_GAP = 50;
const ROW_GAP = 12;

/** Replaces the picture in `parent`, for its present width. */
export function drawRoutes(parent: HTMLElement, routes: readonly DrawnRoute[]): void {
  parent.replaceChildren();
  const width = parent.clientWidth;
  const svg = select(parent).append('svg').attr('role', 'img').attr('aria-label', routes.map(inWords).join(' '));
  const widthOf = (text: string, kind: string): number => {
    const probe = svg.append('text').attr('class', kind).text(text);
    const length = probe.node()?.getComputedTextLength() ?? 0;
    probe.remove();
    return length + PADDING;
  };
  const stops = routes.flatMap((route) => route.stops);
  const boxWidth = ({release, notes}: RouteStop): number =>
    Math.max(widthOf(release, 'release') + PADDING, ...notes.map((note) => widthOf(note, 'note')));
  const boxHeight = ({notes}: RouteStop): number => BOX_HEIGHT + notes.length * NOTE_HEIGHT;
  const [widest, highest] = [max(stops, boxWidth) ?? 0, max(stops, boxHeight) ?? 0];
  const count = max(routes, (route) => route.stops.length) ?? 1;
  const labelWidth = max(stops, ({move}) => widthOf(move?.labels.at(-1) ?? '', 'label')) ?? 0;
  const hasRows = count * widest + (count - 1) * (labelWidth + PADDING) + 2 * PADDING <= width;

  const rowHeight = TITLE_HEIGHT + highest + ROW_GAP;
  const top = PADDING + TITLE_HEIGHT + highest / 2;
  const length = (count - 1) * (highest + COLUMN_GAP);
  const along = scaleLinear(hasRows ? [PADDING + widest / 2, width - PADDING - widest / 2] : [top, top + length]);
  const column = scalePoint(routes.keys(), [0, width]).padding(0.5);
  const height = hasRows ? routes.length * rowHeight - ROW_GAP + 2 * PADDING : top + length + highest / 2 + PADDING;
  svg.attr('viewBox', `0 0 ${width} ${height}`);

  for (const [index, route] of routes.entries()) {
    const across = hasRows ? top + index * rowHeight : (column(index) ?? 0);
    const places = placesOf(route, routes).map((share) =>
      hasRows ? {x: along(share), y: across} : {x: across, y: along(share)},
    );
    const group = svg.append('g').attr('class', 'route');
    group
      .append('text')
      .attr('class', hasRows ? 'title' : 'title centered')
      .attr('x', hasRows ? PADDING : across)
      .attr('y', (hasRows ? across : top) - (highest + TITLE_HEIGHT) / 2 - 2)
      .text(route.title);
    const box = (kind: string, {x, y}: {x: number; y: number}, w: number, h: number) => {
      const one = group.append('g').attr('class', kind).attr('transform', `translate(${x},${y})`);
      one
        .append('rect')
        .attr('x', -w / 2)
        .attr('y', -h / 2)
        .attr('width', w)
        .attr('height', h)
        .attr('rx', 7);
      return one;
    };
    for (const [i, {move}] of route.stops.entries()) {
      const [from, to] = [places[i - 1], places[i]];
      if (move === undefined || from === undefined || to === undefined) continue;
      group.append('path').attr('class', move.tone).attr('d', `M${from.x},${from.y}L${to.x},${to.y}`);
      const room = hasRows ? to.x - from.x - widest - PADDING : width / routes.length - ROW_GAP;
      const text = move.labels.find((label) => widthOf(label, 'label') <= room) ?? move.labels.at(-1) ?? '';
      box(`move ${move.tone}`, {x: (from.x + to.x) / 2, y: (from.y + to.y) / 2}, widthOf(text, 'label'), LABEL_HEIGHT)
        .append('text')
        .attr('class', 'label')
        .text(text);
    }
    for (const [i, stop] of route.stops.entries())
      box('stop', places[i] ?? {x: 0, y: 0}, boxWidth(stop), boxHeight(stop))
        .selectAll('text')
        .data([stop.release, ...stop.notes])
        .join('text')
        .attr('class', (_, line) => (line === 0 ? 'release' : 'note'))
        .attr('y', (_, line) => (line - stop.notes.length / 2) * (NOTE_HEIGHT + 2))
        .text((text) => text);
  }
}

/** From 0 to 1. A release stands next to the same one of the longest route, if that has all of them in this order. */
function placesOf({stops}: DrawnRoute, routes: readonly DrawnRoute[]): number[] {
  const longest = routes.reduce((most, route) => (route.stops.length > most.length ? route.stops : most), stops);
  const found = stops.map(({release}) => longest.findIndex((one) => one.release === release));
  const isInOrder = found.every((at, i) => at > (found[i - 1] ?? -1));
  return found.map((at, i) => (isInOrder ? at / Math.max(1, longest.length - 1) : i / (stops.length - 1)));
}

function inWords({title, stops}: DrawnRoute): string {
  const parts = stops.map(({release, notes, move}) =>
    [release, ...(move?.labels.slice(0, 1) ?? []), ...notes].join(', '),
  );
  return `${title}: ${parts.join('; then ')}.`;
}
