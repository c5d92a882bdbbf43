// explain/story/picture/messages.ts: the messages between members in a picture: which of them belong to an event, and which were lost or late.

import type {SentMessage} from '../../../cluster/evidence/step-recording.ts';
import {isReadOnly} from '../../../history/operation.ts';
import type {DrawnMessage, StoryEvent} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {messageText} from '../words.ts';
import type {Request} from './requests.ts';
import {overlaps, type Window} from './window.ts';

const MESSAGES_MAX = 150;
/** More arrows with names than this are not readable. */
const MESSAGES_OF_EVENT_MAX = 4;
/** The way through raft is shown for this number of requests. */
const FOLLOWED_MAX = 2;
/** A message within this time of an event belongs to it. */
const NEAR_US = 3_000;
/** A message is late if it needs this many times as long as most, and at least this much longer. */
const LATE_FACTOR = 5;
const LATE_US_MIN = 20_000;

/** The messages between members that are nearest to the events. */
export function messagesIn(
  seen: Seen,
  events: readonly StoryEvent[],
  requests: readonly Request[],
  window: Window,
): DrawnMessage[] {
  const {steps} = seen;
  const followed = requests.filter(({event, operation}) => event !== undefined && operation !== undefined);
  const ofEvents = new Map([
    ...followed
      .slice(-FOLLOWED_MAX)
      .flatMap((request) => wayOf(request, seen).map((message) => [message, request.event] as const)),
    ...events.flatMap((event, at) =>
      [...votesOf(event, seen), ...receivedAt(event, seen)].map((message) => [message, at] as const),
    ),
  ]);
  const drawn = steps.messages.flatMap((message) => {
    const {sentUs, receivedUs = sentUs} = message;
    const isOwn = ofEvents.has(message);
    if (!isOwn && !overlaps(window, sentUs, receivedUs)) return [];
    // Heartbeats are drawn only if an event is about one.
    const text =
      shortText(message) ??
      messageText(message) ??
      (isOwn && message.type === 'MsgHeartbeatResp' ? 'heartbeat response' : undefined);
    if (text === undefined) return [];
    const [from, to] = [steps.nameOf(message.from), steps.nameOf(message.to)];
    const distances = events.map((event) => distanceOf({...message, from, to}, event));
    const least = Math.min(...distances);
    const near = least <= NEAR_US ? distances.indexOf(least) : undefined;
    const distance = isOwn ? 0 : Math.min(least, ...events.map(({atUs}) => Math.abs(atUs - sentUs)));
    return [{arrow: {from, to, sentUs, receivedUs: message.receivedUs, text}, message, near, distance}];
  });
  const counts = new Map<number | undefined, number>();
  const nearest = drawn.toSorted((a, b) => a.distance - b.distance).slice(0, MESSAGES_MAX);
  return nearest.map(({arrow, message, near}) => {
    const count = (counts.get(near) ?? 0) + 1;
    counts.set(near, count);
    if (near !== undefined && count <= MESSAGES_OF_EVENT_MAX) return {...arrow, event: near};
    // The way of a request or an election is not what is wrong with it.
    return ofEvents.has(message) ? {...arrow, event: ofEvents.get(message), isHarmless: true} : arrow;
  });
}

function distanceOf({from, sentUs}: SentMessage, {atUs, lane, otherLanes = [], messages}: StoryEvent): number {
  // That a message was sent at the same time does not make it a part of an event.
  const isThere = messages === 'sent' && [lane, ...otherLanes].includes(from);
  return isThere ? Math.abs(atUs - sentUs) : Number.POSITIVE_INFINITY;
}

/** Of an event that is about a received message. A member installs a snapshot some time after it has arrived. */
function receivedAt({lane, atUs, messages}: StoryEvent, {steps}: Seen): SentMessage[] {
  if (messages !== 'snapshot' && messages !== 'heartbeat-response') return [];
  const wanted = messages === 'snapshot' ? 'MsgSnap' : 'MsgHeartbeatResp';
  const last = steps.messages
    .filter(({type, to, receivedUs = atUs + 1}) => type === wanted && steps.nameOf(to) === lane && receivedUs <= atUs)
    .toSorted((a, b) => (a.receivedUs ?? 0) - (b.receivedUs ?? 0))
    .at(-1);
  return last === undefined ? [] : [last];
}

/** Of an event at which its member becomes the leader: its requests for votes, and the vote that decided. */
function votesOf({lane, atUs}: StoryEvent, {record, steps}: Seen): SentMessage[] {
  const won = record.timeline.find((one) => one.kind === 'role' && one.member === lane && one.atUs === atUs);
  if (won?.kind !== 'role' || won.role !== 'leader') return [];
  const ofTerm = steps.messages.filter(({term, sentUs}) => term === won.term && sentUs <= atUs);
  const vote = ofTerm.findLast(
    ({type, to, isRejection, receivedUs = Number.POSITIVE_INFINITY}) =>
      type === 'MsgVoteResp' && steps.nameOf(to) === lane && !isRejection && receivedUs <= atUs,
  );
  return [
    ...ofTerm.filter(({type, from}) => type === 'MsgVote' && steps.nameOf(from) === lane),
    ...(vote ? [vote] : []),
  ];
}

/** Between two arrows there is room for a word or two. */
const shortText = ({type, index}: SentMessage): string | undefined =>
  type === 'MsgVote'
    ? 'vote?'
    : type === 'MsgReadIndex'
      ? 'read index?'
      : type === 'MsgReadIndexResp'
        ? `read index ${index}`
        : undefined;

/** What a request needed of other members: the read index, or its proposal, its entry for each member and the first acknowledgement. */
function wayOf({operation, fromUs, toUs}: Request, {steps}: Seen): SentMessage[] {
  if (operation?.outcome.kind !== 'ok' || operation.request.serializable === true) return [];
  const {member, revision} = operation.outcome.response;
  const during = steps.messages.filter(({sentUs}) => sentUs >= fromUs && sentUs <= toUs);
  const isMember = (id: string) => steps.nameOf(id) === member;
  if (isReadOnly(operation.request)) {
    const asked = during.find(({type, from}) => type === 'MsgReadIndex' && isMember(from));
    const answered = during.findLast(({type, to}) => type === 'MsgReadIndexResp' && isMember(to));
    return [asked ?? [], answered ?? []].flat();
  }
  const own = steps.states.filter((state) => state.member === member);
  const at = own.findIndex((state) => state.atUs >= fromUs && state.revision >= revision);
  // A write that changes nothing has the revision of an earlier entry.
  const entry = own[at - 1]?.revision === revision - 1 ? own[at]?.appliedIndex : undefined;
  if (entry === undefined) return [];
  const appends = during.filter(
    ({type, index, entryCount}) => type === 'MsgApp' && index < entry && entry <= index + entryCount,
  );
  const firsts = appends.filter(({to}, index) => appends.findIndex((other) => other.to === to) === index);
  const proposal = during.findLast(
    ({type, from, sentUs}) => type === 'MsgProp' && isMember(from) && sentUs <= (firsts[0]?.sentUs ?? toUs),
  );
  const stored = during.find(({type, index, isRejection}) => type === 'MsgAppResp' && !isRejection && index >= entry);
  return [proposal ?? [], firsts, stored ?? []].flat();
}

/** Marks the late ones. One that was still on its way at the end of the run is neither lost nor delivered, and is omitted. */
export function withDelays(messages: readonly DrawnMessage[], {steps, record}: Seen): DrawnMessage[] {
  const transits = [...steps.messages, ...steps.calls.all.flatMap(({requests}) => requests)];
  const times = transits.flatMap(({sentUs, receivedUs}) => (receivedUs === undefined ? [] : [receivedUs - sentUs]));
  // A long fault can delay most messages of a small run.
  const usualUs = times.toSorted((a, b) => a - b)[Math.floor(times.length / 4)] ?? 0;
  const lateUs = Math.max(usualUs * LATE_FACTOR, usualUs + LATE_US_MIN);
  return messages.flatMap((message) => {
    const {sentUs, receivedUs} = message;
    if (receivedUs === undefined) return record.statistics.simulatedUs - sentUs <= 2 * usualUs ? [] : [message];
    return [receivedUs - sentUs > lateUs ? {...message, isDelayed: true} : message];
  });
}
