// scenarios/cases/make-mirror.ts: `etcdctl make-mirror`: copies the keys with a prefix from one cluster to another, then follows their changes. It has no
// checkpoint: after a restart it copies everything again, and misses what was deleted in the meantime. etcdctl: makeMirror; clientv3: mirror.Syncer.
import type {Client, Context, TxnOp, WatchEvent} from 'etcdsim';

/** Keys in one read of the copy. clientv3: batchLimit. */
const PAGE = 1_000;
/** Operations in one transaction. etcdctl: --max-txn-ops. */
const TXN_OPS_MAX = 128;

/** Never returns; throws when the source or the destination rejects a call, for example because a revision was compacted. */
export async function makeMirror(
  {cluster, client: source}: Context,
  destination: Client,
  prefix: string,
): Promise<void> {
  const {header} = await source.get(prefix);
  for (let from = prefix; ;) {
    const {kvs, more} = await source.get(from, {
      rangeEnd: endOf(prefix),
      limit: PAGE,
      revision: header.revision,
      sortOrder: 'ascend',
    });
    for (const {key, value} of kvs) await destination.put(key, value);
    if (!more) break;
    from = `${kvs.at(-1)?.key}\\0`;
  }
  const watch = source.watch(prefix, {prefix: true, startRevision: header.revision + 1});
  let next = watch.next();
  for (;;) {
    // The events of one response are there at once.
    const events: WatchEvent[] = [];
    let one: IteratorResult<WatchEvent, void> | undefined = await next;
    while (one !== undefined) {
      if (one.done === true) return;
      events.push(one.value);
      next = watch.next();
      one = await Promise.race([next, cluster.sleep('1ms').then(() => undefined)]);
    }
    for (const changes of transactions(events)) await destination.txn({then: changes});
  }
}

/** One transaction for each revision of the source, or more if it has too many changes. */
function transactions(events: readonly WatchEvent[]): TxnOp[][] {
  const made: TxnOp[][] = [];
  let revision = 0;
  for (const {type, kv} of events) {
    if (kv.modRevision !== revision || made.at(-1)?.length === TXN_OPS_MAX) made.push([]);
    revision = kv.modRevision;
    made.at(-1)?.push(type === 'put' ? {put: {key: kv.key, value: kv.value}} : {delete: {key: kv.key}});
  }
  return made;
}

const endOf = (prefix: string): string =>
  `${prefix.slice(0, -1)}${String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)}`;

/** Keys with that prefix and their values. */
export async function contentOf(client: Client, prefix: string): Promise<Readonly<Record<string, string>>> {
  const {kvs} = await client.get(prefix, {prefix: true});
  return Object.fromEntries(kvs.map(({key, value}) => [key, value]));
}
