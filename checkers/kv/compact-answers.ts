// checkers/kv/compact-answers.ts: the responses to Compact. It goes through the log, so it succeeds exactly if its revision is above the
// compacted one and not above the current one. etcd: EtcdServer.Compact; kvstore.go, updateCompactRev.
// A client that repeats a call can receive "compacted" for its own compaction. The rules allow that.
import {z} from 'zod';
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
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
  /** All that took effect. Undefined: they are not known, so only the revisions of the writes are compared. */
  readonly compactions: readonly Compaction[] | undefined;
}

/** At most one finding. */
export function checkCompactAnswers(evidence: CompactEvidence): Finding[] {
  const calls = evidence.calls.filter(({method}) => method === 'KV/Compact');
  if (calls.length === 0) return [];
  const times = new RequestTimes(evidence.operations);
  for (const call of calls) {
    const revision = compactRequest.safeParse(call.request).data?.revision;
    const problem = revision === undefined ? undefined : problemOf(call, revision, evidence, times);
    if (problem !== undefined) return [problem];
  }
  return [];
}

function problemOf(
  {client, outcome, callUs, returnUs}: LoggedCall,
  revision: number,
  {operations, compactions}: CompactEvidence,
  times: RequestTimes,
): Finding | undefined {
  if (outcome.kind === 'open' || returnUs === undefined) return undefined;
  const call = {client, revision, atUs: returnUs};
  const canExist = (one: number) => (times.lastRequestFor(one)?.callUs ?? 0) <= returnUs;
  const possible = compactions?.filter((one) => one.atUs <= returnUs && canExist(one.revision));
  if (outcome.kind === 'ok') {
    const current = compactResponse.safeParse(outcome.response).data?.header.revision ?? revision;
    if (current < revision) return finding('compact-beyond-store', {...call, current});
    if (!canExist(revision)) return finding('compact-before-write', call);
    const before = compactions?.find((one) => one.revision >= revision && (one.latestUs ?? one.atUs) < callUs);
    if (before !== undefined) return finding('compact-repeated', {...call, compacted: before.revision});
    if (possible?.every((one) => one.revision !== revision)) return finding('compact-not-in-log', call);
  } else if (outcome.error.endsWith(FUTURE) && revision <= revisionBefore(operations, callUs)) {
    return finding('compact-rejected-as-future', {...call, error: FUTURE});
  } else if (outcome.error.endsWith(COMPACTED) && possible?.every((one) => one.revision < revision)) {
    return finding('compact-rejected-as-compacted', call);
  }
  return undefined;
}
