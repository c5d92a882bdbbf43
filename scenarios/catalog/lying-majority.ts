// The disks of a majority change what was synced in the WAL. No quorum of good copies is left, so etcd cannot continue. It must say so: a member
// whose WAL has a wrong checksum exits and is never repaired (etcd: storage.go, readWAL). Until then, and by the members that are left, clients
// get no wrong answers.
import {lyingDiskScenario} from '../search/disk-lies.ts';

export const lyingMajority = lyingDiskScenario({
  name: 'lying-majority',
  summary: 'disks of a majority change synced sectors of the WAL',
  promise: 'damaged members exit with an error, and no client gets a wrong answer',
  mode: 'beyond-quorum',
  roles: ['wal'],
  memberCounts: [1, 3, 3, 5],
  damages: ['corrupt', 'corrupt-read'],
  finish: (plan) => plan,
});
