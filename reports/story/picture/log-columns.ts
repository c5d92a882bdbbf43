// reports/story/picture/log-columns.ts: which log entries the page shows, and what each member holds of them. All logs have the same columns,
// so that entry 9 is below entry 9. In long logs the middle is one column.
import type {MemberState, Picture} from '../story.ts';

/** One entry, or several that are not shown. */
export interface LogColumn {
  readonly from: number;
  readonly to: number;
}

/** `older`: from before the recorded part of the log. */
export type EntryState = 'synced' | 'in-memory' | 'lost' | 'older' | 'none';

/** Columns at most: as many as fit next to the other facts. */
const COLUMNS_MAX = 16;
/** Entries before the first difference that are shown too. */
const CONTEXT = 2;
/** The rest is for the entry of the story and the gaps around it. */
const DIFFERENT_MAX = COLUMNS_MAX - CONTEXT - 4;

/** What a member holds at an index, and its term there (0: it has none). */
export function entryAt({log}: MemberState, index: number): {readonly state: EntryState; readonly term: number} {
  if (index < log.firstIndex) return {state: 'older', term: 0};
  const term = log.terms[index - log.firstIndex];
  if (term !== undefined) return {state: index <= log.syncedIndex ? 'synced' : 'in-memory', term};
  return {state: log.lost.includes(index) ? 'lost' : 'none', term: 0};
}

/**
 * The columns at one time, oldest entry first. `states`: what the members hold then. Short logs have the same columns at all times; of long ones
 * only the end is shown, from the first entry that members hold differently, and the entry that the story is about.
 */
export function logColumns(
  states: readonly MemberState[],
  {states: all, entry}: Pick<Picture, 'states' | 'entry'>,
): LogColumn[] {
  const lastEver = Math.max(0, ...all.map(lastIndex));
  const first = Math.min(...all.map(({log}) => log.firstIndex));
  if (lastEver < first) return [];
  if (lastEver - first < COLUMNS_MAX) return [...gap(1, first - 1), ...single(first, lastEver)];
  const last = Math.max(first, ...states.map(lastIndex));
  let start = last + 1;
  while (start > first && last - start < DIFFERENT_MAX && differs(states, start - 1)) start--;
  start = Math.max(first, start - CONTEXT);
  const key = entry !== undefined && entry.index >= first && entry.index < start ? entry.index : undefined;
  if (key === undefined) return [...gap(1, start - 1), ...single(start, last)];
  return [...gap(1, key - 1), {from: key, to: key}, ...gap(key + 1, start - 1), ...single(start, last)];
}

/** How many columns there can be: the table keeps their room, so that nothing moves with the cursor. */
export function columnCount({states}: Pick<Picture, 'states'>): number {
  const first = Math.min(...states.map(({log}) => log.firstIndex));
  const count = Math.max(0, ...states.map(lastIndex)) - first + (first > 1 ? 2 : 1);
  return Math.max(0, Math.min(COLUMNS_MAX, count));
}

function lastIndex({log}: MemberState): number {
  return Math.max(log.firstIndex + log.terms.length - 1, ...log.lost);
}

const single = (from: number, to: number): LogColumn[] =>
  Array.from({length: Math.max(0, to - from + 1)}, (_, offset) => ({from: from + offset, to: from + offset}));

const gap = (from: number, to: number): LogColumn[] => (from > to ? [] : [{from, to}]);

/** Does the story say what the log contains? Of a member that is off it often does not. */
export const hasLog = ({log}: MemberState): boolean => log.terms.length > 0 || log.lost.length > 0;

/** Is the entry not the same on all disks? Logs that are not recorded there are ignored. */
function differs(states: readonly MemberState[], index: number): boolean {
  const entries = states.filter(hasLog).map((state) => entryAt(state, index));
  const [first, ...others] = entries.filter(({state}) => state !== 'older');
  if (first === undefined) return false;
  return first.state !== 'synced' || others.some(({state, term}) => state !== first.state || term !== first.term);
}
