// reports/story/picture/legend.ts: the styles of the parts of a picture, and its legend: each style that is drawn, and no other.
import type {Arrow, OperationBar, PictureLayout} from './picture-parts.ts';

/** `style`: the classes of the parts that it explains. */
export interface LegendItem {
  readonly shape: 'bar' | 'arrow' | 'number';
  readonly style: string;
  readonly text: string;
}

export const toneOf = ({isBad, event}: Arrow): 'bad' | 'other' | 'story' =>
  isBad ? 'bad' : event === undefined ? 'other' : 'story';

export const barStyle = ({isBad, outcome}: OperationBar): string => `operation ${isBad ? 'bad' : outcome}`;

const ITEMS: readonly (readonly [LegendItem['shape'], style: string, text: string])[] = [
  ['number', 'point', 'event'],
  ['number', 'point bad', 'fault or wrong event'],
  ['bar', 'operation ok', 'succeeded'],
  ['bar', 'operation rejected', 'failed without an effect'],
  ['bar', 'operation unknown', 'effect unknown'],
  ['bar', 'operation bad', 'shows the failure'],
  ['arrow', 'message story', 'message of an event'],
  ['arrow', 'message bad', 'message that shows the failure'],
  ['arrow', 'message other', 'other message'],
  ['arrow', 'message lost', 'lost: never arrived'],
  ['arrow', 'message waiting', 'delayed: has not arrived yet'],
  ['arrow', 'message late', 'delayed: arrives late'],
  ['bar', 'role leader', 'leader'],
  ['bar', 'role follower', 'follower'],
  ['bar', 'role pre-candidate', 'pre-candidate'],
  ['bar', 'role candidate', 'candidate'],
  ['bar', 'role learner', 'learner'],
  ['bar', 'role starting', 'starting'],
  ['bar', 'role down', 'off'],
  ['bar', 'role exited', 'exited on its own'],
  ['bar', 'fault', 'during a fault'],
  ['bar', 'cut', 'time is shortened'],
];

/** `releases`: those of the picture, by rank. `hasCuts`: the time axis has shortened periods. */
export function legendOf(
  layouts: readonly PictureLayout[],
  releases: readonly string[],
  hasCuts: boolean,
): LegendItem[] {
  const used = new Set(
    layouts.flatMap(({points, operations, messages, roles, faults}) => [
      ...points.map(({isBad}) => (isBad ? 'point bad' : 'point')),
      ...operations.map(barStyle),
      ...messages.map((arrow) => `message ${arrow.fate === 'delivered' ? toneOf(arrow) : arrow.fate}`),
      ...roles.map(({role}) => `role ${role}`),
      ...faults.map(() => 'fault'),
      ...(hasCuts ? ['cut'] : []),
    ]),
  );
  // A sample has the colour of an arrow of its kind, if possible of one that belongs to an event.
  const arrows = layouts.flatMap(({messages}) => messages);
  const coloured = (style: string): string => {
    const same = arrows.filter(({fate}) => style === `message ${fate}`);
    const sample = same.find(({event}) => event !== undefined) ?? same[0];
    return sample === undefined ? style : `${style} ${toneOf(sample)}`;
  };
  const ranks = new Set(layouts.flatMap((layout) => layout.releases.map(({rank}) => rank)));
  return [
    ...ITEMS.filter(([, style]) => used.has(style)).map(([shape, style, text]) => ({
      shape,
      style: coloured(style),
      text,
    })),
    ...releases.flatMap((text, rank) =>
      ranks.has(rank) ? [{shape: 'bar' as const, style: releaseStyle(rank), text}] : [],
    ),
  ];
}

/** There are four colours; neighbouring releases never have the same. */
export const releaseStyle = (rank: number): string => `release rank-${rank % 4}`;
