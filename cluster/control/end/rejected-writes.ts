// cluster/control/end/rejected-writes.ts: writes that a cluster has rejected with a documented error, although it had no reason for it. The probe cannot
// show this, because its write is small and needs no space; the clients of a plan show it by making no progress.
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {isReadOnly, type Operation} from '../../../history/operation.ts';
import type {ClusterPort} from '../../port.ts';
import {DOCUMENTED_ERRORS, documentedError, type RejectingMember, SPACE_EXCEEDED} from './documented-errors.ts';

/** `members`: every start of the run. `mayHaveAlarm`: NOSPACE can have another cause than the sizes that the run has seen. */
export function rejectedWithoutReason(
  {recorder: {operations}}: Pick<ClusterPort, 'recorder'>,
  members: readonly RejectingMember[],
  mayHaveAlarm: boolean,
): Finding[] {
  const errorOf = ({outcome}: Operation): string | undefined => (outcome.kind === 'error' ? outcome.error : undefined);
  return DOCUMENTED_ERRORS.flatMap((documented) => {
    const rejected = operations.filter((one) => documentedError(errorOf(one) ?? '') === documented);
    const [first] = rejected;
    if (first === undefined || (documented === SPACE_EXCEEDED && mayHaveAlarm)) return [];
    // Any write can have raised the alarm, also one whose request has timed out.
    const causes = documented === SPACE_EXCEEDED ? operations.filter(({request}) => !isReadOnly(request)) : rejected;
    if (documented.reason({members, requests: causes.map(({request}) => request)}) !== undefined) return [];
    const facts = {error: documented.message, count: rejected.length, atUs: first.returnUs, operations: [first.id]};
    return [finding('rejected-without-reason', facts)];
  });
}
