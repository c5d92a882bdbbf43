// explain/story/causality/interrupted.ts: the events that a story always has: what a fault has waited for, and what a member was in the
// middle of when it crashed or failed.
import {type Activity, STARTING} from '../../../cluster/evidence/activities.ts';
import {notesAbout} from '../../../history/notes.ts';
import type {FaultEvent} from '../../../history/timeline.ts';
import type {Seen} from '../seen.ts';
import {ESSENTIAL, type Happening, happening, NEAR, type Need, need, Thing} from './happening.ts';
import type {Subject} from './subject.ts';

/** These states have no other event. Each completes "m1 …". */
const STATES: Readonly<Record<string, string>> = {
  'voted-late': 'votes in a term that it knew before',
  appended: 'appends an entry to its log',
  'conf-change-appended': 'appends a change of members to its log',
  applied: 'applies an entry',
  'snapshot-sent': 'sends a snapshot',
  compacting: 'gets a compaction to do',
  stopping: 'gets SIGTERM',
};

/** What the event of a state touches. */
function thingOfState(state: string, member: string): Thing {
  if (state === 'started') return Thing.start(member);
  if (state === 'elected') return Thing.leadership(member);
  if (state === 'stalled') return Thing.fault(member);
  return state === 'snapshot-received' ? Thing.receivedSnapshot(member) : Thing.awaited(member);
}

/** The unfinished work of the process that the member has at that time. */
export function unfinishedNeed({record}: Pick<Seen, 'record'>, member: string, untilUs: number): Need {
  const fromUs = record.timeline.findLast(
    (one) => one.kind === 'start' && one.member === member && one.atUs < untilUs,
  )?.atUs;
  return need(ESSENTIAL, Thing.unfinished(member), {count: 2, fromUs, untilUs});
}

/** Of a fault that acts at this time. */
export const faultNeeds = (
  seen: Pick<Seen, 'record'>,
  {members, awaited}: Pick<FaultEvent, 'members' | 'awaited'>,
  atUs: number,
): Need[] => [
  ...(awaited === undefined ? [] : [need(ESSENTIAL, thingOfState(awaited.state, awaited.member), {untilUs: atUs})]),
  ...members.slice(0, 1).map((member) => unfinishedNeed(seen, member, atUs)),
];

export const awaitedHappenings = ({record}: Seen): Happening[] =>
  record.timeline.flatMap((event) => {
    if (event.kind !== 'fault' || event.awaited === undefined) return [];
    const {state, member, atUs} = event.awaited;
    const text = STATES[state];
    return text === undefined
      ? []
      : [happening({atUs, lane: member, text: [`${member} ${text}`], touches: [Thing.awaited(member)]})];
  });

/** Those that `told` lacks: all of a binary, and those that the model has not come to install. */
export function snapshotHappenings({steps, record}: Seen, told: readonly Happening[]): Happening[] {
  return steps.messages.flatMap(({type, from, to, receivedUs: atUs}) => {
    if (type !== 'MsgSnap' || atUs === undefined) return [];
    const member = steps.nameOf(to);
    const own = Thing.receivedSnapshot(member);
    if (!record.members.includes(member) || told.some((one) => one.atUs === atUs && one.touches.includes(own)))
      return [];
    const stop = record.timeline.find((one) => one.kind === 'stop' && one.member === member && one.atUs >= atUs);
    const installed = notesAbout(record.timeline, 'snapshot-installed').find(
      (one) => one.member === member && one.atUs >= atUs && one.atUs <= (stop?.atUs ?? one.atUs),
    );
    const made = installed === undefined ? '' : `, made at entry ${installed.about.index}`;
    const text = [`${member} receives a snapshot from ${steps.nameOf(from)}${made}`];
    const touches = installed === undefined ? [own, Thing.unfinished(member)] : [own];
    return [
      happening({atUs, lane: member, text, touches, messages: 'snapshot', needs: [need(NEAR, Thing.fault(member))]}),
    ];
  });
}

const isUnfinishedAt = ({isInterrupted, fromUs, untilUs}: Activity, atUs: number): boolean =>
  fromUs <= atUs && (isInterrupted === true || untilUs === undefined || untilUs > atUs);

export function unfinishedHappenings({steps}: Seen, {untilUs}: Subject): Happening[] {
  return steps.activities.all
    .filter((one) => one.what !== STARTING && isUnfinishedAt(one, untilUs))
    .map(({member, what, fromUs, isInterrupted}) =>
      happening({
        atUs: fromUs,
        lane: member,
        text: [
          `${member} begins to ${what}, and ${isInterrupted === true ? 'does not finish' : 'is still at it when the failure shows'}`,
        ],
        touches: [Thing.unfinished(member)],
      }),
    );
}

/** Has the process that started at this time ended before it served clients, or never come that far? */
export const neverServes = ({steps}: Seen, member: string, startUs: number): boolean =>
  steps.activities.all.some(
    (one) =>
      one.what === STARTING &&
      one.member === member &&
      one.fromUs === startUs &&
      isUnfinishedAt(one, Number.POSITIVE_INFINITY),
  );

/** Follows "m1 loses power". Empty: the power cut in this period has lost nothing, or there was none. */
export function lossText(
  {record}: Pick<Seen, 'record'>,
  members: readonly string[],
  fromUs: number,
  untilUs: number,
): string {
  const losses = notesAbout(record.timeline, 'lost-changes').filter(
    ({member, atUs}) => members.includes(member) && atUs >= fromUs && atUs <= untilUs,
  );
  return [...new Set(losses.map(({text}) => `; ${text}`))].join('');
}
