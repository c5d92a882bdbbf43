// explain/story/causality/raft.ts: elections, the way of an entry to the disks, and how a read gets its read index.

import type {HeldState, SentMessage} from '../../../cluster/evidence/step-recording.ts';
import {checkNamed} from '../../../history/findings/checks.ts';
import {isReadOnly, type Operation} from '../../../history/operation.ts';
import {duration, listed} from '../../../reports/format.ts';
import {strong, type Text} from '../../../reports/story/story.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {Seen} from '../seen.ts';
import {meaningOf} from './entry-meaning.ts';
import {DIRECT, type Happening, happening, NEAR, need, Thing} from './happening.ts';
import {memberOf} from './phrases.ts';
import {lastIndexOf, releaseAt, stateAt} from './processes.ts';
import type {Subject} from './subject.ts';

/** 'entry 12 of term 2' */
const logEnd = (state: HeldState): string =>
  `entry ${lastIndexOf(state)}${state.terms.length === 0 ? '' : ` of term ${state.terms.at(-1)}`}`;

export function electionHappenings(seen: Seen, {topic}: Subject): Happening[] {
  const {record, steps} = seen;
  const withLog = (member: string, atUs: number) => {
    const state = stateAt(seen, member, atUs);
    return state === undefined ? '' : `; its log ends at ${logEnd(state)}`;
  };
  const firstLeader = record.timeline.find((event) => event.kind === 'role' && event.role === 'leader');
  const roles = record.timeline.flatMap((event) => {
    if (event.kind !== 'role') return [];
    const {atUs, member: lane, role, term} = event;
    if (role === 'candidate' && topic === 'raft')
      return [
        happening({
          atUs,
          lane,
          text: [`${lane} campaigns for term ${term}${withLog(lane, atUs)}`],
          touches: [Thing.campaign(lane)],
        }),
      ];
    if (role !== 'leader') return [];
    const touches: Thing[] = [event === firstLeader ? 'first leader' : 'new leader', Thing.leadership(lane)];
    return [happening({atUs, lane, text: [`${lane} becomes the leader of term ${term}`], touches})];
  });
  const votes = steps.messages.flatMap(({type, isRejection, from, to, term, sentUs}) => {
    if (type !== 'MsgVoteResp' || isRejection || topic !== 'raft') return [];
    const [lane, candidate] = [steps.nameOf(from), steps.nameOf(to)];
    const text = [`${lane} votes for ${candidate} in term ${term}`];
    const needs = [need(DIRECT, Thing.campaign(candidate))];
    return [
      happening({
        atUs: sentUs,
        lane,
        text,
        messages: 'sent',
        touches: [Thing.vote(lane), Thing.support(candidate)],
        needs,
      }),
    ];
  });
  return [...roles, ...votes];
}

export function appendHappenings({steps}: Seen, {topic}: Subject): Happening[] {
  if (topic !== 'raft' && topic !== 'exit') return [];
  return steps.changes.all.flatMap((change) => {
    if (change.kind !== 'appended') return [];
    const {atUs, member: lane, entry} = change;
    const meaning = meaningOf(entry);
    const text = [`${lane} appends entry ${entry.index} (${meaning.text})`];
    const touches: Thing[] = [
      Thing.append(entry.index),
      ...(meaning.touches.includes('members') ? ['proposed members' as const] : []),
    ];
    return [
      happening({atUs, lane, text, touches, needs: topic === 'raft' ? [need(DIRECT, Thing.leadership(lane))] : []}),
    ];
  });
}

function messageText({type, term, index, entryCount, commit, isRejection}: SentMessage): string {
  switch (type) {
    case 'MsgApp': {
      const entries = entryCount === 1 ? `entry ${index + 1}` : `entries ${index + 1} to ${index + entryCount}`;
      return `${entryCount === 0 ? `an append without entries after entry ${index}` : entries} (term ${term}, commit index ${commit})`;
    }
    case 'MsgAppResp':
      return isRejection ? `a rejection of the entries after entry ${index}` : `the acknowledgement of entry ${index}`;
    case 'MsgVote':
    case 'MsgPreVote':
      return `a request for its ${type === 'MsgVote' ? 'vote' : 'pre-vote'} in term ${term}, with a log up to entry ${index}`;
    case 'MsgVoteResp':
    case 'MsgPreVoteResp':
      return `${isRejection ? 'a rejected' : 'a'} ${type === 'MsgVoteResp' ? 'vote' : 'pre-vote'} in term ${term}`;
    case 'MsgHeartbeat':
      return `a heartbeat (term ${term}, commit index ${commit})`;
    case 'MsgHeartbeatResp':
      return 'a heartbeat response';
    case 'MsgReadIndex':
      return 'a request for a read index';
    case 'MsgProp':
      return 'a proposal';
    default:
      return `${type} of term ${term}`;
  }
}

const ANSWERED_WITHIN_US = 5_000;
const SHOWN_WITHIN_US = 20_000;

/** Errors with which the raft library ends a member when it gets a message. */
const RAFT_PANIC = /tocommit|out of range|conflict with committed|should be/;

/** The message whose step has broken a rule of raft, or has ended the member. */
export function breakingMessage({steps, finding}: Seen, {topic, members: [lane]}: Subject): Happening[] {
  const {atUs, check, error = ''} = finding;
  const isOfRaft = topic === 'raft' || (topic === 'exit' && RAFT_PANIC.test(error));
  if (!isOfRaft || lane === undefined || atUs === undefined) return [];
  // The answer to a read is judged when it leaves, which is a little after its step.
  const withinUs = checkNamed(check).dependsOn?.includes('read') ? ANSWERED_WITHIN_US : 0;
  // A binary shows the effect of a step only with its next write or message.
  const fromUs = atUs - (steps.outside.starts.length > 0 ? SHOWN_WITHIN_US : withinUs);
  const message = steps.messages.findLast(
    ({to, receivedUs = -1}) => receivedUs <= atUs && receivedUs >= fromUs && steps.nameOf(to) === lane,
  );
  if (message?.receivedUs === undefined) return [];
  const from = steps.nameOf(message.from);
  const causes =
    message.type === 'MsgVote' ? [Thing.campaign(from)] : message.type === 'MsgApp' ? [Thing.leadership(from)] : [];
  const text = [`${lane} receives from ${from} ${messageText(message)}`];
  return [happening({atUs: message.receivedUs, lane, text, touches: ['failure'], needs: [need(DIRECT, causes)]})];
}

/** 'm1 up to entry 3 of term 2; m2 and m3 up to entry 2 of term 1': the logs at that time. */
export function logsText(seen: Seen, atUs: number): string {
  type Log = Pick<HeldState, 'member' | 'syncedIndex'> & {lastIndex: number; role: string; end: string};
  const logs = seen.record.members.flatMap((member): Log[] => {
    const state = stateAt(seen, member, atUs);
    if (state !== undefined) return [{...state, lastIndex: lastIndexOf(state), end: logEnd(state)}];
    const log = seen.steps.outside.logAt(member, atUs);
    return log === undefined ? [] : [{...log, member, role: '', end: `entry ${log.lastIndex} of term ${log.lastTerm}`}];
  });
  const alike = Map.groupBy(logs, ({syncedIndex, lastIndex, role, end}) => {
    const notes = [
      role === 'learner' ? 'learner' : [],
      syncedIndex > 0 && syncedIndex < lastIndex ? `on disk up to entry ${syncedIndex}` : [],
    ].flat();
    return `up to ${end}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`;
  });
  return [...alike].map(([text, own]) => `${listed(own.map(({member}) => member))} ${text}`).join('; ');
}

/** Members that acknowledge the entry of a write, or answer its client, before the entry is on their disks. */
export function earlyAnswers(
  seen: Seen,
  operation: Operation,
  {index, atUs}: {readonly index: number; readonly atUs: number},
): Happening[] {
  const {callUs, returnUs = callUs} = operation;
  const {messages, nameOf} = seen.steps;
  const isUnsynced = (member: string, us: number) => (stateAt(seen, member, us)?.syncedIndex ?? index) < index;
  const early = messages.filter(({type, isRejection, index: stored, sentUs, from}) => {
    const isAck = type === 'MsgAppResp' && !isRejection && stored >= index;
    return isAck && sentUs >= callUs && sentUs <= returnUs && isUnsynced(nameOf(from), sentUs);
  });
  const [first] = early;
  if (first !== undefined) {
    const names = [...new Set(early.map(({from}) => nameOf(from)))].toSorted();
    const verb = names.length === 1 ? 'acknowledges' : 'acknowledge';
    const text: Text = [`${listed(names)} ${verb} entry ${index} `, strong('before it is on disk')];
    const lane = nameOf(first.from);
    const otherLanes = names.filter((name) => name !== lane);
    return [
      happening({atUs: first.sentUs, lane, otherLanes, text, messages: 'sent', isBad: true, touches: ['failure']}),
    ];
  }
  // It answers as soon as it has applied the entry. That is right if a majority of others has it on disk.
  const lane = memberOf(operation);
  const storing = seen.record.members.filter((member) => (stateAt(seen, member, atUs)?.syncedIndex ?? 0) >= index);
  if (lane === undefined || !isUnsynced(lane, atUs) || 2 * storing.length > seen.record.members.length) return [];
  const text: Text = [`${lane} answers `, strong(`before entry ${index} is on disk`)];
  return [
    happening({atUs, lane, text, isBad: true, touches: ['failure'], deed: {rest: ['. It answers the client at once']}}),
  ];
}

/** What went wrong with the read index of a linearizable read that returned old data. A member may lag; it must not answer then. */
export function readHappenings(seen: Seen, read: Operation): Happening[] {
  const {steps, record} = seen;
  const {request, callUs, returnUs = callUs} = read;
  const lane = memberOf(read);
  // Up to 3.0, reads are entries.
  if (lane === undefined || !isReadOnly(request) || !isSince(releaseAt(record, lane, callUs) ?? '3.0.0', '3.1.0'))
    return [];
  const state = stateAt(seen, lane, returnUs);
  if (state === undefined) return [];
  const own = steps.changes.all.filter(({member, atUs}) => member === lane && atUs >= callUs && atUs <= returnUs);
  const asked = own.findIndex(({kind}) => kind === 'read-index-requested');
  const served = asked < 0 ? undefined : own.slice(asked).findLast((one) => one.kind === 'reads-served');
  const committed = Math.max(...record.members.map((member) => stateAt(seen, member, callUs)?.commitIndex ?? 0));
  const bad = (atUs: number, ...text: Text) =>
    happening({
      atUs,
      lane,
      text,
      isBad: true,
      touches: ['failure'],
      needs: [need(DIRECT, 'new leader'), need(NEAR, Thing.fault(lane))],
    });
  if (served === undefined) {
    const {appliedIndex} = stateAt(seen, lane, callUs) ?? state;
    const lag =
      appliedIndex < committed ? `; it has applied entry ${appliedIndex}, but entry ${committed} is committed` : '';
    return lag === ''
      ? []
      : [bad(callUs + 1, `${lane} serves the read `, strong('without waiting for a read index'), lag)];
  }
  const {atUs, index, appliedIndex} = served;
  if (appliedIndex < index)
    return [
      {
        ...bad(
          atUs,
          `${lane} gets read index ${index}, but serves the read `,
          strong(`when it has applied only entry ${appliedIndex}`),
        ),
        needs: [],
      },
    ];
  if (index >= committed) return [];
  const {role, term} = stateAt(seen, lane, callUs) ?? state;
  const how =
    role === 'leader' ? `${lane}, which has taken the read as the leader of term ${term}, confirms` : `${lane} gets`;
  const late = bad(
    atUs,
    `${how} `,
    strong(`the outdated read index ${index}`),
    `: entry ${committed} was committed before the read began`,
  );
  return [...(role === 'leader' ? oldConfirmation(seen, lane, {callUs, atUs}) : []), late];
}

/** The last heartbeat response that a leader received during a read, if it says nothing about the time of that read. */
function oldConfirmation(
  {steps}: Seen,
  lane: string,
  {callUs, atUs}: {readonly callUs: number; readonly atUs: number},
): Happening[] {
  const responses = steps.messages.filter(
    ({type, to, receivedUs = -1}) =>
      type === 'MsgHeartbeatResp' && steps.nameOf(to) === lane && receivedUs >= callUs && receivedUs <= atUs,
  );
  const last = responses.toSorted((a, b) => (a.receivedUs ?? 0) - (b.receivedUs ?? 0)).at(-1);
  if (last?.receivedUs === undefined || last.sentUs >= callUs) return [];
  const text = [
    `${lane} receives a heartbeat response that ${steps.nameOf(last.from)} sent ${duration(callUs - last.sentUs)} before the read began`,
  ];
  return [happening({atUs: last.receivedUs, lane, text, messages: 'heartbeat-response', touches: ['failure']})];
}
