// checkers/kv/lease-ends.ts: what a lease can do to the store on its own: when it ends, its keys are deleted, and no client sends that request.
// For each granted lease the history gets one write without a response, "the end of the lease", which may take effect at any time from
// `earliestEndUs` on. The end by a client's LeaseRevoke is the same one: the response to that call is then a read that finds no key of
// the lease. So a lease ends once, its keys never disappear before their time, and none of them survives a successful revocation.

import {compareByteStrings} from '../../base/byte-string.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {ExemptionName} from '../../history/left-out.ts';
import type {KeyValue, KvStep, Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {LeaseTimes} from '../lease/lease-times.ts';
import {forEachPut} from '../linearizable/evidence.ts';
import type {EarlierParts} from '../run-evidence.ts';

/** Client number of the operations that no client sent. */
export const NOBODY = -1;

export interface LeaseEvidence {
  /** In order of ids. */
  readonly operations: readonly Operation[];
  /** Undefined: not recorded. Then keys may disappear at any time. */
  readonly leases?: readonly LeaseLog[] | undefined;
  /** Of earlier generations of the cluster. */
  readonly earlierLeases?: readonly LeaseLog[] | undefined;
  readonly initial?: {readonly revision?: number; readonly kvs: readonly KeyValue[]} | undefined;
  readonly earlierParts?: EarlierParts | undefined;
  readonly applied?: readonly KvStep[] | undefined;
  readonly timeline?: readonly TimelineEvent[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
  readonly withoutExcuses?: readonly ExemptionName[] | undefined;
}

/** The operations together with the ends of all leases. Without leases, the same list. */
export function withLeaseEnds(evidence: LeaseEvidence): readonly Operation[] {
  const {operations, leases = [], initial} = evidence;
  const keys = keysByLease(operations, initial?.kvs ?? []);
  if (keys.size === 0 && operations.every(({request}) => request.kind !== 'lease-revoke')) return operations;
  const times = new LeaseTimes({...evidence, leases});
  const kept: Operation[] = [];
  for (const operation of operations) {
    const {request, outcome} = operation;
    if (request.kind !== 'lease-revoke') kept.push(operation);
    // Without a response it is one of the reasons for which the lease may have ended.
    else if (outcome.kind === 'ok')
      kept.push({...operation, request: {...request, keys: keys.get(request.lease) ?? []}});
  }
  let id = operations.reduce((last, operation) => Math.max(last, operation.id), -1);
  const inherited = new Set(evidence.earlierParts?.beganWithData === false ? [] : initial?.kvs.map(({lease}) => lease));
  for (const [lease, attached] of keys) {
    const granted = times.logsOf(lease);
    const ends = granted.map((log) => times.earliestEndUs(log));
    // Nothing is known about when it was granted.
    if (granted[0] === undefined || inherited.has(lease) || isUsedAfterRestore(granted[0], evidence)) ends.push(0);
    for (const callUs of ends) {
      const request: KvStep = {kind: 'lease-revoke', lease, keys: attached};
      kept.push({id: ++id, client: NOBODY, request, callUs, returnUs: undefined, outcome: {kind: 'open'}});
    }
  }
  return kept;
}

/** A backup can have a lease without keys. If it gets one before its id is granted again, that id ends once more. */
function isUsedAfterRestore({lease, calledUs}: LeaseLog, {operations, earlierLeases = []}: LeaseEvidence): boolean {
  if (!earlierLeases.some((earlier) => earlier.lease === lease)) return false;
  const before = operations.filter(({callUs, outcome}) => callUs < calledUs && outcome.kind !== 'error');
  return keysByLease(before, []).has(lease);
}

/** The keys that were ever attached to each lease, in order. */
function keysByLease(operations: readonly Operation[], initial: readonly KeyValue[]): Map<string, readonly string[]> {
  const found = new Map<string, Set<string>>();
  const add = ({key, lease}: {readonly key: string; readonly lease?: string | undefined}): void => {
    if (lease === undefined) return;
    const keys = found.get(lease);
    if (keys === undefined) found.set(lease, new Set([key]));
    else keys.add(key);
  };
  for (const kv of initial) add(kv);
  for (const {request} of operations) forEachPut(request, add);
  return new Map([...found].map(([lease, keys]) => [lease, [...keys].sort(compareByteStrings)]));
}
