// checkers/kv/revision-monotonic.ts: the revision in responses never decreases.
// This holds for the linearizable operations of one client, and for all responses of one member between two starts. (A member that is
// restarted may have lost entries that it had applied but not stored, and applies them again.)
// Only operations that real time orders strictly are compared: the first returned before the second was called.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {isSerializableRead} from '../models/etcd-search.ts';

/** Each group causes at most one finding: a revision that decreased stays low for a while. */
interface Answer {
  readonly operation: Operation;
  readonly revision: number;
  readonly callUs: number;
  readonly returnUs: number;
}

/** Checks the linearizable operations of every client. */
export function checkSessionRevisions(operations: readonly Operation[]): Finding[] {
  const byClient = new Map<number, Answer[]>();
  for (const operation of operations) {
    if (!isSerializableRead(operation)) add(byClient, operation.client, operation);
  }
  return [...byClient.values()].flatMap((answers) => {
    const facts = firstDecrease(answers);
    return facts === undefined ? [] : [finding('client-revision-went-back', facts)];
  });
}

/** Checks the responses of every member between its starts. An operation that overlaps a start is ignored. */
export function checkMemberRevisions(operations: readonly Operation[], timeline: readonly TimelineEvent[]): Finding[] {
  const startsOf = new Map<string, number[]>();
  for (const event of timeline) {
    if (event.kind !== 'start') continue;
    const starts = startsOf.get(event.member);
    if (starts === undefined) startsOf.set(event.member, [event.atUs]);
    else starts.push(event.atUs);
  }
  for (const starts of startsOf.values()) starts.sort((a, b) => a - b);
  const lives = new Map<string, {readonly member: string; readonly restart: number}>();
  const byLife = new Map<string, Answer[]>();
  for (const operation of operations) {
    const {outcome, callUs, returnUs} = operation;
    if (outcome.kind !== 'ok' || returnUs === undefined) continue;
    const {member} = outcome.response;
    if (member === '') continue; // not recorded
    const starts = startsOf.get(member) ?? [];
    const life = countUpTo(starts, callUs);
    if (countUpTo(starts, returnUs) !== life) continue;
    const restart = Math.max(0, life - 1);
    const name = `${member}/${restart}`;
    if (!lives.has(name)) lives.set(name, {member, restart});
    add(byLife, name, operation);
  }
  return [...lives].flatMap(([name, life]) => {
    const facts = firstDecrease(byLife.get(name) ?? []);
    return facts === undefined ? [] : [finding('member-revision-went-back', {...facts, ...life})];
  });
}

function add<Name>(groups: Map<Name, Answer[]>, name: Name, operation: Operation): void {
  const {outcome, callUs, returnUs} = operation;
  if (outcome.kind !== 'ok' || returnUs === undefined) return;
  const answer = {operation, revision: outcome.response.revision, callUs, returnUs};
  const group = groups.get(name);
  if (group === undefined) groups.set(name, [answer]);
  else group.push(answer);
}

function firstDecrease(answers: readonly Answer[]) {
  const byCall = [...answers].sort((a, b) => a.callUs - b.callUs || a.operation.id - b.operation.id);
  const byReturn = [...answers].sort((a, b) => a.returnUs - b.returnUs || a.operation.id - b.operation.id);
  let newest: Answer | undefined;
  let next = 0;
  for (const answer of byCall) {
    for (; next < byReturn.length; next++) {
      const returned = byReturn[next] as Answer;
      if (returned.returnUs >= answer.callUs) break;
      if (newest === undefined || returned.revision > newest.revision) newest = returned;
    }
    if (newest === undefined || answer.revision >= newest.revision) continue;
    return {
      operation: answer.operation,
      other: newest.operation,
      revision: answer.revision,
      before: newest.revision,
      atUs: answer.returnUs,
      operations: [answer.operation.id, newest.operation.id],
    };
  }
  return undefined;
}

/** How many of the ascending times are at or before this one. */
function countUpTo(times: readonly number[], time: number): number {
  let count = 0;
  while (count < times.length && (times[count] as number) <= time) count++;
  return count;
}
