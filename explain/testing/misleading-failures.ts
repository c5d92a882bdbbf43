// explain/testing/misleading-failures.ts: small plans of failures whose cause is easy to get wrong, and the defects that some of them need.

import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import type {RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import {LeaseApi} from '../../server-core/lease/lease-api.ts';
import {Lessor} from '../../server-core/lease/lessor.ts';
import {Applier} from '../../server-core/server/applier.ts';
import {failedRunIn} from '../cause/failure.ts';
import type {Explanation} from '../explain.ts';
import {explainRun} from '../explain.ts';
import {UNLIMITED} from '../repeat/budget.ts';

const WRITES = {
  clientCount: 1,
  keyCount: 1,
  operationsPerSecond: 1,
  valueSizeBytes: 8,
  weights: {...NO_WEIGHTS, put: 1},
};
const NO_FSYNC = {release: '3.4.10', memberCount: 1, flags: {'unsafe-no-fsync': 'true'}};

/** The WAL ends within a large record, which is longer than the buffer that 3.4.10 never flushes. */
export const CUT_RECORD = {
  cluster: {...NO_FSYNC, walSegmentBytes: 32_768},
  traffic: {...WRITES, operationsPerSecond: 2, valueSizeBytes: 150_000},
  faults: [{kind: 'kill', atUs: 1_700_000, durationUs: 100_000, target: {who: 'all'}}],
  safetyUs: 1_900_000,
};

/** The restore also makes revisions that were used before, on every release. */
export const LOST_PEER_URL = {
  cluster: NO_FSYNC,
  world: {linkLatencyUsMin: 1_000, linkLatencyUsSpread: 0, fsyncUsMin: 3_000, fsyncUsSpread: 0},
  traffic: WRITES,
  steps: [
    {kind: 'snapshot-save', member: 'm1'},
    {kind: 'snapshot-restore', members: ['m7', 'm8', 'm9'], release: '3.4.10'},
    {kind: 'update-peer-url', member: 'm7'},
    {kind: 'stop', member: 'm7'},
    {kind: 'force-new-cluster', member: 'm7'},
    {kind: 'wait-healthy'},
  ],
  safetyUs: 2_946_146,
};

export const TRANSACTIONS = {
  cluster: {release: '3.6.14', memberCount: 2},
  traffic: {...WRITES, keyCount: 2, operationsPerSecond: 30, weights: {...NO_WEIGHTS, put: 1, multiTxn: 2}},
  safetyUs: 2_500_000,
};

export const LEASES_IN_SNAPSHOT = {
  cluster: {release: '3.6.14', memberCount: 3, snapshotCount: 5, snapshotCatchUpEntries: 1},
  traffic: {...WRITES, operationsPerSecond: 20, leaseHolderCount: 2},
  faults: [{kind: 'kill', atUs: 1_800_000, durationUs: 1_500_000, target: {who: 'followers', count: 1}}],
  safetyUs: 3_500_000,
};

/** #15247 in a release that does not have the fix of #13932 either. */
export const STALLED_LEADER = {
  cluster: {release: '3.4.10', memberCount: 3, tickMs: 50},
  traffic: {...WRITES, workloads: {leaseHolders: 12}},
  faults: [{kind: 'stall-disk', atUs: 1_500_000, durationUs: 3_862_388, target: {who: 'leader'}}],
  safetyUs: 5_673_716,
};

/** Explains the first seed that fails. Work is not limited, so `trialsMax` decides how long it takes. */
export async function explainPlan(fields: object, trialsMax: number, plant?: string): Promise<Explanation> {
  const plan = parsePlan({planVersion: 1, ...fields}, 'test');
  const limits = {trialsMax, budget: UNLIMITED};
  for (let seed = 1; seed <= 30; seed++) {
    const run = failedRunIn(runPlan(plan, {seed, plant}).record, plan);
    const explanation = run && (await explainRun(run, {command: 'etcdsim run …', limits}));
    if (explanation !== undefined) return explanation;
  }
  throw new Error('no run fails');
}

/** Does the work while a method of the server is replaced. */
async function withMethod<T, Method>(
  owner: object,
  name: string,
  replace: (own: Method) => Method,
  work: () => Promise<T>,
): Promise<T> {
  const own = Reflect.get(owner, name) as Method;
  Reflect.set(owner, name, replace(own));
  try {
    return await work();
  } finally {
    Reflect.set(owner, name, own);
  }
}

type Apply = (
  this: {parts: {mvcc: {stripsRangesOfForeignTxns: boolean}}},
  header: unknown,
  body: RaftRequestBody,
  isAwaited: boolean,
) => unknown;

/** The mutant strip-deletes: a new defect in the code of #18667. */
export const withStrippedDeletes = <T>(work: () => Promise<T>): Promise<T> =>
  withMethod<T, Apply>(
    Applier.prototype,
    'applyKnown',
    (own) =>
      function (header, body, isAwaited) {
        if (isAwaited || body.kind !== 'txn' || !this.parts.mvcc.stripsRangesOfForeignTxns)
          return own.call(this, header, body, isAwaited);
        const success = body.request.success.filter(({kind}) => kind !== 'delete-range');
        return own.call(this, header, {...body, request: {...body.request, success}}, isAwaited);
      },
    work,
  );

type Recover = (this: {read: () => void}, batch: unknown) => void;

/** The mutant snapshot-loses-leases. */
export const withLostLeases = <T>(work: () => Promise<T>): Promise<T> =>
  withMethod<T, Recover>(
    Lessor.prototype,
    'recover',
    (own) =>
      function (batch) {
        this.read = () => undefined;
        own.call(this, batch);
      },
    work,
  );

type Renew = (this: {host: {behaviours: object}}, ...given: unknown[]) => unknown;

/** A fix of #15247 that covers revocations, but not renewals. */
export const withHalfFix = <T>(work: () => Promise<T>): Promise<T> =>
  withMethod<T, Renew>(
    LeaseApi.prototype,
    'renewHere',
    (own) =>
      function (...given) {
        const behaviours = {value: {...this.host.behaviours, confirmsLeadership: false}};
        return own.apply(Object.create(this, {host: {value: Object.create(this.host, {behaviours})}}), given);
      },
    work,
  );
