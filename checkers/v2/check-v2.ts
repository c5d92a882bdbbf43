// checkers/v2/check-v2.ts: what the v2 API guarantees: one order of all changes, linearizable writes and quorum reads, local reads of a state that
// existed, and watches that omit no event, as far as the 1000 events that a member keeps.
// Source: https://github.com/etcd-io/etcd/blob/v2.3.8/Documentation/api.md ("Waiting for a change", "Read Linearization").

import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {notesAbout} from '../../history/notes.ts';
import {FIRST_PLANNED_CLIENT} from '../../history/program-log.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {RunEvidence} from '../run-evidence.ts';
import type {AnsweredCall, V2Change, V2State} from './v2-history.ts';
import {
  answeredCalls,
  changesIn,
  isWatch,
  stateIn,
  unresolvedCalls,
  withLeastIndexes,
  withSeenIndexes,
} from './v2-history.ts';

/** Events that a member keeps of the whole store. */
const KEPT_EVENTS = 1_000;

/** The changes of each key, by index. */
type Changes = ReadonlyMap<string, readonly V2Change[]>;

/** One finding at most: after the first, the others follow from it. */
export function checkV2({calls = [], timeline = []}: Pick<RunEvidence, 'calls' | 'timeline'>): Finding[] {
  const answers = answeredCalls(calls);
  const starts = timeline.filter((event) => event.kind === 'start');
  const lastOf0 = starts.findLastIndex(({release}) => release.startsWith('0.'));
  if (lastOf0 < 0) return checkAnswers(answers, timeline, calls);
  // The conversion of the data of 0.4 gives other indexes to the changes since the last snapshot (etcd 2.0: migrate/). The scenario with
  // steady clients waits for a snapshot, but other clients need not.
  const convertedUs = starts[lastOf0 + 1]?.atUs ?? Number.POSITIVE_INFINITY;
  const before = answers.filter(({returnUs}) => returnUs < convertedUs);
  const across = answers.filter(({call, returnUs}) => returnUs >= convertedUs || call.client < FIRST_PLANNED_CLIENT);
  return [before, across].flatMap((part) => checkAnswers(withLeastIndexes(part), timeline, calls)).slice(0, 1);
}

function checkAnswers(
  answers: readonly AnsweredCall[],
  timeline: readonly TimelineEvent[],
  calls: readonly LoggedCall[],
): Finding[] {
  if (answers.length === 0) return [];
  const byIndex = new Map<number, V2Change>();
  for (const answer of answers) {
    for (const change of changesIn(answer)) {
      const known = byIndex.get(change.index);
      if (known !== undefined && (known.key !== change.key || known.value !== change.value))
        return [finding('v2-index-of-two-changes', {...about(answer), change, other: known})];
      byIndex.set(change.index, change);
    }
  }
  const changes = changesByKey([...byIndex.values()]);
  // Members whose watches missed what they received in a snapshot, and when.
  const received = notesAbout(timeline, 'snapshot-installed');
  const wasReplaced = ({call, returnUs}: AnsweredCall): boolean =>
    received.some(({atUs, member}) => atUs >= call.callUs && atUs <= returnUs && member === memberOf(call));
  // A cluster that began with converted data has no earlier events. etcd 2.0: migrate/snapshot.go.
  const firstIndex = answers.reduce((least, {index}) => (index > 0 ? Math.min(least, index) : least), Infinity);
  const removedSinceUs = unresolvedCalls(calls, ['V2/DELETE']);
  for (const answer of answers) {
    const state = stateIn(answer);
    const mayBeRemoved = (removedSinceUs.get(state?.key ?? '') ?? Infinity) < answer.returnUs;
    const problem =
      conditionProblem(answer) ??
      (state === undefined ? undefined : stateProblem(answer, changes, state, mayBeRemoved)) ??
      (isWatch(answer) ? watchProblem(changes, answer, wasReplaced(answer), firstIndex) : undefined);
    if (problem !== undefined) return [problem];
  }
  return orderViolation(answers);
}

const memberOf = ({outcome}: AnsweredCall['call']): string | undefined =>
  outcome.kind === 'ok' ? outcome.member : undefined;

const about = ({call: {client, method, request}, returnUs}: AnsweredCall) => ({
  call: {client, method, key: String(request['key'])},
  atUs: returnUs,
});

function changesByKey(all: readonly V2Change[]): Changes {
  const byKey = new Map<string, V2Change[]>();
  for (const change of all.toSorted((a, b) => a.index - b.index)) {
    const changes = byKey.get(change.key) ?? [];
    changes.push(change);
    byKey.set(change.key, changes);
  }
  return byKey;
}

/** Did a write take effect although its condition did not hold? */
function conditionProblem(answer: AnsweredCall): Finding | undefined {
  const {request, call, errorCode, prevNode} = answer;
  const {prevValue, prevIndex, prevExist, dir} = request;
  if (call.method === 'V2/GET' || errorCode !== undefined) return undefined;
  if (prevExist === 'false' && prevNode !== undefined) return finding('v2-key-created-twice', about(answer));
  if (prevExist === 'true' && dir === 'true' && prevNode?.value !== undefined)
    return finding('v2-key-updated-as-directory', about(answer));
  const isOther =
    (prevValue !== undefined && prevNode?.value !== prevValue) ||
    (prevIndex !== undefined && prevNode?.modifiedIndex !== Number(prevIndex));
  if (!isOther) return undefined;
  return finding('v2-condition-ignored', {...about(answer), replaced: prevNode, prevValue, prevIndex});
}

/** Does another change between the state's own and its index contradict it? */
function stateProblem(
  answer: AnsweredCall,
  changes: Changes,
  {key, index, node}: V2State,
  mayBeRemoved: boolean,
): Finding | undefined {
  const last = changes.get(key)?.findLast((change) => change.index <= index);
  if (last === undefined) return undefined;
  if (node === undefined)
    return last.value === undefined || last.expires || mayBeRemoved
      ? undefined
      : finding('v2-key-missing', {...about(answer), at: index, change: last});
  if (last.index <= node.modifiedIndex) return undefined;
  return finding('v2-old-value', {...about(answer), modified: node.modifiedIndex, at: index, change: last});
}

/** The first event since the requested index, or since the watch began. */
function watchProblem(
  changes: Changes,
  answer: AnsweredCall,
  missedSnapshot: boolean,
  firstIndex: number,
): Finding | undefined {
  const {request, index, errorCode, node} = answer;
  const since = Number(request.waitIndex ?? index + 1);
  if (errorCode === 401) {
    const isKept = since >= firstIndex && index - since < KEPT_EVENTS;
    return isKept ? finding('v2-events-not-kept', {...about(answer), since, at: index}) : undefined;
  }
  if (node === undefined) return undefined;
  if (node.modifiedIndex < since)
    return finding('v2-event-too-old', {...about(answer), modified: node.modifiedIndex, since});
  if (missedSnapshot) return undefined;
  const isWatched = (key: string): boolean =>
    key === request.key || (request.recursive === 'true' && key.startsWith(`${request.key}/`));
  for (const [key, ofKey] of changes) {
    const omitted = isWatched(key)
      ? ofKey.find((change) => change.index >= since && change.index < node.modifiedIndex)
      : undefined;
    if (omitted !== undefined)
      return finding('v2-event-omitted', {...about(answer), change: omitted, modified: node.modifiedIndex, since});
  }
  return undefined;
}

/** A write or quorum read must see everything that any client saw before it was sent. */
function orderViolation(answers: readonly AnsweredCall[]): Finding[] {
  for (const {answer, seenIndex} of withSeenIndexes(answers)) {
    const isWrite = answer.call.method !== 'V2/GET' && answer.errorCode === undefined;
    const least = isWrite ? seenIndex + 1 : seenIndex;
    if (answer.index < least)
      return [finding('v2-out-of-order', {...about(answer), at: answer.index, seen: seenIndex})];
  }
  return [];
}
