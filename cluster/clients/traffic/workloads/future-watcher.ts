// cluster/clients/traffic/workloads/future-watcher.ts: watches from revisions that the store does not have yet, as gRPC proxies do. A member that gets a snapshot
// in the meantime must neither exit (#9775) nor send them older events (#20221).
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {RangeResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

const PAUSE_US_MAX = 1_000_000;
const WATCH_US = 12_000_000;
/** Some watches begin during a run, and some never do. */
const REVISIONS_AHEAD_MAX = 600;

export function* futureWatcher(_env: Env, {client, pause, random, watch}: Workplace): Fiber<void> {
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const read = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('k0'));
    if (read.kind !== 'ok') continue;
    const startRevision = read.response.header.revision + random.between(2, REVISIONS_AHEAD_MAX);
    watch({key: 'k', rangeEnd: 'l', startRevision, prevKv: false, progressNotify: false, filters: []}, WATCH_US, {});
  }
}
