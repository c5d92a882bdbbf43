// scenarios/audit/many-leases.ts: in the audit of leases: what a new leader does with a thousand of them, and the requests that show it.

import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {
  LeaseGrantResponse,
  LeaseLeasesResponse,
  LeaseTimeToLiveResponse,
} from '../../server-core/etcdserverpb/lease-messages.ts';
import {leaseGrantRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Auditor} from './auditor.ts';
import type {Route} from './calls.ts';
import {expectBetween, expectEqual, forbidden} from './expect.ts';

/** etcd: defaultLeaseCheckpointInterval. */
export const CHECKPOINT_S = 300;
/** A new leader lets 750 leases expire in a second, if there are 1000 or more. etcd: lessor.Promote. */
const CROWD_SIZE = 1_600;
/** Checkpoints in one entry of the log. etcd: maxLeaseCheckpointBatchSize. */
const CHECKPOINT_BATCH = 1_000;
const LATER_S = 20;
const CROWD_TTL = 15;

/** Of the committed entries. */
export function* lastIndex(auditor: Auditor): Fiber<number> {
  yield* auditor.sync();
  return (yield* auditor.ask<{raftIndex: number}>('Maintenance/Status', {})).raftIndex;
}

export function* listedLeases(auditor: Auditor, route: Route = {}): Fiber<Set<string>> {
  yield* auditor.sync();
  const {leases} = yield* auditor.ask<LeaseLeasesResponse>('Lease/LeaseLeases', {}, route);
  return new Set(leases.map(({id}) => id));
}

/** Up to 100 clients request leases at the same time. Returns their ids. */
export function* grantMany(auditor: Auditor, count: number, ttl: number): Fiber<string[]> {
  const client = auditor.unrecorded(auditor.random.pick(auditor.cluster.running()));
  const ids: string[] = [];
  let left = count;
  const grantSome = function* (): Fiber<void> {
    while (left-- > 0) {
      const request = leaseGrantRequest.make({ttl});
      const granted = yield* client.ask<LeaseGrantResponse>('/etcdserverpb.Lease/LeaseGrant', request);
      if (granted.kind === 'ok') ids.push(granted.response.id);
    }
  };
  for (const {ended} of Array.from({length: 100}, () => auditor.env.spawn('grants', grantSome()))) yield* until(ended);
  expectEqual('granted-lease-count', 'the number of granted leases', new Set(ids).size, count);
  return ids;
}

/** Returns the seconds that it took, with the election timeout that the new leader adds to all leases. */
export function* changeLeader(auditor: Auditor, {mayRestart = false} = {}): Fiber<number> {
  const {running, settings} = auditor.cluster;
  const sinceUs = auditor.nowUs;
  if (running().length === 1 || (mayRestart && auditor.oneIn(2))) yield* auditor.restartAll();
  else yield* auditor.perform({kind: 'move-leader', to: 'follower'});
  return Math.ceil((auditor.nowUs - sinceUs + settings.electionUs + settings.delayUsMax) / SECOND_US);
}

export function* secondsOf(auditor: Auditor, id: string): Fiber<number> {
  return (yield* auditor.ask<LeaseTimeToLiveResponse>('Lease/LeaseTimeToLive', {id})).ttl;
}

/** The checkpoints that are due together share entries of the log, and a new leader has all of them. etcd: checkpointScheduledLeases. */
export function* auditManyCheckpoints(auditor: Auditor): Fiber<void> {
  const ttl = CHECKPOINT_S + 100;
  const ids = yield* grantMany(auditor, CHECKPOINT_BATCH + 100, ttl);
  // The new leader schedules all checkpoints for the same time.
  yield* changeLeader(auditor);
  const indexBefore = yield* lastIndex(auditor);
  yield* auditor.sleep((CHECKPOINT_S + 20) * SECOND_US);
  expectBetween(
    'entries-for-checkpoints',
    'new entries in the log for many checkpoints',
    (yield* lastIndex(auditor)) - indexBefore,
    2,
    8,
  );
  const margin = 5 + (yield* changeLeader(auditor));
  for (const id of auditor.random.shuffle(ids).slice(0, 60)) {
    expectBetween(
      'ttl-after-many-checkpoints',
      'the remaining seconds of one of many leases after a checkpoint',
      yield* secondsOf(auditor, id),
      100 - margin,
      100 + margin,
    );
  }
  yield* auditor.sleep((100 + margin) * SECOND_US);
  yield* awaitRevocations(auditor, ids);
}

/** Leases that would expire together after an election are spread over time, and all are revoked. */
export function* auditCrowd(auditor: Auditor): Fiber<void> {
  const {settings} = auditor.cluster;
  const ttl = CROWD_TTL + Math.ceil((4 * settings.electionUs + 4 * settings.delayUsMax) / SECOND_US);
  const ids = yield* grantMany(auditor, CROWD_SIZE, ttl);
  const later = yield* grantMany(auditor, 3, ttl + LATER_S);
  const margin = yield* changeLeader(auditor);
  yield* expectTogether(auditor, later);
  const seconds: number[] = [];
  for (const id of auditor.random.shuffle(ids).slice(0, 40)) seconds.push(yield* secondsOf(auditor, id));
  const [first, last] = [Math.min(...seconds), Math.max(...seconds)];
  expectBetween(
    'first-of-many-ttl',
    'the remaining seconds of the first of many leases',
    first,
    ttl - margin,
    ttl + margin,
  );
  expectBetween(
    'many-leases-spread',
    'the seconds between the first and the last of many leases',
    last - first,
    1,
    3 + margin,
  );
  yield* auditor.sleep(last * SECOND_US);
  yield* awaitRevocations(auditor, ids);
}

/** A few leases that end long after a crowd are not spread. Revokes them. */
function* expectTogether(auditor: Auditor, ids: readonly string[]): Fiber<void> {
  const sinceUs = auditor.nowUs;
  const seconds: number[] = [];
  for (const id of ids) seconds.push(yield* secondsOf(auditor, id));
  const spreadMax = Math.ceil((auditor.nowUs - sinceUs) / SECOND_US + 0.5);
  expectBetween(
    'equal-leases-spread',
    'the seconds between the ends of three equal leases',
    Math.max(...seconds) - Math.min(...seconds),
    0,
    spreadMax,
  );
  for (const lease of ids) yield* auditor.operate({kind: 'lease-revoke', lease});
}

/** Each revocation can need a commit of the database, so the disks decide how long all of them take. */
function* awaitRevocations(auditor: Auditor, ids: readonly string[]): Fiber<void> {
  const {settings} = auditor.cluster;
  for (let left = ids.length; left > 0;) {
    yield* auditor.sleep(2 * SECOND_US + settings.delayUsMax);
    const [before, listed] = [left, yield* listedLeases(auditor)];
    left = ids.filter((id) => listed.has(id)).length;
    if (left === before) throw forbidden('many-leases-revoked', `${left} leases have expired, but are not revoked`);
  }
}
