// cluster/protocol/generator/exclusions.ts: operations that a plan never contains, mostly because a real server crashes, hangs or
// loses its quorum: later results would mean nothing. Each has its reason. A behaviour that etcd neither documents nor intends
// needs the number of its bug, or the release that has fixed it, because an exclusion must not hide a bug.

export interface LeftOut {
  readonly what: string;
  readonly reason: string;
}

export const EXCLUSIONS: readonly LeftOut[] = [
  {
    what: 'a range with an unknown sort_target',
    reason: 'the server panics: applyV3 executeRange has no sorter for it; later releases reject the request',
  },
  {
    what: 'Defragment while files cannot be opened (18810), a heartbeat to the wrong member (17081)',
    reason: 'known crashes of 3.3 to 3.5 that need external damage; requests alone do not cause them',
  },
  {
    what: 'a token with a raft index in the future (x.99)',
    reason: 'the server waits until it has applied that many entries, so the call ends with its deadline',
  },
  {
    what: 'RoleAdd without a name up to 3.3, UserAdd without a name in 3.0',
    reason: 'the server crashes: "mvcc/backend: cannot put key into bucket (key required)"',
  },
  {
    what: '3.0, 3.1: an empty operation in a transaction, or a nested transaction, which these releases read as empty',
    reason: 'the server crashes when it encodes the response, which is empty at that position',
  },
  {
    what: 'adding a voter to a single-member cluster',
    reason: 'the new member never starts, so the quorum of two is lost and every later request times out',
  },
  {
    what: 'removing a running member, or changing its URLs',
    reason: 'its process exits (removed) or loses its peers (other URL), so nothing can be compared there',
  },
  {
    what: 'Downgrade ENABLE to the minor below',
    reason: 'the cluster version then changes in the background, at a time that the server chooses',
  },
  {
    what: 'an empty bytes field that is encoded explicitly',
    reason:
      'releases with #23013 treat such a range_end as "and all larger keys"; on binaries, the last test `encodings` reports that',
  },
  {
    what: 'waiting for a lock or an election, and observing one, while authentication is on',
    reason:
      'they wait on a watch stream inside the server, which all of them share, with the permissions of the first (#23278); whether a stream from ' +
      'before authentication is still open is a race (two real servers differ)',
  },
  {
    what: 'leases that expire during other operations',
    reason: 'the revision of the expiry would depend on the clock; groups that wait for the expiry compare it',
  },
  {
    what: 'GET /debug/vars',
    reason:
      'it returns 200 with the command line, the memory and the raft status of the process; the simulation does not have this page, so a case that requests it is unknown',
  },
  {
    what: 'with periodic compaction, HashKV of a given revision',
    reason:
      'the server keeps the hashes of its last compactions, and still has them when the revision is compacted (hashStorage.HashByRev); to ' +
      'which revisions it compacted depends on the clock',
  },
  {
    what: 'with periodic compaction, a range of a given revision in a transaction',
    reason:
      'up to 3.6, a transaction with a range of a compacted revision is rejected by one member and executed by the others (18667); their ' +
      'revisions differ from then on, and what is compacted where depends on the clock',
  },
  {
    what: 'lease checkpoints',
    reason: 'they are off by default, and change nothing that a client sees until another member leads',
  },
  {
    what: 'a cluster without a leader: members paused or partitioned',
    reason:
      'the waiting time of each call then depends on timers of both sides; the responses of real servers are a recorded table (commands/fidelity/conformance/no-leader.test.ts)',
  },
];
