// reports/run/marks/messages.ts: messages between members as arrows from lane to lane.
import {exactSeconds} from '../../format.ts';
import {group, label, px, type SvgNode, shape, textWidth} from '../../svg.ts';
import type {Scales, TopLayout} from '../layout.ts';
import type {MessageColumns} from '../page-steps.ts';
import type {Band} from '../view-types.ts';

/** More lines than this are one dark area. */
export const ARROW_COUNT_MAX = 4_000;
/** With fewer, each has an arrow head and a tooltip. */
const SINGLE_COUNT_MAX = 250;
/** With fewer, there is room for texts. */
const TEXT_COUNT_MAX = 60;
const EM = 10;
/** How far a message that did not arrive is drawn, as a part of its way. */
const LOST_SHARE = 0.5;

/** Positions of the messages that were on their way in the visible time. */
export function visibleMessages({count, sentUs, receivedUs}: MessageColumns, {fromUs, toUs}: Band): readonly number[] {
  const visible: number[] = [];
  for (let i = 0; i < count && (sentUs[i] as number) <= toUs; i++) {
    if (Math.max(sentUs[i] as number, receivedUs[i] as number) >= fromUs) visible.push(i);
  }
  return visible;
}

interface Arrow {
  readonly fromX: number;
  readonly fromY: number;
  readonly toX: number;
  readonly toY: number;
}

/** The arrows, or nothing if there are too many. */
export function messageMark(
  messages: MessageColumns,
  memberNames: readonly string[],
  scales: Scales,
  layout: TopLayout,
): SvgNode {
  const visible = visibleMessages(messages, scales);
  if (visible.length > ARROW_COUNT_MAX) return group('messages', []);
  const arrowOf = (index: number): Arrow => {
    const [from, to] = [messages.from[index] as number, messages.to[index] as number];
    const sentX = scales.x(messages.sentUs[index] as number);
    const receivedUs = messages.receivedUs[index] as number;
    const [fromY, toY] = ends(from, to, layout);
    return receivedUs < 0
      ? {fromX: px(sentX), fromY, toX: px(sentX + 6), toY: px(fromY + (toY - fromY) * LOST_SHARE)}
      : {fromX: px(sentX), fromY, toX: px(scales.x(receivedUs)), toY};
  };
  if (visible.length > SINGLE_COUNT_MAX) {
    const pathOf = (isLost: boolean) =>
      visible
        .filter((index) => (messages.receivedUs[index] as number) < 0 === isLost)
        .map((index) => lineOf(arrowOf(index)))
        .join('');
    return group('messages many', [shape('path', {d: pathOf(false)}), shape('path', {d: pathOf(true), class: 'lost'})]);
  }
  const freeFrom = new Map<number, number>();
  return group(
    'messages',
    visible.map((index) => {
      const arrow = arrowOf(index);
      const text = messages.textOf(index);
      const isLost = (messages.receivedUs[index] as number) < 0;
      const [from, to] = [messages.from[index], messages.to[index]].map((at) => memberNames[at as number] ?? '');
      const time = exactSeconds(messages.sentUs[index] as number);
      const title = `${from} to ${to}: ${text}, ${time}${isLost ? ', did not arrive' : ''}`;
      const nodes = [shape('path', {d: lineOf(arrow)}), isLost ? cross(arrow) : head(arrow)];
      const {fromX, fromY, toY} = arrow;
      // Texts begin where the arrow does, in the gap next to its lane. Texts of both directions share it.
      const y = toY > fromY ? fromY + 12 : fromY - 6;
      if (visible.length <= TEXT_COUNT_MAX && fromX >= 0 && fromX > (freeFrom.get(y) ?? -1)) {
        freeFrom.set(y, fromX + textWidth(text, EM) + 12);
        nodes.push(label(text, {x: fromX + 5, y}));
      }
      return group(isLost ? 'message lost' : 'message', nodes, {title});
    }),
  );
}

/** Where an arrow leaves its lane and where it ends: the edges that face each other. */
function ends(from: number, to: number, layout: TopLayout): readonly [fromY: number, toY: number] {
  const top = (member: number) => layout.member(member).y;
  const bottom = (member: number) => {
    const {y, height} = layout.release(member);
    return y + height;
  };
  return to > from ? [bottom(from), top(to)] : [top(from), bottom(to)];
}

const lineOf = ({fromX, fromY, toX, toY}: Arrow): string => `M${fromX},${fromY}L${toX},${toY}`;

function head({fromX, fromY, toX, toY}: Arrow): SvgNode {
  const length = Math.hypot(toX - fromX, toY - fromY) || 1;
  const [x, y] = [((toX - fromX) / length) * 6, ((toY - fromY) / length) * 6];
  const d = `M${toX},${toY}L${px(toX - x - y / 2)},${px(toY - y + x / 2)}L${px(toX - x + y / 2)},${px(toY - y - x / 2)}Z`;
  return shape('path', {d, class: 'head'});
}

const cross = ({toX, toY}: Arrow): SvgNode =>
  shape('path', {d: 'M-3,-3L3,3M3,-3L-3,3', transform: `translate(${toX},${toY})`});
