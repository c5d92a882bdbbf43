// reports/run/moments.ts: what is unusual in a run, so that a reader can go from one place to the next: leader changes, restarts, faults, …
import {describeBytes} from '../../base/byte-string.ts';
import {isNoteAbout} from '../../history/notes.ts';
import type {Operation} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {expiredLeases} from './expired-leases.ts';
import type {Moment, WatchBand} from './view-types.ts';

/** Requests that are rejected for the same reason within this time are one moment. */
const BURST_US = 1_000_000;
/** Of each kind. */
const MOMENT_COUNT_MAX = 500;

/** The unusual moments of a run in order of time, at most 500 of each kind. `timeline` is in order of time. */
export function momentsOf(
  record: Pick<RunRecord, 'members' | 'operations' | 'cluster' | 'leases' | 'applied' | 'program'>,
  timeline: readonly TimelineEvent[],
  watches: readonly WatchBand[],
): Moment[] {
  const counts = new Map<string, number>();
  const {members} = record;
  const positionOf = (name: string): {readonly member?: number} =>
    members.includes(name) ? {member: members.indexOf(name)} : {};
  return [
    ...timelineMoments(timeline, positionOf),
    ...clusterMoments(record, positionOf),
    ...rejections(record.operations),
    // Our own clients let leases expire all the time.
    ...(record.program === undefined ? [] : expiredLeases(record)).map(
      ({atUs, keys: [key = '']}): Moment => ({
        kind: 'expired lease',
        atUs,
        text: `the lease of ${describeBytes(key)} expires`,
      }),
    ),
    ...watches.flatMap(({client, breaks}) =>
      breaks.map(
        ({atUs, text}): Moment => ({kind: 'interrupted watch', atUs, text: `the watch of client ${client} ${text}`}),
      ),
    ),
  ]
    .toSorted((a, b) => a.atUs - b.atUs)
    .filter(({kind}) => {
      const count = (counts.get(kind) ?? 0) + 1;
      counts.set(kind, count);
      return count <= MOMENT_COUNT_MAX;
    });
}

function timelineMoments(
  timeline: readonly TimelineEvent[],
  positionOf: (name: string) => {readonly member?: number},
): Moment[] {
  const moments: Moment[] = [];
  const releases = new Map<string, string>();
  let leader: string | undefined;
  for (const event of timeline) {
    const {atUs} = event;
    if (event.kind === 'phase') continue;
    if (event.kind === 'fault') {
      if (isIdle(event, timeline)) continue;
      const [first = ''] = event.members;
      const text = first === '' ? `${event.fault}: ${event.detail}` : `${event.fault} of ${event.members.join(', ')}`;
      moments.push({kind: 'fault', atUs, text, ...positionOf(first)});
      continue;
    }
    const {member} = event;
    const add = (kind: Moment['kind'], text: string) => moments.push({kind, atUs, text, ...positionOf(member)});
    if (event.kind === 'role' && event.role === 'leader') {
      if (leader !== undefined) add('leader change', `${member} becomes leader in term ${event.term}`);
      leader = member;
    } else if (event.kind === 'start') {
      const before = releases.get(member);
      releases.set(member, event.release);
      const change = before === event.release ? event.release : `${before} → ${event.release}`;
      if (before !== undefined) add('restart', `${member} starts again (${change})`);
    } else if (event.kind === 'stop' && event.how === 'panic') {
      add('unexpected exit', `${member} exits${event.message === undefined ? '' : `: ${event.message}`}`);
    } else if (isNoteAbout(event, 'snapshot-installed')) {
      add('snapshot installed', `${member} ${event.text}`);
    } else if (isNoteAbout(event, 'mark')) add('mark', event.text);
  }
  return moments;
}

/** Did a fault that waits for an event end without it? cluster/control/faults/idle-faults.ts notes that for the member. */
const isIdle = (
  {atUs, untilUs, members}: Extract<TimelineEvent, {kind: 'fault'}>,
  timeline: readonly TimelineEvent[],
): boolean =>
  untilUs !== undefined &&
  timeline.some(
    (event) =>
      isNoteAbout(event, 'idle-fault') &&
      event.atUs >= atUs &&
      event.atUs === untilUs &&
      members.includes(event.member),
  );

function clusterMoments(
  {cluster}: Pick<RunRecord, 'cluster'>,
  positionOf: (name: string) => {readonly member?: number},
): Moment[] {
  const moments: Moment[] = [];
  let [hasLeader, hasVersion] = [false, false];
  for (const event of cluster?.events ?? []) {
    const {atUs} = event;
    if (event.kind === 'leader') hasLeader = true;
    // The initial members are listed before there is a leader.
    if ((event.kind === 'added' && hasLeader) || event.kind === 'removed') {
      const text = `${event.member} is ${event.kind === 'added' ? 'added to' : 'removed from'} the cluster`;
      moments.push({kind: 'member list change', atUs, text, ...positionOf(event.member)});
    }
    if (event.kind !== 'cluster-version') continue;
    if (hasVersion)
      moments.push({kind: 'cluster version change', atUs, text: `the cluster version is ${event.version}`});
    hasVersion = true;
  }
  return moments;
}

/** Requests without effect, by message; neighbours with the same message are counted. */
function rejections(operations: readonly Operation[]): Moment[] {
  const bursts: {readonly error: string; readonly atUs: number; lastUs: number; count: number}[] = [];
  const last = new Map<string, (typeof bursts)[number]>();
  for (const {outcome, callUs, returnUs = callUs} of operations.toSorted(
    (a, b) => (a.returnUs ?? a.callUs) - (b.returnUs ?? b.callUs),
  )) {
    if (outcome.kind !== 'error' || outcome.effect !== 'none') continue;
    const same = last.get(outcome.error);
    if (same !== undefined && returnUs - same.lastUs < BURST_US) {
      same.lastUs = returnUs;
      same.count++;
      continue;
    }
    const burst = {error: outcome.error, atUs: returnUs, lastUs: returnUs, count: 1};
    bursts.push(burst);
    last.set(outcome.error, burst);
  }
  return bursts.map(({error, atUs, count}) => ({
    kind: 'rejected request',
    atUs,
    text: `${count === 1 ? 'a request is' : `${count} requests are`} rejected: ${error}`,
  }));
}
