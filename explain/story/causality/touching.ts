// explain/story/causality/touching.ts: the requests that touch the key, lease, user or member of a finding. The way back
// from the finding knows only how etcd should work, so it can miss the request that a bug needs.

import {isDeepStrictEqual} from 'node:util';
import {canChange, onlyReads} from '../../../base/rpcs.ts';
import type {LoggedCall} from '../../../history/call-log.ts';
import {isDifference} from '../../../history/findings/independent.ts';
import {isReadOnly, type Operation} from '../../../history/operation.ts';
import type {WatchLog} from '../../../history/watch-log.ts';
import type {Seen} from '../seen.ts';
import {type Happening, Thing} from './happening.ts';
import type {AppliedEntry} from './log.ts';
import {isInRange, type KeyRange, leasesOf, rangesOf} from './phrases.ts';
import {callHappening, watchOpening} from './requests.ts';
import {withoutRepeats} from './steps.ts';
import type {Subject} from './subject.ts';

/** With more, the run is not minimal, and they would bury the story. Its list of actions has them. */
const TOUCHING_MAX = 20;
const ROW_LENGTH_MIN = 3;

const overlaps = (a: KeyRange, b: KeyRange): boolean => isInRange(a, b.key) || isInRange(b, a.key);

const namesNothing = ({ranges, leases, users}: Subject): boolean => ranges.length + leases.length + users.length === 0;

const isUnanswered = ({outcome}: Operation): boolean =>
  outcome.kind === 'open' ||
  (outcome.kind === 'error' && /^(?:DeadlineExceeded|Canceled|Unavailable)/.test(outcome.error));

const isAboutUser = ({topic, users}: Subject): boolean =>
  topic === 'auth' || (topic === 'other' && users.some((user) => user !== 'root'));

function touchesKeys({ranges}: Subject, others: readonly KeyRange[]): boolean {
  return ranges.some((range) => others.some((other) => overlaps(range, other)));
}

function isTouchedBy(subject: Subject, {request, user}: Operation): boolean {
  const {leases, users} = subject;
  return (
    touchesKeys(subject, rangesOf(request)) ||
    leasesOf(request).some((id) => leases.includes(id)) ||
    (isAboutUser(subject) && user !== undefined && user !== 'root' && users.includes(user))
  );
}

/** `roles`: of its users. */
function isTouchedByCall(subject: Subject, roles: readonly unknown[], {method, request, outcome}: LoggedCall): boolean {
  const {ranges, leases, users, members, topic} = subject;
  const response = outcome.kind === 'ok' ? outcome.response : {};
  if (method === 'KV/Compact') return ranges.length > 0;
  if (canChange(method, 'members', 'leader', 'version')) return topic === 'cluster' || namesNothing(subject);
  if (method === 'Maintenance/Defragment') return outcome.kind === 'ok' && members.includes(outcome.member ?? '');
  if (!method.startsWith('Auth/'))
    return [request['id'], request['lease'], response['id']].some((id) => leases.some((lease) => lease === id));
  // Root takes part in every run with users.
  const own: readonly unknown[] = users.filter((user) => user !== 'root' || users.length === 1);
  if (!isAboutUser(subject) || onlyReads(method)) return false;
  if (/Auth(?:En|Dis)able$/.test(method)) return true;
  return method.startsWith('Auth/Role')
    ? roles.includes(request['role'] ?? request['name'])
    : own.includes(request['user'] ?? request['name']);
}

/** A request has no id for the new member, but its entry has. */
function withEntry(event: Happening, {method, callUs}: LoggedCall, entries: readonly AppliedEntry[]): Happening {
  const entry = entries.find(
    ({change: {executedUs}, touches}) =>
      touches.includes('members') && callUs <= executedUs && executedUs <= event.atUs,
  );
  if (entry === undefined || method !== 'Cluster/MemberAdd') return event;
  return {...event, text: [...event.text, ` (entry ${entry.change.index}: ${entry.text})`]};
}

/** Such puts only move the log on. Every other operation is a row of its own. */
function rowsOfEqualPuts(operations: readonly Operation[]): Operation[][] {
  const rows: Operation[][] = [];
  for (const one of operations) {
    const row = rows.at(-1);
    if (one.request.kind === 'put' && row !== undefined && isDeepStrictEqual(row[0]?.request, one.request))
      row.push(one);
    else rows.push([one]);
  }
  return rows;
}

/** Those that `told` lacks. `all`: the events from which it was chosen. */
export function touchingHappenings(
  seen: Seen,
  subject: Subject,
  entries: readonly AppliedEntry[],
  {all, told}: {readonly all: readonly Happening[]; readonly told: readonly Happening[]},
): Happening[] {
  const {operations, calls = [], watches = []} = seen.record;
  const isEarlier = ({callUs}: {readonly callUs: number}): boolean =>
    callUs <= subject.untilUs && seen.asideUs?.has(callUs) !== true;
  // If the finding names nothing, any request that has remained can be its cause.
  const isAboutAll =
    namesNothing(subject) &&
    (isDifference(seen.finding) ||
      seen.finding.check === 'audit' ||
      (['other', 'exit'].includes(subject.topic) && subject.call === undefined));
  const roles = calls.flatMap(({method, request}) =>
    method === 'Auth/UserGrantRole' && subject.users.some((user) => user === request['user']) ? [request['role']] : [],
  );
  const isDuring = (atUs: number, {callUs, returnUs = callUs}: LoggedCall): boolean =>
    callUs <= atUs && atUs <= returnUs;
  // The story can have a call as its entry in the log, or as a step. Of overlapping calls, the time does not say which.
  const isTold = (call: LoggedCall): boolean =>
    told.some(({atUs, touches}) =>
      touches.includes('request') || touches.includes('failure')
        ? atUs === call.returnUs
        : touches.some((thing) => thing === 'step' || thing.startsWith('entry ')) &&
          isDuring(atUs, call) &&
          !calls.some((other) => other !== call && other.callUs < atUs && isDuring(atUs, other)),
    );
  // A client lists the members only to learn the id for its next call.
  const ofCalls = calls
    .filter(
      (one) =>
        isEarlier(one) &&
        one !== subject.call &&
        ((isAboutAll && one.method !== 'Cluster/MemberList') || isTouchedByCall(subject, roles, one)) &&
        !isTold(one),
    )
    .map((one) => withEntry(callHappening(seen, subject, one), one, entries));
  const isOther = (watch: WatchLog): boolean => watch !== subject.watch && watch.openedUs <= subject.untilUs;
  const ofWatches = watches
    .filter(
      (one) =>
        isOther(one) && (isAboutAll || touchesKeys(subject, [{key: one.request.key, end: one.request.rangeEnd}])),
    )
    .map((one) => watchOpening(seen, subject, one));
  const eventsOf = (some: readonly Operation[]): Happening[] =>
    rowsOfEqualPuts(some).flatMap((row) => {
      const things = new Set<Thing>(row.map(({id}) => Thing.operation(id)));
      const events = all.filter((one) => !told.includes(one) && one.touches.some((thing) => things.has(thing)));
      const last = events.at(-1);
      return last === undefined || row.length < ROW_LENGTH_MIN
        ? events
        : [{...last, text: [...last.text, ` (one of ${row.length} such puts)`]}];
    });
  // If a request without a response has changed something, the way back from the finding meets its entry.
  const touching = operations.filter(
    (one) => isEarlier(one) && !isUnanswered(one) && (isAboutAll || isTouchedBy(subject, one)),
  );
  const writes = touching.filter(({request}) => !isReadOnly(request));
  const choices = [
    [...eventsOf(touching), ...withoutRepeats(ofWatches), ...ofCalls],
    [...eventsOf(writes), ...ofCalls],
    ofCalls,
  ];
  return choices.find(({length}) => length <= TOUCHING_MAX) ?? [];
}
