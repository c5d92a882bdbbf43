// library/testing/odd-traffic.ts: traffic unlike that of scenarios: few values, any option, extreme numbers, and clients that give up at any time.
import type {Random} from '../../base/random.ts';
import type {RequestOp} from '../../server-core/etcdserverpb/types.ts';
import {
  compare,
  deleteRangeRequest,
  NO_LEASE,
  putRequest,
  rangeRequest,
  txnRequest,
} from '../../server-core/etcdserverpb/types.ts';
import type {Cluster} from '../run/cluster.ts';
import type {WireClients, WireLine} from './wire-client.ts';

const KEYS = ['a', 'b', 'c', 'a/1', 'l/x', '\xff\0'];
const LEASES = ['0000000000000001', '0000000000000002', '7fffffffffffffff'];
const LARGEST = Number.MAX_SAFE_INTEGER;

/** One client, until `isOver`. */
export async function oddClient(cluster: Cluster, clients: WireClients, random: Random, isOver: () => boolean) {
  const odd = new OddClient(random);
  let line: WireLine | undefined;
  while (!isOver()) {
    if (line === undefined || line.isClosed) line = clients.connect(random.pick(cluster.members).name);
    await odd.act(line, cluster);
    if (random.below(40) === 0) line.close();
    await cluster.sleep(random.below(40));
  }
}

class OddClient {
  private readonly random: Random;
  private revision = 1;

  constructor(random: Random) {
    this.random = random;
  }

  async act(line: WireLine, cluster: Cluster): Promise<void> {
    const {random} = this;
    const withinUs = random.pick([300, 3_000, 300_000, 1_000_000, 1_000_000]);
    const call = async (name: string, fields: object) => {
      const reply = await line.call(name, {...fields}, {withinUs});
      this.revision = reply.header?.revision ?? this.revision;
      return reply;
    };
    const stream = async (name: string, messages: readonly object[]) => {
      const opened = line.stream(name);
      for (const message of messages) opened.send({...message});
      await cluster.sleep(random.pick([0, 1, 30]));
      return opened;
    };
    const lease = random.pick(LEASES) as typeof NO_LEASE;
    const session = random.pick([lease, NO_LEASE]);
    const acts = [
      ...[1, 2, 3].map(() => () => call('KV/Put', this.put())),
      ...[1, 2, 3].map(() => () => call('KV/Range', this.range())),
      ...[1, 2, 3].map(() => () => call('KV/Txn', this.txn(2))),
      () => call('KV/DeleteRange', this.deletion()),
      () => call('KV/Compact', {revision: this.revision - random.between(3, 30)}),
      () => call('Lease/LeaseGrant', {id: session, ttl: random.pick([-1, 2, 5, LARGEST])}),
      () => call(random.pick(['Lease/LeaseRevoke', 'Lease/LeaseTimeToLive']), {id: lease}),
      () => call(random.pick(['Lease/LeaseLeases', 'Maintenance/Status', 'Cluster/MemberList', 'Health/Check']), {}),
      () => call('Maintenance/HashKV', {revision: this.someRevision()}),
      async () => (await stream('Lease/LeaseKeepAlive', [{id: lease}, {id: random.pick(LEASES)}])).cancel(),
      () => stream('KV/RangeStream', [{...this.range(), sortTarget: 'key'}]),
      async () => {
        const {key} = await call('Lock/Lock', {name: 'l', lease: session});
        if (key !== undefined) await call('Lock/Unlock', {key});
      },
      async () => {
        const {leader} = await call('Election/Campaign', {name: 'e', lease: session, value: this.value()});
        if (leader === undefined) return;
        await call('Election/Proclaim', {
          leader: {...leader, lease: random.pick([leader.lease, NO_LEASE])},
          value: 'p',
        });
        await call('Election/Leader', {name: 'e'});
        await call('Election/Resign', {leader});
      },
      async () => {
        const watches = await stream('Watch/Watch', [this.watch(), this.watch(), {cancel: {watchId: 7}}, this.watch()]);
        void cluster.sleep(random.below(2_000)).then(() => watches.send({progress: {}}));
        void cluster.sleep(random.below(4_000)).then(watches.cancel);
      },
    ];
    await random.pick<() => Promise<unknown>>(acts)();
  }

  private readonly flag = (oneIn: number): boolean => this.random.below(oneIn) === 0;
  private readonly key = (): string => (this.flag(40) ? '' : this.random.pick(KEYS));
  private readonly value = (): string => this.random.pick(['', 'x', 'x', 'y']);
  private readonly end = (): string => this.random.pick(['', '', '\0', 'b', 'c']);
  private readonly someRevision = (): number =>
    this.random.pick([0, 0, 0, 0, this.revision, Math.max(1, this.revision - 5), this.revision + 2, LARGEST]);

  private put() {
    const lease = (this.flag(5) ? this.random.pick(LEASES) : NO_LEASE) as typeof NO_LEASE;
    return putRequest(this.key(), this.value(), {
      lease,
      prevKv: this.flag(2),
      ignoreValue: this.flag(10),
      ignoreLease: this.flag(10),
    });
  }

  private deletion() {
    return deleteRangeRequest(this.key(), {rangeEnd: this.end(), prevKv: this.flag(2)});
  }

  private range(revision = this.someRevision()) {
    const {random, flag} = this;
    return rangeRequest(this.key(), {
      rangeEnd: this.end(),
      revision,
      limit: random.pick([0, 0, 1, 2, -1, LARGEST]),
      sortOrder: random.pick(['none', 'none', 'ascend', 'descend'] as const),
      sortTarget: random.pick(['key', 'key', 'version', 'create', 'mod', 'value'] as const),
      serializable: flag(4),
      keysOnly: flag(6),
      countOnly: flag(8),
      minModRevision: flag(6) ? this.someRevision() : 0,
    });
  }

  private txn(depth: number) {
    const {random} = this;
    const some = <T>(make: () => T): T[] => Array.from({length: random.below(3)}, make);
    const op = (): RequestOp =>
      random.pick<() => RequestOp>([
        () => ({kind: 'put', request: this.put()}),
        () => ({kind: 'range', request: this.range(0)}),
        () => ({kind: 'delete-range', request: deleteRangeRequest(this.key())}),
        () => (depth === 0 ? {kind: 'put', request: this.put()} : {kind: 'txn', request: this.txn(depth - 1)}),
      ])();
    const guard = () =>
      compare(
        this.key(),
        random.pick(['equal', 'not-equal', 'greater', 'less'] as const),
        this.flag(2) ? {kind: 'value', value: this.value()} : {kind: 'mod', number: this.someRevision()},
        this.end(),
      );
    return txnRequest({compare: some(guard), success: some(op), failure: some(op)});
  }

  private watch() {
    const {random, flag} = this;
    return {
      create: {
        key: this.key(),
        rangeEnd: this.end(),
        startRevision: this.someRevision(),
        progressNotify: flag(2),
        filters: random.pick([[], [], ['no-put'], ['no-delete', 9]]),
        prevKv: flag(2),
        watchId: random.pick([0, 0, 1, 7, 7, -1]),
        fragment: flag(2),
      },
    };
  }
}
