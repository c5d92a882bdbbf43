// reports/page/recover/bars.ts: draws the bars of inputs and recoveries. Names and captions are HTML, so that they wrap.
import {scaleLinear, select} from 'd3';
import {grouped} from '../../format.ts';
import {AXIS_TEXT, BLANK_NAMES, committedText, DOUBTS_NAME, PART_NAMES, partText} from '../../recover/page-words.ts';
import type {Bar, PartKind, Stop} from '../../recover/picture.ts';
import type {OutageState} from '../../recover/recovery-answer.ts';
import {h} from '../dom.ts';

export interface BarRow {
  readonly name: HTMLElement;
  readonly bar: Bar;
  readonly caption: HTMLElement;
  readonly isChosen?: boolean;
}

export interface BarGroup {
  readonly title: string;
  readonly rows: readonly BarRow[];
}

const LABEL_GAP = 8;

/** Replaces the picture in `parent`, for its present width. */
export function drawBars(
  parent: HTMLElement,
  groups: readonly BarGroup[],
  stops: readonly Stop[],
  state: OutageState,
): void {
  const x = scaleLinear(
    stops.map(({index}) => index),
    stops.map(({share}) => 100 * share),
  );
  parent.replaceChildren();
  for (const {title, rows} of groups.filter((group) => group.rows.length > 0)) {
    const axis = h('div', {class: 'axis', 'aria-hidden': 'true'});
    parent.append(
      h('div', {class: 'row head'}, h('h3', {}, title), axis),
      ...rows.map(({name, bar, caption, isChosen}) =>
        h('div', {class: isChosen === true ? 'row chosen' : 'row'}, name, trackOf(bar, x, state), caption),
      ),
      legendOf(rows.map(({bar}) => bar)),
    );
    drawAxis(axis, stops, state);
  }
  parent.append(h('p', {class: 'muted'}, AXIS_TEXT));
}

function trackOf(
  {parts, blank, isUntried, hasDoubts}: Bar,
  x: (index: number) => number,
  state: OutageState,
): HTMLElement {
  // Without the line, because it has no place on the axis.
  if (blank !== undefined) return h('div', {class: `track blank ${blank}`}, BLANK_NAMES[blank]);
  const texts = parts.map(({kind, from, to}) => partText(kind, from, to));
  const track = h('div', {
    class: isUntried === true ? 'track untried' : 'track',
    role: 'img',
    'aria-label': texts.join('; '),
  });
  select(track)
    .selectAll('div')
    .data(parts)
    .join('div')
    .attr('class', ({kind}) => `part ${kind}`)
    .attr('title', (_, at) => texts[at] ?? '')
    .style('left', ({from}) => `${x(from)}%`)
    .style('width', ({from, to}) => `${x(to) - x(from)}%`);
  select(track)
    .append('div')
    .attr('class', 'line')
    .style('left', `${x(state.committedIndex)}%`);
  if (isUntried === true) track.append(h('span', {class: 'stamp'}, 'not tried'));
  if (hasDoubts === true) track.append(h('b', {class: 'doubt open', title: DOUBTS_NAME}, '?'));
  return track;
}

/** The committed index has a line of its own. Of the others, the later ones are labelled first, where there is room. */
function drawAxis(axis: HTMLElement, stops: readonly Stop[], state: OutageState): void {
  const width = axis.clientWidth;
  const line = width * (stops.find(({index}) => index === state.committedIndex)?.share ?? 0);
  let free = Number.POSITIVE_INFINITY;
  for (const {index, share} of [...stops].reverse()) {
    const isCommitted = index === state.committedIndex;
    const text = index > state.committedIndex ? `+${grouped(index - state.committedIndex)}` : grouped(index);
    const label = isCommitted ? h('b', {}, committedText(state)) : h('span', {}, text);
    axis.append(label);
    const left = Math.max(0, Math.min(width - label.offsetWidth, share * width - label.offsetWidth / 2));
    const right = left + label.offsetWidth;
    if (!isCommitted && (right > free || (left < line && line < right))) {
      label.remove();
      continue;
    }
    if (!isCommitted) free = left - LABEL_GAP;
    // In percent, because a printer has another width.
    select(label).style('left', `${(100 * left) / width}%`);
    select(axis)
      .append('div')
      .attr('class', isCommitted ? 'line' : 'tick')
      .style('left', `${100 * share}%`);
  }
}

function legendOf(bars: readonly Bar[]): HTMLElement {
  const drawn = new Set(bars.flatMap(({parts}) => parts.map(({kind}) => kind)));
  const kinds = (Object.keys(PART_NAMES) as PartKind[]).filter((kind) => drawn.has(kind));
  return h(
    'div',
    {class: 'legend'},
    ...kinds.map((kind) => h('span', {}, h('i', {class: kind}), PART_NAMES[kind])),
    bars.some(({hasDoubts}) => hasDoubts) && h('span', {}, h('b', {class: 'open'}, '?'), DOUBTS_NAME),
  );
}
