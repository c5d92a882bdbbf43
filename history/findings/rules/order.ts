// history/findings/rules/order.ts: the rules for the order of operations: linearizability, lost writes, and revisions.
import {isLeaseEnd, type Operation, rpcOfRequest, type StepResponse} from '../../operation.ts';
import {type ComparedPairs, describeComparisons, describeDifference, fieldOfResponse} from '../describe-difference.ts';
import {describeOperation, nameOperation} from '../describe-operation.ts';
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

interface One {
  readonly operation: Operation;
}

interface Two extends One {
  readonly other: Operation;
}

/** The member whose final state was put in order with the history; absent: none, or all. */
interface OfFinal {
  readonly finalOf?: string | undefined;
}

const nameOf = (operation: Operation): string =>
  isLeaseEnd(operation) ? describeOperation(operation) : nameOperation(operation);

const shortName = (operation: Operation): string => `operation ${operation.id} (${describeOperation(operation)})`;

const ofFinal = ({finalOf}: OfFinal, claim: string): string =>
  finalOf === undefined ? '' : `the final state of ${finalOf} ${claim}: `;

const noOrder = <Facts>(say: (facts: Facts) => string) =>
  rule('linearizability', (facts: Facts & OfFinal) => ofFinal(facts, 'does not follow from the history') + say(facts));

const noVerdict = <Facts>(say: (facts: Facts) => string) =>
  rule('linearizability', (facts: Facts & OfFinal) => ofFinal(facts, 'could not be checked') + say(facts), 'unknown');

const calledAfter = ({operation, other}: Two): string =>
  `${nameOf(operation)} was called after a later one had returned: ${nameOf(other)}`;

/** `possible`: the highest revision that the writes of all clients can have made. */
type Excess = One & Numbers<'possible'>;

/** Also for a final state, which is put in order as a read that no client sent. */
function isAtRevision(operation: Operation): string {
  const {outcome} = operation;
  if (outcome.kind !== 'ok' || isLeaseEnd(operation)) return `there was ${nameOf(operation)}`;
  return `${outcome.response.member} is at revision ${outcome.response.revision}`;
}

interface Misfit extends One {
  readonly isWrite: boolean;
  readonly revision: number;
  readonly response: StepResponse;
  readonly expected: StepResponse | undefined;
  /** Of a transaction that has taken the wrong branch. */
  readonly compared?: readonly ComparedPairs[] | undefined;
}

const doesNotFit = ({isWrite, revision}: Misfit): string =>
  `does not fit ${isWrite ? 'the store before it, at' : 'the store at'} revision ${revision}`;

const differenceOf = ({response, expected}: Misfit): string =>
  expected === undefined ? 'expected an error' : describeDifference(response, expected);

/**
 * Why a sweep by revisions finds no order. If it finds none only with serializable reads or with final states, the check of the finding is
 * `serializable-read` or `durability`.
 */
const SWEEP_RULES = {
  'revision-below-start': noOrder(
    ({operation}: One) => `${nameOf(operation)} has a revision below the one before the first write`,
  ),
  'revision-beyond-writes': {
    ...noOrder(
      ({operation, possible}: Excess) =>
        `${nameOf(operation)}, but the clients sent writes for at most ${possible} revisions`,
    ),
    brief: ({operation, possible}: Excess) => `${isAtRevision(operation)}, but clients wrote only up to ${possible}`,
  },
  'revision-of-two-writes': noOrder(
    ({operation, other}: Two) => `two writes have the same revision: ${nameOf(other)}; ${nameOf(operation)}`,
  ),
  'stale-read': noOrder(calledAfter),
  'operation-out-of-order': noOrder(calledAfter),
  'lease-keys-deleted-early': noOrder(
    ({operation, other}: Two) =>
      `${nameOf(operation)} took place before the lease can have ended: a later operation had returned: ${nameOf(other)}`,
  ),
  'read-from-future': noOrder(
    ({operation, other}: Two) =>
      `${nameOf(operation)} returned before a write up to its revision was called: ${nameOf(other)}`,
  ),
  'response-does-not-fit': {
    ...withDetail(
      noOrder((facts: Misfit) => `${nameOf(facts.operation)} ${doesNotFit(facts)}: ${differenceOf(facts)}`),
      ({response, expected}) =>
        expected === undefined ? 'success' : (fieldOfResponse(response, expected) ?? 'revision'),
    ),
    rpc: ({operation, finalOf}: Misfit & OfFinal) =>
      finalOf === undefined ? rpcOfRequest(operation.request) : undefined,
    brief: (facts: Misfit & OfFinal) => {
      const subject = facts.finalOf === undefined ? 'the response' : `the final state of ${facts.finalOf}`;
      const {compared} = facts;
      return `${subject} ${doesNotFit(facts)}: ${compared === undefined ? differenceOf(facts) : describeComparisons(compared)}`;
    },
  },
  'revision-without-write': {
    ...noOrder(
      ({operation, revision}: One & Numbers<'revision'>) =>
        `revision ${revision} has no write: none without a response can have made it, but it exists because of ${nameOf(operation)}`,
    ),
    brief: ({operation, revision}: One & Numbers<'revision'>) =>
      `${isAtRevision(operation)}, but no write of a client can have made revision ${revision}`,
  },
  'operation-fits-no-order': noOrder(
    ({operation}: One) => `${nameOf(operation)} fits no order, whichever writes without a response took effect`,
  ),
  'too-many-open-writes': noVerdict(
    ({steps, writeCount}: Numbers<'steps' | 'writeCount'>) =>
      `no verdict within ${steps} steps: ${writeCount} writes have no response`,
  ),
  'revisions-not-decided': noVerdict(
    ({from, to, steps}: Numbers<'from' | 'to' | 'steps'>) =>
      `no verdict on revisions ${from} to ${to} within ${steps} steps`,
  ),
};

export type SweepRule = keyof typeof SWEEP_RULES;

/** The write with the lowest revision, and how many more are lost. */
export type LostWrites = One & Numbers<'more'>;

const lostWords = ({operation, more}: LostWrites): string =>
  `acknowledged write lost: ${nameOperation(operation)}${more > 0 ? ` and ${more} more` : ''}`;

const lostWrite = <Facts>(where: (facts: Facts) => string) =>
  rule('durability', (facts: Facts & LostWrites) => `${lostWords(facts)}; ${where(facts)}`);

/** `heldAt`: the revision at which the member has the value of that write. */
type LostAtEnd = LostWrites & Names<'member'> & Numbers<'revision'> & {readonly heldAt?: number};

function lostAtEnd(facts: LostAtEnd): string {
  const {operation, member, revision, heldAt} = facts;
  const loss =
    heldAt === undefined
      ? lostWords(facts)
      : `a write before ${nameOperation(operation)} is lost: ${member} has that value at revision ${heldAt}`;
  return `${loss}; ${member} ended at revision ${revision}`;
}

/** `tornNames`: the servers whose WAL ends within a record. */
type LogEnd = Numbers<'highest' | 'revision'> & {readonly tornNames: readonly string[]};

function logEnds({highest, revision, tornNames}: LogEnd): string {
  const torn =
    tornNames.length === 0
      ? ''
      : `; the WAL of ${tornNames.join(', ')} ends within a record, so make sure that the files were copied completely`;
  return `clients received revision ${highest}, but the log ends at revision ${revision}${torn}`;
}

const wentBack = (who: string, {operation, other, revision, before}: Two & Numbers<'revision' | 'before'>): string =>
  `${who} went back from revision ${before} to ${revision}: ${shortName(operation)} after ${shortName(other)}`;

export const ORDER_RULES = {
  ...SWEEP_RULES,
  'write-lost-at-end': rule('durability', lostAtEnd),
  'write-lost-by-member': lostWrite(
    ({member, appliedIndex}: Names<'member'> & Numbers<'appliedIndex'>) =>
      `${member} has applied index ${appliedIndex}, but does not have it`,
  ),
  'write-lost-by-leader': lostWrite(
    ({member}: Names<'member'>) => `${member} is the leader, but its log does not have it`,
  ),
  'write-replaced-in-log': lostWrite(
    ({revision}: Numbers<'revision'>) => `the log has another write at revision ${revision}`,
  ),
  'write-beyond-log': lostWrite(logEnds),
  'revision-beyond-log': rule('durability', logEnds),
  'client-revision-went-back': rule('revision-monotonic', (facts: Two & Numbers<'revision' | 'before'>) =>
    wentBack(`client ${facts.operation.client}`, facts),
  ),
  'member-revision-went-back': rule(
    'revision-monotonic',
    (facts: Two & Names<'member'> & Numbers<'revision' | 'before' | 'restart'>) =>
      wentBack(facts.restart > 0 ? `${facts.member} after restart ${facts.restart}` : facts.member, facts),
  ),
  'revision-reused': rule(
    'revision-reuse',
    ({revision, operation, other}: Two & Numbers<'revision'>) =>
      `revision ${revision} has two meanings: ${shortName(other)} before the cluster began again, ${shortName(operation)} afterwards; clients that still know the old one are misled (etcdutl snapshot restore avoids this with a --bump-revision that is large enough)`,
  ),
};
