// checkers/kv/space.ts: a request fails for want of space only for a reason: the alarm NOSPACE was active, or the database of a
// member could not grow by what the request needs. And a member accepts no put for which its database has no room.
// Source: etcd documentation, Maintenance, space quota; etcd: server/storage/quota.go, apply.go (applierV3Capped).
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import {type AlarmChange, type DatabaseRoom, ROOM_STEP_BYTES} from '../../history/space-log.ts';

/** How etcd's error ends. */
const NO_SPACE = 'space exceeded';
/** What a put costs in addition to its key and value. etcd: kvOverhead. */
const KV_OVERHEAD_BYTES = 256;
/** Leases, and the keys that members write for locks and elections, need less. */
const CALL_BYTES_MAX = 1_024;

/** By how much a request may grow a database, as etcd estimates it; of a transaction, the larger branch. etcd: costPut, costTxn. */
export function bytesNeededBy(step: KvStep): number {
  if (step.kind === 'put') return KV_OVERHEAD_BYTES + step.key.length + step.value.length;
  if (step.kind !== 'txn') return 0;
  const sum = (steps: readonly KvStep[]) => steps.reduce((bytes, one) => bytes + bytesNeededBy(one), 0);
  return Math.max(sum(step.success), sum(step.failure));
}

export interface SpaceEvidence {
  readonly operations: readonly Operation[];
  readonly calls: readonly LoggedCall[];
  readonly rooms: readonly DatabaseRoom[];
  readonly alarmChanges: readonly AlarmChange[];
}

/** Requests that were rejected although there was space, and the first put that was accepted without. The cluster began without alarms. */
export function* checkSpace({operations, calls, rooms, alarmChanges}: SpaceEvidence): Generator<Finding> {
  const alarms = spansOf(alarmChanges);
  const byMember = Map.groupBy(rooms, ({member}) => member);
  /** Undefined: there was a reason. */
  const findingFor = (rejected: Rejected, request: Operation | LoggedCall): Finding | undefined => {
    const {callUs, returnUs} = rejected;
    if (alarms.some(({fromUs, untilUs}) => fromUs <= returnUs && untilUs >= callUs)) return undefined;
    const freeBytes = Math.min(...[...byMember.values()].flatMap((own) => roomsDuring(own, rejected)));
    if (freeBytes <= rejected.bytes) return undefined;
    return finding('rejected-despite-space', {request, error: NO_SPACE, freeBytes, atUs: returnUs});
  };
  for (const operation of operations) {
    const {id, request} = operation;
    const rejected = rejectionOf(operation, bytesNeededBy(request));
    if (rejected === undefined) continue;
    const found = findingFor(rejected, operation);
    if (found !== undefined) yield {...found, operations: [id]};
  }
  for (const call of calls) {
    const rejected = rejectionOf(call, CALL_BYTES_MAX);
    const found = rejected && findingFor(rejected, call);
    if (found !== undefined) yield found;
  }
  const overflow = operations.map((one) => acceptedWithoutRoom(one, byMember)).find((found) => found !== undefined);
  if (overflow !== undefined) yield overflow;
}

/** Reads and deletions need no space, also in a transaction: they are how clients make room. At most one finding. */
export function checkRequestsWithoutPut(operations: readonly Operation[]): Finding[] {
  const operation = operations.find((one) => rejectionOf(one, 0) !== undefined && bytesNeededBy(one.request) === 0);
  if (operation === undefined) return [];
  const {id, returnUs: atUs} = operation;
  return [finding('no-space-without-put', {operation, error: NO_SPACE, atUs, operations: [id]})];
}

/** Only plain puts: some releases do not count those in nested transactions (#22140). */
function acceptedWithoutRoom(
  {id, client, request, callUs, returnUs, outcome}: Operation,
  byMember: ReadonlyMap<string, readonly DatabaseRoom[]>,
): Finding | undefined {
  if (request.kind !== 'put' || outcome.kind !== 'ok' || returnUs === undefined) return undefined;
  const {member} = outcome.response;
  const rooms = byMember.get(member) ?? [];
  if (rooms[0] === undefined || rooms[0].atUs > callUs) return undefined;
  const freeBytes = Math.max(...roomsDuring(rooms, {callUs, returnUs})) + ROOM_STEP_BYTES;
  if (freeBytes > bytesNeededBy(request)) return undefined;
  return finding('put-beyond-quota', {member, id, client, atUs: returnUs, operations: [id]});
}

interface Rejected {
  readonly callUs: number;
  readonly returnUs: number;
  readonly bytes: number;
}

function rejectionOf({callUs, returnUs, outcome}: Operation | LoggedCall, bytes: number): Rejected | undefined {
  if (returnUs === undefined || outcome.kind !== 'error' || !outcome.error.endsWith(NO_SPACE)) return undefined;
  return {callUs, returnUs, bytes};
}

/** When an alarm was active, from the first member that raised it to the first that disarmed it. */
function spansOf(changes: readonly AlarmChange[]): {readonly fromUs: number; readonly untilUs: number}[] {
  return changes.flatMap(({isRaised, memberId, atUs}, index) => {
    if (!isRaised) return [];
    const end = changes.slice(index + 1).find((later) => !later.isRaised && later.memberId === memberId);
    return [{fromUs: atUs, untilUs: end?.atUs ?? Number.POSITIVE_INFINITY}];
  });
}

/**
 * How much a member's database could grow during a request. A change is recorded with the next entry that the member applies, so the next record
 * after the response counts, too.
 */
function roomsDuring(
  rooms: readonly DatabaseRoom[],
  {callUs, returnUs}: Pick<Rejected, 'callUs' | 'returnUs'>,
): number[] {
  const first = rooms.findLastIndex(({atUs}) => atUs <= callUs);
  const next = rooms.findIndex(({atUs}) => atUs > returnUs);
  return rooms.slice(Math.max(first, 0), next < 0 ? undefined : next + 1).map(({freeBytes}) => freeBytes);
}
