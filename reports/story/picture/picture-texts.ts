// reports/story/picture/picture-texts.ts: the texts at bars and arrows. What belongs to an event of the story comes first.
// What has no free place shows its text on hover.
import type {Box, FreeSpace} from './free-space.ts';
import type {Arrow, FaultBand, OperationBar, PlacedText, Ruler} from './picture-parts.ts';

export const TEXT_HEIGHT = 14;
/** Where texts are along an arrow, the best place first. */
const PLACES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];
const GAP = 5;
/** In pixels, and in characters. */
const OPERATION_TEXT_MAX = 340;
const REQUEST_TEXT_MIN = 12;
const LINES_MAX = 2;

interface Parts {
  readonly faults: readonly FaultBand[];
  readonly operations: readonly OperationBar[];
  readonly messages: readonly Arrow[];
}

/** What belongs to an event comes first, and of that what is broken. */
export function placeTexts({faults, operations, messages}: Parts, space: FreeSpace, ruler: Ruler): PlacedText[] {
  const texts: PlacedText[] = [];
  const explained = <T extends OperationBar | Arrow>(marks: readonly T[]): T[] =>
    marks.filter(({event}) => event !== undefined).sort((a, b) => Number(b.isBad) - Number(a.isBad));
  for (const message of messages) if (message.event !== undefined) space.avoid(message);
  const most = Math.min(OPERATION_TEXT_MAX, ruler.width - GAP);
  for (const bar of explained(operations)) texts.push(...operationText(bar, most, space, ruler));
  for (const band of faults) {
    const {text} = band;
    const isNamed = faults
      .slice(0, faults.indexOf(band))
      .some(
        (one) => one.text === text && one.y === band.y && one.x + one.width >= band.x && band.x + band.width >= one.x,
      );
    if (isNamed) continue;
    const box = space.choose(placesAtBand(band, ruler.textWidth(text), ruler.width));
    if (box !== undefined) texts.push({...box, kind: 'fault', text, lines: [text], isBad: true});
  }
  // An arrow that does not arrive needs its text more than the others.
  const arrows = explained(messages).sort(
    (a, b) => Number(b.isBad || b.fate !== 'delivered') - Number(a.isBad || a.fate !== 'delivered'),
  );
  for (const arrow of arrows) texts.push(...arrowText(arrow, space, ruler));
  // Other requests have a label only if it is not wider than their bar. A step without one would say nothing.
  for (const bar of operations) {
    if (bar.event === undefined && bar.isStep) texts.push(...operationText(bar, most, space, ruler));
    else if (bar.event === undefined && ruler.textWidth(bar.text) <= bar.width)
      texts.push(...operationText(bar, bar.width, space, ruler));
  }
  return texts;
}

/** In one line if that has a place; or else in two. */
function arrowText(arrow: Arrow, space: FreeSpace, ruler: Ruler): PlacedText[] {
  const {text, event, isBad} = arrow;
  for (const lines of [[text], wrapped(text, ruler.textWidth(text) * 0.7, ruler)]) {
    if (lines === undefined) continue;
    const box = space.choose(placesAtArrow(arrow, sizeOf(lines, ruler), ruler.width));
    if (box !== undefined) return [{...box, kind: 'message', text, lines, event, isBad}];
  }
  return [];
}

function operationText(bar: OperationBar, most: number, space: FreeSpace, ruler: Ruler): PlacedText[] {
  const {event, isBad, outcome} = bar;
  const short = shortened(bar.text, most, ruler);
  const forms = [most, most * 0.6].map((width) => wrapped(bar.text, width, ruler));
  for (const lines of forms[0] === undefined && short !== undefined ? [[short]] : forms) {
    if (lines === undefined) continue;
    const box = space.choose(placesAtBar(bar, sizeOf(lines, ruler), ruler.width));
    if (box !== undefined) return [{...box, kind: 'operation', text: lines.join(' '), lines, event, isBad, outcome}];
  }
  return [];
}

type Size = Pick<Box, 'width' | 'height'>;

const sizeOf = (lines: readonly string[], {textWidth}: Ruler): Size => ({
  width: Math.max(...lines.map(textWidth)),
  height: lines.length * TEXT_HEIGHT,
});

/** Lines of whole words. Undefined: the text needs too many. */
function wrapped(text: string, most: number, {textWidth}: Ruler): string[] | undefined {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && textWidth(longer) <= most) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines.length <= LINES_MAX && lines.every((line) => textWidth(line) <= most) ? lines : undefined;
}

/** A request that is too long for two lines loses its end, but keeps its result. Undefined: there is no room for that. */
function shortened(text: string, most: number, {textWidth}: Ruler): string | undefined {
  if (textWidth(text) <= most) return text;
  const resultAt = text.lastIndexOf(' → ');
  const request = [...(resultAt === -1 ? text : text.slice(0, resultAt))];
  const result = resultAt === -1 ? '' : text.slice(resultAt);
  for (let length = request.length; length >= REQUEST_TEXT_MIN; length--) {
    const short = `${request.slice(0, length).join('').trimEnd()}…${result}`;
    if (textWidth(short) <= most) return short;
  }
  return undefined;
}

/** The nearest start at which a label of this width is inside the picture. */
const inside = (x: number, width: number, pictureWidth: number): number =>
  Math.max(0, Math.min(x, pictureWidth - width - 2));

/** Above the band, or below it; in its middle, or at one of its ends. */
function placesAtBand({x, y, width, height}: Box, textWidth: number, pictureWidth: number): Box[] {
  const starts = [x + width / 2 - textWidth / 2, x + 4, x + width - textWidth - 4];
  return [y - TEXT_HEIGHT - 1, y + height + 2].flatMap((top) =>
    starts.map((start) => ({x: inside(start, textWidth, pictureWidth), y: top, width: textWidth, height: TEXT_HEIGHT})),
  );
}

/** Above the bar or below it, from its start or to its end; then a line farther. */
function placesAtBar({x, y, width, height, isBad}: OperationBar, size: Size, pictureWidth: number): Box[] {
  // What fails after a long time has its text near the failure.
  const ends = isBad && width > size.width ? [x + width - size.width, x] : [x, x + width - size.width];
  const starts = ends.map((start) => inside(start, size.width, pictureWidth));
  const [above, below] = [y - size.height - 3, y + height + 3];
  const tops = [above, above - TEXT_HEIGHT, below, below + TEXT_HEIGHT];
  return tops.flatMap((top) => starts.map((start) => ({x: start, y: top, ...size})));
}

/** Right and left of the arrow. At a flat arrow there is no room next to it: then above and below. A short one has its text at its end. */
function placesAtArrow({x1, y1, x2, y2, fate}: Arrow, {width, height}: Size, pictureWidth: number): Box[] {
  const box = (left: number, top: number): Box => ({x: left, y: top, width, height});
  const slope = y2 === y1 ? Number.POSITIVE_INFINITY : Math.abs((x2 - x1) / (y2 - y1));
  const aside = (slope * height) / 2 + GAP;
  const above = width / slope / 2 + height / 2;
  const along = PLACES.flatMap((share) => {
    const x = x1 + (x2 - x1) * share;
    const y = y1 + (y2 - y1) * share - height / 2;
    const middle = inside(x - width / 2, width, pictureWidth);
    return slope < 3
      ? [box(x + aside, y), box(x - aside - width, y)]
      : [box(middle, y - above), box(middle, y + above)];
  });
  if (fate === 'delivered' || fate === 'late') return along;
  const beyond = box(inside(x2 - width / 2, width, pictureWidth), y2 > y1 ? y2 + GAP : y2 - GAP - height);
  return [box(x2 + 2 * GAP, y2 - height / 2), beyond, ...along];
}
