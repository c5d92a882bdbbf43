// scenarios/known-bugs/acts/etcd-2.ts: what the acts of the known bugs in etcd 0.4, etcd 2 and the v2 API mean.
import type {ActRules} from '../act-rule.ts';

export const ETCD_2_ACTS: ActRules = {
  518: {
    say: ({member, keys}) =>
      `${member} executes an update with dir=true on ${keys}, which is no directory, and empties it`,
  },
  2245: {
    say: ({member, keys}) =>
      `${member} writes ${keys} into a snapshot with the index of its creation as that of its last change`,
  },
  2461: {
    say: ({member}) => `${member} forgets its vote when its role begins again in the same term`,
  },
  2819: {
    say: ({member}) => `${member} finds the last record of its WAL cut off, and exits instead of repairing it`,
  },
  5182: {
    say: ({member, user}) => `${member} changes the roles of ${user}, and also stores the empty password`,
  },
  5460: {
    say: ({member, keys}) =>
      `${member} counts the refresh of ${keys} in its history for watches, but does not store it there`,
  },
  5651: {
    say: ({member, keys}) => `${member} refreshes ${keys} with a condition, and empties it`,
  },
  6883: {
    say: ({member}) => `${member} exits at its start, because it finds the database that 3.0 has left`,
  },
  'created-on-0.4': {
    say: ({member, keys}) => `${member} converts the creation of ${keys} in the log of 0.4 into an update, which fails`,
  },
  'quorum-read-on-0.4': {
    say: ({member}) =>
      `${member} exits at a quorum read in the log of 0.4, which it cannot convert, and leaves an empty WAL`,
  },
  'ttl-on-0.4': {
    say: ({member, keys}) =>
      `${member} converts the expiry time of ${keys} in the log of 0.4 into seconds, where it later reads nanoseconds`,
  },
  'fsync-error-on-0.4': {
    say: ({member, entry}) => `${member}, the leader, ignores an error of fsync, and commits ${entry}`,
  },
  'votes-on-0.4': {
    say: ({member}) => `${member} restarts without its vote, so it can vote again in the same term`,
  },
  'late-messages-on-0.4': {
    say: ({member, entry}) =>
      `${member} cuts its log after ${entry} for a late message, although the entries after it do not conflict with that message`,
  },
  'sync-on-0.4': {say: ({member, entry}) => `${member}, the only member, commits ${entry} without fsync`},
  'torn-entries-on-0.4': {
    say: ({member, entry}) => `${member} starts with ${entry} in its log, which was written only in part`,
  },
};
