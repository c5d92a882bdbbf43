// reports/page/moments.ts: goes from one unusual moment to the next, and describes moments, steps and watches in the side panel.
import {counted, exactSeconds} from '../format.ts';
import type {Band, Moment} from '../run/view-types.ts';
import {h} from './dom.ts';
import type {RunPage} from './run-page.ts';

/** What is visible around a moment. */
const AROUND_US = 500_000;
const LIST_LENGTH = 8;

/** Positions of the moments: those of the rarest kind first, each kind in order of time. */
function rareOrder(moments: readonly Moment[]): readonly number[] {
  const counts = new Map<string, number>();
  for (const {kind} of moments) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const countOf = (index: number) => counts.get(moments[index]?.kind ?? '') ?? 0;
  const nameOf = (index: number) => moments[index]?.kind ?? '';
  return [...moments.keys()].sort(
    (a, b) => countOf(a) - countOf(b) || nameOf(a).localeCompare(nameOf(b), 'en') || a - b,
  );
}

/** Selects the next moment in that order, or the previous one; begins again after the last. */
export function stepMoment(page: RunPage, step: 1 | -1): void {
  const {moments} = page.head;
  if (moments.length === 0) return;
  const order = rareOrder(moments);
  const {selection} = page.store.choice;
  const at = selection.kind === 'moment' ? order.indexOf(selection.moment) : step === 1 ? -1 : order.length;
  goToMoment(page, order[(at + step + order.length) % order.length] ?? 0);
}

function goToMoment({head, store, camera}: RunPage, moment: number): void {
  const {atUs = 0} = head.moments[moment] ?? {};
  store.change({selection: {kind: 'moment', moment}});
  camera.show(around({fromUs: atUs, toUs: atUs}));
}

const around = ({fromUs, toUs}: Band): Band => ({fromUs: fromUs - AROUND_US, toUs: toUs + AROUND_US});

export function momentNodes(page: RunPage, index: number): Node[] {
  const {moments} = page.head;
  const moment = moments[index];
  if (moment === undefined) return [];
  const same = moments.filter(({kind}) => kind === moment.kind);
  const order = rareOrder(moments);
  return [
    h('h2', {}, `${capital(moment.kind)} · ${exactSeconds(moment.atUs)}`),
    h('p', {}, moment.text),
    h(
      'p',
      {class: 'muted'},
      `${same.indexOf(moment) + 1} of ${same.length} of this kind, ${order.indexOf(index) + 1} of ${moments.length} in all`,
    ),
    ...memberButton(page, moment),
    ...eventsBefore(page, moment.atUs),
  ];
}

function memberButton({head, store}: RunPage, {member, atUs}: Moment): Node[] {
  if (member === undefined) return [];
  const click = () => store.change({selection: {kind: 'member', member, atUs}});
  return [h('button', {type: 'button', click}, `State of ${head.members[member]?.name}`)];
}

/** The last steps and unusual moments before a time; each is a button that shows it. */
export function eventsBefore(page: RunPage, untilUs: number): Node[] {
  const {moments, steps} = page.head;
  const events = [
    ...moments.map(({atUs, text}, moment) => ({atUs, text, show: () => goToMoment(page, moment)})),
    ...steps.flatMap(({fromUs, text, isWait}, step) =>
      isWait ? [] : [{atUs: fromUs, text: `operator: ${text}`, show: () => goToStep(page, step)}],
    ),
  ]
    .filter(({atUs}) => atUs < untilUs)
    .toSorted((a, b) => a.atUs - b.atUs)
    .slice(-LIST_LENGTH);
  if (events.length === 0) return [];
  const items = events.map(({atUs, text, show}) =>
    h(
      'li',
      {},
      h('button', {type: 'button', click: show}, h('span', {class: 'mono muted'}, exactSeconds(atUs)), ` ${text}`),
    ),
  );
  return [h('h3', {}, 'What happened before'), h('ol', {class: 'before'}, ...items)];
}

function goToStep({head, store, camera}: RunPage, step: number): void {
  const band = head.steps[step];
  if (band === undefined) return;
  store.change({selection: {kind: 'step', step}});
  camera.show(around(band));
}

export function stepNodes(page: RunPage, index: number): Node[] {
  const {steps} = page.head;
  const step = steps[index];
  if (step === undefined) return [];
  const next = steps[index + 1];
  const until =
    next === undefined ? 'It was the last step.' : `The next step began at ${exactSeconds(next.fromUs)}: ${next.text}`;
  return [
    h('h2', {}, `Operator · ${exactSeconds(step.fromUs)}`),
    h('p', {class: 'mono'}, step.text),
    h('p', {class: 'muted'}, `Step ${index + 1} of ${steps.length}. ${until}`),
    h('button', {type: 'button', click: () => goToStep(page, index)}, 'Zoom to it'),
  ];
}

export function watchNodes({head}: RunPage, index: number): Node[] {
  const watch = head.watches[index];
  if (watch === undefined) return [];
  const {client, keys, fromUs, toUs, isOpen, eventCount, breaks} = watch;
  return [
    h('h2', {}, `Watch of client ${client}`),
    h('p', {class: 'mono'}, keys),
    h(
      'p',
      {},
      `${exactSeconds(fromUs)} to ${isOpen ? 'the end' : exactSeconds(toUs)}, ${counted(eventCount, 'event')}`,
    ),
    ...(breaks.length === 0 ? [h('p', {class: 'muted'}, 'Never interrupted.')] : []),
    h('ul', {}, ...breaks.map(({atUs, text}) => h('li', {}, `${exactSeconds(atUs)}: ${text}`))),
  ];
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
