// explain/picture.ts: the part of a run that its story is about, as data for a drawing.

import {describeBytes} from '../base/byte-string.ts';
import type {HeldState} from '../cluster/evidence/step-recording.ts';
import type {MemberSnapshot} from '../history/cluster-log.ts';
import type {Operation} from '../history/operation.ts';
import type {RunRecord} from '../history/run-record.ts';
import {isCasePlan} from '../library/case/record.ts';
import {describeRequest} from '../reports/describe.ts';
import {describeMemberList} from '../reports/member-view.ts';
import {operatorSteps} from '../reports/operator-steps.ts';
import type {
  DrawnFault,
  DrawnMessage,
  DrawnOperation,
  Lane,
  MemberState,
  Picture,
  RoleSpan,
  StoryEvent,
} from '../reports/story.ts';
import {memberLane, orderedTimeline} from '../reports/timeline-view.ts';
import {entryOfStory, outcomeText, releaseAt} from './events.ts';
import type {Seen} from './seen.ts';
import {clientName, shortValue, withoutPadding} from './seen.ts';
import {faultWords, messageText} from './words.ts';

/** Time before the first event and after the last one. */
const MARGIN_US = 5_000;
const MESSAGES_MAX = 150;
/** More arrows with names than this are not readable. */
const MESSAGES_OF_EVENT_MAX = 4;
const OPERATIONS_MAX = 60;
const STATES_MAX = 600;
/** A message within this time of an event belongs to it. */
const NEAR_US = 3_000;
const KEYS_SHOWN = 4;
const LIMITS = {valueSizeMax: 16, itemCountMax: 2};

/** The picture of these events. */
export function pictureOf(seen: Seen, events: readonly StoryEvent[]): Picture {
  const times = events.map(({atUs}) => atUs);
  const fromUs = Math.max(0, Math.min(...times) - MARGIN_US);
  const toUs = Math.max(...times) + MARGIN_US;
  const isInside = (from: number, to: number): boolean => to >= fromUs && from <= toUs;
  const {timeline, members} = seen.record;
  const named = events.map(({lane}) => lane).filter((lane) => lane.startsWith('client'));
  // If no event is about a client, requests only distract.
  const requests = named.length === 0 ? [] : operationsIn(seen, events, isInside);
  const watches = watchesIn(seen, events, {fromUs, toUs});
  const steps = stepsIn(seen.record, isInside);
  const operations = [...requests, ...watches, ...steps];
  const clients = [...new Set([...named, ...requests.map(({lane}) => lane)])].toSorted();
  const kindOf = (name: string): Lane['kind'] => (watches.some(({lane}) => lane === name) ? 'watcher' : 'client');
  const ordered = orderedTimeline(timeline);
  const lanes: Lane[] = [
    ...clients.map((name) => ({name, kind: kindOf(name), spans: [], releases: []})),
    ...(steps.length > 0 || events.some(({lane}) => lane === 'operator')
      ? [{name: 'operator', kind: 'operator' as const, spans: [], releases: []}]
      : []),
    ...members
      .map((name) => laneOf(name, ordered, {record: seen.record, fromUs, toUs}))
      .filter(({name, spans}) => spans.length > 0 || events.some(({lane}) => lane === name)),
  ];
  return {
    fromUs,
    toUs,
    lanes,
    operations,
    messages: [...messagesIn(seen, events, isInside), ...responsesIn(seen, requests)].toSorted(
      (a, b) => a.sentUs - b.sentUs,
    ),
    faults: faultsIn(seen.record, isInside),
    states: someOf(statesIn(seen, {fromUs, toUs}), [fromUs, ...times], members),
    entry: entryOfStory(seen),
  };
}

/** Each step of the operator, from its start to that of the next one. */
function stepsIn(record: RunRecord, isInside: (from: number, to: number) => boolean): DrawnOperation[] {
  const steps = operatorSteps(record);
  const drawn = steps.flatMap(({atUs, text, isWait}, at): DrawnOperation[] => {
    // A case does other things between two steps.
    const toUs = isCasePlan(record.plan) ? atUs : (steps[at + 1]?.atUs ?? atUs);
    return isWait || !isInside(atUs, toUs) ? [] : [{lane: 'operator', fromUs: atUs, toUs, text, outcome: 'ok'}];
  });
  return drawn.slice(-OPERATIONS_MAX);
}

/** Requests that belong to an event, and the others as long as there are few. */
function operationsIn(
  {record, finding}: Seen,
  events: readonly StoryEvent[],
  isInside: (from: number, to: number) => boolean,
): DrawnOperation[] {
  const inside = record.operations.filter(({callUs, returnUs = callUs}) => isInside(callUs, returnUs));
  // A client can have several requests open. An event at the start or the end of one of them is about that one.
  const operationsOfEvents = events.map(({lane, atUs}) => {
    const open = inside.filter(
      ({client, callUs, returnUs = callUs}) => lane === clientName(client) && atUs >= callUs && atUs <= returnUs,
    );
    const exact = open.filter(({callUs, returnUs}) => atUs === callUs || atUs === returnUs);
    return exact.length > 0 ? exact : open;
  });
  const eventOf = (operation: Operation): number | undefined => {
    const at = operationsOfEvents.findLastIndex((own) => own.includes(operation));
    return at < 0 ? undefined : at;
  };
  const named = new Set(finding.operations);
  const chosen = inside.filter((one) => named.has(one.id) || eventOf(one) !== undefined);
  const drawn = inside.length <= OPERATIONS_MAX ? inside : chosen.slice(0, OPERATIONS_MAX);
  return drawn.map((operation) => {
    const {client, callUs, returnUs = callUs, request, outcome} = operation;
    return {
      lane: clientName(client),
      fromUs: callUs,
      toUs: returnUs,
      text: `${withoutPadding(describeRequest(request, LIMITS))} → ${outcomeText(operation)}`,
      outcome:
        outcome.kind === 'ok' ? 'ok' : outcome.kind === 'error' && outcome.effect === 'none' ? 'rejected' : 'unknown',
      event: eventOf(operation),
    };
  });
}

/** The watches that events are about: from their request to their end, or to that of the picture. */
function watchesIn({record}: Seen, events: readonly StoryEvent[], {fromUs, toUs}: Window): DrawnOperation[] {
  const {watches = []} = record;
  return events.flatMap(({atUs, lane}, event) => {
    const watch = watches.find((one) => clientName(one.client) === lane && one.openedUs === atUs);
    if (watch === undefined) return [];
    const {request, openedUs, closedUs = toUs} = watch;
    const text = `watch ${describeBytes(request.key)}`;
    return [{lane, fromUs: Math.max(openedUs, fromUs), toUs: Math.min(closedUs, toUs), text, outcome: 'ok', event}];
  });
}

function messagesIn(
  {steps}: Seen,
  events: readonly StoryEvent[],
  isInside: (from: number, to: number) => boolean,
): DrawnMessage[] {
  const drawn: (DrawnMessage & {readonly distance: number})[] = [];
  for (const message of steps.messages) {
    const {sentUs, receivedUs = sentUs} = message;
    const text = isInside(sentUs, receivedUs) ? messageText(message) : undefined;
    if (text === undefined) continue;
    const [from, to] = [steps.nameOf(message.from), steps.nameOf(message.to)];
    const distances = events.map(({atUs, lane, otherLanes = [], isBad, messages}) => {
      if (messages === 'snapshot')
        return message.type === 'MsgSnap' && lane === to ? Math.abs(atUs - receivedUs) : Number.POSITIVE_INFINITY;
      // A message of a bad event is drawn as a wrong one, so it is not enough that it was sent at the same time.
      const isAboutMessages = !isBad || messages === 'sent';
      const isThere = isAboutMessages && [lane, ...otherLanes].some((one) => one === from);
      return isThere ? Math.abs(atUs - sentUs) : Number.POSITIVE_INFINITY;
    });
    const distance = Math.min(...distances);
    const event = distance <= NEAR_US ? distances.indexOf(distance) : undefined;
    const toAny = Math.min(...events.map(({atUs}) => Math.abs(atUs - sentUs)));
    drawn.push({from, to, sentUs, receivedUs: message.receivedUs, text, event, distance: Math.min(distance, toAny)});
  }
  const counts = new Map<number, number>();
  const nearest = drawn.toSorted((a, b) => a.distance - b.distance).slice(0, MESSAGES_MAX);
  const kept = nearest.map(({distance: _distance, event, ...message}) => {
    const count = event === undefined ? 0 : (counts.get(event) ?? 0) + 1;
    if (event !== undefined) counts.set(event, count);
    return {...message, event: count > MESSAGES_OF_EVENT_MAX ? undefined : event};
  });
  return kept;
}

/** The responses to the writes of the story. A member sends one as soon as it has applied the write. */
function responsesIn({record, steps}: Seen, requests: readonly DrawnOperation[]): DrawnMessage[] {
  return requests.flatMap(({lane, fromUs, toUs, event}) => {
    if (event === undefined) return [];
    const write = record.operations.find(
      ({client, callUs, returnUs}) => clientName(client) === lane && callUs === fromUs && returnUs === toUs,
    );
    if (write?.request.kind !== 'put' || write.outcome.kind !== 'ok') return [];
    const {member, revision} = write.outcome.response;
    const applied = steps.states.find((one) => one.member === member && one.atUs >= fromUs && one.revision >= revision);
    if (applied === undefined || applied.atUs > toUs) return [];
    return [{from: member, to: lane, sentUs: applied.atUs, receivedUs: toUs, text: 'ok', event}];
  });
}

const faultsIn = ({timeline, statistics}: RunRecord, isInside: (from: number, to: number) => boolean): DrawnFault[] =>
  timeline.flatMap((event) => {
    if (event.kind !== 'fault') return [];
    const {atUs, fault, members} = event;
    const untilUs = fault === 'reset-connections' ? atUs : (event.untilUs ?? statistics.simulatedUs);
    return isInside(atUs, untilUs) ? [{fromUs: atUs, toUs: untilUs, members, text: faultWords(fault)}] : [];
  });

interface Window {
  readonly fromUs: number;
  readonly toUs: number;
}

function laneOf(
  name: string,
  timeline: RunRecord['timeline'],
  {record, fromUs, toUs}: Window & {readonly record: RunRecord},
): Lane {
  // A run ends when a member exits; the picture must show what it is then.
  const endUs = Math.max(toUs, record.statistics.simulatedUs);
  const {spans} = memberLane(name, timeline, endUs);
  const exits = timeline.flatMap((event) =>
    event.kind === 'stop' && event.member === name && event.how === 'panic' ? [event.atUs] : [],
  );
  const starts = timeline.flatMap((event) => (event.kind === 'start' && event.member === name ? [event] : []));
  const firstUs = starts[0]?.atUs ?? Number.POSITIVE_INFINITY;
  const cut = <T extends Window>(span: T): T[] =>
    span.toUs < fromUs || span.fromUs > toUs
      ? []
      : [{...span, fromUs: Math.max(span.fromUs, fromUs), toUs: Math.min(span.toUs, toUs)}];
  return {
    name,
    kind: 'member',
    spans: spans
      .filter((span) => span.toUs > firstUs)
      .flatMap((span) => {
        const isExit = span.role === 'down' && exits.includes(span.fromUs);
        const role: RoleSpan['role'] = isExit ? 'exited' : span.role;
        return cut({fromUs: span.fromUs, toUs: span.toUs, role, term: span.term ?? 0});
      }),
    releases: starts.flatMap(({atUs, release}, index) =>
      cut({fromUs: atUs, toUs: starts[index + 1]?.atUs ?? endUs, release}),
    ),
  };
}

/** What each member held, from the last state before the picture on. */
function statesIn(seen: Seen, {fromUs, toUs}: Window): MemberState[] {
  const {steps, record} = seen;
  const states: MemberState[] = [];
  for (const member of record.members) {
    const own = steps.states.filter((state) => state.member === member && state.atUs <= toUs);
    const first = Math.max(
      0,
      own.findLastIndex(({atUs}) => atUs <= fromUs),
    );
    let before: HeldState | undefined;
    for (const held of own.slice(first)) {
      states.push(stateOf(held, before, seen));
      before = held;
    }
    states.push(...stopsOf(member, seen, {fromUs, toUs}));
  }
  return states.toSorted((a, b) => a.atUs - b.atUs);
}

/** Of too many states, those that hold at these times, those that lost something, and an even selection of the others. */
function someOf(states: readonly MemberState[], times: readonly number[], members: readonly string[]): MemberState[] {
  const needed = new Set(
    times.flatMap((us) => members.map((name) => states.findLast(({member, atUs}) => member === name && atUs <= us))),
  );
  const every = Math.ceil(states.length / STATES_MAX);
  return states.filter((state, at) => at % every === 0 || needed.has(state) || state.log.lost.length > 0);
}

function stateOf(held: HeldState, before: HeldState | undefined, {record, finding}: Seen): MemberState {
  const {atUs, member, role, term, firstIndex, terms, syncedIndex, commitIndex, appliedIndex} = held;
  const lastIndex = firstIndex + terms.length - 1;
  const had = before === undefined ? lastIndex : before.firstIndex + before.terms.length - 1;
  const lost = Array.from({length: Math.max(0, had - lastIndex)}, (_, at) => lastIndex + 1 + at);
  return {
    atUs,
    member,
    role,
    term,
    release: releaseAt(record, member, atUs) ?? '',
    log: {firstIndex, terms, syncedIndex: Math.min(syncedIndex, lastIndex), lost},
    commitIndex,
    appliedIndex,
    store: storeOf(held, keysOf(record, finding.operations ?? [])),
    ...listsOf(held.lists, record),
  };
}

/** The keys that the operations of the finding name. */
function keysOf({operations}: RunRecord, ids: readonly number[]): string[] {
  const keys = ids.flatMap((id) => {
    const request = operations.find((one) => one.id === id)?.request;
    return request !== undefined && 'key' in request ? [request.key] : [];
  });
  return [...new Set(keys)].slice(0, KEYS_SHOWN);
}

function storeOf({kvs, revision}: HeldState, keys: readonly string[]): string[] {
  if (keys.length === 0) return [`revision ${revision}`];
  return keys.map((key) => {
    const found = kvs.find((one) => one.key === key);
    return found === undefined ? `no ${key}` : `${key} = ${shortValue(found.value)}, revision ${found.modRevision}`;
  });
}

/** The member list, if it changes in the run, and the copy that another release reads, if it differs in votes. */
function listsOf(
  latest: HeldState['lists'],
  {timeline, members: names}: RunRecord,
): Pick<MemberState, 'members' | 'otherMembers'> {
  const textOf = (list: MemberSnapshot['members']): string[] => (list === undefined ? [] : describeMemberList(list));
  const members = textOf(latest?.members);
  const other = textOf(latest?.backendMembers ?? latest?.v2Members);
  const differs = other.length > 0 && other.join() !== members.join();
  const hasJoined = timeline.filter(({kind, atUs}) => kind === 'start' && atUs === 0).length < names.length;
  return {members: differs || hasJoined ? members : [], otherMembers: differs ? other : []};
}

/** What is on the disk of a member that is down: what it had when it started again, or else what it had synced. */
function stopsOf(member: string, {record, steps}: Seen, {fromUs, toUs}: Window): MemberState[] {
  const {timeline} = record;
  return timeline.flatMap((event) => {
    if (event.kind !== 'stop' || event.member !== member || event.atUs < fromUs || event.atUs > toUs) return [];
    const own = steps.states.filter((state) => state.member === member);
    const before = own.findLast((state) => state.atUs <= event.atUs);
    const after = own.find((state) => state.atUs > event.atUs);
    if (before === undefined) return [];
    const {firstIndex, terms, syncedIndex, term} = before;
    const lastIndex = firstIndex + terms.length - 1;
    const kept = event.how === 'power-off' ? syncedIndex : lastIndex;
    const onDisk = Math.min(lastIndex, after === undefined ? kept : after.firstIndex + after.terms.length - 1);
    const lost = Array.from({length: Math.max(0, lastIndex - onDisk)}, (_, at) => onDisk + 1 + at);
    return [
      {
        atUs: event.atUs,
        member,
        role: event.how === 'panic' ? ('exited' as const) : ('down' as const),
        term,
        release: releaseAt(record, member, event.atUs) ?? '',
        log: {firstIndex, terms: terms.slice(0, Math.max(0, onDisk - firstIndex + 1)), syncedIndex: onDisk, lost},
        commitIndex: 0,
        appliedIndex: 0,
        store: [],
        members: [],
        otherMembers: [],
      },
    ];
  });
}
