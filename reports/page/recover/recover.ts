// reports/page/recover/recover.ts: the page of a recovery: verdict, bars, inputs, all recoveries, and the steps.
import {printable} from '../../../base/printable.ts';
import {agreementText, inputCaption, recoveryCaption} from '../../recover/page-words.ts';
import {type Bar, pictureOf} from '../../recover/picture.ts';
import type {Divergence, InputState, RecoveryAnswer, TriedRecovery} from '../../recover/recovery-answer.ts';
import {apartTexts, isOpen, ruleText, sideNotes, sideRows} from '../../recover/side-words.ts';
import {
  choiceText,
  chosenIn,
  dataText,
  detailsOf,
  engineText,
  leavesLearnerBroken,
  outcomeText,
  rehearsalText,
  skippedTexts,
  startText,
  stateText,
  verdictText,
} from '../../recover/words.ts';
import type {Script, Tone} from '../../upgrade/upgrade-page.ts';
import {blockOf, section} from '../answer/blocks.ts';
import {stepsOf} from '../answer/steps.ts';
import {appElement, h, readData} from '../dom.ts';
import {type BarGroup, drawBars} from './bars.ts';

const TONES: Readonly<Record<RecoveryAnswer['verdict'], Tone>> = {
  'loses-nothing': 'good',
  'may-lose': 'open',
  loses: 'bad',
  'none-found': 'bad',
};

const answer = readData<RecoveryAnswer & {readonly download?: Script}>();
const chosen = chosenIn(answer);
const rehearsal = rehearsalText(answer);
const picture = h('div', {class: 'card bars'});
const {stops, ...bars} = pictureOf(answer);
const hasPicture = stops.length > 1 && !isOpen(answer);

appElement().append(
  h(
    'main',
    {},
    h('h1', {class: TONES[leavesLearnerBroken(answer) ? 'may-lose' : answer.verdict]}, verdictText(answer)),
    summary(),
    hasPicture && picture,
    section(
      'Inputs',
      ...answer.inputs.map(inputItem),
      ...[...skippedTexts(answer), ...answer.notes].map((text) => blockOf({kind: 'paragraph', text})),
    ),
    answer.recoveries.length > 0 &&
      section(
        'All recoveries',
        h('p', {}, isOpen(answer) ? 'A side is tried once you have chosen it.' : engineText(answer)),
        ...answer.recoveries.map(recoveryItem),
      ),
    rehearsal !== undefined && answer.rehearsal?.works === true && section('Rehearsal', h('p', {}, rehearsal)),
    stepsSection(),
  ),
);
if (hasPicture) {
  const draw = (): void => drawBars(picture, barGroups(), stops, answer);
  draw();
  addEventListener('resize', draw);
}

function summary(): HTMLElement {
  return h(
    'div',
    {class: 'summary'},
    answer.rehearsal?.works === false && h('p', {class: 'alert bad'}, rehearsal),
    chosen !== undefined && h('p', {class: 'choice'}, choiceText(answer)),
    chosen !== undefined && detailList(chosen),
    ...answer.advice.map((text) => h('p', {}, text)),
    ...(answer.divergence === undefined ? [] : sidesBlocks(answer.divergence)),
    answer.members.length > 0 && h('p', {}, stateText(answer)),
    ...(typeof answer.steps === 'string'
      ? answer.steps.split('\n').map((text) => h('p', {}, text))
      : [
          h('ol', {}, ...answer.overview.map(({title}) => h('li', {}, title))),
          h('p', {}, h('a', {href: '#steps'}, 'Go to their commands')),
        ]),
  );
}

function sidesBlocks(divergence: Divergence): HTMLElement[] {
  const paragraph = (text: string): HTMLElement => h('p', {}, text);
  const apart = apartTexts(divergence).map(paragraph);
  if (divergence.sides.length < 2) return apart;
  const [head = [], ...rows] = sideRows(divergence);
  const table = blockOf({kind: 'table', head, rows: rows.map((row) => row.map((text) => ({text})))});
  return [paragraph(ruleText(divergence)), table, ...sideNotes(divergence).map(paragraph), ...apart];
}

function barGroups(): BarGroup[] {
  const inputs = answer.inputs.map((input, at) => ({
    name: h('div', {class: 'name'}, nameOf(input)),
    bar: bars.inputs[at] as Bar,
    caption: h('div', {class: input.agrees === false ? 'caption bad' : 'caption'}, inputCaption(input, answer)),
  }));
  const recoveries = answer.recoveries.map((one, at) => ({
    name: h('div', {class: 'name'}, h('a', {href: `#recovery-${at}`}, one.name), badgeOf(one)),
    bar: bars.recoveries[at] as Bar,
    caption: h('div', {class: `caption ${toneOf(one)}`}, recoveryCaption(one)),
    isChosen: one === chosen,
  }));
  return [
    {title: 'What the inputs have', rows: inputs},
    {title: 'What the recoveries keep', rows: recoveries},
  ];
}

function nameOf({path, member}: InputState): string {
  return printable(member === undefined || path.split(/[/\\]/).includes(member) ? path : `${path} (${member})`);
}

function toneOf({result, loss, possibleLoss, doubts}: TriedRecovery): Tone | 'muted' {
  if (result === 'fails' || loss !== undefined) return 'bad';
  if (possibleLoss !== undefined || doubts.length > 0) return 'open';
  // After a failed rehearsal, none may look safe.
  return result === 'works' && chosen !== undefined ? 'good' : 'muted';
}

function badgeOf(recovery: TriedRecovery): HTMLElement | false {
  return recovery === chosen && h('span', {class: 'badge'}, recovery === answer.recoveries[0] ? 'best' : 'chosen');
}

function inputItem(input: InputState): HTMLElement {
  const {use, start, isRunning, agrees, problems} = input;
  const tone = use === 'unreadable' || (start?.works === false && !isRunning) ? 'bad' : isRunning ? 'open' : undefined;
  const [data, agreement] = [dataText(input), agreementText(input)];
  return h(
    'div',
    {class: 'item input'},
    h('h3', {}, nameOf(input)),
    h('p', {class: tone}, printable(startText(input))),
    h(
      'ul',
      {},
      data !== '' && h('li', {class: (use === 'other-history' || input.hasDiverged === true) && 'open'}, data),
      ...problems.map((problem) => h('li', {class: 'open'}, problem)),
      agreement !== undefined && h('li', {class: agrees === false && 'bad'}, agreement),
    ),
  );
}

function recoveryItem(recovery: TriedRecovery, at: number): HTMLElement {
  const {name, title, result} = recovery;
  const canBeChosen = result !== 'fails' && recovery !== chosen && (chosen !== undefined || isOpen(answer));
  return h(
    'div',
    {class: 'item recovery', id: `recovery-${at}`},
    h('h3', {}, `${name}: `, h('span', {class: toneOf(recovery)}, outcomeText(recovery)), badgeOf(recovery)),
    h('p', {}, title),
    // What a failed one would have lost could be read as an offer.
    result !== 'fails' && detailList(recovery),
    canBeChosen && h('p', {class: 'muted'}, 'For its steps, add ', h('code', {}, `--recovery ${name}`)),
  );
}

function detailList(recovery: TriedRecovery): HTMLElement | false {
  const details = detailsOf(recovery).map(({text, items}) =>
    h('li', {}, text, items.length > 0 && h('ul', {}, ...items.map((item) => h('li', {}, item)))),
  );
  return details.length > 0 && h('ul', {}, ...details);
}

function stepsSection(): HTMLElement | false {
  if (chosen === undefined || typeof answer.steps === 'string') return false;
  const element = section(`Steps of ${chosen.name}`, stepsOf(answer.steps, answer.download));
  element.id = 'steps';
  return element;
}
