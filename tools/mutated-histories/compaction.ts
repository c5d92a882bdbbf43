// tools/mutated-histories/compaction.ts: changes to reads at past revisions, before and after a compaction.
import type {Answered, Mutation, Subject} from './mutation.ts';
import {answer, answerAt, answeredIn, changeOne, illegal, legal} from './mutation.ts';

const COMPACTED = 'OutOfRange: etcdserver: mvcc: required revision has been compacted';

/** Changes a linearizable read that began after a compaction. `compacted`: the lowest revision that is left. */
const after =
  (change: (answered: Answered, compacted: number, subject: Subject) => boolean) =>
  (subject: Subject): boolean =>
    changeOne(subject.random, answeredIn(subject), (answered) => {
      const {request, callUs} = answered.operation;
      const {compactions = []} = subject.record;
      const compacted = Math.max(0, ...compactions.filter(({atUs}) => atUs < callUs).map(({revision}) => revision));
      if (request.kind !== 'range' || request.serializable === true || compacted < 3) return false;
      return change(answered, compacted, subject);
    });

/** The read gets what the store had at a past revision. */
function readAt(answered: Answered, revision: number, {store}: Subject): boolean {
  const {operation, response} = answered;
  if (operation.request.kind !== 'range') return false;
  operation.request.revision = revision;
  const past = answerAt(store, answered, response.revision);
  return past !== undefined && answer(answered, past);
}

function reject({operation}: Answered, revision: number): boolean {
  if (operation.request.kind !== 'range') return false;
  operation.request.revision = revision;
  operation.outcome = {kind: 'error', error: COMPACTED, effect: 'none'};
  return true;
}

export const COMPACTION_MUTATIONS: readonly Mutation[] = [
  illegal(
    'compaction: a compacted revision is read',
    after((answered, compacted, subject) => readAt(answered, compacted - 1, subject)),
  ),
  illegal(
    'compaction: the requested revision is removed, too',
    after((answered, compacted, {record}) => {
      const {returnUs} = answered;
      const isLast = record.compactions?.every(({revision, atUs}) => revision <= compacted || atUs > returnUs);
      return isLast === true && reject(answered, compacted);
    }),
  ),
  legal(
    'compaction: the requested revision is read',
    after((answered, compacted, subject) => {
      const {record, random} = subject;
      const isLast = record.compactions?.every(({revision}) => revision <= compacted);
      return isLast === true && readAt(answered, compacted + random.below(2), subject);
    }),
  ),
  legal(
    'compaction: a compacted revision is rejected',
    after((answered, compacted) => reject(answered, compacted - 1)),
  ),
];
