// reports/testing/stories/rows.ts: short forms in which the sample stories are written.
import type {DrawnMessage, MemberState, RoleSpan, Story, StoryEvent, Text} from '../../story/story.ts';

export const event = (atUs: number, lane: string, text: Text, isBad = false): StoryEvent => ({atUs, lane, text, isBad});
export const bad = (atUs: number, lane: string, ...text: Text): StoryEvent => event(atUs, lane, text, true);

/** [from, to, sent, received, event, text] */
type MessageRow = readonly [string, string, number, number, number?, string?];
export const messagesOf = (rows: readonly MessageRow[]): DrawnMessage[] =>
  rows.map(([from, to, sentUs, receivedUs, index, text = 'heartbeat']) => ({
    from,
    to,
    sentUs,
    receivedUs,
    text,
    event: index,
  }));

/** [from, role, term]: each span ends where the next one starts. */
export type SpanRow = readonly [number, RoleSpan['role'], number];
const spansOf = (toUs: number, rows: readonly SpanRow[]): RoleSpan[] =>
  rows.map(([fromUs, role, term], index) => ({fromUs, toUs: rows[index + 1]?.[0] ?? toUs, role, term}));

interface LogRow {
  /** Terms of the entries from 1 on, one digit each: '111222'. */
  readonly terms: string;
  readonly synced: number;
  readonly lost?: readonly number[];
}
const logOf = ({terms, synced, lost = []}: LogRow): MemberState['log'] => ({
  firstIndex: 1,
  terms: [...terms].map(Number),
  syncedIndex: synced,
  lost,
});

/** [at, role, term, log, commit index, store] */
type StateRow = readonly [number, RoleSpan['role'], number, LogRow, number, string];
export const statesOf = (member: string, release: string, rows: readonly StateRow[]): MemberState[] =>
  rows.map(([atUs, role, term, log, commitIndex, store]) => ({
    atUs,
    member,
    role,
    term,
    release,
    log: logOf(log),
    commitIndex,
    appliedIndex: commitIndex,
    facts: store === '' ? [] : [{title: 'keys', lines: [store], wrong: []}],
    store: store === '' ? [] : [store],
    members: [],
    otherMembers: [],
  }));

export const member = (
  name: string,
  spans: readonly SpanRow[],
  toUs: number,
  release: string,
): Story['picture']['lanes'][number] => ({
  name,
  kind: 'member',
  spans: spansOf(toUs, spans),
  releases: [{fromUs: spans[0]?.[0] ?? 0, toUs, release}],
});
