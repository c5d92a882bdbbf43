// reports/run/expired-leases.ts: the leases of a record that have expired while they had keys.
import type {ByteString} from '../../base/byte-string.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';

export interface ExpiredLease {
  readonly lease: string;
  /** Seconds. */
  readonly ttl: number;
  /** The response to its grant, or to its last keep-alive. */
  readonly renewedUs: number;
  /** Its TTL was over then. The leader notices that within half a second, and a new leader begins the TTL again. */
  readonly atUs: number;
  /** Those that clients have attached to it. */
  readonly keys: readonly ByteString[];
}

/** The log shows that a lease has ended. It has expired if no client can have revoked it. */
export function expiredLeases(record: Pick<RunRecord, 'leases' | 'operations' | 'applied'>): ExpiredLease[] {
  const {leases = [], operations, applied} = record;
  const keys = new Map<string, Set<ByteString>>();
  const revoked = new Map<string, number>();
  for (const operation of operations) {
    const {request, outcome, callUs} = operation;
    // A revocation that succeeds has found the lease, however late it comes.
    if (request.kind === 'lease-revoke' && outcome.kind === 'ok') revoked.set(request.lease, 0);
    else if (request.kind === 'lease-revoke' && !revoked.has(request.lease)) revoked.set(request.lease, callUs);
    for (const step of executedSteps(operation))
      if (step.kind === 'put' && step.lease !== undefined)
        keys.set(step.lease, (keys.get(step.lease) ?? new Set<ByteString>()).add(step.key));
  }
  const ended = new Set(
    applied?.flatMap((write) => {
      const step = typeof write === 'number' ? operations[write]?.request : write;
      return step?.kind === 'lease-revoke' ? [step.lease] : [];
    }),
  );
  return leases.flatMap(({lease, grantedUs, ttl, renewals}) => {
    const own = keys.get(lease);
    const renewedUs = renewals.findLast((one) => one.ttl > 0)?.returnUs ?? grantedUs;
    if (own === undefined || renewedUs === undefined || (applied !== undefined && !ended.has(lease))) return [];
    const atUs = renewedUs + Math.round(ttl * SECOND_US);
    return (revoked.get(lease) ?? atUs) < atUs ? [] : [{lease, ttl, renewedUs, atUs, keys: [...own]}];
  });
}

/** The steps that are known to have been executed. */
export function executedSteps({request, outcome}: Operation): readonly KvStep[] {
  if (outcome.kind !== 'ok') return [];
  if (request.kind !== 'txn') return [request];
  return outcome.response.kind === 'txn' && outcome.response.succeeded ? request.success : request.failure;
}
