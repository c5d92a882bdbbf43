// reports/recover/page-words.ts: the words that only the page of `recover` has.
import {counted, grouped} from '../format.ts';
import type {Blank, PartKind} from './picture.ts';
import type {InputState, OutageState, TriedRecovery} from './recovery-answer.ts';
import {newestText, outcomeText} from './words.ts';

/** In the order of the legend. */
export const PART_NAMES: Readonly<Record<PartKind, string>> = {
  applied: 'applied to its database',
  wrong: 'applied, but its database does not agree',
  committed: 'committed, only in its log',
  written: 'written, not known to it as committed',
  kept: 'kept',
  altered: 'kept, but not all of the data',
  revived: 'not shown as committed, and kept',
  dropped: 'dropped, but changes no data',
  lost: 'committed and lost',
  'at-risk': 'may be lost',
};

export const BLANK_NAMES: Readonly<Record<Blank, string>> = {
  'other-history': 'its indexes belong to another log',
  unreadable: 'cannot be read',
  empty: 'no entries',
  fails: 'fails',
};

export const DOUBTS_NAME = 'may lose more than any input shows';

export const AXIS_TEXT =
  "The axis is the index in raft's log. It is not to scale: short stretches are widened, so that a single entry shows.";

export const committedText = ({committedIndex}: OutageState): string => `last committed: ${grouped(committedIndex)}`;

const entries = (count: number): string => counted(count, 'entry', 'entries');

export const partText = (kind: PartKind, from: number, to: number): string =>
  `${PART_NAMES[kind]}: ${entries(to - from)}, up to ${grouped(to)}`;

/** Next to its bar. It has the difference as a number, which the axis cannot show. */
export function inputCaption(input: InputState, state: OutageState): string {
  const {use, committedIndex, agrees, isNewest, isRunning, start} = input;
  if (use !== 'used') return use === 'unreadable' ? 'not used' : 'another cluster or history, not used';
  const behind = state.committedIndex - committedIndex;
  const reach = behind > 0 ? `${entries(behind)} behind` : 'reaches the last committed entry';
  // A full bar must not be taken for a healthy member.
  return [
    isNewest ? newestText(input) : reach,
    ...(agrees === false ? ['its database does not agree'] : []),
    ...(isRunning ? ['is running'] : start?.works === false ? ['would not work as it is'] : []),
  ].join('; ');
}

/** Next to its bar. A failure can be long, so only the list of recoveries has it. */
export const recoveryCaption = (recovery: TriedRecovery): string =>
  recovery.result === 'fails' ? 'do not use it; the reason is below' : outcomeText(recovery);

export function agreementText({use, database, agrees, hasDiverged}: InputState): string | undefined {
  if (use !== 'used' || database === undefined || hasDiverged === true) return undefined;
  if (agrees === undefined) return 'Nothing can be compared with its database.';
  return `Its database ${agrees ? 'agrees' : 'does not agree'} with the log and the other inputs.`;
}
