// scenarios/known-bugs/upgrade.ts: known bugs of upgrades and downgrades.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const UPGRADE_BUGS = {
  '19557': {
    title: 'After an upgrade to 3.6, voters are learners, and a member can fail to start',
    releases: '3.5.1-3.5.19',
    affects:
      'Clusters in which a member joined as a learner and was promoted, as kubeadm does, that upgrade from 3.5.1-3.5.19 to 3.6. The upgraded member exits with `too many learner members in cluster`, or rejects clients.',
    workaround: 'Upgrade every member to the newest 3.5 first, and wait until all of them run it. Then upgrade to 3.6.',
    story:
      'The database keeps a copy of the member list that 3.5 never reads, but 3.6 starts from. 3.5.1 to 3.5.19 did not store a promotion there. 3.5.20 does, and repairs older records when a member publishes its name.',
    sources: '#19557 #18347 #19563; membership/store.go: mustSaveMemberToBackend',
    case: 'kubeadm-learners-19557',
  },
  '20967': {
    title: 'After an upgrade to 3.6, members exist again that were removed long ago',
    releases: '3.5.0-3.5.25',
    affects:
      'Clusters that were once restored with etcdctl 3.4 or older, or started with --force-new-cluster. The cluster version stays at 3.5, and members cannot be added.',
    workaround: copyFirst(
      'Upgrade every member to the newest 3.5 first, and wait until all of them run it. On 3.6, remove the members with `member remove`.',
    ),
    story:
      'The database keeps a copy of the member list that 3.5 never reads, but 3.6 starts from. Older tools left members there. 3.5.26 removes them.',
    sources: '#20967 #20995; membership/cluster.go',
    case: 'zombie-members-20967',
  },
  '20793': {
    title: 'Members that joined during the upgrade to 3.5.20 are still wrong in 3.6',
    releases: '3.5.20-3.5.23',
    affects:
      'Upgrades that replace members instead of their binaries (Cluster API, immutable machines), with members that were once promoted.',
    workaround: 'Use 3.5.26 or newer, and restart every member once more before 3.6.',
    story:
      'The repair of #19557 reaches a member when another one publishes its name. A new member that got its data by a snapshot afterwards still has the old records.',
    sources: '#20793 #20797 #20995; membership/cluster.go',
    notShown: '3.6 repairs the same records when it starts, except if its log is very long',
  },
  '20494': {
    title: 'After an upgrade to 3.6, the storage version is unknown',
    releases: '3.6.0-3.6.4',
    affects:
      'Clusters that were created by 3.4 or older and never changed their members since. They work, but cannot be downgraded.',
    workaround: copyFirst('Upgrade to 3.6.5 or newer, or add and remove a member.'),
    story: '3.6 expected a record that 3.5 writes only with a change of the members.',
    sources: '#20494 #20495 #20496; storage/schema/schema.go: UnsafeDetectSchemaVersion',
    case: 'storage-version-unknown-20494',
  },
  '17009': {
    title: 'Health probes of 3.4 stop 3.6 from starting',
    releases: '3.4.0-3.4.28',
    affects:
      'Clusters whose /health was requested over HTTP on 3.4, by a kubelet or a load balancer, and that are upgraded to 3.6 within 100,000 log entries: `detected disallowed v2 WAL`.',
    workaround:
      'Use 3.4.29 or newer before 3.5. On 3.5, check with `etcdutl check v2store` (3.5.32 or newer; older ones do not read the WAL), and start each member once with a small --snapshot-count.',
    story: 'The probe read the v2 store, which leaves an entry in the log that 3.6 does not accept.',
    sources: '#17009 #20870 #21849; etcdhttp/metrics.go: checkHealth',
    case: 'health-probe-of-3.4-17009',
  },
  '20809': {
    title: 'With --enable-v2, health probes stop 3.6 from starting',
    releases: '3.5',
    affects:
      'Clusters with --enable-v2 whose /health was requested on the client port since their last raft snapshot, even if they have no v2 keys. 3.6 exits with `detected disallowed v2 WAL`.',
    workaround:
      'On 3.5, restart each member without --enable-v2 and with a small --snapshot-count, write some keys, and check with `etcdutl check v2store` (3.5.32 or newer; older ones do not read the WAL). A snapshot alone does not help while probes run.',
    story: 'With the v2 API, the probe reads the v2 store. That leaves an entry in the log that 3.6 does not accept.',
    sources: '#20809 #20870 #21849; etcdhttp/health.go: HandleHealthForV2',
    case: 'health-probe-with-v2-api-20809',
    isOpen: true,
  },
  'v2-entries-in-3.7': {
    title: 'Two upgrades in a short time stop 3.7 from starting',
    releases: '3.7.0-3.7.3',
    affects:
      'Clusters that upgrade from 3.5 to 3.6 and, within 10,000 log entries, to 3.7: `unmarshal should never fail`. The data is not damaged: 3.6 still starts.',
    workaround:
      'Upgrade to 3.7.4 or newer. Or start 3.6 once with --snapshot-count=10 and write 15 keys; then start 3.7.',
    story:
      '3.5 publishes names and versions as entries in an old form. 3.7.0 to 3.7.3 cannot read them, even if they are applied already.',
    sources: '#21263, 073d46a55; etcdserver/server.go: applyEntryNormal; real 3.7.3 exits, and real 3.7.4 starts',
    case: 'two-upgrades-in-a-row',
  },
  '12988': {
    title: 'A member of 3.6 ends all members of 3.4',
    releases: '3.4',
    affects: 'Upgrades that skip 3.5. All members of 3.4 exit within seconds, and at each start: `not implemented`.',
    workaround: 'Upgrade one minor at a time. To recover, start the old members with 3.5 or newer.',
    story:
      'A member of 3.6 publishes its name in a form that 3.4 does not support. The cluster cannot prevent it, because the entry is in the log already.',
    sources: '#12987 #12988; etcdserver/apply.go',
    case: 'member-of-3.6-ends-3.4-12988',
  },
  'auth-status-in-3.4': {
    title: '`auth status` on a member of 3.5 ends all members of 3.4',
    releases: '3.4.0-3.4.30',
    affects:
      'Rolling upgrades from 3.4.0-3.4.30 to 3.5, if someone runs `etcdctl auth status`, with or without authentication.',
    workaround: 'Upgrade to 3.4.31 or newer before 3.5.',
    story: 'The request goes through the log, and older releases do not support it. 3.4.31 does.',
    sources: '83f97c1f4; etcdserver/apply.go',
    case: 'auth-status-ends-3.4',
  },
  'tokens-of-two-releases': {
    title: 'During an upgrade from 3.4 to 3.5, requests with a simple token fail',
    releases: '3.4',
    affects:
      'Rolling upgrades from 3.4 to 3.5.3 or newer with users and simple tokens (the default). Requests fail while a client reaches one member of each release, as when one of three members is restarted.',
    workaround:
      'Use JWT, or connect each client to one member during the upgrade, and upgrade the members in quick succession.',
    story:
      'A token ends with an index of the log. 3.4 writes that of the login, and 3.5.3 the one before, so a member rejects the tokens of the other release. The client logs in again at one member and repeats the request at the other.',
    sources: 'auth/simple_token.go: genSimpleToken; etcdserver/apply.go: Authenticate; #13854 changed the index',
    case: 'tokens-of-two-releases',
    isOpen: true,
  },
  'lease-checkpoint-in-3.3': {
    title: 'Lease checkpoints of 3.4 end all members of 3.3',
    releases: '3.3',
    affects:
      'Rolling upgrades from 3.3 to 3.4 with --experimental-enable-lease-checkpoint and leases of more than five minutes.',
    workaround: 'Set the flag only after all members run 3.4.',
    story: 'The leader records remaining times in the log, and 3.3 does not support such an entry.',
    sources: '#12972 #13022; lease/lessor.go: checkpointScheduledLeases',
    case: 'lease-checkpoint-ends-3.3',
  },
  'learner-in-3.3': {
    title: 'A learner ends all members of 3.3',
    releases: '3.3',
    affects:
      'Rolling upgrades from 3.3 to 3.4, if a learner is added in the meantime. A member of 3.3 adds a voter instead.',
    workaround: 'Add learners only after all members run 3.4.',
    story: '3.3 does not support this kind of membership change.',
    sources: '#10725 #10727 #10730; membership/cluster.go: ValidateConfigurationChange',
    case: 'learner-ends-3.3',
  },
  '11943': {
    title: 'During an upgrade to 3.5, a changed password is empty on 3.4',
    releases: '3.4',
    affects:
      'Rolling upgrades from 3.4 to 3.5 during which a user is created or gets a password. Members of 3.4 accept an empty password.',
    workaround: 'Do not change users during the upgrade. Set these passwords again afterwards.',
    story: '3.5 sends the hash of the password in a new field, which 3.4 ignores.',
    sources: '#11943; auth/store.go: UserAdd',
    case: 'old-password-field-11943',
  },
  '11689': {
    title: 'During an upgrade from 3.2 to 3.3, expired keys remain on some members',
    releases: '3.2.0-3.2.30',
    affects: 'Rolling upgrades with authentication and leases. The data of the members differs from then on.',
    workaround: 'Upgrade all members to 3.2.31 or newer before 3.3.',
    story: 'A leader of 3.2 revokes leases without a user, which 3.3 rejects.',
    sources: '#11689 #11691; etcdserver/v3_server.go: LeaseRevoke',
    case: 'expired-keys-remain-11689',
  },
  'stale-term-in-3.5': {
    title: 'After an upgrade, a rollback and another upgrade, entries are applied twice',
    releases: '3.5.0-3.5.2',
    affects: 'Members that go from 3.5 to 3.4 and back to 3.5.0-3.5.2.',
    workaround: 'Use 3.5.3 or newer.',
    story:
      'The applied index was stored only if its term was not older than the stored one, and 3.4 does not update the term.',
    sources: '#13514 #13903, 780ec338f; etcdserver/cindex/cindex.go',
    case: 'index-with-old-term-13514',
  },
  'permissions-between-patches': {
    title: 'Members of different patches decide differently about the same transaction',
    releases: '3.4.0-3.4.43, 3.5.0-3.5.29, 3.6.0-3.6.10',
    affects:
      'Rolling patch upgrades with authentication, if a user sends transactions that the newer patch forbids. The data of the members differs from then on.',
    workaround: 'Keep the upgrade short, and compare the members afterwards (`etcdctl endpoint hashkv --cluster`).',
    story:
      'Each member checks the permissions of a transaction when it applies it, and the fixes of CVE-2026-33343 and CVE-2026-44283 changed the result.',
    sources: '#21681 #21682 #21683; etcdserver/apply_auth.go',
    case: 'permissions-between-patches',
  },
  'downgrade-too-early': {
    title: 'A downgrade never ends if the first member is replaced too early',
    releases: '3.6-',
    affects:
      'Operators and scripts that replace a binary within seconds after `downgrade enable`, or while a member is down.',
    workaround:
      'Before you replace a binary, wait until `etcdctl endpoint status -w json` shows the lower storage version for all members. To recover, start the newer binary again.',
    story: 'The leader lowers the cluster version only while all members run the newer release.',
    sources: '#14588; etcdserver/version/manager.go',
    case: 'downgrade-too-early',
    isOpen: true,
  },
  'join-during-downgrade': {
    title: 'During a downgrade, no new member of the older release can join',
    releases: '3.6-',
    affects:
      'Downgrades that replace machines instead of binaries, or lose a machine on the way: `incompatible with current running cluster`.',
    workaround:
      'Replace binaries, not machines. Add new members only when all members have run the older release for ten seconds.',
    story:
      'While the downgrade runs, a new member expects a cluster version that is one minor above its own. But the cluster version is lowered at the beginning.',
    sources:
      'etcdserver/cluster_util.go: allowedVersionRange; seen on real 3.6.14 with 3.5.33, and on 3.7.1 with 3.6.14',
    case: 'join-during-downgrade',
    isOpen: true,
  },
  'cancel-always-succeeds': {
    title: '`downgrade cancel` reports success although it failed',
    releases: '3.6-',
    affects: 'Operators that cancel a downgrade without a quorum, or if there is none.',
    workaround: 'Check the result with `etcdctl endpoint status -w json`.',
    story: 'The server only logs the error.',
    sources: 'etcdserver/v3_server.go: downgradeCancel, 3.7.1',
    case: 'downgrade-cancel-reports-success',
    isOpen: true,
  },
  'downgrade-enabled-in-3.5': {
    title: '`downgrade enable` on a 3.5 cluster stops members from starting',
    releases: '3.5',
    affects:
      'Clusters of 3.5 whose operators want to go to 3.4. Running members continue, but exit at the next restart.',
    workaround:
      'Cancel the downgrade while a quorum is running. Use 3.4.32 or newer with --next-cluster-version-compatible instead.',
    story: '3.5 stores the job, but cannot execute it, and a member does not start with a job for another minor.',
    sources: '#13365; membership/downgrade.go: mustDetectDowngrade',
    case: 'downgrade-job-in-3.5',
    isOpen: true,
  },
  '22171': {
    title: '3.7 without its newest snapshot file cannot be downgraded',
    releases: '3.7.0-3.7.1',
    affects:
      'Members of 3.7 whose `.snap` file was deleted or damaged. The storage version stays, or the member exits.',
    workaround: 'Upgrade to 3.7.2 or newer, or keep the files in `member/snap`.',
    story: 'The check of the log still read this file, which 3.7 no longer needs for anything else.',
    sources: '#22171 #22201; storage/wal/version.go',
    notShown: 'it needs a member whose old log files were deleted, after 320 MB of writes',
  },
} as const satisfies KnownBugs;
