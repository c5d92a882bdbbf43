// deployment/examination/sides/logged-writes.ts: what the requests of a log ask to do with some keys. A compaction removes the
// order of writes from a database, but not from the WAL.
import type {ByteString} from '../../../base/byte-string.ts';
import {isInRange} from '../../../explain/story/causality/phrases.ts';
import type {RaftRequestBody} from '../../../server-core/etcdserverpb/raft-request.ts';
import {type Compare, NO_LEASE, type RequestOp} from '../../../server-core/etcdserverpb/types.ts';
import {checksumOf} from './versions.ts';

export interface LoggedWrite {
  /** Undefined: a deletion. */
  readonly checksum: number | undefined;
  /** `absence`: a member executes it only if it lacks the key. `other`: on revisions, values or leases, which can differ between members. */
  readonly dependsOn: 'nothing' | 'absence' | 'other';
}

type Dependence = LoggedWrite['dependsOn'];

/** That is how Kubernetes and locks create a key. Afterwards, every member has it. */
const asksForAbsence = ({key, rangeEnd, result, target, operand}: Compare, op: RequestOp): boolean =>
  op.kind === 'put' &&
  key === op.request.key &&
  rangeEnd === '' &&
  result === 'equal' &&
  (target === 'mod' || target === 'create' || target === 'version') &&
  (operand === undefined || ('number' in operand && operand.number === 0));

/** In the order of the log. `leaseOfKey`: the keys of interest, each with the lease that it has on either side. */
export function loggedWrites(
  requests: Iterable<RaftRequestBody>,
  leaseOfKey: ReadonlyMap<ByteString, string>,
): ReadonlyMap<ByteString, readonly LoggedWrite[]> {
  const keys = [...leaseOfKey.keys()];
  const writes = new Map(keys.map((key): [ByteString, LoggedWrite[]] => [key, []]));
  const keysOfLease = Map.groupBy(keys, (key) => leaseOfKey.get(key));
  const noteDeletions = (deleted: readonly ByteString[], dependsOn: Dependence): void => {
    for (const key of deleted) writes.get(key)?.push({checksum: undefined, dependsOn});
  };
  const note = (op: RaftRequestBody | RequestOp, dependsOn: Dependence): void => {
    if (op.kind === 'txn') {
      const {compare, success, failure} = op.request;
      for (const one of failure) note(one, 'other');
      for (const one of success) {
        const isCreation = dependsOn === 'nothing' && compare.every((test) => asksForAbsence(test, one));
        note(one, compare.length === 0 ? dependsOn : isCreation ? 'absence' : 'other');
      }
    } else if (op.kind === 'put' && !op.request.ignoreValue) {
      const {key, value, lease, ignoreLease} = op.request;
      const needsLease = lease !== NO_LEASE || ignoreLease;
      writes.get(key)?.push({checksum: checksumOf(value), dependsOn: needsLease ? 'other' : dependsOn});
    } else if (op.kind === 'delete-range') {
      const {key, rangeEnd: end} = op.request;
      noteDeletions(end === '' ? [key] : keys.filter((one) => isInRange({key, end}, one)), dependsOn);
    } else if (op.kind === 'lease-revoke') noteDeletions(keysOfLease.get(op.request.id) ?? [], 'other');
  };
  if (keys.length > 0) for (const request of requests) note(request, 'nothing');
  return writes;
}
