// scenarios/known-bugs/acts/lease.ts: what the acts of the known bugs in leases and locks mean.
import type {ActRules} from '../act-rule.ts';

export const LEASE_ACTS: ActRules = {
  '6098-restart': {
    say: ({member, keys, lease}) =>
      `${member} deletes ${keys} with ${lease}, to which its start has attached it because of an earlier revision`,
  },
  '6098-revisions': {
    say: ({member, lease}) => `${member} deletes each key of ${lease} in a revision of its own`,
  },
  '6098-snapshot': {
    say: ({member, keys, lease}) =>
      `${member} reads the leases of a snapshot after its keys, so ${keys} is not attached to ${lease}`,
  },
  6700: {
    say: ({member, how}) =>
      `${member} counts the time of leases with its wall clock, which has gone ${how}, so they end too ${how === 'back' ? 'late' : 'early'}`,
  },
  9399: {
    same: ['lease'],
    say: ({member, lease}) =>
      `${member} grants ${lease} with a TTL of more than 9,000,000,000 s, at which its expiry time overflows`,
  },
  23278: {
    say: ({member, keys}) => `${member} refuses to wait for ${keys}, because it watches as the user who waited first`,
  },
  11456: {
    say: ({member, keys, how}) =>
      how === 'client'
        ? `the client takes the lock after waiting, without checking that ${keys}, its own, still exists`
        : `${member} grants the lock, although ${keys} of the waiting client was deleted in the meantime`,
  },
  11689: {
    same: ['lease'],
    say: ({member, lease}) =>
      `${member} proposes to revoke ${lease} without the name of root, so members of 3.3 deny it and keep its keys`,
  },
  12291: {
    say: ({member, how}) =>
      `${member} orders the expiries of leases by its wall clock, which has gone ${how}, so it looks at them too late`,
  },
  12535: {
    same: ['lease'],
    say: ({member, lease}) =>
      `${member} reads only the leases with positive ids from its database, and forgets ${lease}`,
  },
  13508: {
    same: ['lease'],
    say: ({member, lease, how}) =>
      how === 'promotion'
        ? `${member} becomes the leader and schedules no checkpoint for ${lease}, so the next leader gives it the same time again`
        : `${member} keeps the remaining time of ${lease} only in memory, so it is lost at a restart`,
  },
  13932: {
    same: ['lease'],
    say: ({member, lease, how}) =>
      how === 'missing'
        ? `${member}, the leader, answers that ${lease} does not exist, without first applying the committed entries`
        : `${member}, the leader, answers that ${lease} exists, without first applying the committed entries`,
  },
  15247: {
    same: ['lease'],
    say: ({member, lease, how}) =>
      how === 'renew'
        ? `${member} has stood still, and renews ${lease} without checking that it is still the leader`
        : `${member}, the former leader, revokes ${lease} by its own outdated expiry time, without checking that it still leads`,
  },
  17506: {
    same: ['lease'],
    say: ({member, lease}) =>
      `${member} has no expiry time for ${lease}, because it does not lead its leases, and reports a remaining time of 292 years`,
  },
  20547: {
    same: ['lease'],
    say: ({member, lease}) => `${member} renews ${lease}, which was revoked while the renewal waited`,
  },
};
