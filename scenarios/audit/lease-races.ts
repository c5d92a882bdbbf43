// scenarios/audit/lease-races.ts: requests about a lease, in the audit of leases, that the leader must not answer from its memory at once.
// etcd: EtcdServer.LeaseRenew, leaseTimeToLive, leaseHandler.ServeHTTP.

import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveResponse,
} from '../../server-core/etcdserverpb/lease-messages.ts';
import {leaseTimeToLiveRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {LEASE_CHANGES} from '../../server-core/release/ledger/lease.ts';
import type {Auditor} from './auditor.ts';
import {expectBetween, expectEqual} from './expect.ts';

const TTL = 200;
const TRIES = 8;

/** A lease that a follower has granted exists, also for a leader that has not applied the grant yet, because it defragments. #13675 */
export function* askBusyLeader(auditor: Auditor): Fiber<void> {
  const {random, cluster} = auditor;
  const leader = yield* auditor.leader();
  const follower = random.pick(cluster.running().filter((name) => name !== leader));
  const {waitsForApply} = switchesOf(LEASE_CHANGES, cluster.release);
  for (let count = 0; count < TRIES; count++) {
    const member = waitsForApply && count % 4 < 2 ? leader : follower;
    const stream = yield* auditor.open('Lease/LeaseKeepAlive', {member});
    const defragmented = auditor.beside(auditor.ask('Maintenance/Defragment', {}, {member: leader}));
    const {id} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: TTL}, {member: follower});
    if (count % 2 === 0) {
      stream.send({id});
      const what = 'the response to a keep-alive of a new lease';
      const got = yield* auditor.receive<LeaseKeepAliveResponse>(stream, 'new-lease-keep-alive', what, SECOND_US);
      expectEqual('new-lease-keep-alive-ttl', `the TTL in ${what}`, typeof got === 'string' ? got : got.ttl, TTL);
    } else {
      const {grantedTtl} = yield* auditor.ask<LeaseTimeToLiveResponse>('Lease/LeaseTimeToLive', {id}, {member});
      expectEqual('new-lease-granted-ttl', 'the granted TTL of a new lease', grantedTtl, TTL);
    }
    stream.cancel();
    yield* defragmented();
    yield* auditor.operate({kind: 'lease-revoke', lease: id});
  }
}

/** A member without a quorum may fail to say how long a lease lasts, but must not say that it has ended. */
export function* askWithoutQuorum(auditor: Auditor, member: string, {id, ttl}: LeaseGrantResponse): Fiber<void> {
  const timeoutUs = 5 * SECOND_US + 4 * auditor.cluster.settings.electionUs;
  const request = leaseTimeToLiveRequest.make({id});
  const got = yield* auditor
    .unrecorded(member)
    .call({method: '/etcdserverpb.Lease/LeaseTimeToLive', request, timeoutUs, isRepeatable: false});
  if (got.kind !== 'ok') return;
  const what = 'the remaining seconds of a lease at a member without a quorum';
  expectBetween(
    'ttl-without-quorum',
    what,
    (got.response as LeaseTimeToLiveResponse).ttl,
    ttl / 2,
    Number.POSITIVE_INFINITY,
  );
}
