// reports/page/story/members.ts: what each member holds at the time of the cursor: its log entry by entry, and the state that the finding is about.

import {columnCount, entryAt, hasLog, type LogColumn, logColumns} from '../../story/picture/log-columns.ts';
import {endOf, releasesIn} from '../../story/picture/picture-layout.ts';
import {decimalsFor, secondsText} from '../../story/picture/seconds.ts';
import type {Lane, MemberFact, MemberState, Story} from '../../story/story.ts';
import {h} from '../dom.ts';
import type {View} from './view.ts';

/** A column of the table. Those that no member ever fills are omitted. */
interface Column {
  readonly title: string;
  /** Fixed, so that nothing moves with the cursor. */
  readonly width: string;
  readonly isUsed: boolean;
  readonly cell: (state: MemberState, log: readonly LogColumn[]) => Node | string;
}

/** With the gap, as in story.css. */
const ENTRY_WIDTH = 27;

const NOTHING = '–';

const ENTRY_WORDS = {
  synced: 'on disk',
  'in-memory': 'written, not fsynced',
  lost: 'lost',
  older: 'older',
  none: '',
} as const;

/** Undefined: the story has no states. */
export function memberTable(view: View): HTMLElement | undefined {
  const {story} = view;
  if (story.picture.states.length === 0) return undefined;
  const members = story.picture.lanes.filter(({kind}) => kind === 'member');
  const columns = columnsOf(story).filter(({isUsed}) => isUsed);
  const decimals = decimalsFor(story.events.map(({atUs}) => atUs));
  const time = h('span', {class: 'now'});
  const body = h('tbody');
  // Of a member that is off, only the log is known. Without it, they share one row.
  const hasLogs = columns.some(({title}) => title === 'log');
  const isOff = (state: MemberState | string | undefined) =>
    typeof state === 'object' && state.role === 'down' && !hasLogs;
  let drawn: readonly (MemberState | string | undefined)[] = [];
  view.follow(({atUs}) => {
    time.textContent = secondsText(atUs, decimals);
    const current = members.map((lane) => memberAt(lane, atUs, story.picture));
    if (drawn.length > 0 && current.every((state, index) => state === drawn[index])) return;
    drawn = current;
    const log = logColumns(
      current.filter((state) => typeof state === 'object'),
      story.picture,
    );
    const rows = members.flatMap(({name}, index) => {
      const state = current[index];
      return state === undefined || isOff(state) ? [] : [memberRow(name, state, columns, log)];
    });
    const off = members.filter((_, index) => isOff(current[index])).map(({name}) => name);
    body.replaceChildren(...rows, ...(off.length === 0 ? [] : [memberRow(off.join(', '), 'off', columns, log)]));
  });
  return h(
    'section',
    {class: 'card members', 'aria-labelledby': 'members-title'},
    h('h2', {id: 'members-title'}, 'Members at ', time),
    h(
      'table',
      {},
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          h('th', {style: 'width: 60px'}),
          ...columns.map(({title, width}) => h('th', {scope: 'col', style: `width: ${width}`}, title)),
        ),
      ),
      body,
    ),
    hasLogs ? legend(story) : undefined,
  );
}

/** What a member holds at a time, or why it holds nothing. Undefined: it does not exist yet, and so has no row. */
function memberAt({name, spans}: Lane, atUs: number, picture: Story['picture']): MemberState | string | undefined {
  const last = spans.at(-1);
  // An action can come before the picture begins.
  if (atUs < picture.fromUs) return 'not shown before the picture begins';
  if (atUs < (spans[0]?.fromUs ?? 0)) return undefined;
  if (last !== undefined && last.toUs < endOf(picture) && atUs >= last.toUs) return 'removed';
  return picture.states.findLast((state) => state.member === name && state.atUs <= atUs);
}

function memberRow(
  name: string,
  state: MemberState | string,
  columns: readonly Column[],
  log: readonly LogColumn[],
): HTMLElement {
  const head = h('th', {scope: 'row'}, name);
  if (typeof state === 'string') return h('tr', {}, head, h('td', {class: 'muted', colspan: columns.length}, state));
  const cells = columns.map(({title, cell}) => {
    const content = cell(state, log);
    return h('td', {'data-title': title, class: content === NOTHING ? 'nothing' : undefined}, content);
  });
  return h('tr', {class: state.role}, head, ...cells);
}

function columnsOf({picture}: Story): Column[] {
  const {states} = picture;
  const hasLogs = picture.showsLogs && states.some(hasLog);
  const isUp = ({role}: MemberState) => role !== 'down' && role !== 'exited' && role !== 'starting';
  const titles = new Set(states.flatMap(({facts}) => facts.map(({title}) => title)));
  return [
    {title: 'release', width: '80px', isUsed: releasesIn(picture).length > 1, cell: ({release}) => release},
    {
      title: 'role',
      width: '96px',
      isUsed: true,
      cell: ({role}) => h('span', {class: `role-word ${role}`}, role === 'down' ? 'off' : role),
    },
    {title: 'term', width: '60px', isUsed: true, cell: (state) => (isUp(state) ? String(state.term) : NOTHING)},
    {
      title: 'log',
      width: `${columnCount(picture) * ENTRY_WIDTH + 20}px`,
      isUsed: hasLogs,
      cell: (state, log) => logCells(state, log, picture.entry),
    },
    {
      title: 'committed',
      width: '90px',
      isUsed: hasLogs,
      cell: (state) => (isUp(state) ? String(state.commitIndex) : NOTHING),
    },
    ...[...titles].map((title) => ({
      title,
      width: 'auto',
      isUsed: true,
      cell: ({facts}: MemberState) => factCell(facts.find((fact) => fact.title === title)),
    })),
  ];
}

function factCell(fact: MemberFact | undefined): Node | string {
  if (fact === undefined || fact.lines.length === 0) return NOTHING;
  const items = fact.lines.map((text) => h('span', {class: fact.wrong.includes(text) ? 'wrong' : undefined}, text));
  return h('span', {class: 'lines'}, ...items);
}

function logCells(state: MemberState, columns: readonly LogColumn[], key: Story['picture']['entry']): Node | string {
  if (!hasLog(state)) return state.role === 'down' || state.role === 'exited' ? NOTHING : 'empty';
  const cells = columns.map(({from, to}) => {
    if (from !== to) return h('span', {class: 'entry many', title: `entries ${from} to ${to}`}, '…');
    const {state: entry, term} = entryAt(state, from);
    const isKey = key?.index === from && (key.term === term || entry === 'lost');
    const words = [`entry ${from}`, term > 0 && `term ${term}`, ENTRY_WORDS[entry], isKey && key.text];
    return h(
      'span',
      {class: `entry ${entry} term-${term % 4} ${isKey ? 'key' : ''}`, title: words.filter(Boolean).join(', ')},
      entry === 'none' ? '' : String(from),
    );
  });
  return h('span', {class: 'log'}, ...cells);
}

/** Only what occurs in this story. */
function legend({picture}: Story): HTMLElement | undefined {
  const {states, entry} = picture;
  const terms = [...new Set(states.flatMap(({log}) => log.terms))].sort((a, b) => a - b);
  if (terms.length === 0) return undefined;
  const item = (className: string, text: string) => h('span', {}, h('i', {class: `entry ${className}`}), text);
  const hasUnsynced = states.some(({log}) => log.firstIndex + log.terms.length - 1 > log.syncedIndex);
  return h(
    'p',
    {class: 'legend'},
    ...(terms.length > 1 ? terms.map((term) => item(`term-${term % 4}`, `term ${term}`)) : []),
    hasUnsynced && item('in-memory', 'written, not fsynced'),
    states.some(({log}) => log.lost.length > 0) && item('lost', 'lost'),
    entry !== undefined && item('key', entry.text),
  );
}
