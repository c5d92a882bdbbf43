// cluster/clients/traffic/workloads/kv-options.ts: uses every option of the KV service: order, limit, keys only, count only, revision bounds, past
// revisions, previous pairs, leases, ignore_value, ignore_lease, comparisons of ranges, and nested transactions. The clients of
// traffic-client.ts send simpler requests; both use the same keys.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {Random} from '../../../../base/random.ts';
import type {Compare, KeyValue, KvRequest, KvStep, Outcome, RangeRequest} from '../../../../history/operation.ts';
import type {LeaseGrantResponse} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import {leaseGrantRequest} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import {callOf, outcomeOf} from '../../../evidence/translate.ts';
import type {Workplace} from '../workload.ts';

const PAUSE_US_MAX = 200_000;
/** The lease outlives usual runs: its keys disappear only with a release that ends leases early. */
const TTL_SECONDS = 3_600;
/** Of a transaction inside a transaction inside a transaction. */
const DEPTH_MAX = 2;
/** One transaction in this number changes only this key, so most of them change it twice, which etcd rejects. */
const DUPLICATE_ONE_IN = 8;
const DUPLICATE_KEY = 'k0';

export function* kvOptionsUser(_env: Env, place: Workplace): Fiber<void> {
  const {client, traffic, known, random, pause, index, maySend} = place;
  const granted = yield* client.ask<LeaseGrantResponse>(
    '/etcdserverpb.Lease/LeaseGrant',
    leaseGrantRequest.make({ttl: TTL_SECONDS}),
  );
  const lease = granted.kind === 'ok' ? granted.response.id : undefined;
  const requests = new OptionRequests({
    random,
    known,
    lease,
    keyCount: traffic.keyCount,
    name: `o${index}`,
    nestsWrites: (traffic.workloads.quotaFillers ?? 0) === 0 || maySend('nested-puts-at-quota'),
    readsPastInTxns: maySend('past-reads-in-txns'),
    deletesInTxns: maySend('deletes-in-txns'),
  });
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const request = requests.next();
    requests.learn(request, outcomeOf(request, yield* client.call(callOf(request))));
  }
}

interface RequestOptions extends Pick<Workplace, 'random' | 'known'> {
  /** Absent: keys are attached to none. */
  readonly lease: string | undefined;
  readonly keyCount: number;
  /** Distinguishes the values of this client from all others. */
  readonly name: string;
  readonly nestsWrites: boolean;
  readonly readsPastInTxns: boolean;
  readonly deletesInTxns: boolean;
}

class OptionRequests {
  private readonly options: RequestOptions;
  private readonly random: Random;
  private seenRevision = 1;
  /** The pairs of the last read that returned any. Their revisions and versions divide the keys of a range, others rarely do. */
  private seenPairs: readonly KeyValue[] = [];
  private valueCount = 0;

  constructor(options: RequestOptions) {
    this.options = options;
    this.random = options.random;
  }

  next(): KvRequest {
    const {random} = this;
    switch (random.below(5)) {
      case 0:
        return this.put(this.key());
      case 1:
        return this.txn(0, random.below(DUPLICATE_ONE_IN) === 0 ? undefined : new Set());
      case 2:
        return {kind: 'delete-range', key: this.key(), ...this.prevKv()};
      default:
        return {...this.range(), ...this.maybe({revision: this.revision()}), ...this.maybe({serializable: true})};
    }
  }

  learn(request: KvRequest, outcome: Outcome): void {
    if (outcome.kind !== 'ok') return;
    const {response} = outcome;
    this.seenRevision = Math.max(this.seenRevision, response.revision);
    const isNewest = request.kind === 'range' && request.revision === undefined;
    if (isNewest && response.kind === 'range' && response.kvs.length > 0) this.seenPairs = response.kvs;
  }

  private key(): string {
    return `k${this.random.below(this.options.keyCount)}`;
  }

  private value(): string {
    return `${this.options.name}.${this.valueCount++}`;
  }

  private maybe<T extends object>(option: T): Partial<T> {
    return this.random.below(3) === 0 ? option : {};
  }

  private revision(): number {
    return this.random.between(1, this.seenRevision);
  }

  private prevKv(): {prevKv?: boolean} {
    return this.options.known?.returnsPrevKv === false ? {} : this.maybe({prevKv: true});
  }

  private range(): RangeRequest {
    const {random} = this;
    const order = random.pick([undefined, 'ascend', 'descend'] as const);
    const bounds = this.options.known?.knowsRevisionBounds === false ? {} : this.bounds();
    return {
      kind: 'range',
      ...random.pick([{key: 'k', end: 'l'}, {key: this.key(), end: '\0'}, {key: this.key()}]),
      ...this.maybe({limit: random.between(1, 4)}),
      ...(random.below(5) === 0 ? {keysOnly: true} : {}),
      ...(random.below(8) === 0 ? {countOnly: true} : {}),
      ...(order === undefined
        ? {}
        : {order, sortBy: random.pick(['key', 'version', 'create', 'mod', 'value'] as const)}),
      ...bounds,
    };
  }

  /** One of the bounds, mostly exactly at a pair. */
  private bounds(): Partial<RangeRequest> {
    const {random, seenPairs} = this;
    if (seenPairs.length === 0 || random.below(3) > 0) return {};
    const {modRevision, createRevision} = random.pick(seenPairs);
    return random.pick([
      {minModRevision: modRevision},
      {maxModRevision: modRevision},
      {minCreateRevision: createRevision},
      {maxCreateRevision: createRevision},
    ]);
  }

  private put(key: string): KvStep {
    const {random} = this;
    const {known, lease} = this.options;
    const prevKv = this.prevKv();
    const attached = lease === undefined || random.below(2) === 0 ? {} : {lease};
    if (known?.knowsIgnoredParts === false) return {kind: 'put', key, value: this.value(), ...attached, ...prevKv};
    switch (random.below(4)) {
      case 0:
        return {kind: 'put', key, value: '', ignoreValue: true, ...attached, ...prevKv};
      case 1:
        return {kind: 'put', key, value: this.value(), ignoreLease: true, ...prevKv};
      default:
        return {kind: 'put', key, value: this.value(), ...attached, ...prevKv};
    }
  }

  private compare(): Compare {
    const {random} = this;
    const {known, lease = ''} = this.options;
    const isNew = known === undefined;
    const results = [
      'equal',
      'greater',
      'less',
      ...(known?.knowsRevisionBounds === false ? [] : ['not-equal']),
    ] as const;
    const pair = this.seenPairs.length > 0 && random.below(2) === 0 ? random.pick(this.seenPairs) : undefined;
    const where = {
      key: pair?.key ?? this.key(),
      ...(isNew && random.below(2) === 0 ? {end: 'l'} : {}),
      result: random.pick(results) as Compare['result'],
    };
    const target = random.pick([
      'version',
      'create',
      'mod',
      'value',
      ...(isNew && lease !== '' ? ['lease'] : []),
    ] as const);
    switch (target) {
      case 'version':
        return {...where, target, operand: pair?.version ?? random.below(4)};
      case 'create':
        return {...where, target, operand: pair?.createRevision ?? (random.below(2) === 0 ? 0 : this.revision())};
      case 'mod':
        return {...where, target, operand: pair?.modRevision ?? (random.below(2) === 0 ? 0 : this.revision())};
      case 'lease':
        return {...where, target, operand: lease};
      default:
        return {...where, target: 'value', operand: `${this.options.name}.${random.below(this.valueCount + 1)}`};
    }
  }

  /** `changed`: keys that are changed already. Undefined: all changes are of one key. */
  private txn(depth: number, changed: Set<string> | undefined): Extract<KvStep, {kind: 'txn'}> {
    const {random} = this;
    const steps = () => Array.from({length: random.between(0, 3)}, () => this.step(depth, changed));
    return {
      kind: 'txn',
      compare: Array.from({length: random.below(3)}, () => this.compare()),
      success: steps(),
      failure: steps(),
    };
  }

  private step(depth: number, changed: Set<string> | undefined): KvStep {
    const {random} = this;
    const kind = random.below(5);
    if (kind === 0 && depth < DEPTH_MAX && this.options.known === undefined) return this.txn(depth + 1, changed);
    const key = changed === undefined ? DUPLICATE_KEY : this.key();
    if (kind < 2 || changed?.has(key) === true || (depth > 0 && !this.options.nestsWrites))
      return {...this.range(), ...(this.options.readsPastInTxns ? this.maybe({revision: this.revision()}) : {})};
    changed?.add(key);
    return kind === 2 && this.options.deletesInTxns ? {kind: 'delete-range', key, ...this.prevKv()} : this.put(key);
  }
}
