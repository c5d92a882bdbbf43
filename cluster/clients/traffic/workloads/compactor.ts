// cluster/clients/traffic/workloads/compactor.ts: compacts the store, as the API server of Kubernetes does every 5 minutes; here it is every few
// seconds. What is compacted is the revision that the client saw the time before, so watchers that are late lose their place.
// Then it reads at the first revision that must be left, and at the last one that must be gone.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {RangeResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

const INTERVAL_US_MIN = 1_000_000;
const INTERVAL_US_MAX = 4_000_000;

export function* compactor(_env: Env, {client, pause, random}: Workplace): Fiber<void> {
  const read = (revision: number) =>
    client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('k', {rangeEnd: 'l', revision}));
  let seenRevision = 0;
  while (yield* pause(random.between(INTERVAL_US_MIN, INTERVAL_US_MAX))) {
    if (seenRevision > 0) {
      const request = {revision: seenRevision, physical: random.below(2) === 0};
      yield* client.call({method: '/etcdserverpb.KV/Compact', request});
      yield* read(seenRevision);
      if (seenRevision > 1) yield* read(seenRevision - 1);
    }
    const seen = yield* read(0);
    if (seen.kind === 'ok') seenRevision = seen.response.header.revision;
  }
}
