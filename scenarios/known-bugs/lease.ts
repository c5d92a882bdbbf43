// scenarios/known-bugs/lease.ts: known bugs of leases and locks.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const LEASE_BUGS = {
  '6098-restart': {
    title: 'After a restart, a lease deletes keys that it no longer has',
    releases: '3.0.0-3.0.5',
    affects:
      'Keys that got another lease, or none, while their first lease still exists. A restarted member deletes them when that lease ends; the others keep them.',
    workaround: copyFirst('Upgrade to 3.0.6 or newer. Replace a member whose revision differs.'),
    story: 'The start attached a key to the lease of each of its revisions. 3.0.6 uses only the newest one.',
    sources: '#6098, 2e9277977; mvcc/kvstore.go: restore',
    case: 'former-lease-deletes-key-6098-restart',
  },
  '6098-snapshot': {
    title: 'A member that received a snapshot keeps the keys of leases that end',
    releases: '3.0.0-3.0.5',
    affects:
      'Members that joined or caught up while keys had leases. Their data differs when such a lease ends, and they exit at the next change of one of its keys.',
    workaround: copyFirst('Upgrade to 3.0.6 or newer. Replace a member whose revision differs.'),
    story: 'The keys were attached first. Then the leases were read again, without keys. 3.0.6 reads the leases first.',
    sources: '#6098, a7d6e2927; etcdserver/server.go: applySnapshot',
    case: 'leased-key-remains-6098-snapshot',
  },
  '6098-revisions': {
    title: 'The keys of a lease are deleted one by one, in another order on each member',
    releases: '3.0.0-3.0.5',
    affects:
      'Leases with several keys. Members have different events at the same revision, so a watch that changes its member can miss a deletion.',
    workaround: 'Upgrade to 3.0.6 or newer.',
    story: 'Each deletion was a transaction of its own, in the order of a Go map. 3.0.6 uses one transaction.',
    sources: '#6098, 07e421d24; lease/lessor.go: Revoke',
    case: 'revocation-in-parts-6098-revisions',
  },
  '6570': {
    title: 'A lease that was just renewed disappears after a leader change',
    releases: '3.0',
    affects: 'Clients that renew a lease in the moment of a leader change.',
    workaround: 'Upgrade to 3.1.0 or newer.',
    story:
      'A new leader renewed leases before it had applied the revocations of the old one. 3.1.0 waits for its first own entry.',
    sources: '#6570; etcdserver/server.go: run',
    notShown: 'a renewal must reach a new leader in the milliseconds before it has applied the revocation',
  },
  '9399': {
    title: 'A lease with a huge TTL ends the member',
    releases: '3.0-3.1, 3.2.0-3.2.16, 3.3.0-3.3.1',
    affects: 'Clusters with clients that request a TTL of more than 292 years.',
    workaround: 'Upgrade to 3.2.17, 3.3.2 or newer.',
    story: 'The TTL overflowed the time type of Go. The fixed releases reject it.',
    sources: '#9399; lease/lessor.go: Grant',
    case: 'huge-lease-ttl-9399',
  },
  '12535': {
    title: 'Leases with negative ids are lost at a restart',
    releases: '3.0-3.3, 3.4.0-3.4.19, 3.5.0-3.5.2',
    affects:
      'Clients that choose the ids of their leases. After a restart of one member, it rejects puts with such a lease, and the others accept them. If a put keeps the lease of its key, the restarted member exits with "unexpected error from lease Attach".',
    workaround: 'Upgrade to 3.4.20, 3.5.3 or newer.',
    story: 'The search for leases at the start began at id 0. As bytes, negative ids are greater than all others.',
    sources: '#12535 #13676 #14239; lease/lessor.go: initAndRecover',
    case: 'negative-lease-id-12535',
  },
  '13932': {
    title: 'A new lease cannot be renewed: "requested lease not found"',
    releases: '3.0-3.3, 3.4.0-3.4.19, 3.5.0-3.5.2',
    affects:
      'Clients that renew a lease right after they have created it, while the leader is slow. They treat their session as lost.',
    workaround: 'Upgrade to 3.4.20, 3.5.3 or newer.',
    story:
      'The leader answered from memory, although it had not applied the creation yet. The fixed releases wait for that.',
    sources: '#13690 #13932 #14177; etcdserver/v3_server.go: LeaseRenew',
    case: 'new-lease-not-renewed-13932',
  },
  '20547': {
    title: 'A lease that was revoked is renewed successfully',
    releases: '3.4.0-3.4.37, 3.5.0-3.5.22, 3.6.0-3.6.4',
    affects: 'Clients that renew a lease while another client revokes it. The first one still uses it.',
    workaround: 'Upgrade to 3.4.38, 3.5.23, 3.6.5 or newer.',
    story:
      'The renewal found the lease, then waited for raft, and continued although the lease was revoked in the meantime. The fixed releases look again.',
    sources: '#20547 #20590 #20615; lease/lessor.go: Renew',
    case: 'revoked-lease-renewed-20547',
  },
  '15247': {
    title: 'A leader that was replaced revokes leases that clients renew',
    releases: '3.0-3.3, 3.4.0-3.4.30, 3.5.0-3.5.12',
    affects:
      'Clusters whose leader stops for longer than the TTL, for example because of a slow disk. Locks and the leases of Kubernetes are lost.',
    workaround:
      'Upgrade to 3.4.31, 3.5.13 or newer. If a whole machine is paused, this still happens from 3.4.34 and 3.5.16 on.',
    story:
      'The old leader had no message from the new one and let leases expire that were renewed there. The fixed releases send a request to a quorum first; later ones skip this if their clock ran recently.',
    sources: '#15247 #12528 #16822 #18439; lease/lessor.go: revokeExpiredLeases',
    case: 'old-leader-revokes-leases-15247',
  },
  '12291': {
    title: 'When the clock goes back, leases live longer',
    releases: '3.0, 3.4',
    affects: 'Clusters whose leader gets a time correction by more than the TTL of a lease.',
    workaround: 'Upgrade to 3.5.0 or newer. Let NTP change the time slowly.',
    story: 'The order of expiry used the wall clock. 3.5.0 uses the monotonic clock.',
    sources: '#12291 #12292; lease/lease_queue.go',
    case: 'clock-goes-back-12291',
  },
  '6700': {
    title: 'When the clock goes forward, leases expire early',
    releases: '3.0',
    affects: 'Clusters whose leader gets a time correction.',
    workaround: 'Upgrade to 3.1.0 or newer.',
    story: 'Deadlines used the wall clock; the Go of that time had no other.',
    sources: '#6700; lease/lessor.go',
    case: 'clock-step-leases-6700',
  },
  '13172': {
    title: 'With authentication, leases never expire after a leader has received a snapshot',
    releases: '3.3, 3.4.0-3.4.18, 3.5.0-3.5.4',
    affects:
      'Clusters with simple tokens in which the leader once caught up by a snapshot. Expired keys stay until another member leads.',
    workaround: 'Upgrade to 3.4.19, 3.5.5 or newer. `etcdctl move-leader` helps at once.',
    story:
      'The leader revokes leases with a token of its own. It could not create one, because authentication came with the snapshot and not with a request.',
    sources: '#13172 #13205 #13206; auth/store.go: Recover',
    case: 'leases-never-expire-13172',
  },
  '13508': {
    title: 'With lease checkpoints, a leader change gives leases their full time again',
    releases: '3.4.0-3.4.19, 3.5.0-3.5.1',
    affects: 'Clusters with --experimental-enable-lease-checkpoint and long leases.',
    workaround:
      'Upgrade to 3.4.20, 3.5.2 or newer, and add --experimental-enable-lease-checkpoint-persist. In 3.6, use the feature gate LeaseCheckpoint.',
    story: 'Remaining times were not stored, and a new leader did not record them any more.',
    sources: '#13491 #13508 #14253; lease/lessor.go: Promote',
    case: 'checkpoint-lost-13508',
  },
  '17506': {
    title: 'A leader that was just replaced reports a remaining time of 292 years',
    releases: '3.0-3.3, 3.4.0-3.4.31, 3.5.0-3.5.13',
    affects: 'Clients that read the remaining time of a lease in the moment of a leader change.',
    workaround: 'Upgrade to 3.4.32, 3.5.14 or newer.',
    story:
      'Members that do not lead have no deadlines, and the answer was computed from that. The fixed releases return an error, so the client repeats the request.',
    sources: '#17506; etcdserver/v3_server.go: LeaseTimeToLive',
    notShown: 'a member is in this state for less than a millisecond; server-core/lease/known-bugs.test.ts shows it',
  },
  '11456': {
    title: 'A client gets a lock although its lease has expired',
    releases: '3.0-3.4',
    affects: 'Clients that are paused while they wait for a lock: two of them hold it.',
    workaround: 'Upgrade to 3.5.0 or newer. In any case, protect the resource with the revision of the lock key.',
    story: 'A client that waits only looked for older keys, not for its own.',
    sources: '#11456 #11408 #11490; clientv3/concurrency/mutex.go: Lock',
    case: 'lock-of-expired-lease-11456',
  },
} as const satisfies KnownBugs;
