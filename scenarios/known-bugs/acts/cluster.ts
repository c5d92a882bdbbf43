// scenarios/known-bugs/acts/cluster.ts: what the acts of the known bugs in raft, starts, members and upgrades mean.
import type {ActRules} from '../act-rule.ts';

export const CLUSTER_ACTS: ActRules = {
  5833: {
    say: ({member}) => `${member} exits, because the snapshot from a leader of 2.3 has no database`,
  },
  5841: {
    say: ({member}) => `${member} exits at its start, because its data from 2.3 have no database`,
  },
  6309: {
    say: ({member}) => `${member} exits at its start, because its database has had no index since the upgrade from 2.3`,
  },
  7331: {
    say: ({member, entry}) =>
      `${member}, a new leader, answers a read with the index of ${entry} before it has committed an entry in its own term`,
  },
  9480: {
    say: ({member}) =>
      `${member} takes its database, which has no index because only the v2 API was used, for an outdated one, and exits`,
  },
  10219: {
    say: ({member, entry}) =>
      `${member} starts from the snapshot file of ${entry}, which its WAL does not confirm, because it ended before it had stored both`,
  },
  12913: {
    say: ({member}) => `${member} exits, because its data have keys of the v2 API, which its release does not support`,
  },
  13196: {
    say: ({member, peer}) =>
      `${member} reads the member list from its database, which differs from the v2 store in ${peer}`,
  },
  13514: {
    say: ({member, entry}) =>
      `${member} puts the received database of ${entry} in place at its start, continues with the one that it has closed, and exits`,
  },
  14009: {
    say: ({member, entry}) =>
      `${member} cuts its log at the stored commit index for --force-new-cluster, although its database has applied the entries up to ${entry}`,
  },
  14370: {
    say: ({member, entry}) =>
      `${member}, the only voter, counts ${entry} as committed and applies it before it is in the WAL`,
  },
  14420: {
    say: ({member}) => `${member} exits where it logs that it repeats a read request, because it has no zap logger`,
  },
  15069: {
    say: ({member}) =>
      `${member} takes the cut-off last record of its WAL for one that is too large, and exits instead of repairing it`,
  },
  15096: {
    say: ({member, peer}) =>
      `${member}, the leader, has not yet applied the addition of ${peer}, and promotes it without checking that it has caught up`,
  },
  16028: {
    say: ({member}) => `the tool restores ${member} at the revision of the backup, and has no option to raise it`,
  },
  17009: {
    say: ({member}) =>
      `${member} checks its health with a v2 read, which leaves an entry in the log on which 3.6 does not start`,
  },
  20809: {
    say: ({member}) =>
      `${member} has the v2 API, and so answers a health probe with a v2 read, which leaves an entry in the log on which 3.6 does not start`,
  },
  17081: {
    say: ({member, peer}) =>
      `${member} passes a message to raft that is addressed to ${peer}, which had its address before`,
  },
  19557: {
    onlyFor: {
      name: [
        'member-listed-without-name',
        'member-listed-without-url',
        'attributes-missing',
        'stored-attributes-missing',
      ],
    },
    say: ({member, peer, how}) =>
      how !== undefined
        ? `${member} stores the ${how === 'name' ? 'name' : 'new peer URLs'} of ${peer} only in the v2 store, not in the database that 3.6 reads`
        : `${member} stores the promotion of ${peer} only in the v2 store; in the database, which 3.6 reads, it stays a learner`,
  },
  20071: {
    say: ({member, entry}) =>
      `${member} cuts ${entry}, a change of members, from its log for --force-new-cluster, but keeps its effect in the database`,
  },
  20340: {
    say: ({member, peer, how}) =>
      how === 'exit'
        ? `${member} replays the promotion of ${peer}, which was removed later, and exits because it does not find that member`
        : `${member} replays the promotion of ${peer}, which was removed later, and leaves it a learner in the v2 store, so there are too many learners for the next one`,
  },
  20418: {
    say: ({member, entry}) =>
      `${member} takes late heartbeat responses, for a read request that was repeated with the same id, as proof that it still leads, and confirms a newer read with the index of ${entry}`,
  },
  20494: {
    say: ({member}) => `${member} cannot determine its storage version, because its database has no raft configuration`,
  },
  20792: {
    say: ({member, peer}) =>
      `${member} forwards the promotion of ${peer} to the leader without the token, and the leader rejects it`,
  },
  20793: {
    say: ({member, peer}) =>
      `${member} installs a received database in which ${peer}, a voter, is still a learner, and does not correct it`,
  },
  20967: {
    say: ({member, peer}) =>
      `${member} keeps ${peer} in its database, which 3.6 reads, although the v2 store does not have it`,
  },
  21375: {
    say: ({member, entry}) =>
      `${member} uses the read index of ${entry}, although the leader has changed since it requested it`,
  },
  21667: {
    say: ({member}) =>
      `${member} rejects a new member because another one is not connected, although the larger cluster would have a quorum`,
  },
  21694: {
    say: ({member, peer}) =>
      `${member} applies new peer URLs of ${peer}, a learner, and lists it as a voter from then on`,
  },
  22171: {
    say: ({member}) =>
      `${member} reads its WAL from the newest .snap file before a downgrade, and exits because that part is deleted`,
  },
  'v2-entries-in-3.7': {
    say: ({member, entry}) => `${member} exits at ${entry}, a v2 request that its release cannot read`,
  },
  21966: {
    say: ({member}) =>
      `${member} is asked for its status after its removal, and panics because it is not in its member list`,
  },
};
