// cluster/clients/traffic/workloads/users.ts: clients that log in as users with few permissions, and do what is permitted and what is not: read,
// write, watch, use leases of others, and change users. The first one also has the administrator, which changes their permissions in the meantime.
import {prefixEnd} from '../../../../base/byte-string.ts';
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {LeaseId} from '../../../../base/ids.ts';
import type {Random} from '../../../../base/random.ts';
import type {Compare, KvRequest, KvStep} from '../../../../history/operation.ts';
import type {WatchLogRequest} from '../../../../history/watch-log.ts';
import type {Call, CallResult} from '../../../../server-core/client/client.ts';
import type {User} from '../../../../server-core/client/credentials.ts';
import type {Method} from '../../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import type {RangeResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {NO_LEASE} from '../../../../server-core/etcdserverpb/types.ts';
import type {RecordedClient} from '../../../evidence/recorded-client.ts';
import {callOf} from '../../../evidence/translate.ts';
import {APP, type CheckedRequests, checkedBy, passwordOf, ROOT, USER_NAMES} from '../users.ts';
import type {Workplace} from '../workload.ts';
import {administer} from './user-admin.ts';

const PAUSE_US_MAX = 60_000;
/** Calls of one login. */
const CALLS_MAX = 40;
/** Keys that only these users and root write. */
const OWN_KEYS = ['u0', 'u1', 'u2'];
const KEYS_MAX = 5;
const WATCH_US_MAX = 3_000_000;
/** Between two calls of an application that has little to do: its token expires if --auth-token-ttl is short. */
const IDLE_US_MAX = 5_000_000;

export function* user(env: Env, place: Workplace): Fiber<void> {
  const {traffic, random, connect, beside, watch, pause, releases} = place;
  const shared = Array.from({length: Math.min(KEYS_MAX, traffic.keyCount)}, (_, i) => `k${i}`);
  const keys = [...shared, ...OWN_KEYS];
  const checked = checkedBy(place.hasExemptions ? releases : []);
  // `checked` selects the requests; this puts into the record that some are missing.
  for (const avoided of ['forbidden-requests', 'changed-permissions'] as const) place.maySend(avoided);
  if (place.index === 0) {
    const admin = {client: connect({user: ROOT}), random: random.stream('admin'), pause, keys, checked};
    beside('admin', administer(env, admin));
  }
  beside('idle', useRarely(connect({user: APP}), place));
  const requests = new UserRequests(random.stream('requests'), place.index, keys, checked);
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const as = {user: drawUser(random)};
    const client = connect(as);
    // Without a token, because the password is wrong or authentication is disabled, it tries nevertheless.
    const failure = yield* client.login();
    const callCount = random.below(failure === undefined ? CALLS_MAX : 3);
    for (let i = 0; i < callCount && (yield* pause(random.below(PAUSE_US_MAX))); i++) {
      if (random.below(12) === 0) watch(requests.watch(), random.below(WATCH_US_MAX), as);
      else requests.learn(yield* client.call(requests.next(client)));
    }
    client.close();
  }
}

function* useRarely(client: RecordedClient, {pause, random}: Workplace): Fiber<void> {
  const own = random.stream('idle');
  while (yield* pause(own.below(IDLE_US_MAX))) yield* client.call(callOf({kind: 'range', key: 'k0'}));
}

/** Mostly a user with one of the passwords that it had; sometimes no user at all. */
function drawUser(random: Random): User | 'none' {
  const name = random.pick(USER_NAMES);
  return random.below(10) === 0 ? 'none' : {name, password: passwordOf(name, random.below(3) === 0)};
}

/** Draws requests. Remembers leases that it has seen. */
class UserRequests {
  private readonly random: Random;
  private readonly number: number;
  private readonly keys: readonly string[];
  private readonly checked: CheckedRequests;
  private seenLease: LeaseId | undefined;
  private valueCount = 0;

  constructor(random: Random, number: number, keys: readonly string[], checked: CheckedRequests) {
    this.random = random;
    this.number = number;
    this.keys = keys;
    this.checked = checked;
  }

  next(client: RecordedClient): Call {
    const {random} = this;
    return random.below(8) === 0 ? this.otherCall(client.options.user?.name ?? '') : callOf(this.request());
  }

  learn(result: CallResult): void {
    if (result.kind === 'error' || !('kvs' in result.response)) return;
    const {kvs} = result.response as RangeResponse;
    this.seenLease = kvs.find(({lease}) => lease !== NO_LEASE)?.lease ?? this.seenLease;
  }

  watch(): WatchLogRequest {
    const {random} = this;
    const {key, end} = this.range(this.checked.openWatches);
    return {
      key,
      ...(end === undefined ? {} : {rangeEnd: end}),
      prevKv: random.below(2) === 0,
      startRevision: random.below(3) === 0 ? 1 : 0,
    };
  }

  private request(): KvRequest {
    const {random, seenLease} = this;
    switch (random.below(10)) {
      case 0:
        return seenLease === undefined ? this.read() : {kind: 'lease-revoke', lease: seenLease};
      case 1:
      case 2:
        return this.put(true);
      case 3:
        return this.deletion();
      case 4:
      case 5:
      case 6:
        return this.txn(this.checked.nestedTxns);
      case 7:
        return {...this.read(), serializable: true};
      default:
        return this.read();
    }
  }

  private key(): string {
    return this.random.pick(this.keys);
  }

  private range(isOpen = true): {readonly key: string; readonly end?: string} {
    const {random, keys} = this;
    const from = random.below(keys.length);
    const key = keys[from] ?? '';
    if (random.below(2) === 0) return {key};
    return {key, end: random.pick([...keys.slice(from + 1), isOpen ? '\0' : 'v'])};
  }

  private read(): Extract<KvStep, {kind: 'range'}> {
    return {kind: 'range', ...this.range()};
  }

  private put(isWhole: boolean): KvStep {
    const {random, seenLease} = this;
    const value = `user ${this.number}.${this.valueCount++}`;
    const put = {kind: 'put', key: this.key(), value} as const;
    if (!isWhole) return put;
    const lease = seenLease !== undefined && random.below(2) === 0 ? {lease: seenLease} : {};
    return {...put, ...lease, prevKv: random.below(3) === 0};
  }

  /** Only keys with the same first letter: others belong to other workloads. */
  private deletion(): KvStep {
    const {random, keys} = this;
    const key = this.key();
    const ends = [...keys.filter((other) => other[0] === key[0] && other > key), prefixEnd(key.slice(0, 1))];
    const end = random.below(2) === 0 ? {} : {end: random.pick(ends)};
    return {kind: 'delete-range', key, ...end, prevKv: random.below(3) === 0};
  }

  private txn(canNest: boolean): Extract<KvStep, {kind: 'txn'}> {
    const {random, checked} = this;
    const compare = Array.from({length: random.below(3)}, (): Compare => {
      return {key: this.key(), target: 'version', result: 'greater', operand: random.below(3)};
    });
    const writes = random.below(3) > 0;
    const reads = !writes || checked.readsWithWrites;
    const branch = () => this.branch(writes, reads, canNest);
    return {kind: 'txn', compare, success: branch(), failure: branch()};
  }

  /** At most one write: two of one key are an error. */
  private branch(writes: boolean, reads: boolean, canNest: boolean): KvStep[] {
    const {random, checked} = this;
    const steps: KvStep[] = [];
    if (writes && random.below(3) > 0)
      steps.push(random.below(4) === 0 ? this.deletion() : this.put(checked.putsInTxns));
    if (reads && random.below(2) === 0) steps.push(this.read());
    if (canNest && random.below(6) === 0) steps.push({...this.txn(false), success: [this.read()], failure: []});
    return steps;
  }

  /** What only root may do, and what users see of themselves. */
  private otherCall(name: string): Call {
    const {random, seenLease, checked} = this;
    const call = (service: string, fields: object): Call => {
      const method = `/etcdserverpb.${service}` as Method;
      return {method, request: RPCS[method].request.make(fields)};
    };
    const perm = {type: 'readwrite', key: '\0', rangeEnd: '\0'};
    const own = [
      call('Auth/UserGet', {name}),
      call('Auth/UserGrantRole', {user: name, role: 'root'}),
      call('Auth/UserAdd', {name: 'mallory', password: 'mallory', options: {noPassword: false}}),
      call('Auth/UserChangePassword', {name: 'mallory', password: 'mallory'}),
      call('Auth/RoleGrantPermission', {name: 'red', perm}),
      call('Auth/AuthDisable', {}),
      call('Auth/UserList', {}),
    ];
    if (!checked.otherCalls) return random.pick(own);
    const lease = seenLease === undefined ? [] : [call('Lease/LeaseTimeToLive', {id: seenLease, keys: true})];
    return random.pick([...own, ...lease, call('KV/Compact', {revision: 2})]);
  }
}
