// explain/story/picture/member-states.ts: the table of members over time: their logs, and what they held of the things that the finding is about.

import type {HeldState} from '../../../cluster/evidence/step-recording.ts';
import type {MemberFact, MemberState, Picture, StoryEvent} from '../../../reports/story/story.ts';
import {releaseAt} from '../causality/processes.ts';
import {endOf, type Seen} from '../seen.ts';
import {type Column, columnsOf, type Held, TITLES} from './columns.ts';
import type {Window} from './window.ts';

const STATES_MAX = 600;

/** What each member held, from the last state before the picture on. */
export function statesIn(
  seen: Seen,
  events: readonly StoryEvent[],
  window: Window,
): Pick<Picture, 'states' | 'showsLogs'> {
  const {members, timeline} = seen.record;
  const failureUs = Math.min(endOf(seen), window.toUs);
  const eventsUs = events.map(({atUs}) => atUs);
  const lives = members.map((member) => lifeOf(member, seen, window, [...eventsUs, failureUs]));
  const isRunning = ({state: {member, atUs}}: Held) =>
    !timeline.some((one) => one.kind === 'stop' && one.member === member && one.atUs >= atUs && one.atUs < failureUs);
  const atFailure = lives.flatMap((life) => life.findLast(({atUs}) => atUs <= failureUs) ?? []).filter(isRunning);
  const {showsLogs, columns: all} = columnsOf(seen, atFailure);
  const columns = all.filter(({lines}) => lives.some((life) => life.some((held) => lines(held).length > 0)));
  const blamed = blamedLines(seen, columns, atFailure);
  const states = lives.flatMap((life, at) => {
    const running = life.map((held, index) => {
      const facts = columns.map((column) => factOf(column, held, blamed));
      return stateOf(held, life[index - 1]?.state, facts, seen);
    });
    const changes = running.filter((state, index) => !isSame(state, running[index - 1]));
    return [...changes, ...stopsOf(members[at] ?? '', changes, seen, window)];
  });
  const ordered = states.toSorted((a, b) => a.atUs - b.atUs);
  return {showsLogs, states: someOf(ordered, [window.fromUs, ...eventsUs], members)};
}

const isSame = (state: MemberState, before: MemberState | undefined): boolean =>
  JSON.stringify({...state, atUs: 0}) === JSON.stringify({...before, atUs: 0});

/** What the member held at each change, and at these times: a lease or a token can have expired at that time. */
function lifeOf(member: string, {steps, record}: Seen, {fromUs, toUs}: Window, timesUs: readonly number[]): Held[] {
  const states = steps.states.filter((one) => one.member === member && one.atUs <= toUs);
  const parts = steps.parts.filter((one) => one.member === member && one.atUs <= toUs);
  const stopsUs = record.timeline.flatMap((one) => (one.kind === 'stop' && one.member === member ? [one.atUs] : []));
  const firstUs = states.findLast(({atUs}) => atUs <= fromUs)?.atUs ?? 0;
  const times = new Set([...[...states, ...parts].map(({atUs}) => atUs), ...timesUs]);
  let [stateAt, partsAt] = [-1, -1];
  return [...times]
    .filter((atUs) => atUs >= firstUs)
    .toSorted((a, b) => a - b)
    .flatMap((atUs) => {
      while ((states[stateAt + 1]?.atUs ?? Number.POSITIVE_INFINITY) <= atUs) stateAt++;
      while ((parts[partsAt + 1]?.atUs ?? Number.POSITIVE_INFINITY) <= atUs) partsAt++;
      const state = states[stateAt];
      if (state === undefined || stopsUs.some((us) => us >= state.atUs && us <= atUs && atUs > state.atUs)) return [];
      const held = parts[partsAt];
      const isOfEarlierProcess = stopsUs.some((us) => us >= (held?.atUs ?? 0) && us < state.atUs);
      return [{atUs, state, parts: isOfEarlierProcess ? undefined : held}];
    });
}

interface Blamed {
  readonly member: string;
  /** The failure, or the start of the request that shows it. */
  readonly fromUs: number;
  readonly lines: ReadonlySet<string>;
}

/** At the failure: what the member that broke the rule, or gave the wrong response, holds and no other member does. */
function blamedLines(
  {finding, record}: Seen,
  columns: readonly Column[],
  atFailure: readonly Held[],
): Blamed | undefined {
  const {outcome, callUs} = record.operations.find(({id}) => id === finding.operations?.[0]) ?? {};
  const member = finding.member ?? (outcome?.kind === 'ok' ? outcome.response.member : undefined);
  const held = atFailure.find(({state}) => state.member === member);
  const others = atFailure.filter((one) => one !== held);
  // A member that is ahead of the others is not wrong.
  const isAhead = others.every(({state}) => state.appliedIndex < (held?.state.appliedIndex ?? 0));
  if (held === undefined || isAhead) return undefined;
  const own = columns
    .filter(({isReplicated}) => isReplicated)
    .flatMap(({title, lines}) =>
      lines(held)
        .filter((line) => others.every((other) => !lines(other).includes(line)))
        .map((line) => `${title} ${line}`),
    );
  const fromUs = finding.member === undefined ? (callUs ?? held.atUs) : held.atUs;
  return {member: held.state.member, fromUs, lines: new Set(own)};
}

function factOf({title, lines: linesOf, wrong}: Column, held: Held, blamed: Blamed | undefined): MemberFact {
  const lines = linesOf(held);
  const always = wrong?.(held) ?? [];
  // Before the failure the same lines were right: the others held them too.
  const isBlamed = blamed?.member === held.state.member && held.atUs >= blamed.fromUs;
  const isWrong = (line: string) => always.includes(line) || (isBlamed && blamed.lines.has(`${title} ${line}`));
  return {title, lines, wrong: lines.filter(isWrong)};
}

/** Of too many states, those that hold at these times, those that lost something, and an even selection of the others. */
function someOf(states: readonly MemberState[], times: readonly number[], members: readonly string[]): MemberState[] {
  const needed = new Set(
    times.flatMap((us) => members.map((name) => states.findLast(({member, atUs}) => member === name && atUs <= us))),
  );
  const every = Math.ceil(states.length / STATES_MAX);
  return states.filter((state, at) => at % every === 0 || needed.has(state) || state.log.lost.length > 0);
}

function stateOf({atUs, state}: Held, before: HeldState | undefined, facts: MemberFact[], {record}: Seen): MemberState {
  const {member, role, term, firstIndex, terms, syncedIndex, commitIndex, appliedIndex, revision} = state;
  const lastIndex = firstIndex + terms.length - 1;
  const had = before === undefined ? lastIndex : before.firstIndex + before.terms.length - 1;
  const lost = Array.from({length: Math.max(0, had - lastIndex)}, (_, at) => lastIndex + 1 + at);
  const linesOf = (...titles: string[]) =>
    facts.find((fact) => titles.includes(fact.title) && fact.lines.length > 0)?.lines;
  return {
    atUs,
    member,
    role,
    term,
    release: releaseAt(record, member, atUs) ?? '',
    log: {firstIndex, terms, syncedIndex: Math.min(syncedIndex, lastIndex), lost},
    commitIndex,
    appliedIndex,
    facts,
    store: linesOf(TITLES.keys) ?? [`revision ${revision}`],
    members: linesOf(TITLES.members) ?? [],
    otherMembers: linesOf(TITLES.database, TITLES.v2Store) ?? [],
  };
}

/** What is on the disk of a member that is down: what it had when it started again, or else what it had synced. */
function stopsOf(
  member: string,
  running: readonly MemberState[],
  {record, steps}: Seen,
  {toUs}: Window,
): MemberState[] {
  return record.timeline.flatMap((event): MemberState[] => {
    if (event.kind !== 'stop' || event.member !== member || event.atUs > toUs) return [];
    const before = running.findLast((state) => state.atUs <= event.atUs);
    const after = steps.states.find((state) => state.member === member && state.atUs > event.atUs);
    if (before === undefined) return [];
    const {firstIndex, terms, syncedIndex} = before.log;
    const lastIndex = firstIndex + terms.length - 1;
    const kept = event.how === 'power-off' ? syncedIndex : lastIndex;
    const onDisk = Math.min(lastIndex, after === undefined ? kept : after.firstIndex + after.terms.length - 1);
    const lost = Array.from({length: Math.max(0, lastIndex - onDisk)}, (_, at) => onDisk + 1 + at);
    const hasExited = event.how === 'panic';
    return [
      {
        atUs: event.atUs,
        member,
        role: hasExited ? 'exited' : 'down',
        term: before.term,
        release: releaseAt(record, member, event.atUs) ?? '',
        log: {firstIndex, terms: terms.slice(0, Math.max(0, onDisk - firstIndex + 1)), syncedIndex: onDisk, lost},
        commitIndex: 0,
        appliedIndex: 0,
        // What it held last can be why it exited.
        facts: hasExited ? before.facts : [],
        store: [],
        members: [],
        otherMembers: [],
      },
    ];
  });
}
