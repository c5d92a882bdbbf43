// cluster/clients/traffic/workloads/long-lease-holder.ts: a few leases of several minutes with a key each. Some are renewed once, at any time. No client revokes
// them. So in a short run they must not end, whatever happens to the leader; in a run of a quarter of an hour they must.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {LeaseId} from '../../../../base/ids.ts';
import {SECOND_US} from '../../../../base/time-units.ts';
import {LeaseClient} from '../../../../server-core/client/lease-client.ts';
import {putRequest, rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

/** Leaders store the remaining time only of leases of more than 5 minutes. */
const TTL_SECONDS_MIN = 310;
const TTL_SECONDS_MAX = 600;
const LEASE_COUNT = 4;
const PAUSE_US_MAX = 2 * SECOND_US;
/** Of the pauses, one in this number is followed by a read. */
const READ_ONE_IN = 8;

export function* longLeaseHolder(env: Env, {client, index, pause, random}: Workplace): Fiber<void> {
  const leases = new LeaseClient(client);
  const nowUs = () => env.clock.monotonicUs();
  const renewals = new Map<LeaseId, number>();
  let grantedCount = 0;
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    if (grantedCount < LEASE_COUNT) {
      const ttl = random.between(TTL_SECONDS_MIN, TTL_SECONDS_MAX);
      const granted = yield* leases.grant(ttl);
      if (granted.kind === 'error') continue;
      const lease = granted.response.id;
      const request = putRequest(`m${index}.${grantedCount++}`, `lease of ${ttl} s`, {lease});
      yield* client.call({method: '/etcdserverpb.KV/Put', request});
      if (random.below(2) === 0) renewals.set(lease, nowUs() + random.below(ttl * SECOND_US));
    }
    for (const [lease, dueUs] of renewals) {
      if (dueUs > nowUs()) continue;
      renewals.delete(lease);
      yield* leases.keepAliveOnce(lease);
    }
    if (random.below(READ_ONE_IN) > 0) continue;
    yield* client.call({method: '/etcdserverpb.KV/Range', request: rangeRequest('m', {rangeEnd: 'n'})});
  }
  leases.close();
}
