// explain/story/causality/processes.ts: what happened to the processes and files of members: faults, restarts and what they rebuilt, snapshots, exits.

import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import type {MemberChange} from '../../../cluster/evidence/change-recording.ts';
import type {HeldState} from '../../../cluster/evidence/step-recording.ts';
import {isExit} from '../../../history/findings/same-failure.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {listed} from '../../../reports/format.ts';
import {code, strong, type Text} from '../../../reports/story/story.ts';
import {framesIn} from '../go-stack.ts';
import type {Seen} from '../seen.ts';
import {failpointText, faultText, intermediaryFaultText} from '../words.ts';
import {filesText, stallHappenings} from './binaries.ts';
import {type Blamed, withBlame} from './differences.ts';
import {DIRECT, ESSENTIAL, FAR, type Happening, happening, NEAR, type Need, need, Thing} from './happening.ts';
import {faultNeeds, lossText, neverServes} from './interrupted.ts';
import type {Subject} from './subject.ts';

export const lastIndexOf = ({firstIndex, terms}: HeldState): number => firstIndex + terms.length - 1;

export const stateAt = ({steps}: Seen, member: string, atUs: number): HeldState | undefined =>
  steps.states.findLast((state) => state.member === member && state.atUs <= atUs);

/** The binary of a member at that time. */
export function releaseAt({timeline}: Pick<RunRecord, 'timeline'>, member: string, atUs: number): string | undefined {
  const starts = timeline.filter((event) => event.kind === 'start');
  return starts.findLast((event) => event.member === member && event.atUs <= atUs)?.release;
}

export function faultHappenings(seen: Seen, subject: Subject): Happening[] {
  const {record} = seen;
  return record.timeline.flatMap((event) => {
    if (event.kind !== 'fault' || event.fault === 'function') return [];
    // The stalls themselves say more.
    if (event.fault === 'stalls' && stallHappenings(seen, subject).length > 0) return [];
    const {fault, members, untilUs = subject.untilUs} = event;
    // These faults wait until the member reaches a certain place.
    const isArmed = fault === 'failpoint' || fault === 'power-off-before-fsync';
    const crash = record.timeline.find(
      (one) =>
        isArmed && one.kind === 'stop' && members.includes(one.member) && one.atUs >= event.atUs && one.atUs <= untilUs,
    );
    const through = isClientFaultKind(fault) ? record.through : undefined;
    const ofMembers =
      fault === 'failpoint'
        ? failpointText(members, event.failpoint?.name, crash !== undefined)
        : faultText(fault, members);
    const text = through === undefined ? ofMembers : intermediaryFaultText(through, event);
    const [lane = '', ...otherLanes] =
      through === undefined ? members : [through, ...members.filter((one) => one !== through)];
    const touches: Thing[] = ['fault', ...members.map(Thing.fault)];
    const {atUs} = crash ?? event;
    const loss = isArmed || fault === 'power-off' ? lossText(seen, members, atUs, isArmed ? untilUs : atUs) : '';
    return [
      happening({
        atUs,
        lane,
        otherLanes,
        text: [`${text}${loss}`],
        isBad: true,
        touches,
        needs: faultNeeds(seen, event, atUs),
      }),
    ];
  });
}

/** A start of a member after its first one. */
export interface Restart {
  readonly atUs: number;
  readonly member: string;
  /** Its raft state before and after; undefined: it did not come that far. */
  readonly before: HeldState | undefined;
  readonly after: HeldState | undefined;
  readonly rebuilt: MemberChange | undefined;
  /** What a binary has found in its files, in words. */
  readonly files: string;
  readonly isUnfinished: boolean;
}

export function restartsOf(seen: Seen): Restart[] {
  const {record, steps} = seen;
  const starts = record.timeline.filter((event) => event.kind === 'start');
  return starts.flatMap(({member, atUs}, at) => {
    if (starts.findIndex((one) => one.member === member) === at) return [];
    const nextUs = starts.slice(at + 1).find((one) => one.member === member)?.atUs ?? Number.POSITIVE_INFINITY;
    const isOwn = (one: {readonly member: string; readonly atUs: number}) =>
      one.member === member && one.atUs >= atUs && one.atUs < nextUs;
    const after = steps.states.find(isOwn);
    const rebuilt = steps.changes.all.find((one) => one.kind === 'started' && isOwn(one));
    return [
      {
        atUs: (rebuilt ?? after)?.atUs ?? atUs,
        member,
        before: stateAt(seen, member, atUs - 1),
        after,
        rebuilt,
        files: filesText(seen, member, atUs),
        isUnfinished: neverServes(seen, member, atUs),
      },
    ];
  });
}

const losesEntry = ({before, after}: Restart, index: number | undefined): boolean =>
  index !== undefined &&
  before !== undefined &&
  after !== undefined &&
  lastIndexOf(after) < index &&
  index <= lastIndexOf(before);

/** A member may lose an entry that a majority keeps. Then something else has taken its write away. */
export function isLostFromLog(
  seen: Seen,
  restarts: readonly Restart[],
  {index, term}: {readonly index: number; readonly term: number},
): boolean {
  const losing = new Set(restarts.filter((one) => losesEntry(one, index)).map(({member}) => member));
  const isReplaced = seen.steps.changes.all.some(
    (one) => one.kind === 'applied' && one.index === index && one.entry.term > term,
  );
  return losing.size > 0 && (isReplaced || 2 * losing.size > seen.record.members.length);
}

/** What a member has read from its files, as far as the finding depends on it. */
function rebuiltText({before, after, rebuilt, files}: Restart, {topic}: Subject): string {
  if (after === undefined) return files;
  const last = lastIndexOf(after);
  if (topic === 'raft') {
    const had =
      before !== undefined && lastIndexOf(before) > last ? `; it had entries up to ${lastIndexOf(before)}` : '';
    return ` in term ${after.term}, with a log up to entry ${last}${had}`;
  }
  if (rebuilt?.kind !== 'started' || rebuilt.index === 0) return '';
  return ` from a database whose consistent index is ${rebuilt.index}${last > rebuilt.index ? `, and a log up to entry ${last}` : ''}`;
}

/**
 * `lostIndex`: the entry of an acknowledged write; the restarts that lose it are one event. Every crash can lose other entries, which is no failure.
 * `isStep`: the operator has started the member, which is an event already.
 */
export function restartHappenings(
  restarts: readonly Restart[],
  subject: Subject,
  {
    blamed,
    lostIndex,
    isStep,
    isOutage,
  }: {
    readonly isOutage: boolean;
    readonly blamed: Blamed;
    readonly lostIndex: number | undefined;
    readonly isStep: (restart: Restart) => boolean;
  },
): Happening[] {
  const losing = restarts.filter((one) => losesEntry(one, lostIndex));
  const events = restarts.flatMap((restart) => {
    const {atUs, member, rebuilt} = restart;
    const isBlamed = rebuilt !== undefined && blamed.has(rebuilt);
    if (!isBlamed && (losing.includes(restart) || isStep(restart))) return [];
    // A broken rule of raft ends the run, whether or not the member would have served.
    const isStuck = restart.isUnfinished && (subject.topic === 'exit' || isOutage);
    const text = [
      `${member} ${isStep(restart) ? 'starts' : 'restarts'}${rebuiltText(restart, subject)}${isStuck ? '; this start does not finish' : ''}`,
    ];
    const touches = [Thing.start(member), ...(isStuck ? [Thing.unfinished(member)] : [])];
    const needs = [need(DIRECT, [Thing.fault(member), Thing.exit(member)]), need(FAR, Thing.files(member))];
    return [withBlame(happening({atUs, lane: member, text, touches, needs}), rebuilt, blamed)];
  });
  const [first] = losing;
  if (first === undefined) return events;
  const names = [...new Set(losing.map(({member}) => member))].toSorted();
  const lost = happening({
    atUs: first.atUs,
    lane: first.member,
    otherLanes: names.filter((name) => name !== first.member),
    text: [`${listed(names)} ${names.length === 1 ? 'restarts' : 'restart'} without `, strong(`entry ${lostIndex}`)],
    isBad: true,
    touches: ['failure', ...names.map(Thing.start)],
    needs: [need(ESSENTIAL, names.map(Thing.fault)), need(NEAR, names.map(Thing.files))],
  });
  return [...events, lost];
}

/** Marked places whose passing changes the files or the watchers of a member. */
export const TOLD_MARKS: Readonly<
  Record<string, readonly [thing: (member: string) => Thing, text: string, action?: Happening['action']]>
> = {
  'wal: segment cut': [Thing.files, 'continues its WAL in a new file'],
  'wal: torn tail repaired': [Thing.files, 'cuts a torn record from the end of its WAL'],
  'snap: broken file renamed': [Thing.files, 'sets a broken snapshot file aside'],
  'purge: old file deleted': [Thing.files, 'purges an old file'],
  'backend: defragmentation': [Thing.files, 'defragments its database', 'defragmentation'],
  'bootstrap: database restored from a received snapshot': [
    Thing.files,
    'finds its database older than its last snapshot, and looks for a received one',
  ],
  'watch: stream full': [Thing.watchers, 'finds the stream of a watch full, and keeps its events for later'],
  'watch: compacted': [Thing.watchers, 'finds a watch that needs a compacted revision'],
};

/** Snapshots, and marked places. */
export function storageHappenings({steps}: Seen, {topic}: Subject, blamed: Blamed): Happening[] {
  const senders = new Map<string, string>();
  return steps.changes.all.flatMap((change) => {
    const {atUs, member} = change;
    const event = (text: Text, touches: readonly Thing[], rest?: Partial<Happening>) =>
      happening({atUs, lane: member, text, touches, ...rest});
    if (change.kind === 'snapshot-sent') senders.set(steps.nameOf(change.to), member);
    if (change.kind === 'snapshot-installed') {
      const from = senders.has(member) ? ` from ${senders.get(member)}` : '';
      const text = [`${member} receives a snapshot${from}, made at entry ${change.index}`];
      const needs = [need(NEAR, Thing.fault(member))];
      const arrivedUs =
        steps.messages.findLast(
          ({type, to, receivedUs = atUs + 1}) =>
            type === 'MsgSnap' && steps.nameOf(to) === member && receivedUs <= atUs,
        )?.receivedUs ?? atUs;
      return [
        withBlame(
          event(text, [Thing.receivedSnapshot(member)], {atUs: arrivedUs, messages: 'snapshot', needs}),
          change,
          blamed,
        ),
      ];
    }
    if (change.kind === 'snapshot-saved') {
      const {index, storedIndex = index} = change;
      const saves = `${member} saves a snapshot of its own at entry ${index}`;
      // The database must hold what a snapshot stands for, but only a start depends on that.
      const isBad = storedIndex < index && topic === 'exit';
      const behind: Text = isBad
        ? [', ', strong(`but has committed its database only up to entry ${storedIndex}`)]
        : [];
      const deed = storedIndex < index ? {index, rest: [`. That index is ${storedIndex}`]} : undefined;
      return [event([saves, ...behind], [Thing.ownSnapshot(member)], {isBad, deed})];
    }
    const told = change.kind === 'mark' ? TOLD_MARKS[change.name] : undefined;
    return told === undefined ? [] : [event([`${member} ${told[1]}`], [told[0](member)], {action: told[2]})];
  });
}

/** The first exit of each member: a supervisor starts it again, and it exits again. */
export function exitHappenings(seen: Seen, {topic}: Subject): Happening[] {
  const {record} = seen;
  const exited = new Set<string>();
  return record.timeline.flatMap((event) => {
    if (event.kind !== 'stop' || event.how !== 'panic' || exited.has(event.member)) return [];
    const {atUs, member, lastWords = ''} = event;
    // A failpoint is an event already. The error that it returns has its name.
    if (lastWords.includes('failpoint')) return [];
    exited.add(member);
    const release = releaseAt(record, member, atUs);
    const [who, said] = [`${member}${release === undefined ? '' : ` (${release})`}`, code(lastWords.slice(0, 160))];
    const [text, deed] = [[`${who} exits: `, said], {rest: [`. The last message of ${who}: `, said]}];
    const needs = topic === 'exit' ? exitNeeds(seen, member, atUs) : [];
    const panic = record.findings.find((one) => isExit(one) && one.member === member)?.stack;
    const stack = seen.steps.outside.starts.length === 0 || panic === undefined ? {} : {stack: framesIn(panic)};
    return [
      happening({atUs, lane: member, text, isBad: true, touches: ['exit', Thing.exit(member)], needs, deed, ...stack}),
    ];
  });
}

/** A member exits because of its files if it does not finish its start, and else because of what it works on. */
function exitNeeds(seen: Seen, member: string, atUs: number): Need[] {
  const startUs =
    seen.record.timeline.findLast((one) => one.kind === 'start' && one.member === member && one.atUs <= atUs)?.atUs ??
    0;
  const state = stateAt(seen, member, atUs);
  const snapshots = [Thing.ownSnapshot(member), Thing.receivedSnapshot(member)];
  const written = seen.steps.outside.logAt(member, atUs);
  if (written !== undefined) return [need(DIRECT, Thing.start(member)), need(NEAR, Thing.append(written.lastIndex))];
  if (state === undefined || state.atUs < startUs)
    return [
      need(DIRECT, Thing.start(member)),
      need(DIRECT, snapshots),
      need(DIRECT, Thing.files(member), {fromUs: startUs}),
      need(NEAR, [...snapshots, Thing.files(member)], {untilUs: startUs}),
    ];
  const applying = state.commitIndex > state.appliedIndex ? [need(DIRECT, Thing.append(state.appliedIndex + 1))] : [];
  return [
    ...applying,
    need(NEAR, Thing.start(member)),
    need(NEAR, Thing.receivedSnapshot(member)),
    need(FAR, Thing.files(member)),
  ];
}

/** The start of the cluster, for a story that has too few other events. */
export function beginningOf({record: {timeline}}: Seen): Happening[] {
  const starts = timeline.filter((event) => event.kind === 'start');
  const [first] = starts;
  if (first === undefined) return [];
  const names = starts.filter(({atUs}) => atUs === first.atUs).map(({member}) => member);
  const text = [`${listed(names)} ${names.length === 1 ? 'starts' : 'start'}`];
  return [happening({atUs: first.atUs, lane: first.member, otherLanes: names.slice(1), text, touches: ['beginning']})];
}
