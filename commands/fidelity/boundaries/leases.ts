// commands/fidelity/boundaries/leases.ts: what shows the changes of leases and locks.
import type {LEASE_CHANGES} from '../../../server-core/release/ledger/lease.ts';
import {ERR_LEASE_NOT_FOUND} from '../../../server-core/rpctypes/errors.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {withUsers} from './users.ts';

const ID = '0000000000000007';

/** What a field of the response to one call is. */
const fieldOf = (field: string, method: string, request: object) => ({
  show: async (context: ProbeContext) => {
    const reply = await (await context.raw()).call(method, request);
    return typeof reply === 'string' ? reply : reply[field];
  },
});

/** Seconds that a lease of 60 s has left after the clock of its member was moved. Simulation only. */
const ttlAfterStep = (by: string) => ({
  show: async ({cluster, raw}: ProbeContext) => {
    const calls = await raw();
    await calls.call('Lease/LeaseGrant', {id: ID, ttl: 60});
    await cluster.members[0].stepClock(by);
    await cluster.sleep('70s');
    const reply = await calls.call('Lease/LeaseRevoke', {id: ID});
    return typeof reply === 'string' ? reply : 'still exists';
  },
});

/** What a member does with a flag. */
const startsWith = (flag: string) => ({
  show: async ({cluster}: ProbeContext) => {
    const flags = {'experimental-enable-lease-checkpoint': true, [flag]: true, '3.4:logger': 'zap'};
    await cluster.members[0].restart({flags});
    return 'serves';
  },
});

export const LEASE_PROBES: Probes<typeof LEASE_CHANGES> = {
  minTtlFollowsElection: fieldOf('ttl', 'Lease/LeaseGrant', {ttl: 1}),
  deadlineFollowsWallClock: {case: 'clock-step-leases-6700'},
  namesRevokeFailure: {
    members: 2,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      await cluster.members[1]?.stop();
      await cluster.sleep('3s');
      const reply = await calls.call('Lease/LeaseRevoke', {id: ID});
      return String(reply).includes(ERR_LEASE_NOT_FOUND.message);
    },
  },
  answersMissingTtl: fieldOf('ttl', 'Lease/LeaseTimeToLive', {id: ID}),
  limitsRevocations: {notShown: 'needs thousands of leases'},
  refusesHugeTtl: {case: 'huge-lease-ttl-9399'},
  expiresAsRoot: {case: 'expired-keys-remain-11689'},
  revokesAsRoot: {notShown: 'needs members of 3.2 and 3.3 in one cluster'},
  repeatsRevocationLater: {notShown: 'the time between two attempts of the leader; no response has it'},
  hasCheckpoints: startsWith('experimental-enable-lease-checkpoint'),
  queueFollowsWallClock: ttlAfterStep('-1h'),
  repeatsSentCheckpoints: {notShown: 'needs 1000 leases and a leader change between two batches'},
  storesCheckpoints: startsWith('experimental-enable-lease-checkpoint-persist'),
  forgetsNegativeIds: {
    show: async ({cluster, raw}) => {
      await (await raw()).call('Lease/LeaseGrant', {id: 'fffffffffffffff0', ttl: 60});
      await cluster.members[0].restart();
      const reply = await (await raw()).call('Lease/LeaseTimeToLive', {id: 'fffffffffffffff0'});
      return typeof reply === 'string' ? reply : reply['grantedTtl'];
    },
  },
  waitsForApply: {
    notShown: 'the leader must apply more slowly than a follower; server-core/lease/known-bugs.test.ts does that',
  },
  checksTtlKeys: {
    show: async (context) => {
      const {call, root, u} = await withUsers(context);
      await call('Lease/LeaseGrant', {id: ID, ttl: 60}, root);
      await call('KV/Put', {key: 'z', lease: ID}, root);
      return call('Lease/LeaseTimeToLive', {id: ID, keys: true}, u);
    },
  },
  confirmsLeadership: {
    notShown:
      'the raft loop of the leader must stop while its other loops run; server-core/lease/known-bugs.test.ts does that',
  },
  renewsThroughQuorum: {
    members: 2,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      const leader = await cluster.leader();
      const at = cluster.members.indexOf(leader);
      await calls.call('Lease/LeaseGrant', {id: ID, ttl: 60}, {}, at);
      await cluster.members[1 - at]?.pause();
      const stream = calls.stream('Lease/LeaseKeepAlive', {}, at);
      stream.send({id: ID});
      return (await stream.heard()).length;
    },
  },
  refusesDemotedTtl: {notShown: 'a member is in this state for less than a millisecond'},
  renewsRevokedLease: {
    notShown: 'a revocation must be applied during a renewal; server-core/lease/known-bugs.test.ts does that',
  },
  locksConfirmTheirKey: {
    show: async ({cluster, raw}) => {
      const calls = await raw();
      for (const id of [ID, '0000000000000008']) await calls.call('Lease/LeaseGrant', {id, ttl: 60});
      const owner = await calls.call('Lock/Lock', {name: 'lock', lease: ID});
      const waiting = calls.call('Lock/Lock', {name: 'lock', lease: '0000000000000008'});
      await cluster.sleep('100ms');
      await calls.call('Lease/LeaseRevoke', {id: '0000000000000008'});
      await calls.call('Lock/Unlock', {key: typeof owner === 'string' ? '' : owner['key']});
      const reply = await waiting;
      return typeof reply === 'string' ? reply : 'locked';
    },
  },
  revokesKeyByKey: {case: 'revocation-in-parts-6098-revisions'},
  attachesFormerKeys: {case: 'former-lease-deletes-key-6098-restart'},
  snapshotDetachesKeys: {case: 'leased-key-remains-6098-snapshot'},
  exitsAtLostLease: {
    show: async ({cluster, client}) => {
      await client.put('a', '1', {lease: (await client.lease(600, {id: 'ffffffffffffffb3'})).id});
      await cluster.members[0].restart();
      return (await client.put('a', '2')).header.revision;
    },
  },
  exitsWithoutLeaderKey: {show: async ({raw}) => (await raw()).status('Election/Resign')},
  sharesTokenOfWaiters: {notShown: 'it came with the Lock service, so it has no other side; its case shows it'},
  pausesBetweenForwards: {notShown: 'the time between two attempts of a member; no response has it'},
  limitsPeerRequests: {notShown: 'members send no such request'},
  checksByTicker: {notShown: 'changes the time of an expiry by less than 500 ms'},
  hasFastKeepAlive: {notShown: 'the leader must apply slowly; server-core/lease/known-bugs.test.ts does that'},
};
