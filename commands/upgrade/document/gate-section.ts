// commands/upgrade/document/gate-section.ts: the names by which a job can accept what an answer says, and what it has accepted.
import {listed} from '../../../reports/format.ts';
import type {Gate, GateItem} from '../gate-result.ts';
import {type AnswerSection, bullets} from './document.ts';

const namesOf = (items: readonly GateItem[]): string => listed([...new Set(items.flatMap(({name}) => name ?? []))]);

/** For the verdict, where the exit code is not the one that it suggests. */
export function gateItems({result, items}: Gate): string[] {
  const accepted = items.filter(({kind, isAccepted}) => kind !== 'notice' && isAccepted);
  const ends = {accepted: ', so the exit code is 0', undecided: ', but not everything was tried'};
  const end = result === 'accepted' || result === 'undecided' ? ends[result] : ', but more remains';
  return [
    ...(accepted.length === 0 ? [] : [`You have accepted ${namesOf(accepted)}${end}.`]),
    ...items.filter(({kind, fails}) => kind === 'notice' && fails).map(({text}) => `This fails the job: ${text}.`),
  ];
}

export const itemText = ({name, text, isAccepted}: GateItem): string =>
  `${name ?? 'cannot be accepted'}${isAccepted ? ' (accepted)' : ''}: ${text}.`;

/** Does it decide the result, or would it without --accept? */
export const counts = ({kind, fails, isAccepted}: GateItem): boolean => fails || isAccepted || kind === 'gap';

/** Notices are in other sections too, so they are named only if they count. */
export const gateSection = ({items}: Gate): AnswerSection => ({
  name: 'gate',
  title: 'Names for --accept, if a job should pass all the same',
  blocks: bullets([...new Set(items.filter((item) => item.name !== undefined && counts(item)).map(itemText))]),
});
