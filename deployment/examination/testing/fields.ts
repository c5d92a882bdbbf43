// deployment/examination/testing/fields.ts: all that etcd reports and stores. A field is either ignored for a reason, or has a change that the
// examination must notice. fields.slow.test.ts takes the names from etcd's schema and databases, and makes each change on one of three members.
import {toBytes} from '../../../base/byte-string.ts';
import {NO_MEMBER, toMemberId} from '../../../base/ids.ts';
import {encodeMainRevision} from '../../../server-core/mvcc/revision.ts';
import {storedNumber} from '../../../server-core/schema/meta.ts';
import type {ClusterState} from '../states/state.ts';

/** `shows`: the state, or the message about bad input, that follows if the field has that `value`. */
type Field<Value> = {readonly ignored: string} | {readonly shows: ClusterState['kind'] | RegExp; readonly value: Value};

/** The healthy cluster runs 3.6. */
export const STATUS_FIELDS: Readonly<Record<string, Field<unknown>>> = {
  'header.cluster_id': {shows: /give members of one cluster/, value: toMemberId('bad')},
  'header.member_id': {shows: 'removed', value: toMemberId('bad')},
  'header.revision': {shows: 'diverged', value: 2},
  'header.raft_term': {ignored: 'raftTerm has the same value'},
  version: {shows: 'half-way', value: '3.7.5'},
  storageVersion: {shows: 'storage-version', value: '3.5.0'},
  leader: {shows: 'no-leader', value: NO_MEMBER},
  isLearner: {shows: 'learner', value: true},
  raftTerm: {shows: 'several-leaders', value: 99},
  raftIndex: {shows: 'behind', value: 9000},
  raftAppliedIndex: {shows: 'behind', value: 1},
  dbSize: {shows: 'above-quota', value: 3e9},
  dbSizeInUse: {ignored: 'the quota counts the whole file, and healthy members differ in their free pages'},
  dbSizeQuota: {shows: 'above-quota', value: 1},
  errors: {shows: 'member-error', value: ['memberID:1 alarm:CORRUPT ']},
  'downgradeInfo.enabled': {shows: 'half-way', value: true},
  'downgradeInfo.targetVersion': {ignored: 'it means nothing without `enabled`; with it, it is the end of the change'},
};

/** `empty`: the bucket loses its records. `key`: it gets a record with that key. */
type Stored = Uint8Array | 'empty' | {readonly key: string};

/** Buckets, and the keys of those whose keys are fixed. `isOfBackup`: a directory has the same in its WAL, which counts. */
export const STORED_FIELDS: Readonly<Record<string, Field<Stored> & {readonly isOfBackup?: true}>> = {
  key: {shows: 'diverged', value: 'empty'},
  lease: {shows: 'diverged', value: 'empty'},
  authUsers: {shows: 'diverged', value: 'empty'},
  authRoles: {shows: 'diverged', value: 'empty'},
  alarm: {shows: 'alarm', value: {key: '\x08\x01\x10\x01'}},
  members: {shows: 'unstarted', value: 'empty', isOfBackup: true},
  members_removed: {
    ignored: 'a removed member is one that the list lacks; these ids only help to tell histories apart',
  },
  // The entries after it are applied a second time.
  'meta/consistent_index': {shows: 'diverged', value: storedNumber(4)},
  'meta/term': {shows: 'stale-term', value: storedNumber(99)},
  'meta/confState': {shows: 'learner', value: toBytes('{"voters":[VOTERS],"learners":[7]}'), isOfBackup: true},
  'meta/storageVersion': {shows: 'storage-version', value: toBytes('3.7.0')},
  'meta/scheduledCompactRev': {shows: 'unfinished-compaction', value: encodeMainRevision(4)},
  'meta/finishedCompactRev': {shows: 'unfinished-compaction', value: encodeMainRevision(2)},
  'cluster/clusterVersion': {shows: 'storage-version', value: toBytes('3.7.0')},
  'cluster/downgrade': {shows: 'half-way', value: toBytes('{"target-version":"3.5.0","enabled":true}')},
  'auth/authEnabled': {shows: 'diverged', value: Uint8Array.of(1)},
  'auth/authRevision': {shows: 'auth-revision', value: storedNumber(99)},
};
