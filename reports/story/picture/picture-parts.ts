// reports/story/picture/picture-parts.ts: the parts of the picture of a story, in pixels from the left end of the time axis.
import type {DrawnOperation, Lane, RoleSpan} from '../story.ts';
import type {Box, Line} from './free-space.ts';

/** Where times are, and how wide texts are. */
export interface Ruler {
  /** Places of times; times outside the picture are at its edges. */
  readonly x: (us: number) => number;
  readonly width: number;
  readonly textWidth: (text: string) => number;
  /** The part of the story that this strip shows. */
  readonly period: Period;
}

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Each time is in exactly one strip. */
export const isIn = ({period}: Ruler, us: number): boolean => us > period.fromUs && us <= period.toUs;

/** The bar of a lane. */
export interface PlacedLane {
  readonly name: string;
  readonly kind: Lane['kind'];
  /** Under the name: the release of a member, or what the lane is. */
  readonly note: string;
  readonly y: number;
  readonly height: number;
}

/** `event`: the event of the story that it belongs to, as an index. `tip`: the full text, shown on hover. */
interface Mark {
  readonly event?: number | undefined;
  readonly isBad: boolean;
  readonly tip: string;
}

export type OperationBar = Box &
  Mark & {readonly text: string; readonly outcome: DrawnOperation['outcome']; readonly isStep: boolean};
type Corner = readonly [x: number, y: number];

/** As a line, it is the first part of its path: there is its text. */
export interface Arrow extends Line, Mark {
  readonly text: string;
  /** `waiting`: it is late, and arrives after the end of this strip. */
  readonly fate: 'delivered' | 'lost' | 'waiting' | 'late';
  readonly path: readonly [Corner, Corner, ...Corner[]];
}

export type FaultBand = Box & {readonly text: string; readonly tip: string};

export interface RoleBar extends Box {
  readonly role: RoleSpan['role'];
  /** As much as there is room for; may be empty. */
  readonly text: string;
  readonly textX: number;
  readonly tip: string;
}

export interface ReleaseBar extends Box {
  /** Position among the releases of the picture. */
  readonly rank: number;
  readonly text: string;
}

/** The number of an event. */
export interface Point {
  readonly lane: string;
  readonly x: number;
  readonly y: number;
  readonly event: number;
  readonly isBad: boolean;
}

/** A label next to its bar, band or arrow. */
export interface PlacedText extends Box {
  readonly kind: 'operation' | 'message' | 'fault';
  readonly text: string;
  /** The text, wrapped. */
  readonly lines: readonly string[];
  readonly event?: number | undefined;
  readonly isBad: boolean;
  readonly outcome?: OperationBar['outcome'] | undefined;
}

export interface PictureLayout {
  readonly height: number;
  readonly lanes: readonly PlacedLane[];
  readonly roles: readonly RoleBar[];
  /** Empty if the members never have different releases. */
  readonly releases: readonly ReleaseBar[];
  readonly faults: readonly FaultBand[];
  readonly operations: readonly OperationBar[];
  readonly messages: readonly Arrow[];
  readonly points: readonly Point[];
  readonly texts: readonly PlacedText[];
}
