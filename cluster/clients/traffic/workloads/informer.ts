// cluster/clients/traffic/workloads/informer.ts: what the API server of Kubernetes and its informers do: list all keys page by page at one revision,
// watch from the next one, and list again if that was compacted. Each also writes with transactions on the mod revision.
// Source: k8s.io/apiserver pkg/storage/etcd3: store.GetList, watcher.sync, store.GuaranteedUpdate.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {RangeResponse, TxnResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {compare, putRequest, rangeRequest, txnRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {RecordedWatcher} from '../../../evidence/recorded-watcher.ts';
import type {Workplace} from '../workload.ts';

const PAGE_SIZE_MAX = 3;
const WRITE_US_MAX = 400_000;
/** How long a watch lasts. Real ones last minutes. */
const WATCH_US_MIN = 1_000_000;
const WATCH_US_MAX = 8_000_000;
const PROGRESS_US_MAX = 1_000_000;
const RETRY_US = 100_000;

export function* informer(env: Env, place: Workplace): Fiber<void> {
  const {client, pause, random, watchOn} = place;
  const watcher = client.newWatcher();
  place.beside('updates', updates(place));
  // The watch cache of the API server requests progress to serve consistent reads.
  env.spawn('progress', requestProgress(watcher, place));
  while (yield* pause(RETRY_US)) {
    const revision = yield* list(place);
    if (revision === undefined) continue;
    const request = {
      key: 'k',
      rangeEnd: 'l',
      startRevision: revision + 1,
      prevKv: true,
      progressNotify: place.maySend('progress-from-revision'),
    };
    yield* watchOn(watcher, request, random.between(WATCH_US_MIN, WATCH_US_MAX));
  }
}

/** Reads all pages at the revision of the first one. Undefined: that was not possible, for example because it was compacted in the meantime. */
function* list({client, pause, random}: Workplace): Fiber<number | undefined> {
  let key = 'k';
  let revision = 0;
  const limit = random.between(1, PAGE_SIZE_MAX);
  for (;;) {
    const request = rangeRequest(key, {rangeEnd: 'l', limit, revision});
    const page = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', request);
    if (page.kind === 'error') return undefined;
    const {header, kvs, more} = page.response;
    if (revision === 0) revision = header.revision;
    const last = kvs.at(-1);
    if (!more || last === undefined) return revision;
    key = `${last.key}\0`;
    if (!(yield* pause(random.below(RETRY_US)))) return undefined;
  }
}

/** Changes keys if they are as they were read, and otherwise tries again with what the transaction returned. */
function* updates({client, index, pause, random, traffic}: Workplace): Fiber<void> {
  const seen = new Map<string, number>();
  for (let count = 0; yield* pause(random.below(WRITE_US_MAX)); count++) {
    const key = `k${random.below(traffic.keyCount)}`;
    const request = txnRequest({
      compare: [compare(key, 'equal', {kind: 'mod', number: seen.get(key) ?? 0})],
      success: [{kind: 'put', request: putRequest(key, `i${index}.${count}`)}],
      failure: [{kind: 'range', request: rangeRequest(key)}],
    });
    const result = yield* client.ask<TxnResponse>('/etcdserverpb.KV/Txn', request);
    if (result.kind === 'error') continue;
    const [op] = result.response.responses;
    const current = op?.kind === 'range' ? (op.response.kvs[0]?.modRevision ?? 0) : result.response.header.revision;
    seen.set(key, current);
  }
}

function* requestProgress(watcher: RecordedWatcher, {maySend, pause, random}: Workplace): Fiber<void> {
  if (!maySend('progress-requests')) return;
  while (yield* pause(random.below(PROGRESS_US_MAX))) watcher.requestProgress();
}
