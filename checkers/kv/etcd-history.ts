// checkers/kv/etcd-history.ts: everything that a finished history of etcd's key-value store is checked for.
// - linearizability: operations with a response that are not serializable reads, by the revision sweep;
// - serializable-read: an old result is allowed, one that the store never had is not, nor one from the future;
// - durability: the final state of the members follows from the acknowledged writes, all of them;
// - revision-monotonic: revisions never decrease, neither for a client nor for a member.
// One sweep checks the first three together: a final state is a read of all keys after everything else, and a serializable read has a
// place in the order, but no lower bound in time. Only if that fails, sweeps over less find out which guarantee is broken.

import type {CheckName} from '../../history/findings/checks.ts';
import {type Finding, finding, findingOf} from '../../history/findings/finding.ts';
import type {LostWrites, SweepRule} from '../../history/findings/rules/order.ts';
import {type KeyValue, type KvStep, type Operation, revisionOf} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {type VerdictKind, verdictOf} from '../../history/verdict.ts';
import {checkByRevision, type SweepOptions, type SweepResult} from '../linearizable/revision.ts';
import {isEffective} from '../models/etcd-kv.ts';
import {partsOf} from './check-rejections.ts';
import {isOpenWrite, narrowByPersistedOrder} from './persisted-order.ts';
import {checkMemberRevisions, checkSessionRevisions} from './revision-monotonic.ts';

/** What a member holds at the end: every live pair, in key order. */
export interface FinalState {
  readonly member: string;
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
}

export interface EtcdHistory {
  /** In order of ids. */
  readonly operations: readonly Operation[];
  readonly timeline?: readonly TimelineEvent[] | undefined;
  readonly finals?: readonly FinalState[] | undefined;
  /** The store before the first operation; default: empty, at revision 1. */
  readonly initial?: SweepOptions['initial'];
  readonly committed?: SweepOptions['committed'];
}

/** An order of the operations that explains all responses. */
export type ExplainingOrder = Extract<SweepResult, {readonly kind: 'ok'}>;

export interface EtcdHistoryResult {
  readonly verdict: VerdictKind;
  readonly findings: readonly Finding[];
  readonly steps: number;
  /** Undefined if there is none, or none was found. */
  readonly order: ExplainingOrder | undefined;
  /** The operations, with the responses that follow from the log; absent: the log was not needed, or gives none. */
  readonly completed?: readonly Operation[];
}

/** Steps of the search without the order of the log: for a finding that does not depend on the log, and as a test of the checker if there is none. */
const STEPS_WITHOUT_LOG = 300_000;
const STEPS_OF_SELF_TEST = 10_000;
/** That test says nothing about etcd, and costs more than the check itself. One history in this number has it. */
const SELF_TEST_ONE_IN = 8;

/** Steps of the search for one sweep at most, unless the caller sets another limit. */
export const SWEEP_STEPS_MAX_DEFAULT = 10_000_000;

/**
 * As checkEtcdHistory(), for a run whose applied writes are known: `persisted` are all that changed the store, in log order. They decide
 * which operations without a response took effect, and an operation that contradicts them is a violation.
 */
export function checkEtcdHistoryWithLog(
  history: EtcdHistory,
  persisted: readonly KvStep[],
  stepsMax: number = SWEEP_STEPS_MAX_DEFAULT,
): EtcdHistoryResult {
  const withoutLog = (steps: number) => checkEtcdHistory(history, Math.min(steps, stepsMax));
  // The log decides only about writes without a response.
  if (!history.operations.some(isOpenWrite)) return checkEtcdHistory(history, stepsMax);
  const completed = narrowByPersistedOrder(history.operations, persisted, history.initial);
  if (completed === undefined) return checkEtcdHistory({...history, committed: persisted}, stepsMax);
  const narrowed = checkEtcdHistory({...history, operations: completed}, stepsMax);
  if (narrowed.verdict === 'ok' && completed.length % SELF_TEST_ONE_IN !== 0) return {...narrowed, completed};
  const alone = withoutLog(narrowed.verdict === 'ok' ? STEPS_OF_SELF_TEST : STEPS_WITHOUT_LOG);
  if (alone.verdict !== 'violation') return {...narrowed, completed};
  // The log has an order that explains every response, so the history cannot be a violation: the checker contradicts itself.
  return {...(narrowed.verdict === 'ok' ? disagreement(alone) : alone), completed};
}

function disagreement({findings, steps}: EtcdHistoryResult): EtcdHistoryResult {
  return {verdict: 'error', findings: [finding('checker-disagrees', {other: findings[0]})], steps, order: undefined};
}

/** Checks a finished history. Each broken guarantee gives one finding, with the operations that show it. */
export function checkEtcdHistory(history: EtcdHistory, stepsMax: number = SWEEP_STEPS_MAX_DEFAULT): EtcdHistoryResult {
  const {operations, timeline = [], finals = [], initial, committed} = history;
  const findings: Finding[] = [];
  let steps = 0;
  let order: ExplainingOrder | undefined;
  const sweep = (extra: readonly FinalState[], withSerializable: boolean): SweepResult => {
    const all = extra.length === 0 ? operations : [...operations, ...finalReads(operations, extra)];
    const result = checkByRevision(all, {stepsMax, withSerializable, initial, committed});
    steps += result.steps;
    if (result.kind === 'ok') order ??= result;
    return result;
  };
  const lost = finals.flatMap((final) => findLost(history, final));
  const together = lost.length > 0 ? undefined : sweep(finals, true);
  if (together?.kind !== 'ok') {
    const alone = sweep([], false);
    if (alone.kind !== 'ok') findings.push(toFinding('linearizability', alone, operations));
    findings.push(...lost);
    if (alone.kind === 'ok') {
      const more: Finding[] = [];
      const old = sweep([], true);
      if (old.kind !== 'ok') more.push(toFinding('serializable-read', old, operations));
      for (const final of lost.length > 0 ? [] : finals) {
        const result = sweep([final], false);
        if (result.kind !== 'ok') more.push(toFinding('durability', result, operations, final));
      }
      // Each fits alone but not all together: the final states of two members, or a final state and an old read, contradict each other.
      if (more.length === 0 && together !== undefined) {
        more.push(toFinding(finals.length > 0 ? 'durability' : 'serializable-read', together, operations));
      }
      findings.push(...more);
    }
  }
  findings.push(...checkSessionRevisions(operations), ...checkMemberRevisions(operations, timeline));
  return {verdict: verdictOf(findings), findings, steps, order};
}

/** A final state as a read of all keys that starts after everything else has ended. */
function finalReads(operations: readonly Operation[], finals: readonly FinalState[]): Operation[] {
  let endUs = 0;
  for (const {callUs, returnUs} of operations) endUs = Math.max(endUs, callUs, returnUs ?? 0);
  return finals.map(({member, revision, kvs}, i) => ({
    id: firstFreeId(operations) + i,
    client: -1,
    request: {kind: 'range', key: '\0', end: '\0'},
    callUs: endUs + 1,
    returnUs: endUs + 2,
    outcome: {kind: 'ok', response: {kind: 'range', kvs, count: kvs.length, more: false, revision, member}},
  }));
}

function firstFreeId(operations: readonly Operation[]): number {
  let free = 0;
  for (const {id} of operations) free = Math.max(free, id + 1);
  return free;
}

/**
 * An acknowledged write above the final revision proves a loss, whatever else the history shows. The first one is named, unless the member
 * has the first or the last one at a lower revision: then it has skipped an earlier write.
 */
function findLost({operations, initial}: EtcdHistory, {member, revision, kvs}: FinalState): Finding[] {
  const above = operations.filter(({outcome}) => {
    return outcome.kind === 'ok' && outcome.response.revision > revision && isEffective(outcome.response);
  });
  const writes = lostWrites(above);
  if (writes === undefined) return [];
  for (const named of [writes, lostWrites(above.slice(-1)) ?? writes]) {
    const held = kvs.find((kv) => kv.modRevision > (initial?.revision ?? 1) && canPut(named.operation.request, kv));
    if (held !== undefined && operations.filter(({request}) => canPut(request, held)).length === 1)
      return [finding('write-lost-at-end', {...named, member, revision, heldAt: held.modRevision})];
  }
  return [finding('write-lost-at-end', {...writes, member, revision})];
}

const canPut = (step: KvStep, {key, value}: KeyValue): boolean =>
  partsOf(step).some((part) => part.kind === 'put' && part.key === key && part.value === value);

/** The facts about acknowledged writes that are lost; undefined: there are none. */
export function lostWrites(
  lost: readonly Operation[],
): (LostWrites & Pick<Finding, 'atUs' | 'operations'>) | undefined {
  const [first] = [...lost].sort((a, b) => revisionOf(a) - revisionOf(b) || a.id - b.id);
  return first && {operation: first, more: lost.length - 1, atUs: first.returnUs, operations: [first.id]};
}

function toFinding(
  check: CheckName,
  result: Exclude<SweepResult, {readonly kind: 'ok'}>,
  operations: readonly Operation[],
  final?: FinalState,
): Finding {
  const ofFinal = {finalOf: final?.member, member: final?.member};
  if (result.kind === 'unknown') return {...findingOf<SweepRule>({...result.reason, ...ofFinal}), check};
  const {violation} = result;
  // Final states and the ends of leases are operations that no client sent.
  const sent = new Set(operations.filter(({client}) => client >= 0).map(({id}) => id));
  const real = (ids: readonly number[]) => ids.filter((id) => sent.has(id));
  const shown = real(violation.operations);
  const atUs = operations.find(({id}) => id === shown[0])?.returnUs;
  const evidence = {atUs, operations: shown, linearizations: violation.linearizations.map(real)};
  return {...findingOf<SweepRule>({...violation.reason, ...ofFinal, ...evidence}), check};
}
