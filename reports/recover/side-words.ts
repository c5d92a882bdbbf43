// reports/recover/side-words.ts: the sentences and the table about members whose data differs.
import {unreachable} from '../../base/assert.ts';
import {counted, grouped, listed} from '../format.ts';
import type {Divergence, RecoveryAnswer, ShownSide} from './recovery-answer.ts';

export const isOpen = ({divergence}: RecoveryAnswer): boolean => divergence?.rule === 'open';

export function ruleText({rule, sides}: Divergence): string {
  const kept = sides.find(({isKept}) => isKept)?.title;
  switch (rule) {
    case 'every-write':
      return `The data differs. That of ${kept} is kept, because it provably has every write of the others.`;
    case 'majority':
      return `The data differs, and no side provably has every write. That of the majority is kept: ${kept}.`;
    case 'only-database':
      return `The data differs. That of ${kept} is kept, because no other side has a database.`;
    case 'chosen':
      return `The data differs. That of ${kept} is kept, as you chose.`;
    case 'open':
      return 'The data differs. No side provably has every write, and none has a majority.';
    default:
      return unreachable(rule);
  }
}

function broughtBackText({broughtBackCount: sure, perhapsBroughtBackCount: unsure}: ShownSide): string {
  return unsure === 0 ? grouped(sure) : `${grouped(sure)} to ${grouped(sure + unsure)}`;
}

/** The head comes first. A side without a database is no choice. */
export const sideRows = ({sides}: Divergence): string[][] => [
  ['--recovery', 'the data of', 'has keys', 'loses', 'takes back', 'brings back'],
  ...sides.flatMap((side) => {
    const {recovery, title, keyCount, lostCount, takenBackCount} = side;
    const counts = [keyCount, lostCount, takenBackCount].map(grouped);
    return recovery === undefined ? [] : [[recovery, title, ...counts, broughtBackText(side)]];
  }),
];

/** Below the table. */
export const sideNotes = ({sides, savedIn}: Divergence): string[] => [
  [
    'A choice loses keys that only other sides have, takes back their values, and brings back keys that they have deleted.',
    ...(sides.some((one) => one.perhapsBroughtBackCount > 0)
      ? ['After a compaction, nothing shows whether a side has deleted a key or has never had it.']
      : []),
    ...sides.flatMap(({recovery, otherLosses}) =>
      recovery === undefined || otherLosses.length === 0 ? [] : `${recovery} can also lose ${listed(otherLosses)}.`,
    ),
  ].join(' '),
  ...(savedIn === undefined
    ? []
    : [
        `Those keys and their values are saved in ${savedIn}, which only you can read. Give it to the application's owner.`,
      ]),
];

export function apartTexts({apart}: Divergence): string[] {
  const texts = apart.map(({title, keyCount}) => `${title} (${counted(keyCount, 'key')})`);
  return texts.length === 0 ? [] : [`Of no present member, and not used: ${texts.join('; ')}.`];
}
