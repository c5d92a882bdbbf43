// reports/recover/text.ts: the answer of `recover` for a terminal. Its first screen has the verdict, the reasons and the list of steps.
import {printable} from '../../base/printable.ts';
import {listed} from '../format.ts';
import {partsText} from '../upgrade/upgrade-page.ts';
import {filled, WIDTH, wrapped} from '../wrap.ts';
import type {Divergence, InputState, OutageState, RecoveryAnswer} from './recovery-answer.ts';
import {apartTexts, isOpen, ruleText, sideNotes, sideRows} from './side-words.ts';
import {
  choiceText,
  chosenIn,
  dataText,
  detailsOf,
  engineText,
  outcomeText,
  rehearsalText,
  skippedTexts,
  startText,
  stateText,
  verdictText,
} from './words.ts';

/** A longer name has the outcome on the next line. */
const NAME_WIDTH_MAX = 40;

/** A command, or an option with its value, stays on one line, so that it can be copied. */
const WORD = /(?:`[^`]{1,100}`|--(?:without|recovery|accept) (?=\S)|\S)+/g;

const item = (text: string, start: string, indent: string): string[] =>
  filled(text.match(WORD) ?? [], WIDTH - indent.length).map((line, at) => `${at === 0 ? start : indent}${line}`);

const paragraph = (text: string): string[] => item(text, '', '  ');

function inputLines(input: InputState): string[] {
  const {path, member, problems} = input;
  const whose = member === undefined || path.split(/[/\\]/).includes(member) ? '' : ` (${member})`;
  const details = [dataText(input), ...problems].filter(Boolean).map(printable);
  return [
    ...wrapped(printable(`${path}${whose}: ${startText(input)}`), '  ', '        '),
    ...details.flatMap((text) => wrapped(text, '      ', '        ')),
  ];
}

export const stateLines = (state: OutageState): string[] => [
  ...(state.members.length > 0 ? paragraph(stateText(state)) : []),
  ...state.inputs.flatMap(inputLines),
  ...[...skippedTexts(state), ...state.notes].flatMap(paragraph),
];

function overviewLines({overview, steps}: RecoveryAnswer): string[] {
  if (typeof steps === 'string') return steps.split('\n').flatMap(paragraph);
  return [
    'The steps, whose commands are below:',
    ...overview.flatMap(({title, members}, at) =>
      wrapped(`${title} (on ${listed(members)})`, `${at + 1}. `.padStart(5)),
    ),
  ];
}

function divergenceLines(divergence: Divergence): string[] {
  const apart = apartTexts(divergence).flatMap(paragraph);
  if (divergence.sides.length < 2) return apart;
  const rows = sideRows(divergence);
  const padded = (cell: string, column: number): string =>
    cell.padEnd(Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return [
    ...paragraph(ruleText(divergence)),
    ...rows.map((row) => `  ${row.map(padded).join('   ')}`.trimEnd()),
    ...sideNotes(divergence).map(printable).flatMap(paragraph),
    ...apart,
  ];
}

/** The sides come before the other reasons, whose end a terminal may have no room for. */
export function verdictLines(answer: RecoveryAnswer): string[] {
  const chosen = chosenIn(answer);
  const details = (chosen === undefined ? [] : detailsOf(chosen)).map(({text, items}) =>
    items.length === 0 ? text : `${text.replace(/\.$/, '')} (${items.join('; ')}).`,
  );
  const reasons = [...details, ...answer.advice, ...[rehearsalText(answer) ?? []].flat()];
  return [
    ...paragraph([verdictText(answer), choiceText(answer) ?? []].flat().join(' ')),
    ...(answer.divergence === undefined ? [] : divergenceLines(answer.divergence)),
    ...reasons.flatMap((text) => item(text, '  - ', '    ')),
  ];
}

function recoveriesLines(answer: RecoveryAnswer): string[] {
  const {recoveries, chosen} = answer;
  if (recoveries.length === 0 || isOpen(answer)) return [];
  const width = Math.max(0, ...recoveries.map(({name}) => name.length).filter((length) => length <= NAME_WIDTH_MAX));
  const margin = (name: string): string => `  ${name.padEnd(width)}  `;
  return [
    '',
    ...paragraph(`All recoveries. ${engineText(answer)}`),
    ...recoveries.flatMap((one) =>
      one.name.length > width
        ? [`  ${one.name}`, ...wrapped(outcomeText(one), margin(''))]
        : wrapped(outcomeText(one), margin(one.name)),
    ),
    ...(recoveries.length > 1 && chosen !== undefined ? ['For the steps of another one, add --recovery NAME.'] : []),
  ];
}

/** `printed`: the state, if stateLines() has shown it while the recoveries were tried. `list`: of the steps. */
export function answerLines(answer: RecoveryAnswer, printed?: OutageState, list = overviewLines(answer)): string[] {
  const {steps, notes} = answer;
  const state =
    printed === undefined
      ? stateLines(answer)
      : notes.filter((note) => !printed.notes.includes(note)).flatMap(paragraph);
  return [
    ...(printed === undefined ? [] : ['']),
    ...verdictLines(answer),
    '',
    ...list,
    ...(state.length === 0 ? [] : ['', ...state]),
    ...recoveriesLines(answer),
    ...(typeof steps === 'string' ? [] : ['', ...partsText(steps)]),
  ];
}
