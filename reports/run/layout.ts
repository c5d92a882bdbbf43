// reports/run/layout.ts: all positions in pixels, computed once for a page: lanes from top to bottom, and the time scale.
// Two pictures share one time scale: the upper one is always visible (phases, faults, members), the lower one with the
// clients scrolls.
import type {RunHead} from './view-types.ts';

/** Time to pixels. `x` is d3's scale on the page and a plain function in a test. */
export interface Scales {
  readonly x: (us: number) => number;
  readonly fromUs: number;
  readonly toUs: number;
  /** Of the plot, without the gutter for names. */
  readonly width: number;
}

/** A strip of the picture. */
export interface Strip {
  readonly y: number;
  readonly height: number;
}

/** The upper picture. */
export interface TopLayout {
  readonly axis: Strip;
  readonly phases: Strip;
  /** The row of a fault. */
  readonly faultRow: (row: number) => Strip;
  readonly faults: Strip;
  /** The steps of the operator. */
  readonly steps: Strip;
  readonly watchRow: (row: number) => Strip;
  readonly watches: Strip;
  /** The roles of a member. */
  readonly member: (position: number) => Strip;
  /** Its releases, under them. */
  readonly release: (position: number) => Strip;
  readonly members: Strip;
  readonly height: number;
}

/** Where the picture ends: some room after the run, so that what happened at its end is not cut. */
export const pictureEndUs = ({endUs}: Pick<RunHead, 'endUs'>): number => Math.ceil(endUs * 1.025);

/** Seconds above, flags of findings below. */
const AXIS_HEIGHT = 31;
const PHASE_HEIGHT = 18;
const FAULT_ROW_HEIGHT = 17;
const STEPS_HEIGHT = 18;
const WATCH_ROW_HEIGHT = 16;
const ROLE_HEIGHT = 24;
/** Room for the strips of faults under the roles. */
const STRIP_HEIGHT = 4;
const RELEASE_HEIGHT = 12;
const MEMBER_GAP = 4;
/** Between members, so that arrows between neighbours have a length. */
const ARROW_GAP = 18;
const GAP = 6;

export function topLayout(head: RunHead): TopLayout {
  const {faultRowCount, members, phases, steps, watchRowCount, releases, messages} = head;
  const phasesY = AXIS_HEIGHT;
  const faultsY = phasesY + (phases.length === 0 ? 0 : PHASE_HEIGHT + 2);
  const faultsHeight = faultRowCount * FAULT_ROW_HEIGHT;
  const stepsY = faultsY + faultsHeight + (faultRowCount === 0 ? 2 : GAP);
  const watchesY = stepsY + (steps.length === 0 ? 0 : STEPS_HEIGHT + GAP);
  const watchesHeight = watchRowCount * WATCH_ROW_HEIGHT;
  const membersY = watchesY + watchesHeight + (watchRowCount === 0 ? 0 : GAP);
  // One release is in the header; several are shown over time.
  const releaseHeight = releases.length > 1 ? RELEASE_HEIGHT : 0;
  const memberHeight = ROLE_HEIGHT + STRIP_HEIGHT + releaseHeight + (messages === undefined ? MEMBER_GAP : ARROW_GAP);
  const membersHeight = members.length * memberHeight;
  return {
    axis: {y: 0, height: AXIS_HEIGHT},
    phases: {y: phasesY, height: PHASE_HEIGHT},
    faults: {y: faultsY, height: faultsHeight},
    faultRow: (row) => ({y: faultsY + row * FAULT_ROW_HEIGHT, height: FAULT_ROW_HEIGHT - 2}),
    steps: {y: stepsY, height: STEPS_HEIGHT - 2},
    watches: {y: watchesY, height: watchesHeight},
    watchRow: (row) => ({y: watchesY + row * WATCH_ROW_HEIGHT, height: WATCH_ROW_HEIGHT - 3}),
    member: (position) => ({y: membersY + position * memberHeight, height: ROLE_HEIGHT}),
    release: (position) => ({
      y: membersY + position * memberHeight + ROLE_HEIGHT + STRIP_HEIGHT,
      height: releaseHeight,
    }),
    members: {y: membersY, height: membersHeight},
    height: membersY + membersHeight + 2,
  };
}

/** Room for the frames of bars in the first and the last row. */
const MARGIN = 3;
/** Bars this high show their text above the marks of an order; lower ones have both in the middle. */
const TWO_LINES_HEIGHT = 28;

function heightOfRows(count: number): number {
  if (count <= 10) return TWO_LINES_HEIGHT + 6;
  if (count <= 24) return 24;
  return count <= 60 ? 17 : 12;
}

/** The vertical position of the text of a bar, from its upper edge. */
export function textMiddle(barHeight: number): number {
  return barHeight < TWO_LINES_HEIGHT ? barHeight / 2 : 8.5;
}

/** The vertical position of an order mark on a bar, from its upper edge. */
export function markMiddle(barHeight: number): number {
  return barHeight < TWO_LINES_HEIGHT ? barHeight / 2 : barHeight - 8;
}

/** The lower picture: rows of one height, a small gap between clients, less height when there are many. */
export interface ClientLayout {
  readonly rowHeight: number;
  readonly barHeight: number;
  readonly height: number;
  /** The strip of bars of a row; y is -1 for a hidden one. */
  readonly row: (row: number) => Strip;
  /** The row at a height, or -1. */
  readonly rowAt: (y: number) => number;
}

/** `hidden` contains rows that a filter removes; the others move together. */
export function clientLayout(rowCount: number, isHidden: (row: number) => boolean): ClientLayout {
  const places: number[] = [];
  const shown: number[] = [];
  for (let row = 0; row < rowCount; row++) {
    places.push(isHidden(row) ? -1 : shown.length);
    if (!isHidden(row)) shown.push(row);
  }
  const rowHeight = heightOfRows(shown.length);
  const barHeight = rowHeight - (rowHeight > 14 ? 5 : 3);
  const placeOf = (row: number) => {
    const place = places[row] ?? -1;
    return place < 0 ? -1 : place * rowHeight + MARGIN + Math.floor((rowHeight - barHeight) / 2);
  };
  return {
    rowHeight,
    barHeight,
    height: shown.length * rowHeight + 2 * MARGIN,
    row: (row) => ({y: placeOf(row), height: barHeight}),
    rowAt: (y) => shown[Math.floor((y - MARGIN) / rowHeight)] ?? -1,
  };
}
