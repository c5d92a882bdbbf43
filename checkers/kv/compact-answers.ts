// checkers/kv/compact-answers.ts: the responses to Compact. It goes through the log, so it succeeds exactly if its revision is above the
// compacted one and not above the current one. etcd: EtcdServer.Compact; kvstore.go, updateCompactRev.
// A client that repeats a call can receive "compacted" for its own compaction. The rules allow that.
import {z} from 'zod';
import type {LoggedCall} from '../../history/call-log.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import {RequestTimes} from '../watch/causality.ts';
import {FUTURE, revisionBefore} from './check-rejections.ts';
import {COMPACTED} from './compacted-reads.ts';

/** Revisions up to 0 remove nothing, and a member that has restarted accepts them again. */
const compactRequest = z.object({revision: z.int().min(1)});
const compactResponse = z.object({header: z.object({revision: z.int().min(1)})});

export interface CompactEvidence {
  readonly calls: readonly LoggedCall[];
  readonly operations: readonly Operation[];
  /** All that took effect. */
  readonly compactions: readonly Compaction[];
}

/** At most one finding. */
export function checkCompactAnswers(evidence: CompactEvidence): Finding[] {
  const calls = evidence.calls.filter(({method}) => method === 'KV/Compact');
  if (calls.length === 0) return [];
  const times = new RequestTimes(evidence.operations);
  for (const call of calls) {
    const revision = compactRequest.safeParse(call.request).data?.revision;
    const problem = revision === undefined ? undefined : problemOf(call, revision, evidence, times);
    if (problem === undefined) continue;
    const message = `Compact of client ${call.client} at revision ${revision} ${problem}`;
    return [{check: 'compaction', kind: 'violation', message, atUs: call.returnUs}];
  }
  return [];
}

function problemOf(
  {outcome, callUs, returnUs}: LoggedCall,
  revision: number,
  {operations, compactions}: CompactEvidence,
  times: RequestTimes,
): string | undefined {
  if (outcome.kind === 'open' || returnUs === undefined) return undefined;
  const canExist = (one: number) => (times.lastRequestFor(one)?.callUs ?? 0) <= returnUs;
  const possible = compactions.filter((one) => one.atUs <= returnUs && canExist(one.revision));
  if (outcome.kind === 'ok') {
    const current = compactResponse.safeParse(outcome.response).data?.header.revision ?? revision;
    if (current < revision) return `succeeded, but the store had only revision ${current}`;
    if (!canExist(revision)) return 'succeeded before a write up to that revision was requested';
    const before = compactions.find((one) => one.revision >= revision && (one.latestUs ?? one.atUs) < callUs);
    if (before !== undefined) return `succeeded, although revision ${before.revision} had been compacted`;
    if (!possible.some((one) => one.revision === revision))
      return 'succeeded, but the log has no such compaction that took effect';
  } else if (outcome.error.endsWith(FUTURE) && revision <= revisionBefore(operations, callUs)) {
    return `was rejected with "${FUTURE}", but a client had received that revision before`;
  } else if (outcome.error.endsWith(COMPACTED) && !possible.some((one) => one.revision >= revision)) {
    return 'was rejected as compacted, but there had been no compaction at or above that revision';
  }
  return undefined;
}
