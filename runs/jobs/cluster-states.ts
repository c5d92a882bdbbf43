// runs/jobs/cluster-states.ts: when the cluster of a run was in a state that changes how members handle requests. It takes only
// what the records of binaries have too.
import type {LoggedCall} from '../../history/call-log.ts';
import {isNoteAbout, notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {MemberRole, TimelineEvent} from '../../history/timeline.ts';
import {ERR_CORRUPT, ERR_NO_SPACE} from '../../server-core/rpctypes/errors.ts';

export const STATES = [
  'authentication',
  'alarm NOSPACE',
  'alarm CORRUPT',
  'a learner',
  'a member down',
  'mixed releases',
  'no leader',
  'a partition',
] as const;

type State = (typeof STATES)[number];
type Seen = Pick<RunRecord, 'timeline' | 'operations' | 'calls'>;

/** From this time on, the state holds or does not. */
type Sign = readonly [atUs: number, state: State, holds: boolean];

const ALARMS = [
  {state: 'alarm NOSPACE', type: 'nospace', error: ERR_NO_SPACE.message},
  {state: 'alarm CORRUPT', type: 'corrupt', error: ERR_CORRUPT.message},
] as const;

/** Reports each time span of each state. */
export function findStates(run: Seen, found: (state: State, fromUs: number, untilUs: number) => void): void {
  const signs = [...signsOfMembers(run.timeline), ...signsOfAlarms(run), ...signsOfCalls(run.calls)];
  const sinceUs = new Map<State, number>();
  for (const [atUs, state, holds] of signs.sort(([a], [b]) => a - b)) {
    const fromUs = sinceUs.get(state);
    if (holds) sinceUs.set(state, fromUs ?? atUs);
    else if (fromUs !== undefined) {
      found(state, fromUs, atUs);
      sinceUs.delete(state);
    }
  }
  for (const [state, fromUs] of sinceUs) found(state, fromUs, Number.POSITIVE_INFINITY);
  for (const event of run.timeline)
    if (event.kind === 'fault' && event.partition !== undefined)
      found('a partition', event.atUs, event.untilUs ?? Number.POSITIVE_INFINITY);
}

function* signsOfMembers(timeline: readonly TimelineEvent[]): Generator<Sign> {
  const members = new Set<string>();
  // These two have only the members that run.
  const releases = new Map<string, string>();
  const roles = new Map<string, MemberRole>();
  let hadLeader = false;
  for (const event of timeline) {
    if (event.kind === 'start') {
      members.add(event.member);
      releases.set(event.member, event.release);
    } else if (event.kind === 'stop') {
      releases.delete(event.member);
      roles.delete(event.member);
    } else if (event.kind === 'role') roles.set(event.member, event.role);
    else if (isNoteAbout(event, 'step')) {
      const {kind} = event.about.step;
      if (kind === 'remove' || kind === 'replace-member') members.delete(event.member);
      if (kind === 'force-new-cluster' || kind.endsWith('restore')) members.clear();
    } else continue;
    const present = new Set(roles.values());
    hadLeader ||= present.has('leader');
    yield [event.atUs, 'no leader', hadLeader && !present.has('leader')];
    yield [event.atUs, 'a learner', present.has('learner')];
    yield [event.atUs, 'a member down', [...members].some((member) => !releases.has(member))];
    yield [event.atUs, 'mixed releases', new Set(releases.values()).size > 1];
  }
}

/** An alarm that a member has raised itself shows in its errors. */
function* signsOfAlarms({timeline, operations}: Seen): Generator<Sign> {
  for (const {outcome, callUs, returnUs = callUs} of operations) {
    const alarm = outcome.kind === 'error' ? ALARMS.find(({error}) => outcome.error.includes(error)) : undefined;
    if (alarm !== undefined) yield [returnUs, alarm.state, true];
  }
  for (const {atUs, about} of notesAbout(timeline, 'step')) {
    if (about.step.kind === 'raise-alarm') yield [atUs, 'alarm NOSPACE', true];
    if (about.step.kind === 'disarm-alarms') for (const {state} of ALARMS) yield [atUs, state, false];
  }
}

function* signsOfCalls(calls: readonly LoggedCall[] = []): Generator<Sign> {
  for (const {method, request, outcome, callUs, returnUs = callUs} of calls) {
    if (outcome.kind !== 'ok') continue;
    if (method === 'Auth/AuthEnable') yield [returnUs, 'authentication', true];
    if (method === 'Auth/AuthDisable') yield [returnUs, 'authentication', false];
    // The response lists the alarms that the request has raised, found or disarmed.
    const {alarms} = outcome.response;
    if (method !== 'Maintenance/Alarm' || !Array.isArray(alarms)) continue;
    for (const {state, type} of ALARMS)
      if (alarms.some(({alarm}) => alarm === type)) yield [returnUs, state, request['action'] !== 'deactivate'];
  }
}
