// reports/page/baseline/baseline.ts: the page of one run on both builds: what they share, their first difference,
// and the changed lines that ran before it.
import {listedName} from '../../../base/case-path.ts';
import type {
  BaselinePage,
  ExecutedLine,
  FieldRow,
  SharedRequest,
  SharedResponse,
  ShownDifference,
} from '../../baseline/baseline-page.ts';
import {
  answersText,
  codeText,
  failureText,
  headline,
  momentText,
  PENDING,
  sharedText,
} from '../../baseline/baseline-page.ts';
import {counted, exactSeconds, grouped} from '../../format.ts';
import {appElement, commandLine, h, readData} from '../dom.ts';

type Part = HTMLElement | undefined | false;

const page = readData<BaselinePage>();
const {difference, failure, answers, builds} = page;
const requests = [...page.shared.map(sharedRow), ...page.pending.map(pendingRow)];
const lines = page.code?.lines ?? [];

appElement().append(
  h(
    'main',
    {},
    h(
      'header',
      {},
      h('h1', {}, headline(page)),
      h('p', {}, `${listedName(page.scenario)} seed ${page.seed} · `, h('a', {href: '../index.html'}, 'the campaign')),
    ),
    section(
      'The same on both builds',
      h('p', {}, sharedText(page)),
      requests.length > 0 && table('shared', ['response', 'time', 'member', 'request', 'result'], requests),
    ),
    section(
      difference === undefined ? 'No first difference' : 'The first difference',
      difference && h('p', {}, h('code', {class: 'subject'}, difference.subject)),
      h('p', {}, momentText(page)),
      ...(difference === undefined ? [] : sides(difference)),
      failure && h('p', {}, failureText(failure)),
      ...(answers === undefined ? [] : [h('p', {}, answersText(answers)), ...sides(answers)]),
    ),
    section(
      `Changed ${page.code?.isOfDiff === false ? 'functions' : 'lines'} that ran just before`,
      h('p', {}, codeText(page)),
      lines.length > 0 && table('lines', ['time', 'member', 'line', 'function'], lines.map(lineRow)),
    ),
    page.command !== undefined && h('footer', {}, commandLine(page.command)),
  ),
);

function section(title: string, ...parts: readonly Part[]): HTMLElement {
  return h('section', {}, h('h2', {}, title), h('div', {class: 'card'}, ...parts));
}

function table(name: string, heads: readonly string[], rows: readonly HTMLElement[]): HTMLElement {
  const head = h('tr', {}, ...heads.map((text) => h('th', {scope: 'col'}, text)));
  return h('div', {class: 'scrolls'}, h('table', {class: name}, h('thead', {}, head), h('tbody', {}, ...rows)));
}

function short(text: string): HTMLElement {
  return h('td', {class: 'short'}, text);
}

function requestCells({atUs, member, method, request}: SharedRequest): HTMLElement[] {
  return [short(exactSeconds(atUs)), short(member), h('td', {}, h('code', {}, h('b', {}, method), ` ${request}`))];
}

function sharedRow(one: SharedResponse, at: number): HTMLElement {
  return h(
    'tr',
    {class: at > 0 && page.shared[at - 1]?.number !== one.number - 1 && 'after-gap'},
    short(grouped(one.number)),
    ...requestCells(one),
    h('td', {}, h('code', {}, one.result)),
  );
}

function pendingRow(one: SharedRequest): HTMLElement {
  return h('tr', {}, short(''), ...requestCells(one), h('td', {class: 'note'}, PENDING));
}

function sides({rows, omittedCount}: ShownDifference): Part[] {
  const cell = (text: string | undefined, isMarked: boolean): HTMLElement =>
    h('td', {}, h(isMarked ? 'mark' : 'span', {class: text === undefined ? 'muted' : 'mono'}, text ?? 'nothing'));
  const row = ({field, own, baseline, isMarked}: FieldRow): HTMLElement =>
    h(
      'tr',
      {class: isMarked && 'differs'},
      h('th', {scope: 'row', class: 'mono'}, field),
      cell(own, isMarked),
      cell(baseline, isMarked),
    );
  const heads = ['field', `this build: etcd ${builds.own}`, `the baseline: etcd ${builds.baseline}`];
  return [
    table('sides', heads, rows.map(row)),
    omittedCount > 0 &&
      h('p', {class: 'note'}, `${counted(omittedCount, 'other field is', 'other fields are')} not shown.`),
  ];
}

function lineRow({atUs, member, file, line, function: name, text}: ExecutedLine): HTMLElement {
  const isInRequest = difference?.sentUs !== undefined && atUs >= difference.sentUs;
  return h(
    'tr',
    {},
    h('td', {class: 'short'}, exactSeconds(atUs), isInRequest && h('p', {class: 'note'}, 'during the request')),
    short(member),
    h('td', {}, h('code', {class: 'muted'}, `${file}:${line}`), text !== undefined && h('p', {class: 'mono'}, text)),
    h('td', {}, h('code', {}, name)),
  );
}
