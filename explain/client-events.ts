// explain/client-events.ts: what a client noticed, as events: a watch that missed something, a permission that was not respected, an old value.

import {describeBytes} from '../base/byte-string.ts';
import type {LoggedCall} from '../history/call-log.ts';
import {MISSED_EVENT_RULES} from '../history/findings/rules/watch.ts';
import type {Operation} from '../history/operation.ts';
import type {WatchLog} from '../history/watch-log.ts';
import type {Text} from '../reports/story.ts';
import {code, strong} from '../reports/story.ts';
import type {Candidate, Seen} from './seen.ts';
import {clientName, shortValue, withoutPadding} from './seen.ts';

/** The events of a finding about clients; none for other findings. `operations`: those that show it. */
export function clientFindingEvents(seen: Seen, operations: readonly Operation[]): Candidate[] {
  const {finding, record} = seen;
  const watch = record.watches?.find(({id}) => id === finding.watch);
  const exited = finding.rule === 'member-exited' ? finding.member : undefined;
  return [
    ...(watch === undefined ? [] : watchEvents(watch, seen)),
    ...(finding.check === 'permission' ? permissionEvents(seen, operations) : []),
    ...(finding.check === 'linearizability' ? lagEvents(seen, operations) : []),
    ...(finding.check === 'lease' ? grantEvents(seen) : []),
    ...snapshotEvents(seen, watch?.endpoint ?? memberOf(operations[0]) ?? exited),
  ];
}

const memberOf = (operation: Operation | undefined): string | undefined =>
  operation?.outcome.kind === 'ok' ? operation.outcome.response.member : undefined;

/** The grant of the lease that the finding names. */
function grantEvents({finding, record}: Seen): Candidate[] {
  const id = finding.lease;
  const grant = record.calls?.find(
    ({method, outcome}) => id !== undefined && method === 'Lease/LeaseGrant' && JSON.stringify(outcome).includes(id),
  );
  if (grant === undefined) return [];
  const lane = clientName(grant.client);
  const text = `${lane} receives the lease, with a TTL of ${String(grant.request['ttl'])} s`;
  return [{atUs: grant.returnUs ?? grant.callUs, lane, text: [text], isBad: false, rank: 1}];
}

/** A snapshot replaces everything that the member holds: also what its watches and its users depend on. */
function snapshotEvents({finding, record, steps}: Seen, member: string | undefined): Candidate[] {
  const {check, atUs: endUs = record.statistics.simulatedUs} = finding;
  if (member === undefined || !/^(watch|permission|login|lease|panic)/.test(check)) return [];
  const last = steps.messages.findLast(
    ({type, to, sentUs}) => type === 'MsgSnap' && steps.nameOf(to) === member && sentUs < endUs,
  );
  if (last === undefined) return [];
  const text = `${member} receives a snapshot, because it lacks too many entries`;
  return [
    {atUs: last.receivedUs ?? last.sentUs, lane: member, text: [text], messages: 'snapshot', isBad: false, rank: 0},
  ];
}

export const isMissedEvent = ({rule = ''}: {readonly rule?: string | undefined}): boolean => rule in MISSED_EVENT_RULES;

/** The request, the write that the finding names, the last new stream before it, and what went wrong. */
function watchEvents(watch: WatchLog, {finding, record}: Seen): Candidate[] {
  const lane = clientName(watch.client);
  const {request, openedUs, endpoint, entries, user} = watch;
  const {atUs: endUs = record.statistics.simulatedUs} = finding;
  const through = (member: string | undefined) => (member === undefined ? '' : ` through ${member}`);
  const who = user === undefined ? lane : `${lane} (user ${user})`;
  const opened: Text = [`${who} watches `, code(keysText(request.key, request.rangeEnd)), through(endpoint)];
  const events: Candidate[] = [{atUs: openedUs, lane, text: opened, isBad: false, rank: 1}];
  const missed = isMissedEvent(finding) ? finding.revision : undefined;
  const write = record.operations.find(
    ({request: {kind}, outcome}) => kind !== 'range' && outcome.kind === 'ok' && outcome.response.revision === missed,
  );
  if (write?.outcome.kind === 'ok') {
    const by = clientName(write.client);
    const text: Text = [
      `${by} ${write.request.kind === 'delete-range' ? 'deletes' : 'writes'} `,
      code(writtenText(write)),
      through(write.outcome.response.member),
      `: ok, revision ${missed}`,
    ];
    events.push({atUs: write.returnUs ?? write.callUs, lane: by, text, isBad: false, rank: 0});
  }
  const resumed = entries.findLast(({kind, atUs}) => kind === 'resumed' && atUs <= endUs);
  if (resumed?.kind === 'resumed') {
    const text: Text = [
      `the watch of ${lane} continues${through(resumed.endpoint)} from revision ${resumed.startRevision}`,
    ];
    events.push({atUs: resumed.atUs, lane, text, isBad: false, rank: 1});
  }
  const what = withoutPadding(finding.brief ?? finding.message);
  return [...events, {atUs: endUs, lane, text: [`the watch of ${lane} `, strong(what)], isBad: true, rank: 0}];
}

const keysText = (key: string, end: string | undefined): string => {
  if (end === undefined || end === '') return describeBytes(key);
  return end === '\0' ? `all keys from ${describeBytes(key)}` : `${describeBytes(key)} to ${describeBytes(end)}`;
};

function writtenText({request}: Operation): string {
  if (request.kind === 'put') return `${describeBytes(request.key)} = ${shortValue(request.value)}`;
  if (request.kind === 'delete-range') return keysText(request.key, request.end);
  return request.kind === 'txn' ? 'a transaction' : request.kind;
}

const CHANGES =
  /^Auth\/(AuthEnable|AuthDisable|User(Add|Delete|GrantRole|RevokeRole)|Role(Add|Delete|GrantPermission|RevokePermission))$/;
const CHANGES_SHOWN = 2;

/** What was changed last for the user, and what the request did in spite of that. */
function permissionEvents({finding, record}: Seen, operations: readonly Operation[]): Candidate[] {
  const {user, brief: why, atUs: endUs = record.statistics.simulatedUs} = finding;
  const [operation] = operations;
  const startUs = operation?.callUs ?? endUs;
  const changes = (record.calls ?? []).filter(
    (call) =>
      CHANGES.test(call.method) &&
      call.outcome.kind === 'ok' &&
      (call.returnUs ?? endUs) <= startUs &&
      concerns(call, user),
  );
  const events = changes.slice(-CHANGES_SHOWN).map((call): Candidate => {
    const lane = clientName(call.client);
    const text: Text = [
      `${lane}${call.user === undefined ? '' : ` (user ${call.user})`} sends `,
      code(callText(call)),
      ': ok',
    ];
    return {atUs: call.returnUs ?? call.callUs, lane, text, isBad: false, rank: 0};
  });
  if (operation === undefined || why === undefined) return events;
  const lane = clientName(operation.client);
  const text: Text = [`${lane} is ${user === undefined ? 'no user' : `user ${user}`}, who `, strong(why)];
  return [...events, {atUs: endUs, lane, text, isBad: true, rank: 0}];
}

/** Roles of other users can matter too, so changes of roles always count. */
const concerns = ({method, request}: LoggedCall, user: string | undefined): boolean =>
  !method.startsWith('Auth/User') || [request['user'], request['name']].includes(user);

function callText({method, request}: LoggedCall): string {
  const fields = Object.entries(request).flatMap(([name, value]) =>
    typeof value === 'string' && value !== '' ? [`${name}=${describeBytes(value)}`] : [],
  );
  return [method.replace('Auth/', ''), ...fields].join(' ');
}

/** The member that answered with old data had not applied the write yet. */
function lagEvents({steps}: Seen, operations: readonly Operation[]): Candidate[] {
  const revisions = operations.flatMap(({outcome}) => (outcome.kind === 'ok' ? [outcome.response.revision] : []));
  const newest = Math.max(...revisions);
  const read = operations.toSorted((a, b) => a.callUs - b.callUs).findLast(({request}) => request.kind === 'range');
  if (read?.outcome.kind !== 'ok' || read.outcome.response.revision >= newest) return [];
  const {member, revision} = read.outcome.response;
  const state = steps.states.findLast(
    (one) => one.member === member && one.atUs <= (read.returnUs ?? read.callUs) && one.revision === revision,
  );
  if (state === undefined) return [];
  const text: Text = [
    `${member} is `,
    strong(`still at revision ${revision}`),
    `, although revision ${newest} was acknowledged`,
  ];
  return [{atUs: Math.max(read.callUs, state.atUs), lane: member, text, isBad: true, rank: 0}];
}
