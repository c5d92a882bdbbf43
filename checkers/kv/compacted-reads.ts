// checkers/kv/compacted-reads.ts: a compaction removes the revisions below the requested one, and no others.
// Source: etcd API, KV.Compact and RangeRequest.revision; etcd: kvstore.go, checkPrevCompactionCompleted and rangeKeys.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {MemberKnowledge} from '../member-knowledge.ts';

/** How etcd's error ends. */
export const COMPACTED = 'been compacted';

/**
 * Reads at a past revision: they must fail once a higher revision was compacted, and only then. For a serializable read, that is once its member has
 * applied the compaction. `compactions`: all that took effect, with the requested revisions.
 */
export function* checkCompactedReads(
  operations: readonly Operation[],
  compactions: readonly Compaction[],
  timeline: readonly TimelineEvent[] = [],
): Generator<Finding> {
  let knowledge: MemberKnowledge | undefined;
  const hasApplied = (member: string, sinceUs: number, callUs: number, returnUs: number): boolean => {
    // Without its starts, the member may have forgotten anything.
    if (!timeline.some((event) => event.kind === 'start' && event.member === member)) return false;
    knowledge ??= new MemberKnowledge(operations, timeline);
    return knowledge.hasApplied(member, sinceUs, callUs, returnUs);
  };
  for (const operation of operations) {
    const {request, outcome, callUs, returnUs} = operation;
    if (request.kind !== 'range' || returnUs === undefined) continue;
    const {revision = 0} = request;
    if (revision === 0) continue;
    const read = {operation, revision, atUs: returnUs, operations: [operation.id]};
    if (outcome.kind === 'ok') {
      const before = compactions.find((one) => one.revision > revision && (one.latestUs ?? one.atUs) <= callUs);
      if (before === undefined) continue;
      const sinceUs = before.latestUs ?? before.atUs;
      if (request.serializable === true && !hasApplied(outcome.response.member, sinceUs, callUs, returnUs)) continue;
      yield finding('compacted-read-accepted', {...read, compacted: before.revision});
    } else if (outcome.kind === 'error' && outcome.error.endsWith(COMPACTED)) {
      const effective = compactions.filter(({atUs}) => atUs <= returnUs);
      if (effective.some((one) => one.revision > revision)) continue;
      const highest = Math.max(0, ...effective.map((one) => one.revision));
      yield finding('read-rejected-as-compacted', {...read, compacted: highest});
    }
  }
}
