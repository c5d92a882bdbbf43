// reports/recover/text.ts: the answer of `recover` for a terminal. The state comes first, because it is known first.
import {printable} from '../../base/printable.ts';
import {partsText} from '../upgrade/upgrade-page.ts';
import type {InputState, OutageState, RecoveryAnswer} from './recovery-answer.ts';
import {
  chosenIn,
  dataText,
  detailsOf,
  engineText,
  headline,
  outcomeText,
  rehearsalText,
  startText,
  stateText,
} from './words.ts';

function inputLines(input: InputState): string[] {
  const {path, member, problems} = input;
  const whose = member === undefined || path.split(/[/\\]/).includes(member) ? '' : ` (${member})`;
  const details = [dataText(input), ...problems].filter(Boolean);
  return [`  ${path}${whose}: ${startText(input)}`, ...details.map((text) => `      ${text}`)].map(printable);
}

export const stateLines = (state: OutageState): string[] => [
  ...(state.members.length > 0 ? [stateText(state)] : []),
  ...state.inputs.flatMap(inputLines),
  ...state.notes,
];

/** `printed`: what stateLines() has shown already. */
export function recoveryLines(answer: RecoveryAnswer, printed: OutageState = answer): string[] {
  const {recoveries, steps, notes} = answer;
  const chosen = chosenIn(answer);
  const details = chosen === undefined ? [] : detailsOf(chosen);
  const width = Math.max(...recoveries.map(({name}) => name.length));
  const rehearsal = rehearsalText(answer);
  return [
    ...notes.filter((note) => !printed.notes.includes(note)),
    '',
    headline(answer),
    ...details.flatMap(({text, items}) => [`  ${text}`, ...items.map((item) => `      ${item}`)]),
    ...(recoveries.length > 0 ? ['', `All recoveries. ${engineText(answer)}`] : []),
    ...recoveries.map((one) => `  ${one.name.padEnd(width)}  ${outcomeText(one)}`),
    ...(recoveries.length > 1 && chosen !== undefined ? ['For the steps of another one, add --recovery NAME.'] : []),
    ...(rehearsal === undefined ? [] : ['', rehearsal]),
    '',
    ...(typeof steps === 'string' ? [steps] : partsText(steps)),
  ];
}
