// reports/story/picture/arrows.ts: the way of each message in pixels. Only a message that has arrived touches the bar of its receiver.
import {exactSeconds} from '../../format.ts';
import type {DrawnMessage, Story} from '../story.ts';
import {type Arrow, isIn, type PlacedLane, type Ruler} from './picture-parts.ts';
import {roughDuration} from './seconds.ts';

/** How far a lost or late message gets: to the right, and as a share of the room between the bar of its sender and the next one. */
const STUB_WIDTH = 18;
const STUB_SHARE = 0.55;
const ARROW_WIDTH_MIN = 8;
/** From a message that belongs to no event to the next one; more for lost and late ones. */
const ARROW_DISTANCE = 24;
const STUB_DISTANCE = 40;

/** The arrows of one strip. `lanes`: from top to bottom. */
export function arrowsOf(story: Story, lanes: readonly PlacedLane[], ruler: Ruler): Arrow[] {
  const all = story.picture.messages.flatMap((message) => arrowOf(message, story, lanes, ruler));
  const kept = all.filter(({event}) => event !== undefined);
  // Where time is cut, arrows that explain nothing would only be a grid of lines.
  for (const arrow of all.filter(({event}) => event === undefined)) {
    const isCrowded =
      arrow.fate === 'delivered'
        ? arrow.x2 - arrow.x1 < ARROW_WIDTH_MIN ||
          kept.some(({x1, y1, y2}) => y1 === arrow.y1 && y2 === arrow.y2 && Math.abs(x1 - arrow.x1) < ARROW_DISTANCE)
        : kept.some(
            ({fate, x1, y1}) => fate !== 'delivered' && y1 === arrow.y1 && Math.abs(x1 - arrow.x1) < STUB_DISTANCE,
          );
    if (!isCrowded) kept.push(arrow);
  }
  return all.filter((arrow) => kept.includes(arrow));
}

function arrowOf(message: DrawnMessage, {events, picture}: Story, lanes: readonly PlacedLane[], ruler: Ruler): Arrow[] {
  const {from, to, sentUs, receivedUs, text, event, isDelayed, isHarmless} = message;
  const [startAt, endAt] = [from, to].map((name) => lanes.findIndex((lane) => lane.name === name)) as [number, number];
  const [start, end] = [lanes[startAt], lanes[endAt]];
  if (start === undefined || end === undefined || start === end) return [];
  const isDown = endAt > startAt;
  const edgeOf = ({y, height}: PlacedLane) => (isDown ? y : y + height);
  const [x1, y1] = [ruler.x(sentUs), isDown ? start.y + start.height : start.y];
  const wayY = y1 + (edgeOf(lanes[startAt + (isDown ? 1 : -1)] ?? end) - y1) * STUB_SHARE;
  const times = receivedUs === undefined ? 'never arrived' : `received at ${exactSeconds(receivedUs)}`;
  const mark = {
    tip: `${from} to ${to}: ${text}, sent at ${exactSeconds(sentUs)}, ${times}`,
    event,
    // A request of a client is not wrong; the answer can be.
    isBad:
      ['member', 'intermediary'].includes(start.kind) &&
      isHarmless !== true &&
      event !== undefined &&
      events[event]?.isBad === true,
  };
  const drawn = (fate: Arrow['fate'], words: string, ...path: Arrow['path']): Arrow[] => {
    const [[left, top], [right, bottom]] = path;
    return [{...mark, fate, text: words, path, x1: left, y1: top, x2: right, y2: bottom}];
  };
  const isSentHere = isIn(ruler, sentUs);
  const stubX = Math.min(x1 + STUB_WIDTH, ruler.width - 6);
  // Its end does not show whom it was for.
  if (receivedUs === undefined)
    return isSentHere ? drawn('lost', `to ${to}: ${text} (lost)`, [x1, y1], [stubX, wayY]) : [];
  const arrivesHere = isIn(ruler, receivedUs) && receivedUs <= picture.toUs;
  const [x2, y2] = [ruler.x(receivedUs), edgeOf(end)];
  // Next to the bar of a member that it only passes, its text would seem to be about that member.
  const isFar = lanes.slice(Math.min(startAt, endAt) + 1, Math.max(startAt, endAt)).some(({kind}) => kind === 'member');
  const label = !isFar ? text : end.kind === 'member' ? `to ${to}: ${text}` : `from ${from}: ${text}`;
  if (isDelayed !== true)
    return isSentHere && (arrivesHere || event !== undefined) ? drawn('delivered', label, [x1, y1], [x2, y2]) : [];
  const late = `to ${to}: ${text} (${roughDuration(receivedUs - sentUs)} late)`;
  if (!arrivesHere) return isSentHere ? drawn('waiting', late, [x1, y1], [stubX, wayY]) : [];
  if (!isSentHere) return drawn('late', late, [0, wayY], [Math.max(0, x2 - STUB_WIDTH), wayY], [x2, y2]);
  const bend = Math.min(STUB_WIDTH, (x2 - x1) / 3);
  return drawn('late', late, [x1, y1], [x1 + bend, wayY], [x2 - bend, wayY], [x2, y2]);
}
