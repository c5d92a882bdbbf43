// cluster/clients/traffic/workloads/lease-crowd.ts: more leases than etcd revokes in a second, granted in a few seconds and left alone. A leader that is
// elected while they exist spreads their ends over time, and revokes them in several rounds. Some have a key.
// etcd: lessor.Promote, leaseRevokeRate.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {SECOND_US} from '../../../../base/time-units.ts';
import {LeaseClient} from '../../../../server-core/client/lease-client.ts';
import {putRequest, rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

/** A leader spreads the ends of 1000 leases and more. */
export const LEASE_COUNT = 1_100;
/** Calls at the same time. */
const CALL_COUNT = 25;
/** Long enough for an election after the grants, and mostly over before the run is. */
const TTL_SECONDS_MIN = 8;
const TTL_SECONDS_MAX = 12;
const KEY_ONE_IN = 20;

export function* leaseCrowd(_env: Env, {client, index, random, pause, isOver, beside}: Workplace): Fiber<void> {
  const leases = new LeaseClient(client);
  const ttl = random.between(TTL_SECONDS_MIN, TTL_SECONDS_MAX);
  let leftCount = LEASE_COUNT;
  const grantSome = function* (): Fiber<void> {
    while (leftCount > 0 && !isOver()) {
      const number = leftCount--;
      const granted = yield* leases.grant(ttl);
      if (granted.kind === 'error' || number % KEY_ONE_IN > 0) continue;
      const request = putRequest(`lc${index}.${number}`, `lease of ${ttl} s`, {lease: granted.response.id});
      yield* client.call({method: '/etcdserverpb.KV/Put', request});
    }
  };
  for (let call = 0; call < CALL_COUNT; call++) beside('grants', grantSome());
  while (yield* pause(SECOND_US)) {
    yield* client.call({method: '/etcdserverpb.KV/Range', request: rangeRequest('lc', {rangeEnd: 'ld'})});
  }
  leases.close();
}
