// reports/run/marks/lanes.ts: the lanes between faults and members: what the operator did, and what watchers received.
import {counted, exactSeconds} from '../../format.ts';
import {fitText, group, label, px, type SvgNode, shape, textWidth} from '../../svg.ts';
import type {Scales, TopLayout} from '../layout.ts';
import type {StepBand, WatchBand} from '../view-types.ts';

const EM = 11;
/** Less of a cut text says nothing. */
const TEXT_WIDTH_MIN = 50;

/** The steps of the operator. Steps that only wait are pale, and the text of the step before may cover them. */
export function stepMark(steps: readonly StepBand[], scales: Scales, {steps: strip}: TopLayout): SvgNode {
  const nodes: SvgNode[] = [];
  const labels: SvgNode[] = [];
  let freeFrom = 0;
  for (const [index, step] of steps.entries()) {
    const {fromUs, toUs, text, short, isWait} = step;
    if (toUs < scales.fromUs || fromUs > scales.toUs) continue;
    const from = px(Math.max(-2, scales.x(fromUs)));
    const to = px(Math.min(scales.width + 2, scales.x(toUs)));
    const next = isWait ? step : steps.slice(index + 1).find((one) => !one.isWait);
    const untilX = isWait ? to : Math.min(scales.width, next === undefined ? scales.width : scales.x(next.fromUs));
    const x = Math.max(0, from, freeFrom) + 4;
    const room = untilX - x - 2;
    const shown =
      [text, short].find((one) => textWidth(one, EM) <= room) ??
      (room < TEXT_WIDTH_MIN ? '' : fitText(short, room, EM));
    if (shown !== '') freeFrom = x + shown.length * EM * 0.55;
    // On top of all bands, because words may reach over the next one.
    if (shown !== '') labels.push(label(shown, {x: px(x), y: strip.y + 12, class: isWait ? 'wait' : ''}));
    nodes.push(
      group(
        `step ${isWait ? 'wait' : ''}`,
        [
          shape('rect', {x: from, y: strip.y, width: px(Math.max(2, to - from)), height: strip.height}),
          shape('line', {x1: from, x2: from, y1: strip.y, y2: strip.y + strip.height}),
        ],
        {title: `operator: ${text}, from ${exactSeconds(fromUs)} on`, ref: `step:${index}`},
      ),
    );
  }
  return group('steps', [...nodes, ...labels]);
}

/** Each watch as a band, with a line for each time at which it received events, and a mark where it was interrupted. */
export function watchMark(watches: readonly WatchBand[], scales: Scales, layout: TopLayout): SvgNode {
  const nodes: SvgNode[] = [];
  // With many watches, several share a row. Only the first of those that overlap has a label.
  const labelEnds = new Map<number, number>();
  for (const [index, watch] of watches.entries()) {
    const {fromUs, toUs, row, client, keys, eventCount, breaks} = watch;
    if (toUs < scales.fromUs || fromUs > scales.toUs) continue;
    const {y, height} = layout.watchRow(row);
    const from = px(Math.max(-2, scales.x(fromUs)));
    const to = px(Math.min(scales.width + 2, scales.x(toUs)));
    const name = `client ${client} watches ${keys}`;
    const text = from < (labelEnds.get(row) ?? from) ? '' : fitText(name, to - from - 10, EM - 1);
    if (text !== '') labelEnds.set(row, to);
    nodes.push(
      group(
        'watch',
        [
          shape('rect', {x: from, y, width: px(Math.max(2, to - from)), height, rx: 2}),
          shape('path', {d: receivedPath(watch, scales, y + height - 5), class: 'received'}),
          ...breaks.flatMap(({atUs}) =>
            atUs < scales.fromUs || atUs > scales.toUs
              ? []
              : [shape('circle', {cx: px(scales.x(atUs)), cy: y + height / 2, r: 4, class: 'break'})],
          ),
          label(text, {x: px(Math.max(0, from) + 5), y: y + 9.5}),
        ],
        {
          title: `${name}: ${counted(eventCount, 'event')}, ${counted(breaks.length, 'interruption')}`,
          ref: `watch:${index}`,
        },
      ),
    );
  }
  return group('watches', nodes);
}

/** Lines at least a pixel apart. */
function receivedPath({receivedUs}: WatchBand, scales: Scales, y: number): string {
  let path = '';
  let drawnX = Number.NEGATIVE_INFINITY;
  for (const atUs of receivedUs) {
    if (atUs < scales.fromUs) continue;
    if (atUs > scales.toUs) break;
    const x = px(scales.x(atUs));
    if (x - drawnX < 1.5) continue;
    drawnX = x;
    path += `M${x},${y}v5`;
  }
  return path;
}
