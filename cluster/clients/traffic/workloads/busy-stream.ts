// cluster/clients/traffic/workloads/busy-stream.ts: more watches of one key on one stream than the member can notify of a write at once, as proxies
// of etcd have them. The stream is full for a moment, so the member keeps the other events back and sends them later. More writes follow in
// this moment.
// etcd: watchable_store.go, chanBufLen and syncVictims.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {putRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

/** A stream holds 128 responses, before 3.4.23 and 3.5.10 more. */
const WATCH_COUNT = 200;
const PAUSE_US = 1_000_000;
/** Writes without a pause. */
const BURST = 3;
/** Longer than any run: the watches stay open. */
const OPEN_US = 3_600_000_000;

export function* busyStream(_env: Env, {client, index, pause, watchOn, beside}: Workplace): Fiber<void> {
  const key = `wb${index}`;
  const watcher = client.newWatcher();
  const request = {key, startRevision: 0, prevKv: false, progressNotify: false, fragment: false, filters: []};
  const watchOnce = function* (): Fiber<void> {
    yield* watchOn(watcher, request, OPEN_US);
  };
  for (let count = 0; count < WATCH_COUNT; count++) beside('watch', watchOnce());
  for (let round = 1; yield* pause(PAUSE_US); round++) {
    for (let count = 1; count <= BURST; count++) {
      yield* client.call({method: '/etcdserverpb.KV/Put', request: putRequest(key, `write ${round}.${count}`)});
    }
  }
}
