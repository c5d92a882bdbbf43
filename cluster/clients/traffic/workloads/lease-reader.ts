// cluster/clients/traffic/workloads/lease-reader.ts: repeatedly requests the remaining time of a lease from one member. Only the leader has it, so some request
// is in the leader whenever it loses its office (#17506).

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {LeaseId} from '../../../../base/ids.ts';
import {isServed} from '../../../../server-core/api/methods.ts';
import type {LeaseGrantResponse, LeaseTimeToLiveResponse} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import {leaseGrantRequest, leaseTimeToLiveRequest} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import type {Workplace} from '../workload.ts';

const TIME_TO_LIVE = '/etcdserverpb.Lease/LeaseTimeToLive';
const TTL_SECONDS = 10;
const PAUSE_US_MAX = 200_000;

export function* leaseReader(_env: Env, {client, index, oldestRelease, pause, random}: Workplace): Fiber<void> {
  let id: LeaseId | undefined;
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    if (id === undefined) {
      const request = leaseGrantRequest.make({ttl: TTL_SECONDS});
      const granted = yield* client.ask<LeaseGrantResponse>('/etcdserverpb.Lease/LeaseGrant', request);
      if (granted.kind === 'ok') id = granted.response.id;
    } else if (isServed(oldestRelease, TIME_TO_LIVE)) {
      const endpoint = client.endpoints[index % client.endpoints.length] ?? '';
      const left = yield* client.ask<LeaseTimeToLiveResponse>(TIME_TO_LIVE, leaseTimeToLiveRequest.make({id}), {
        endpoint,
      });
      if (left.kind === 'ok' && left.response.ttl < 0) id = undefined;
    }
  }
}
