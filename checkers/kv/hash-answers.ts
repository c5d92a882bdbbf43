// checkers/kv/hash-answers.ts: members that hash the same revisions return the same hash. Operators compare these answers to find members whose
// data differs. Source: etcd API, Maintenance.HashKV; etcd: corruption checks, `etcdctl endpoint hashkv`.
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';

interface HashAnswer {
  readonly member: string;
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
}

/** Answers that differ although they are about the same revisions; one finding for each place. */
export function* checkHashAnswers(calls: readonly LoggedCall[]): Generator<Finding> {
  const firsts = new Map<string, HashAnswer>();
  const reported = new Set<string>();
  for (const call of calls) {
    const answer = answerOf(call);
    if (answer === undefined) continue;
    const place = `revision ${answer.revision}, compacted at ${answer.compactRevision}`;
    const first = firsts.getOrInsertComputed(place, () => answer);
    if (first.hash === answer.hash || reported.has(place)) continue;
    reported.add(place);
    yield finding('hash-answers-differ', {...answer, first, atUs: call.returnUs});
  }
}

/** Undefined: no answer, or the hash of a revision that it does not name. Releases before 3.6 do not, so the request must. */
function answerOf({method, request, outcome}: LoggedCall): HashAnswer | undefined {
  if (method !== 'Maintenance/HashKV' || outcome.kind !== 'ok') return undefined;
  const {hash, compactRevision, hashRevision} = outcome.response;
  const revision = Number(hashRevision ?? 0) || Number(request['revision'] ?? 0);
  if (revision === 0) return undefined;
  return {
    member: outcome.member ?? 'a member',
    revision,
    compactRevision: Number(compactRevision ?? 0),
    hash: Number(hash ?? 0),
  };
}
