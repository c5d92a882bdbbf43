// explain/story/lost-write.ts: several checks can notice a lost write: as an old value, as a revision that goes back, or as two writes with one
// revision. For a user it is one failure. This finds the write, and the clients that notice its loss.

import type {Finding} from '../../history/findings/finding.ts';
import {RULES} from '../../history/findings/rules.ts';
import {isWrongData} from '../../history/findings/same-failure.ts';
import {isReadOnly, type Operation} from '../../history/operation.ts';
import type {OperatorStepKind} from '../../history/operator-step.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {operatorSteps} from '../../reports/run/operator-steps.ts';

export interface LostWrite {
  readonly write: Operation;
  /** The first later read of its key that returns an older state. */
  readonly read: Operation | undefined;
  /** A later write that receives the same revision. */
  readonly reuse: Operation | undefined;
}

/** After these steps, a cluster is expected to lack writes. */
const GOES_BACK: readonly OperatorStepKind[] = [
  'restore',
  'snapshot-restore',
  'backup-restore',
  'force-new-cluster',
  'put-data',
];

const revisionOf = ({outcome}: Operation): number | undefined =>
  outcome.kind === 'ok' ? outcome.response.revision : undefined;

/** Undefined: the history does not prove that a write is lost. An old value alone can come from a member that lags. */
export function lostWriteIn(record: RunRecord, finding: Finding): LostWrite | undefined {
  if (!isWrongData(finding)) return undefined;
  const {operations, timeline} = record;
  // A transaction or a deletion can change nothing; those that this finding names have changed something.
  const others = finding.rule === 'revision-of-two-writes' ? (finding.operations ?? []) : [];
  const writes = operations.filter(
    (one) => (one.request.kind === 'put' || others.includes(one.id)) && one.outcome.kind === 'ok',
  );
  const byRevision = Map.groupBy(writes, revisionOf);
  const stopsUs = timeline.flatMap(({kind, atUs}) => (kind === 'stop' ? [atUs] : []));
  const reuseOf = (write: Operation): Operation | undefined =>
    byRevision
      .get(revisionOf(write))
      ?.find(
        (one) =>
          one !== write &&
          stopsUs.some((us) => write.callUs < us && us < (one.returnUs ?? 0)) &&
          one.callUs >= (write.returnUs ?? 0),
      );
  // The check `durability` also reports final states that fit no order. Only its own rules name a lost write.
  const namesLoss = finding.check === 'durability' && RULES[finding.rule]?.check !== 'linearizability';
  const named = operations.find(({id, request}) => namesLoss && id === finding.operations?.[0] && !isReadOnly(request));
  if (named === undefined && operatorSteps(record).some(({step}) => GOES_BACK.includes(step.kind))) return undefined;
  const write = named ?? writes.find(reuseOf);
  if (write === undefined) return undefined;
  const read = operations.find((one) => misses(one, write));
  // A read that returns the value of a later write shows nothing to a user.
  const isOverwritten = read !== undefined && !isOutdated(read, record);
  return {write, read: isOverwritten ? undefined : read, reuse: reuseOf(write)};
}

/** Is it a later read of the key that returns a state from before the write? */
function misses(read: Operation, write: Operation): boolean {
  const {request, callUs} = read;
  if (request.kind !== 'range' || request.serializable === true || request.revision !== undefined) return false;
  if (write.request.kind !== 'put' || request.key !== write.request.key || callUs < (write.returnUs ?? 0)) return false;
  return (revisionOf(read) ?? Number.POSITIVE_INFINITY) < (revisionOf(write) ?? 0);
}

/** Of a read of one key: the last put or deletion of that key that was acknowledged before it. */
export function lastWriteBefore({request, callUs}: Operation, {operations}: RunRecord): Operation | undefined {
  if (request.kind !== 'range' || request.end !== undefined || request.revision !== undefined) return undefined;
  return operations.findLast(
    ({request: other, outcome, returnUs = callUs}) =>
      (other.kind === 'put' || other.kind === 'delete-range') &&
      other.key === request.key &&
      outcome.kind === 'ok' &&
      returnUs <= callUs,
  );
}

/** Does the read return its key as it was before the last write? */
export function isOutdated(read: Operation, record: RunRecord): boolean {
  const write = lastWriteBefore(read, record);
  if (write === undefined || read.outcome.kind !== 'ok' || read.outcome.response.kind !== 'range') return false;
  const {kvs, revision} = read.outcome.response;
  return (kvs[0]?.modRevision ?? revision) < (revisionOf(write) ?? 0);
}
