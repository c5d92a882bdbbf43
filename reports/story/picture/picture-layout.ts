// reports/story/picture/picture-layout.ts: everything in the picture of a story with its place in pixels: bars, arrows, numbers and texts. A
// pure function, so that tests need no browser.
import {exactSeconds} from '../../format.ts';
import type {DrawnFault, DrawnOperation, Lane, Picture, RoleSpan, Story} from '../story.ts';
import {arrowsOf} from './arrows.ts';
import {type Box, FreeSpace} from './free-space.ts';
import type {
  FaultBand,
  OperationBar,
  Period,
  PictureLayout,
  PlacedLane,
  Point,
  ReleaseBar,
  RoleBar,
  Ruler,
} from './picture-parts.ts';
import {isIn} from './picture-parts.ts';
import {placeTexts} from './picture-texts.ts';
import type {Need} from './time-scale.ts';

/** Room above the first lane: the time of the cursor, and the text of the lane. */
const TOP = 58;
/** Of which the time of the cursor needs this much. */
const CURSOR_HEIGHT = 27;
/** Room below the last lane: seconds. */
const BOTTOM = 46;
/** Of which the seconds themselves need this much. */
const AXIS_HEIGHT = 28;
export const POINT_RADIUS = 9;
const MEMBER_HEIGHT = 22;
const CLIENT_HEIGHT = 14;
const RELEASE_HEIGHT = 4;
const RELEASE_TEXT_HEIGHT = 13;
/** From bar to bar; the more lanes, the less. */
const LANE_STEP_MAX = 96;
const LANE_STEP_MIN = 54;
const LANE_STEP_OF_ARROWS_MIN = 72;
const PICTURE_HEIGHT = 460;
/** What each of these needs at least, in pixels, to be readable. */
const MESSAGE_WIDTH = 50;
const OPERATION_WIDTH = 44;
const STEP_WIDTH = 24;
const FAULT_WIDTH = 70;
/** A longer time between two events gets its width from the time axis. */
const CLOSE_US = 20_000;
/** What belongs to no event needs less. */
const OTHER_SHARE = 0.4;

/** What the time axis must make visible: the faults, and what belongs to an event of the story; or everything. */
export function needsOf({events, picture}: Story, which: 'events' | 'all'): Need[] {
  const needs: Need[] = events.map(({atUs}) => ({fromUs: atUs, toUs: atUs, width: 0}));
  const add = (event: number | undefined, need: Need) => {
    if (event !== undefined) needs.push(need);
    else if (which === 'all') needs.push({...need, width: need.width * OTHER_SHARE});
  };
  for (const {event, sentUs, receivedUs = sentUs, isDelayed} of picture.messages) {
    // A late message would stretch all the time that it waits.
    if (isDelayed !== true) add(event, {fromUs: sentUs, toUs: receivedUs, width: MESSAGE_WIDTH});
    else if (event !== undefined)
      for (const us of [sentUs, receivedUs]) if (us <= picture.toUs) needs.push({fromUs: us, toUs: us, width: 0});
  }
  for (const {event, fromUs, toUs} of picture.operations) add(event, {fromUs, toUs, width: OPERATION_WIDTH});
  for (const {fromUs, toUs} of picture.faults) needs.push({fromUs, toUs, width: FAULT_WIDTH});
  // Steps of the operator have no events of their own, but explain the roles of the members.
  for (const {lane, fromUs, toUs} of picture.operations)
    if (lane === 'operator') needs.push({fromUs, toUs, width: STEP_WIDTH});
  // Two numbers on one lane need room, or the second one is drawn at a wrong time.
  for (const [at, {atUs, lane}] of events.entries()) {
    const next = events[at + 1];
    if (next?.lane === lane && next.atUs - atUs < CLOSE_US)
      needs.push({fromUs: atUs, toUs: next.atUs, width: 2 * POINT_RADIUS + 2});
  }
  // The margins of the picture need no room of their own.
  const ends = [
    ...events.map(({atUs}) => atUs),
    ...picture.messages.flatMap(({event, sentUs, receivedUs = sentUs}) =>
      event === undefined ? [] : [sentUs, receivedUs],
    ),
    ...picture.operations.flatMap(({event, fromUs, toUs}) => (event === undefined ? [] : [fromUs, toUs])),
  ].filter((us) => us > picture.fromUs && us < picture.toUs);
  const [firstUs, lastUs] = [
    Math.min(events[0]?.atUs ?? picture.fromUs, ...ends),
    Math.max(events.at(-1)?.atUs ?? picture.toUs, ...ends),
  ];
  const inside = (us: number) => Math.min(lastUs, Math.max(firstUs, us));
  return needs.map(({fromUs, toUs, width}) => ({fromUs: inside(fromUs), toUs: inside(toUs), width}));
}

export function layoutPicture(story: Story, ruler: Ruler): PictureLayout {
  return new Layout(story, ruler).all();
}

/** Do members run different releases, at one time or one after the other? */
const hasManyReleases = (picture: Picture): boolean => releasesIn(picture).length > 1;

/** The releases that members run, in the order of their first start. */
export function releasesIn({lanes}: Picture): string[] {
  const spans = lanes.flatMap(({releases}) => releases).sort((a, b) => a.fromUs - b.fromUs);
  return [...new Set(spans.map(({release}) => release))];
}

/** When the picture ends, or the run if it ended earlier. A member without a role up to then was removed. */
export function endOf({lanes, toUs}: Picture): number {
  const ends = lanes.flatMap(({spans}) => spans.map((span) => span.toUs));
  return ends.length === 0 ? toUs : Math.min(toUs, Math.max(...ends));
}

class Layout {
  private readonly story: Story;
  private readonly ruler: Ruler;
  private readonly lanes: ReadonlyMap<string, PlacedLane>;

  constructor(story: Story, ruler: Ruler) {
    this.story = story;
    this.ruler = ruler;
    this.lanes = new Map(placeLanes(story).map((lane) => [lane.name, lane]));
  }

  all(): PictureLayout {
    const {picture} = this.story;
    const lanes = [...this.lanes.values()];
    const below = hasManyReleases(picture) ? BOTTOM + RELEASE_HEIGHT + 4 : BOTTOM;
    const height = Math.max(TOP, ...lanes.map((lane) => lane.y + lane.height)) + below;
    const points = this.points();
    const {period} = this.ruler;
    const isShown = ({fromUs, toUs}: Period) => toUs > period.fromUs && fromUs <= period.toUs;
    const parts = {
      points,
      roles: picture.lanes.flatMap((lane) => this.roles(lane, points)),
      releases: hasManyReleases(picture) ? picture.lanes.flatMap((lane) => this.releases(lane)) : [],
      faults: picture.faults.filter(isShown).flatMap((fault) => this.fault(fault)),
      operations: stacked(picture.operations)
        .filter(isShown)
        .flatMap((operation) => this.operation(operation)),
      messages: arrowsOf(this.story, lanes, this.ruler),
    };
    const space = new FreeSpace(this.ruler.width, height - AXIS_HEIGHT);
    space.take({x: 0, y: 0, width: this.ruler.width, height: CURSOR_HEIGHT});
    for (const {x, y, width, height: barHeight} of [...parts.roles, ...parts.releases, ...parts.operations]) {
      space.take({x, y, width, height: barHeight});
    }
    for (const {x, y, text} of parts.releases) {
      space.take({x, y: y + RELEASE_HEIGHT, width: this.ruler.textWidth(text) + 3, height: RELEASE_TEXT_HEIGHT});
    }
    for (const {x, y} of points) {
      space.take({x: x - POINT_RADIUS, y: y - POINT_RADIUS, width: 2 * POINT_RADIUS, height: 2 * POINT_RADIUS});
    }
    return {height, lanes, ...parts, texts: placeTexts(parts, space, this.ruler)};
  }

  private isBad(event: number | undefined): boolean {
    return event !== undefined && this.story.events[event]?.isBad === true;
  }

  /** A time range on a lane. What starts before the picture starts at its edge. */
  private box(lane: PlacedLane, fromUs: number, toUs: number): Box {
    const {picture} = this.story;
    const x = fromUs <= picture.fromUs ? 0 : this.ruler.x(fromUs);
    const end = toUs >= endOf(picture) ? this.ruler.width : this.ruler.x(toUs);
    return {x, y: lane.y, width: Math.max(0, end - x), height: lane.height};
  }

  /** Numbers on the bars of their lanes. If two would cover each other, the later one moves to the right. */
  private points(): Point[] {
    const ends = new Map<string, number>();
    const points = this.story.events.flatMap(({atUs, lane, otherLanes = [], isBad}, event) =>
      [lane, ...otherLanes].flatMap((name) => {
        const place = this.lanes.get(name);
        if (place === undefined || !isIn(this.ruler, atUs)) return [];
        const x = Math.max(this.ruler.x(atUs), (ends.get(name) ?? Number.NEGATIVE_INFINITY) + 2 * POINT_RADIUS + 1);
        ends.set(name, x);
        return [{lane: name, x, y: place.y + place.height / 2, event, isBad}];
      }),
    );
    // Many numbers at the end of a strip move to the left instead.
    return points.map((point, index) => {
      const later = points.slice(index + 1).filter(({lane}) => lane === point.lane).length;
      return {...point, x: Math.min(point.x, this.ruler.width - POINT_RADIUS - 1 - later * (2 * POINT_RADIUS + 1))};
    });
  }

  private roles({name, spans}: Lane, points: readonly Point[]): RoleBar[] {
    const lane = this.lanes.get(name);
    if (lane === undefined) return [];
    const numbers = points.filter((point) => point.lane === name).map(({x}) => x);
    return mergeSpans(spans).flatMap((span) => {
      const box = this.box(lane, span.fromUs, span.toUs);
      if (box.width < 0.5) return [];
      const {role, term, fromUs, toUs} = span;
      const tip = `${name}: ${roleText(span)}, ${exactSeconds(fromUs)} to ${exactSeconds(toUs)}`;
      const texts = term === 0 || ROLE_WORDS[role] !== undefined ? [roleText(span)] : [roleText(span), role];
      return [{...box, role, tip, ...this.textInBar(box, texts, numbers)}];
    });
  }

  /** The longest of the texts that fits into the bar, in the first place without a number. */
  private textInBar(box: Box, texts: readonly string[], numbers: readonly number[]): {text: string; textX: number} {
    const inside = numbers.filter((x) => x + POINT_RADIUS > box.x && x - POINT_RADIUS < box.x + box.width);
    const starts = [box.x + 6, ...inside.map((x) => x + POINT_RADIUS + 4)];
    const ends = [...inside.map((x) => x - POINT_RADIUS - 2), box.x + box.width - 3];
    for (const text of texts) {
      const width = this.ruler.textWidth(text);
      const at = starts.findIndex((start, index) => start >= box.x && start + width <= (ends[index] ?? 0));
      if (at !== -1) return {text, textX: starts[at] ?? 0};
    }
    return {text: '', textX: 0};
  }

  private releases({name, releases}: Lane): ReleaseBar[] {
    const lane = this.lanes.get(name);
    if (lane === undefined) return [];
    return releases.flatMap(({fromUs, toUs, release}) => {
      const {x, width} = this.box(lane, fromUs, toUs);
      const rank = releasesIn(this.story.picture).indexOf(release);
      if (width < 0.5) return [];
      const text = this.ruler.textWidth(release) + 6 <= width ? release : '';
      return [{x, width, y: lane.y + lane.height + 2, height: RELEASE_HEIGHT, rank, text}];
    });
  }

  /** One band for each group of neighbouring lanes. */
  private fault({fromUs, toUs, members, text}: DrawnFault): FaultBand[] {
    const groups: PlacedLane[][] = [];
    let isOpen = false;
    for (const lane of this.lanes.values()) {
      const isHit = members.includes(lane.name);
      if (isHit && isOpen) groups.at(-1)?.push(lane);
      else if (isHit) groups.push([lane]);
      isOpen = isHit;
    }
    const tip = `${text}: ${members.join(', ')}, ${exactSeconds(fromUs)} to ${exactSeconds(toUs)}`;
    return groups.map((group) => {
      const [first] = group as [PlacedLane, ...PlacedLane[]];
      const last = group.at(-1) ?? first;
      const {x, width} = this.box(first, fromUs, toUs);
      return {x, width: Math.max(3, width), y: first.y - 9, height: last.y + last.height + 18 - first.y, text, tip};
    });
  }

  private operation({lane, fromUs, toUs, text, outcome, event, row, rowCount}: StackedOperation): OperationBar[] {
    const place = this.lanes.get(lane);
    if (place === undefined) return [];
    const {x, width} = this.box(place, fromUs, toUs);
    const arrowText = text.replace(' -> ', ' → ');
    const tip = `${lane}: ${arrowText}, ${exactSeconds(fromUs)} to ${exactSeconds(toUs)}`;
    const height = place.height / rowCount;
    return [
      {
        x,
        width: Math.max(4, width),
        y: place.y + row * height,
        // The gap between two rows must leave something of a thin bar.
        height: rowCount === 1 ? height : Math.max(height - 1, height / 2),
        text: arrowText,
        tip,
        outcome,
        isStep: place.kind === 'operator',
        event,
        // A step that succeeds is not wrong, even if etcd does something wrong with it.
        isBad: (place.kind !== 'operator' || outcome !== 'ok') && this.isBad(event),
      },
    ];
  }
}

/** The lanes from top to bottom. Arrows need more room between them. */
function placeLanes({picture}: Story): PlacedLane[] {
  const {lanes, messages} = picture;
  const hasArrows = messages.some(({event}) => event !== undefined);
  const most = hasArrows ? LANE_STEP_MAX : LANE_STEP_MIN;
  const step = Math.min(
    most,
    Math.max(hasArrows ? LANE_STEP_OF_ARROWS_MIN : LANE_STEP_MIN, PICTURE_HEIGHT / Math.max(1, lanes.length)),
  );
  return lanes.map(({name, kind, releases}, index) => {
    const height = kind === 'member' ? MEMBER_HEIGHT : CLIENT_HEIGHT;
    const note = kind !== 'member' ? kind : hasManyReleases(picture) ? '' : (releases[0]?.release ?? '');
    return {
      name,
      kind,
      note: name.startsWith(note) ? '' : note,
      y: TOP + index * step + (MEMBER_HEIGHT - height) / 2,
      height,
    };
  });
}

type StackedOperation = DrawnOperation & {readonly row: number; readonly rowCount: number};

/** Requests of one lane that overlap in time are in different rows of its bar. */
function stacked(operations: readonly DrawnOperation[]): StackedOperation[] {
  const ends = new Map<string, number[]>();
  const rows = [...operations]
    .sort((a, b) => a.fromUs - b.fromUs)
    .map((operation) => {
      const laneEnds = ends.get(operation.lane) ?? [];
      const free = laneEnds.findIndex((endUs) => endUs <= operation.fromUs);
      const row = free === -1 ? laneEnds.length : free;
      laneEnds[row] = operation.toUs;
      ends.set(operation.lane, laneEnds);
      return {operation, row};
    });
  return rows.map(({operation, row}) => ({...operation, row, rowCount: ends.get(operation.lane)?.length ?? 1}));
}

/** Neighbouring spans with the same role and term as one. */
function mergeSpans(spans: readonly RoleSpan[]): RoleSpan[] {
  const merged: RoleSpan[] = [];
  for (const span of spans) {
    const last = merged.at(-1);
    if (last !== undefined && last.role === span.role && last.term === span.term && last.toUs === span.fromUs) {
      merged[merged.length - 1] = {...last, toUs: span.toUs};
    } else merged.push(span);
  }
  return merged;
}

const ROLE_WORDS: Readonly<Partial<Record<RoleSpan['role'], string>>> = {
  down: 'off',
  exited: 'exited',
  starting: 'starting',
};

/** 'leader · term 2', 'off' */
function roleText({role, term}: RoleSpan): string {
  return ROLE_WORDS[role] ?? (term === 0 ? role : `${role} · term ${term}`);
}
