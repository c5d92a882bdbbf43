// server-core/server/quota.ts: how much a member's database may grow. etcd: server/storage/quota.go (3.3-3.5: etcdserver/quota.go).
// The estimate of a request's cost is added to the size of the file as of its last growth; what a batch has not committed yet does
// not count, so a burst passes.
import type {ReportAct} from '../../base/act.ts';
import type {PutRequest, RequestOp, TxnRequest} from '../etcdserverpb/types.ts';
import type {MvccBehaviours} from '../mvcc/behaviours.ts';

/** DefaultQuotaBytes. */
export const QUOTA_DEFAULT_BYTES = 2 * 1024 * 1024 * 1024;

/** The overhead of a lease and of a pair, in addition to their contents. */
const LEASE_OVERHEAD = 64;
const KV_OVERHEAD = 256;

const costOfPut = ({key, value}: PutRequest): number => KV_OVERHEAD + key.length + value.length;

/** The larger branch of a transaction. */
function costOfTxn({success, failure}: TxnRequest, ignoresNested: boolean): number {
  return Math.max(costOfOps(success, ignoresNested), costOfOps(failure, ignoresNested));
}

function costOfOps(ops: readonly RequestOp[], ignoresNested: boolean): number {
  let cost = 0;
  for (const op of ops) {
    if (op.kind === 'put') cost += costOfPut(op.request);
    else if (op.kind === 'txn' && !ignoresNested) cost += costOfTxn(op.request, ignoresNested);
  }
  return cost;
}

const isTxn = ({kind}: RequestOp): boolean => kind === 'txn';

export interface QuotaOptions {
  /** --quota-backend-bytes: 0 for the default, below 0 for none. */
  readonly quotaBytes: number;
  readonly behaviours: Pick<MvccBehaviours, 'passesReadsWhenFull' | 'ignoresNestedPuts'>;
  /** The size of the database's file. */
  readonly sizeBytes: () => number;
  readonly act: ReportAct;
}

export class Quota {
  private readonly options: QuotaOptions;

  constructor(options: QuotaOptions) {
    this.options = options;
  }

  /** The current limit; undefined for none. */
  get limitBytes(): number | undefined {
    const {quotaBytes} = this.options;
    if (quotaBytes < 0) return undefined;
    return quotaBytes === 0 ? QUOTA_DEFAULT_BYTES : quotaBytes;
  }

  /** For observers: the size that it compares with the limit. */
  get usedBytes(): number {
    return this.options.sizeBytes();
  }

  /** Does the transaction write, according to the estimate? A store without space rejects it then. */
  growsWith(request: TxnRequest): boolean {
    if (this.costOfTxn(request) === 0 && this.ignoredCostOf(request) > 0) this.options.act('22140');
    return this.costOfTxn(request) > 0;
  }

  /** Is there space for the request? Requests that never grow the store are not checked. */
  hasRoomForPut(request: PutRequest): boolean {
    return this.hasRoom(costOfPut(request));
  }

  hasRoomForTxn(request: TxnRequest): boolean {
    const cost = this.costOfTxn(request);
    const hasRoom = this.hasRoom(cost);
    if (!hasRoom && cost === 0 && !this.options.behaviours.passesReadsWhenFull) this.options.act('13435');
    const ignored = hasRoom ? this.ignoredCostOf(request) : 0;
    if (ignored > 0 && !this.hasRoom(cost + ignored)) this.options.act('22140');
    return hasRoom;
  }

  /** What nested puts would add to the estimate, in releases that do not count them. */
  private ignoredCostOf(request: TxnRequest): number {
    if (!this.options.behaviours.ignoresNestedPuts) return 0;
    const hasNested = request.success.some(isTxn) || request.failure.some(isTxn);
    return hasNested ? costOfTxn(request, false) - costOfTxn(request, true) : 0;
  }

  hasRoomForLease(): boolean {
    return this.hasRoom(LEASE_OVERHEAD);
  }

  private costOfTxn(request: TxnRequest): number {
    return costOfTxn(request, this.options.behaviours.ignoresNestedPuts);
  }

  private hasRoom(cost: number): boolean {
    const {limitBytes} = this;
    if (limitBytes === undefined || (cost === 0 && this.options.behaviours.passesReadsWhenFull)) return true;
    return this.options.sizeBytes() + cost < limitBytes;
  }
}
