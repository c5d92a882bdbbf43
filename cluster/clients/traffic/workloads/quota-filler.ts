// cluster/clients/traffic/workloads/quota-filler.ts: fills the database until its quota is reached, sends requests that need space and others that do not,
// and recovers as the documentation says. scenarios/search/draw-workloads.ts gives the members a small quota.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {KvRequest, KvStep} from '../../../../history/operation.ts';
import {leaseGrantRequest} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import {ERR_NO_SPACE} from '../../../../server-core/rpctypes/errors.ts';
import {callOf} from '../../../evidence/translate.ts';
import type {Workplace} from '../workload.ts';
import {listAlarms, recoverSpace} from './space.ts';

/** Other clients need space too, so a run has few such times. */
const ROUNDS = 2;
const PAUSE_US_MIN = 500_000;
const PAUSE_US_MAX = 4_000_000;
/** Attempts to make room: each that fails leaves the cluster without writes. */
const RECOVER_US = 500_000;
const WRITE_US = 5_000;
const VALUE_SIZE = 16 * 1024;
/** Enough for the drawn quota, and little for any other. */
const WRITES_MAX = 150;

export function* quotaFiller(_env: Env, place: Workplace): Fiber<void> {
  const {client, pause, random} = place;
  for (let round = 0; round < ROUNDS; round++) {
    if (!(yield* pause(random.between(PAUSE_US_MIN, PAUSE_US_MAX)))) return;
    yield* fill(place, round);
    yield* useFull(place);
    yield* recoverSpace(client);
  }
  while (yield* pause(RECOVER_US)) yield* recoverSpace(client);
}

/** Writes large values until etcd has no space for them. */
function* fill({client, index, pause}: Workplace, round: number): Fiber<void> {
  for (let count = 0; count < WRITES_MAX && (yield* pause(WRITE_US)); count++) {
    const value = `${index}.${round}.${count}`.padEnd(VALUE_SIZE, '.');
    const result = yield* client.call(callOf({kind: 'put', key: `big${index}`, value}));
    if (result.kind === 'error' && result.message === ERR_NO_SPACE.message) return;
  }
}

/** With the alarm, writes and leases are rejected; reads, deletions and compactions are not. */
function* useFull({client, index, known, maySend, pause, random}: Workplace): Fiber<void> {
  const key = `big${index}`;
  const put: KvStep = {kind: 'put', key, value: 'small'};
  const remove: KvStep = {kind: 'delete-range', key, end: 'bih'};
  const requests: readonly KvRequest[] = [
    put,
    {kind: 'range', key},
    {kind: 'txn', compare: [], success: [put], failure: []},
    {kind: 'txn', compare: [], success: [{kind: 'range', key}, remove], failure: []},
    remove,
    ...(known === undefined && maySend('nested-puts-at-quota') ? [nested(put)] : []),
  ];
  // Every member has a quota of its own, and raises an alarm of its own.
  for (const _ of client.endpoints) yield* client.call(callOf(put));
  yield* listAlarms(client);
  for (const request of random.shuffle([...requests])) {
    if (!(yield* pause(WRITE_US))) return;
    yield* client.call(callOf(request));
  }
  yield* client.call({method: '/etcdserverpb.Lease/LeaseGrant', request: leaseGrantRequest.make({ttl: 60})});
}

const nested = (step: KvStep): KvRequest => ({
  kind: 'txn',
  compare: [],
  success: [{kind: 'txn', compare: [], success: [step], failure: []}],
  failure: [],
});
