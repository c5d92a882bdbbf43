// explain/story/causality/failure.ts: where the way back begins: the finding as an event, and what each part of its subject depends on.

import {SECOND_US} from '../../../base/time-units.ts';
import {checkNamed} from '../../../history/findings/checks.ts';
import {isSeenThrough} from '../../../history/findings/independent.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import {strong, type Text} from '../../../reports/story/story.ts';
import {framesIn} from '../go-stack.ts';
import {clientName, type Seen} from '../seen.ts';
import {
  DIRECT,
  ESSENTIAL,
  EVENTS_MAX,
  FAR,
  type Happening,
  happening,
  NEAR,
  type Need,
  need,
  Thing,
} from './happening.ts';
import {unfinishedNeed} from './interrupted.ts';
import type {AppliedEntry} from './log.ts';
import {permissionsText} from './permissions.ts';
import {cutInside, isInRange, writtenKeys} from './phrases.ts';
import {stateAt} from './processes.ts';
import {logsText} from './raft.ts';
import type {Subject} from './subject.ts';

const MESSAGE_SIZE_MAX = 320;

/** What the check found. */
export function findingHappening(seen: Seen, subject: Subject): Happening {
  const event = foundEvent(seen, subject);
  const held = heldText(seen, subject, event.atUs);
  return held === '' ? event : {...event, text: [...event.text, `. ${held}`]};
}

/** The state against which a reader can judge the finding. */
function heldText(seen: Seen, {topic, users: [user], members: [member], ranges, call}: Subject, atUs: number): string {
  const {check} = seen.finding;
  const logs = checkNamed(check).dependsOn?.includes('logs') ? logsText(seen, atUs) : '';
  if (logs !== '') return `Logs: ${logs}`;
  // Without keys, only a call that needs the role root is about a permission.
  const isPermission = ranges.length > 0 || (call !== undefined && !/^(Lease\/|Auth\/Authenticate)/.test(call.method));
  if (topic !== 'auth' || check === 'login' || user === undefined || !isPermission) return '';
  return permissionsText(seen, user, {member, atUs, ranges});
}

function foundEvent(seen: Seen, subject: Subject): Happening {
  const {finding, record} = seen;
  const {rule, check, member, message, brief} = finding;
  const {watch, call, operations, members, untilUs} = subject;
  const asker = watch ?? call ?? operations.find(({id}) => id === finding.operations?.[0]) ?? operations.at(-1);
  const event = (atUs: number, lane: string, ...text: Text) =>
    happening({
      atUs,
      lane,
      text,
      isBad: true,
      touches: ['failure'],
      ...(checkNamed(check).dependsOn?.includes('message') ? {messages: 'sent'} : {}),
    });
  if (finding.program !== undefined && !isSeenThrough(finding)) {
    const said = event(finding.atUs ?? untilUs, finding.program, cutInside(message, MESSAGE_SIZE_MAX));
    return finding.stack === undefined ? said : {...said, stack: framesIn(finding.stack)};
  }
  const own = members[0] ?? record.members[0] ?? '';
  if (rule === 'write-lost-by-member')
    return event(
      untilUs,
      own,
      `${member} has applied all entries up to ${finding.appliedIndex}, but `,
      strong('does not have the write'),
    );
  if (rule === 'write-lost-by-leader')
    return event(untilUs, own, `${member} is the leader, but `, strong('its log does not have the write'));
  if (rule === 'write-lost-at-end')
    return event(
      untilUs,
      own,
      `${member} is at revision ${finding.revision}, `,
      strong('below the one that was acknowledged'),
    );
  const atUs = Math.max(finding.atUs ?? untilUs, ...operations.map(({returnUs = 0}) => returnUs));
  const lane = asker === undefined ? own : clientName(asker.client);
  if (finding.watch !== undefined && brief !== undefined)
    return event(atUs, lane, `the watch of ${lane} `, strong(brief));
  if (check === 'permission' && brief !== undefined && asker !== undefined)
    return event(
      atUs,
      lane,
      `${lane} is ${finding.user === undefined ? 'no user' : `user ${finding.user}`}, who `,
      strong(brief),
    );
  // The brief of a permission continues a sentence about its user.
  const said = cutInside(check === 'permission' ? message : (brief ?? message), MESSAGE_SIZE_MAX);
  if (check === 'expectation') {
    const where = finding.source === undefined ? '' : ` at ${finding.source}`;
    return event(atUs, lane, `the case fails${where}: `, strong(said.replace(` (${finding.source})`, '')));
  }
  return event(atUs, lane, said);
}

/** What the finding depends on. */
export function failureNeeds(seen: Seen, subject: Subject, entries: readonly AppliedEntry[]): Need[] {
  const {topic, members, operations, watch, untilUs} = subject;
  const isCaseAlone =
    isCasePlan(seen.record.plan) && watch === undefined && (seen.finding.operations ?? []).length === 0;
  const needs = [
    ...dataNeeds(seen, subject, entries),
    ...leaseNeeds(subject),
    ...authNeeds(seen, subject, entries),
    ...raftNeeds(seen, subject),
    ...(['space', 'other'].includes(topic) ? [need(topic === 'space' ? DIRECT : FAR, 'alarm', {count: 2})] : []),
    ...(topic === 'cluster' ? [need(NEAR, 'members'), need(FAR, 'version', {fromUs: operatorStartUs(seen)})] : []),
    // What the member that answered holds comes from its last start or snapshot, and the entries since.
    ...members.flatMap((member) => [
      unfinishedNeed(seen, member, untilUs),
      need(NEAR, Thing.start(member)),
      need(topic === 'raft' ? FAR : NEAR, Thing.receivedSnapshot(member)),
    ]),
    need(topic === 'exit' ? ESSENTIAL : NEAR, 'exit', {count: topic === 'exit' && members.length > 0 ? 1 : 2}),
    ...(topic === 'exit' ? [need(ESSENTIAL, members.map(Thing.exit))] : []),
    // Only a compaction removes revisions from a store.
    ...(topic === 'exit' && /revision/.test(seen.finding.error ?? '') ? [need(DIRECT, 'compaction')] : []),
    need(DIRECT, 'promotion', {count: 2}),
    // The failure does not occur without any of the faults and steps of a small case.
    need(DIRECT, 'fault'),
    need(NEAR, 'fault', {count: 3}),
    // An audit has steps between all its rounds.
    need(NEAR, 'step', {count: seen.finding.check === 'audit' ? 1 : 3}),

    // A client or a proxy fails because of what it was asked.
    ...(seen.finding.program !== undefined && !isSeenThrough(seen.finding) ? [need(NEAR, 'request', {count: 3})] : []),
    ...(isCaseAlone ? [need(operations.length === 0 && topic === 'other' ? NEAR : FAR, 'request', {count: 3})] : []),
    need(FAR + 1, ['new leader', 'first leader']),
    need(FAR + 2, 'beginning'),
  ];
  return [
    need(ESSENTIAL, ['failure', 'act'], {count: EVENTS_MAX}),
    ...needs.map((one) => ({...one, untilUs: one.untilUs ?? untilUs})),
  ];
}

/** Every cluster sets its version at its start; that explains nothing. */
const operatorStartUs = ({record}: Seen): number | undefined =>
  record.timeline.find((event) => event.kind === 'stop' || (event.kind === 'note' && event.about?.kind === 'step'))
    ?.atUs;

function dataNeeds(
  {finding, record, steps: {outside}}: Seen,
  subject: Subject,
  entries: readonly AppliedEntry[],
): Need[] {
  const {topic, operations, watch, ranges, members, lostWrite} = subject;
  if (lostWrite !== undefined || !['data', 'watch', 'lease', 'state', 'other'].includes(topic)) return [];
  const {revision, check, atUs} = finding;
  // A watch can have the event of a write before the writer has its response.
  const answered = watch === undefined ? {} : {untilUs: subject.untilUs + SECOND_US};
  const needs = revision === undefined ? [] : [need(DIRECT, Thing.revision(revision), answered)];
  const fromUs = watch?.openedUs;
  const readsPast = operations.some(({request}) => request.kind === 'range' && (request.revision ?? 0) > 0);
  const showsCompaction = checkNamed(check).shows.includes('compaction');
  // A compaction changes hashes, but is seldom the reason why they differ between members.
  if (readsPast || (showsCompaction && topic !== 'state')) needs.push(need(DIRECT, 'compaction'));
  else if (showsCompaction || topic === 'watch') needs.push(need(FAR, 'compaction'));
  const written = entries.flatMap(({change}) =>
    change.changed.filter(({part}) => part === 'key').map(({name}) => name),
  );
  if (outside.starts.length > 0) written.push(...record.operations.flatMap(writtenKeys));
  const keys = [...new Set(written)].filter((key) => ranges.some((range) => isInRange(range, key))).map(Thing.key);
  if (watch !== undefined) {
    // The finding of an audit has no revision.
    if (check === 'audit') needs.push(need(NEAR, keys, {count: 2}));
    const wrong = watch.entries.find((one) => one.kind === 'events' && one.atUs === atUs);
    const first = wrong?.kind === 'events' && revision === undefined ? wrong.events.slice(0, 1) : [];
    return [
      ...needs,
      need(
        NEAR,
        first.map(({modRevision}) => Thing.revision(modRevision)),
        answered,
      ),
      need(NEAR, 'delivery'),
      need(DIRECT, members.map(Thing.receivedSnapshot), {fromUs}),
      need(NEAR, members.map(Thing.watchers), {fromUs}),
    ];
  }
  // Two operations contradict each other. One alone contradicts the writes of its keys.
  const [lone, other] = operations;
  if (other !== undefined || ranges.length === 0) return needs;
  return [
    ...needs,
    need(DIRECT, keys, {
      count: 2,
      untilUs: lone?.returnUs === undefined ? undefined : lone.returnUs - 1,
    }),
  ];
}

function leaseNeeds({topic, leases}: Subject): Need[] {
  // A client that uses a lease needs permissions for all its keys.
  if (topic === 'auth') return leases.map((id) => need(DIRECT, Thing.attachment(id), {count: 2}));
  if (topic !== 'lease' && topic !== 'other') return [];
  const own = leases.flatMap((id) => [
    need(DIRECT, Thing.grant(id)),
    need(DIRECT, Thing.lease(id)),
    need(DIRECT, Thing.expiry(id)),
    need(NEAR, Thing.renewal(id)),
    need(FAR, Thing.attachment(id)),
  ]);
  const unnamed = leases.length === 0 ? [need(DIRECT, 'early expiry')] : [];
  return topic === 'lease' ? [...own, ...unnamed, need(NEAR, 'new leader')] : own;
}

function authNeeds(
  {finding, steps}: Seen,
  {topic, users, operations, call, watch}: Subject,
  entries: readonly AppliedEntry[],
): Need[] {
  const request = call ?? operations.at(-1);
  const cancelled = watch?.entries.find(({kind}) => kind === 'cancelled');
  const isRejected = cancelled !== undefined || request?.outcome.kind === 'error';
  const checked = isRejected || finding.check === 'login';
  const during = {fromUs: request?.callUs ?? watch?.openedUs, untilUs: request?.returnUs ?? cancelled?.atUs};
  const tokens = checked ? [need(ESSENTIAL, 'token check', during)] : [];
  const asked = [call?.request['role'], call?.method.startsWith('Auth/Role') ? call.request['name'] : undefined];
  if (topic !== 'auth' && !(topic === 'other' && users.length > 0)) return tokens;
  // Roles play no part in the rejection of a token.
  const check = steps.changes.all.findLast(
    ({kind, atUs}) => kind === 'token-checked' && atUs >= (during.fromUs ?? 0) && atUs <= (during.untilUs ?? atUs),
  );
  if (isRejected && check?.kind === 'token-checked' && !check.isValid) return tokens;
  const isLogin = call?.method === 'Auth/Authenticate' || finding.check === 'login';
  const roles = (isLogin ? [] : entries).flatMap(({granted}) =>
    granted !== undefined && users.includes(granted.user) ? [granted.role] : [],
  );
  // Root may do everything, whatever was changed.
  const changed = [
    ...users.filter((user) => user !== 'root').map(Thing.user),
    ...roles.filter((role) => role !== 'root').map(Thing.role),
  ];
  const named = asked.flatMap((role) => (typeof role === 'string' ? [Thing.role(role)] : []));
  // A response of the Auth service can be about any user or role.
  const things: Thing[] =
    changed.length + named.length === 0 && call?.method.startsWith('Auth/')
      ? ['users and roles']
      : [...changed, ...named];
  return [...tokens, need(DIRECT, things), need(NEAR, things, {count: isLogin ? 1 : 3}), need(FAR, 'auth')];
}

function raftNeeds(seen: Seen, {topic, members: [member], untilUs}: Subject): Need[] {
  const {check} = seen.finding;
  if (check === 'liveness') return [need(NEAR, 'new leader')];
  if (topic !== 'raft' || member === undefined) return [];
  const state = stateAt(seen, member, untilUs);
  const common = [
    need(NEAR, 'proposed members'),
    need(FAR, 'members'),
    need(DIRECT, Thing.start(member)),
    need(FAR, Thing.files(member)),
  ];
  const leads = state?.role === 'leader';
  if (checkNamed(check).dependsOn?.includes('elections')) {
    const since = seen.record.timeline.find((one) => one.kind === 'role' && one.term === state?.term)?.atUs;
    const own = leads ? Thing.support(member) : Thing.vote(member);
    const elected: Thing[] = ['new leader', 'first leader'];
    return [
      ...common,
      need(DIRECT, own, {count: 2, fromUs: since}),
      need(NEAR, Thing.campaign(member), {fromUs: since}),
      need(NEAR, elected, {count: 2}),
    ];
  }
  const last = state?.commitIndex ?? seen.steps.outside.logAt(member, seen.finding.atUs ?? untilUs)?.lastIndex;
  const index = checkNamed(check).dependsOn?.includes('commit') ? last : undefined;
  return [
    ...common,
    ...(index === undefined ? [] : [need(DIRECT, Thing.append(index))]),
    need(DIRECT, leads ? Thing.leadership(member) : ['new leader', 'first leader']),
    need(NEAR, leads ? 'new leader' : Thing.leadership(member)),
  ];
}
