// explain/events.ts: the three to seven events of a run that explain its failure, taken from the record and from the steps of the members.
// Nothing is invented: each sentence is filled in from what happened in this run.

import {describeBytes} from '../base/byte-string.ts';
import type {HeldState} from '../cluster/evidence/step-recording.ts';
import type {Finding} from '../history/findings/finding.ts';
import {isWrongData} from '../history/findings/same-failure.ts';
import type {KvRequest, Operation} from '../history/operation.ts';
import type {RunRecord} from '../history/run-record.ts';
import {isCasePlan} from '../library/case/record.ts';
import {describeRequest} from '../reports/describe.ts';
import {listed} from '../reports/format.ts';
import type {Picture, StoryEvent, Text} from '../reports/story.ts';
import {code, strong} from '../reports/story.ts';
import {clientFindingEvents, isMissedEvent} from './client-events.ts';
import {isHidden} from './failure.ts';
import {isOutdated, lastWriteBefore, lostWriteIn} from './lost-write.ts';
import type {Candidate, Seen} from './seen.ts';
import {clientName, endOf, shortValue, withoutPadding} from './seen.ts';
import {stepEvents} from './step-events.ts';
import {failpointText, faultText} from './words.ts';

const EVENTS_MIN = 3;
const EVENTS_MAX = 7;
/** Events from this rank on are shown only if there are too few others. */
const MINOR = 4;
const OPERATIONS_MAX = 3;
const LIMITS = {valueSizeMax: 24, itemCountMax: 2};
/** The events in order of time. */
export function eventsOf(seen: Seen): StoryEvent[] {
  const operations = operationsOf(seen);
  const all = [
    ...operations.flatMap((operation) => operationEvents(operation, operations, seen)),
    ...clientFindingEvents(seen, operations),
    ...faultEvents(seen, operations),
    ...exitEvents(seen),
    ...stepEvents(seen, ({step}) => seen.finding.check === 'permission' && step.service === 'Auth'),
    ...compactionEvents(seen),
    ...authEvents(seen, operations.at(-1)?.returnUs ?? endOf(seen)),
    ...lossEvents(seen, operations),
    ...electionEvents(seen),
    ...lastRequests(seen, operations),
  ];
  // What other events show is not said again, but none shows what an operator or a case expected.
  const isExpected = ['cluster-life', 'expectation', 'liveness'].includes(seen.finding.check);
  if (isExpected || !all.some(({rank, isBad}) => rank === 0 && isBad)) all.push(findingEvent(seen));
  const count = Math.min(EVENTS_MAX, Math.max(EVENTS_MIN, all.filter(({rank}) => rank < MINOR).length));
  // Of equally important events, the later ones are nearer to the failure.
  const chosen = new Set(all.toSorted((a, b) => a.rank - b.rank || b.atUs - a.atUs).slice(0, count));
  const kept = all.filter((event) => chosen.has(event));
  return kept.toSorted((a, b) => a.atUs - b.atUs).map(({rank: _rank, ...event}) => event);
}

/** The operations that show the failure. For a lost write: itself, and the first read that misses it or else the write that gets its revision. */
function operationsOf({record, finding}: Seen): Operation[] {
  const lost = lostWriteIn(record, finding);
  if (lost !== undefined) return [lost.write, lost.read ?? lost.reuse ?? []].flat();
  if (finding.check === 'liveness') return firstRejected(record, finding);
  const named = (finding.operations ?? []).slice(0, OPERATIONS_MAX);
  const operations = named.flatMap((id) => record.operations.find((one) => one.id === id) ?? []);
  if (operations.length > 1 || !isWrongData(finding)) return operations;
  // A read alone does not show what it should have returned.
  return [...operations.flatMap((read) => lastWriteBefore(read, record) ?? []), ...operations];
}

/** Of the client that got the error of the finding last: its last request that succeeded, and the first one after it with that error. */
function firstRejected({operations}: RunRecord, {error}: Finding): Operation[] {
  const isRejected = ({outcome}: Operation) => outcome.kind === 'error' && outcome.error === error;
  const client = operations.findLast(isRejected)?.client;
  const own = operations.filter((one) => one.client === client);
  const good = own.findLastIndex(({outcome}) => outcome.kind === 'ok');
  return [own[good] ?? [], own.slice(good + 1).find(isRejected) ?? []].flat();
}

/** If the finding names no request: the last ones before it. Those of a small case are needed, those of drawn traffic mostly are not. */
function lastRequests(seen: Seen, named: readonly Operation[]): Candidate[] {
  const {record, finding} = seen;
  const isLoneRead = isWrongData(finding) && named.length === 1 && named[0]?.request.kind === 'range';
  if ((named.length > 0 && !isLoneRead) || isMissedEvent(finding)) return [];
  const isCase = isCasePlan(record.plan);
  const rank = isCase ? 3 : MINOR + 1;
  const endUs = endOf(seen);
  const event = (client: number, atUs: number, text: Text): Candidate[] => {
    const lane = clientName(client);
    return atUs > endUs ? [] : [{atUs, lane, text: [`${lane} `, ...text], isBad: false, rank}];
  };
  const operations = record.operations
    .filter((one) => !named.includes(one))
    .flatMap((one) => event(one.client, one.callUs, [...requestText(one.request), `: ${outcomeText(one)}`]));
  const leases = (record.calls ?? [])
    .filter(({method}) => isCase && method.startsWith('Lease/'))
    .flatMap(({client, callUs, method, outcome}) =>
      event(client, callUs, ['calls ', code(method.replace('Lease/', '')), outcome.kind === 'ok' ? ': ok' : '']),
    );
  return [...operations, ...leases].toSorted((a, b) => a.atUs - b.atUs).slice(-OPERATIONS_MAX);
}

function requestText(request: KvRequest): Text {
  if (request.kind === 'put') return ['writes ', code(`${describeBytes(request.key)} = ${shortValue(request.value)}`)];
  if (request.kind === 'range' && request.end === undefined) return ['reads ', code(describeBytes(request.key))];
  if (request.kind === 'delete-range' && request.end === undefined)
    return ['deletes ', code(describeBytes(request.key))];
  return ['sends ', code(withoutPadding(describeRequest(request, LIMITS)))];
}

/** 'ok, revision 2', 'not found, at revision 1' */
export function outcomeText({request, outcome}: Operation): string {
  if (outcome.kind === 'open') return 'no response';
  if (outcome.kind === 'error') return outcome.error.replaceAll(/\s+/g, ' ').trim().slice(0, 100);
  const {response} = outcome;
  if (response.kind === 'range' && request.kind === 'range' && request.end !== undefined)
    return `count ${response.count}, at revision ${response.revision}`;
  if (response.kind !== 'range') return `ok, revision ${response.revision}`;
  const [found] = response.kvs;
  if (response.count === 0) return `not found, at revision ${response.revision}`;
  return found === undefined
    ? `found, at revision ${response.revision}`
    : `${shortValue(found.value)}, written at revision ${found.modRevision}`;
}

/** A write has two events if something happens between them: its entry, and what is not on disk yet. */
function operationEvents(operation: Operation, all: readonly Operation[], seen: Seen): Candidate[] {
  const {request, client, outcome, callUs, returnUs = callUs} = operation;
  const lane = clientName(client);
  const member = outcome.kind === 'ok' ? outcome.response.member : undefined;
  const through = member === undefined || member === '' || seen.record.members.length === 1 ? '' : ` through ${member}`;
  const isLast = all.every((other) => (other.returnUs ?? other.callUs) <= returnUs);
  const entry = entryOf(operation, seen);
  // If the entry is still in the log, something else took the write away.
  const isKept = (isLast && all.length > 1) || !lossesOf(seen).some((loss) => isLostIn(loss, entry));
  const early = entry === undefined || isKept ? [] : unsyncedEvents(entry, operation, seen);
  const text: Text = [`${lane} `, ...requestText(request), through];
  const said = outcomeText(operation);
  const hasValue = outcome.kind === 'ok' && outcome.response.kind === 'range' && outcome.response.kvs.length > 0;
  const isOld = hasValue && isWrongData(seen.finding) && isOutdated(operation, seen.record);
  const answer = isOld ? `the old value ${said}` : said;
  if (early.length === 0) {
    const isReuse =
      isLast &&
      request.kind !== 'range' &&
      isWrongData(seen.finding) &&
      all.some((other) => other !== operation && other.request.kind !== 'range' && outcomeText(other) === answer);
    const isBad = isReuse || (isLast && request.kind === 'range' && isWrongData(seen.finding));
    const whole: Text = [...text, ': ', isBad ? strong(isReuse ? `${answer} again` : answer) : answer];
    return [{atUs: returnUs, lane, text: whole, isBad, rank: isBad ? 0 : 1}];
  }
  const appended = `; it becomes entry ${entry}`;
  return [
    {atUs: callUs, lane, text: [...text, appended], isBad: false, rank: 1},
    ...early,
    {atUs: returnUs, lane, text: [`${lane} receives: `, strong(answer)], isBad: false, rank: 1},
  ];
}

/** The first state that has the revision of a write. */
function appliedState({outcome, request, callUs}: Operation, {steps}: Seen): HeldState | undefined {
  if (outcome.kind !== 'ok' || request.kind === 'range') return undefined;
  const {revision} = outcome.response;
  return steps.states.find((state) => state.atUs >= callUs && state.revision >= revision);
}

/** The log entry of a write. */
const entryOf = (operation: Operation, seen: Seen): number | undefined => appliedState(operation, seen)?.appliedIndex;

const stateAt = (states: readonly HeldState[], member: string, atUs: number): HeldState | undefined =>
  states.findLast((state) => state.member === member && state.atUs <= atUs);

/** The entry of the write that the story is about, for the logs in the picture. */
export function entryOfStory(seen: Seen): Picture['entry'] {
  for (const operation of operationsOf(seen)) {
    const applied = appliedState(operation, seen);
    if (applied === undefined) continue;
    const {appliedIndex: index, firstIndex, terms} = applied;
    return {
      index,
      term: terms[index - firstIndex] ?? applied.term,
      text: `the write of ${clientName(operation.client)}`,
    };
  }
  return undefined;
}

/** Members that acknowledge an entry, or answer the client, before the entry is on their disks. */
function unsyncedEvents(entry: number, operation: Operation, seen: Seen): Candidate[] {
  const {outcome, callUs, returnUs = callUs} = operation;
  const {messages, states, nameOf} = seen.steps;
  const isUnsynced = (member: string, atUs: number) => (stateAt(states, member, atUs)?.syncedIndex ?? entry) < entry;
  const early = messages.filter((message) => {
    const {type, isRejection, index, sentUs, from} = message;
    const isAck = type === 'MsgAppResp' && !isRejection && index >= entry;
    return isAck && sentUs >= callUs && sentUs <= returnUs && isUnsynced(nameOf(from), sentUs);
  });
  const names = [...new Set(early.map(({from}) => nameOf(from)))].toSorted();
  const [first] = early;
  if (first !== undefined) {
    const verb = names.length === 1 ? 'acknowledges' : 'acknowledge';
    const text: Text = [`${listed(names)} ${verb} entry ${entry} `, strong('before it is on disk')];
    const lane = nameOf(first.from);
    return [
      {
        atUs: first.sentUs,
        lane,
        otherLanes: names.filter((name) => name !== lane),
        text,
        messages: 'sent',
        isBad: true,
        rank: 0,
      },
    ];
  }
  const member = outcome.kind === 'ok' ? outcome.response.member : '';
  // It answers as soon as it has applied the entry.
  const answeredUs = appliedState(operation, seen)?.atUs ?? returnUs;
  if (member === '' || !isUnsynced(member, answeredUs)) return [];
  const text: Text = [`${member} answers `, strong(`before entry ${entry} is on disk`)];
  return [{atUs: answeredUs, lane: member, text, isBad: true, rank: 0}];
}

/** Faults from the first operation on matter more than those before it. */
function faultEvents({record, finding}: Seen, operations: readonly Operation[]): Candidate[] {
  const endUs = finding.atUs ?? record.statistics.simulatedUs;
  const fromUs = Math.min(...operations.map(({callUs}) => callUs), endUs);
  // A run that continued after its failure has later faults. A write is lost after it was acknowledged.
  const isEnd = finding.check === 'durability' || finding.atEvent === record.statistics.eventCount;
  const lastUs = isEnd
    ? record.statistics.simulatedUs
    : Math.max(endUs, ...operations.map(({returnUs = 0}) => returnUs));
  return record.timeline.flatMap((event) => {
    if (event.kind !== 'fault' || event.atUs > lastUs) return [];
    const {fault, members, untilUs = lastUs} = event;
    // These faults wait until the member reaches a certain place.
    const isArmed = fault === 'failpoint' || fault === 'power-off-before-fsync';
    const crash = record.timeline.find(
      (one) =>
        isArmed && one.kind === 'stop' && members.includes(one.member) && one.atUs >= event.atUs && one.atUs <= untilUs,
    );
    const {atUs} = crash ?? event;
    const text =
      fault === 'failpoint'
        ? failpointText(members, event.failpoint?.name, crash !== undefined)
        : faultText(fault, members);
    const [lane = '', ...otherLanes] = members;
    return [{atUs, lane, otherLanes, text: [text], isBad: true, rank: atUs >= fromUs ? 1 : 3}];
  });
}

/** The first exit of each member: a supervisor starts it again, and it exits again. */
function exitEvents(seen: Seen): Candidate[] {
  const {record} = seen;
  const exited = new Set<string>();
  return record.timeline.flatMap((event) => {
    if (event.kind !== 'stop' || event.how !== 'panic' || exited.has(event.member)) return [];
    const {atUs, member, lastWords = ''} = event;
    // A failpoint is an event already. The error that it returns has its name.
    if (atUs > endOf(seen) || lastWords.includes('failpoint')) return [];
    exited.add(member);
    const release = releaseAt(record, member, atUs);
    const last = lastWords.slice(0, 160);
    const text: Text = [`${member}${release === undefined ? '' : ` (${release})`} exits: `, code(last)];
    return [{atUs, lane: member, text, isBad: true, rank: 0}];
  });
}

/** The binary of a member at that time. */
export function releaseAt({timeline}: Pick<RunRecord, 'timeline'>, member: string, atUs: number): string | undefined {
  const starts = timeline.filter((event) => event.kind === 'start');
  return starts.findLast((event) => event.member === member && event.atUs <= atUs)?.release;
}

/** How soon after its start a member exits that cannot use its data. */
const START_US = 500_000;

/** The title for a member that exits soon after its binary was replaced; undefined: none did. */
export function startFailure(record: RunRecord, {check}: Finding): string | undefined {
  if (check !== 'panic' && check !== 'member-death') return undefined;
  const {timeline} = record;
  for (const event of timeline) {
    if (event.kind !== 'stop' || event.how !== 'panic') continue;
    const starts = timeline.filter(
      (one) => one.kind === 'start' && one.member === event.member && one.atUs <= event.atUs,
    );
    const [last, before] = [starts.at(-1), starts.at(-2)];
    if (last?.kind !== 'start' || before?.kind !== 'start' || last.release === before.release) continue;
    if (event.atUs - last.atUs < START_US)
      return `etcd ${last.release} does not start on the data of ${before.release}`;
  }
  return undefined;
}

/** In a plan, a client enables authentication; in a case, that is a step. */
function authEvents({record, finding}: Seen, endUs: number): Candidate[] {
  if (isCasePlan(record.plan) || finding.check === 'permission') return [];
  const call = record.calls?.findLast(
    ({method, outcome, callUs}) => method === 'Auth/AuthEnable' && outcome.kind === 'ok' && callUs <= endUs,
  );
  if (call === undefined) return [];
  const lane = clientName(call.client);
  return [{atUs: call.returnUs ?? call.callUs, lane, text: [`${lane} enables authentication`], isBad: false, rank: 2}];
}

/** The last compaction: many failures need one at a certain revision. */
function compactionEvents(seen: Seen): Candidate[] {
  const endUs = endOf(seen);
  const call = seen.record.calls?.findLast(
    ({method, outcome, callUs}) => method === 'KV/Compact' && outcome.kind === 'ok' && callUs <= endUs,
  );
  if (call === undefined) return [];
  const lane = clientName(call.client);
  const text: Text = [`${lane} compacts the store at revision ${String(call.request['revision'])}`];
  return [{atUs: call.callUs, lane, text, isBad: false, rank: 2}];
}

interface Loss {
  readonly atUs: number;
  readonly member: string;
  /** The first and the last entry that it had, and has no longer. */
  readonly from: number;
  readonly to: number;
}

const isLostIn = ({from, to}: Loss, entry: number | undefined): boolean =>
  entry !== undefined && from <= entry && entry <= to;

/** Members that came back with fewer entries than they had. */
function lossesOf({steps, record}: Seen): Loss[] {
  const starts = record.timeline.filter((event) => event.kind === 'start');
  const last = new Map<string, HeldState>();
  const losses: Loss[] = [];
  for (const state of steps.states) {
    const {member, atUs} = state;
    const before = last.get(member);
    last.set(member, state);
    if (before === undefined) continue;
    const isRestart = starts.some((start) => start.member === member && start.atUs > before.atUs && start.atUs <= atUs);
    const [had, has] = [lastIndexOf(before), lastIndexOf(state)];
    if (isRestart && has < had) losses.push({atUs, member, from: has + 1, to: had});
  }
  return losses;
}

/** What restarts lost: of the write that the story is about, one event for all members; else one for each. */
function lossEvents(seen: Seen, operations: readonly Operation[]): Candidate[] {
  const losses = lossesOf(seen);
  const event = (of: readonly Loss[], lost: string, rank: number): Candidate[] => {
    const [first] = of;
    if (first === undefined) return [];
    const names = of.map(({member}) => member).toSorted();
    const text: Text = [`${listed(names)} ${names.length === 1 ? 'restarts' : 'restart'} without `, strong(lost)];
    const otherLanes = names.filter((name) => name !== first.member);
    return [{atUs: first.atUs, lane: first.member, otherLanes, text, isBad: true, rank}];
  };
  const [written] = operations.flatMap((operation) => entryOf(operation, seen) ?? []);
  const ours = losses.filter((loss) => isLostIn(loss, written));
  if (written !== undefined && ours.length > 0) return event(ours, `entry ${written}`, 0);
  // Each crash can lose entries that were not acknowledged; that is no part of a failure that clients notice.
  if (!isHidden(seen.finding)) return [];
  return losses.flatMap((loss) =>
    event([loss], loss.from === loss.to ? `entry ${loss.to}` : `entries ${loss.from} to ${loss.to}`, 2),
  );
}

const lastIndexOf = ({firstIndex, terms}: HeldState): number => firstIndex + terms.length - 1;

function electionEvents(seen: Seen): Candidate[] {
  const leaders = seen.record.timeline.filter(
    (event) => event.kind === 'role' && event.role === 'leader' && event.atUs <= endOf(seen),
  );
  // Reads and leases depend on who leads.
  const matters = ['linearizability', 'lease'].includes(seen.finding.check) && seen.record.members.length > 1;
  return leaders.flatMap((event, at) => {
    if (event.kind !== 'role') return [];
    const text: Text = [`${event.member} becomes the leader of term ${event.term}`];
    return [
      {
        atUs: event.atUs,
        lane: event.member,
        text,
        isBad: false,
        rank: matters && at > 0 && at === leaders.length - 1 ? 2 : at > 0 ? MINOR : MINOR + 2,
      },
    ];
  });
}

/** Checks that find a wrong message. */
const ABOUT_MESSAGES = ['vote-granted', 'one-vote-per-term', 'term-monotonic', 'vote-for-newer-log'];

/** What the check found, if nothing else shows the failure. */
function findingEvent({finding, record, steps}: Seen): Candidate {
  const {rule, member, message, brief = message, atUs = record.statistics.simulatedUs} = finding;
  const lane = member ?? record.members[0] ?? '';
  const lacks = (...text: Text): Candidate => ({atUs: record.statistics.simulatedUs, lane, text, isBad: true, rank: 0});
  if (rule === 'write-lost-by-member')
    return lacks(
      `${member} has applied all entries up to ${finding.appliedIndex}, but `,
      strong('does not have the write'),
    );
  if (rule === 'write-lost-at-end')
    return lacks(`${member} is at revision ${finding.revision}, `, strong('below the one that was acknowledged'));
  // The brief of a permission continues a sentence about its user. Ids of members and leases are too long for a story.
  const said = (finding.check === 'permission' ? message : brief).replaceAll(/\b[0-9a-f]{16}\b/g, (id) =>
    steps.nameOf(id) === id ? `…${id.slice(-4)}` : steps.nameOf(id),
  );
  const text = said.length > 300 ? `${said.slice(0, 300)}…` : said;
  return {
    atUs,
    lane,
    text: finding.check === 'expectation' ? ['the case fails: ', strong(text)] : [text],
    ...(ABOUT_MESSAGES.includes(finding.check) ? {messages: 'sent'} : {}),
    isBad: true,
    rank: 0,
  };
}
