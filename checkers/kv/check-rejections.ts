// checkers/kv/check-rejections.ts: requests that etcd must reject whatever the store holds, and errors that say so. A wrong request never succeeds, and a
// correct one never gets such an error. etcd: server/etcdserver/api/v3rpc/key.go; documentation: api_reference_v3, rpctypes/error.go.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import {isReadOnly} from '../../history/operation.ts';

/** How etcd's error ends. */
export const FUTURE = 'required revision is a future revision';

interface Mistake {
  /** The end of etcd's error. */
  readonly error: string;
  /** Is it certainly in the request? */
  readonly isIn: (step: KvStep) => boolean;
  /** Can it be in the request? Default: the same. */
  readonly mayBeIn?: (step: KvStep) => boolean;
}

/** The request, and all operations in it. */
export const partsOf = (step: KvStep): readonly KvStep[] =>
  step.kind === 'txn' ? [step, ...[...step.success, ...step.failure].flatMap(partsOf)] : [step];

/** Does it hold for one of partsOf()? Without their list, because each operation of a run is tested. */
function hasPart(step: KvStep, holds: (part: KvStep) => boolean): boolean {
  if (holds(step)) return true;
  if (step.kind !== 'txn') return false;
  return step.success.some((part) => hasPart(part, holds)) || step.failure.some((part) => hasPart(part, holds));
}

const putsIn = (steps: readonly KvStep[]): string[] =>
  steps.flatMap(partsOf).flatMap((step) => (step.kind === 'put' ? [step.key] : []));

const hasTwice = (keys: readonly string[]): boolean => new Set(keys).size < keys.length;

const MISTAKES: readonly Mistake[] = [
  {
    error: 'key is not provided',
    isIn: (step) =>
      hasPart(step, (part) =>
        part.kind === 'txn' ? part.compare.some(({key}) => key === '') : 'key' in part && part.key === '',
      ),
  },
  {
    error: 'value is provided',
    isIn: (step) => hasPart(step, (part) => part.kind === 'put' && part.ignoreValue === true && part.value !== ''),
  },
  {
    error: 'lease is provided',
    isIn: (step) =>
      hasPart(step, (part) => part.kind === 'put' && part.ignoreLease === true && part.lease !== undefined),
  },
  {
    error: 'duplicate key given in txn request',
    // Branches of nested transactions and deletions are compared in ways that differ between releases.
    isIn: (step) =>
      step.kind === 'txn' &&
      [step.success, step.failure].some(
        (steps) => steps.length > 1 && hasTwice(steps.filter((one) => one.kind === 'put').map(({key}) => key)),
      ),
    mayBeIn: (step) =>
      step.kind === 'txn' &&
      [step.success, step.failure].some(
        (steps) =>
          hasTwice(putsIn(steps)) ||
          (putsIn(steps).length > 0 && steps.flatMap(partsOf).some(({kind}) => kind === 'delete-range')),
      ),
  },
];

/** The errors for fields that are missing or contradict each other. */
export const fieldMistakesIn = (request: KvStep): string[] =>
  MISTAKES.filter(({isIn, mayBeIn}) => mayBeIn === undefined && isIn(request)).map(({error}) => error);

/** At most one finding. */
export function checkRejections(operations: readonly Operation[]): Finding[] {
  for (const operation of operations) {
    const found = problemOf(operation, operations);
    if (found !== undefined) return [{...found, atUs: operation.returnUs, operations: [operation.id]}];
  }
  return [];
}

function problemOf(operation: Operation, all: readonly Operation[]): Finding | undefined {
  const {request, outcome, callUs} = operation;
  if (outcome.kind === 'open') return undefined;
  const asked = request.kind === 'range' ? (request.revision ?? 0) : 0;
  if (outcome.kind === 'ok') {
    const {revision} = outcome.response;
    const mistake = MISTAKES.find(({isIn}) => isIn(request));
    if (mistake !== undefined) return finding('wrong-request-accepted', {operation, expected: mistake.error});
    if (asked > revision) return finding('future-read-accepted', {operation, asked, revision});
    return undefined;
  }
  const {error} = outcome;
  const mistake = MISTAKES.find((one) => error.endsWith(one.error));
  if (mistake !== undefined && !(mistake.mayBeIn ?? mistake.isIn)(request))
    return finding('right-request-rejected', {operation, error: mistake.error});
  // A linearizable read sees every write that was acknowledged before it.
  if (error.endsWith(FUTURE) && asked > 0 && request.serializable !== true && asked <= revisionBefore(all, callUs))
    return finding('read-rejected-as-future', {operation, error: FUTURE});
  return undefined;
}

/** The highest revision that a write had returned before that time. */
export const revisionBefore = (operations: readonly Operation[], timeUs: number): number =>
  operations.reduce((highest, {request, outcome, returnUs}) => {
    const counts = outcome.kind === 'ok' && returnUs !== undefined && returnUs < timeUs && !isReadOnly(request);
    return counts ? Math.max(highest, outcome.response.revision) : highest;
  }, 0);
