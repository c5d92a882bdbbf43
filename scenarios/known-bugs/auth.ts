// scenarios/known-bugs/auth.ts: known bugs of users and permissions.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const AUTH_BUGS = {
  '6359': {
    title: 'A user can read and write the key at the end of its range',
    releases: '3.0.0-3.0.8',
    affects:
      'Clusters with authentication and permissions for ranges. A permission for the prefix `a` also holds for the key `b`.',
    workaround: 'Upgrade to 3.0.9 or newer.',
    story: 'The check of a single key included the end of the range.',
    sources: '#6359 #6404; auth/range_perm_cache.go: isSubset',
    case: 'range-end-permitted-6359',
  },
  'txn-deletion-in-3.0': {
    title: 'A transaction deletes keys without permission',
    releases: '3.0.11+',
    affects: 'Clusters with authentication: any client can delete all keys, also without a user.',
    workaround: 'Upgrade to 3.1.0 or newer.',
    story: 'When prev_kv was added to 3.0, its check replaced that of the permission to write. 3.1.0 has both.',
    sources: 'e37ede1d2; etcdserver/apply_auth.go: checkTxnReqsPermission',
    case: 'txn-deletion-in-3.0',
  },
  '7722': {
    title: 'After authentication was disabled, a request with a token ends the member',
    releases: '3.1.4-3.1.5',
    affects:
      'Clusters with clients that still send a token after `auth disable`. They end each member that they reach.',
    workaround: 'Upgrade to 3.1.6 or newer, or stop all clients before you disable authentication.',
    story:
      'The fix of a deadlock took a lock of the keeper of the tokens, which exists only while authentication is enabled.',
    sources: '#7722 #7729; auth/store.go: AuthInfoFromToken',
    case: 'token-ends-member-7722',
  },
  '7165': {
    title: 'After a restart, a member does not require authentication',
    releases: '3.0, 3.1.0',
    affects: 'Clusters with authentication, once a member has taken a snapshot since it was enabled.',
    workaround: 'Upgrade to 3.1.1 or newer.',
    story: 'The start did not read whether authentication is enabled; only the log said so.',
    sources: '#7165 #7012, 9e81b002c; auth/store.go: NewAuthStore',
    case: 'restart-disables-auth-7165',
  },
  '6ed56cd72': {
    title: 'A maintenance request without a token ends the member',
    releases: '3.1.1-3.1.3',
    affects: 'Clusters with authentication: any client that can connect can end all members.',
    workaround: 'Upgrade to 3.1.4 or newer.',
    story: 'The check of permissions read the user of a request that has none.',
    sources: '6ed56cd72; auth/store.go: IsAdminPermitted',
    case: 'request-without-token-6ed56cd72',
  },
  '11651': {
    title: 'With authentication, a member that crashes after a change of roles rejects writes',
    releases: '3.0-3.2, 3.3.0-3.3.20, 3.4.0-3.4.7',
    affects:
      'Members that crash after a change of users or roles. They reject writes that the others accept, so the data differs.',
    workaround: copyFirst('Upgrade to 3.3.21, 3.4.8 or newer. Replace a member whose revision differs.'),
    story:
      'Changes of users did not store the applied index, so they were applied again. The auth revision of this member is then higher, and requests of other members are "old".',
    sources: '#11651 #11652; auth/store.go: commitRevision',
    case: 'auth-revision-after-crash-11651',
  },
  '11414': {
    title: 'After an upgrade from 3.3, every login ends the member',
    releases: '3.4.0-3.4.3',
    affects: 'Clusters with authentication whose users were created by 3.3 or older.',
    workaround: 'Upgrade to 3.4.4 or newer directly.',
    story: 'Users of 3.3 have no options, and 3.4 read them without a check.',
    sources: '#11414 #11418 #11405; auth/store.go: CheckPassword',
    case: 'login-after-upgrade-11414',
  },
  '11418': {
    title: 'Users that were created by an older etcdctl cannot log in',
    releases: '3.4.0-3.4.3',
    affects:
      'Clusters of 3.4.0 to 3.4.3 whose users are created with etcdctl 3.3 or the JSON gateway. After `auth enable`, no user can log in.',
    workaround: 'Use 3.4.4 or newer, and set the passwords again.',
    story: 'A user without options was stored without a password.',
    sources: '#11418 #11414; auth/store.go: UserAdd',
    case: 'user-without-options-11418',
  },
  '14571': {
    title: 'With authentication, a member that received a snapshot rejects all writes',
    releases: '3.4.20-3.4.21, 3.5.5',
    affects:
      'Clusters with authentication after a member was added or has caught up. Its data differs more and more from the others.',
    workaround: copyFirst(
      'Upgrade to 3.4.22, 3.5.6 or newer. Any change of a user or a role repairs the permissions; replace the member, because its data is wrong.',
    ),
    story: 'Permissions are kept in memory, and were not read again after a snapshot.',
    sources: '#14571 #14574 #14648 #14649; auth/store.go: Recover',
    case: 'auth-lost-in-snapshot-14571',
  },
  '14355': {
    title: 'With authentication, a member that was restarted rejects all writes',
    releases: '3.4.20',
    affects: 'Clusters with authentication on 3.4.20, at each restart of a member. Its data differs from then on.',
    workaround: copyFirst(
      'Upgrade to 3.4.22 or newer. Any change of a user or a role repairs the permissions; replace the member, because its data is wrong.',
    ),
    story: 'Permissions are kept in memory, and were not read at the start.',
    sources: '#14355 #14358 #14410; auth/store.go: NewAuthStore',
    case: 'auth-lost-at-restart-14355',
  },
  '13883': {
    title: 'A revoked permission still works on a member that received a snapshot',
    releases: '3.0-3.3, 3.4.0-3.4.21, 3.5.0-3.5.5',
    affects: 'Clusters with authentication when a permission is revoked while a member is disconnected for long.',
    workaround: 'Upgrade to 3.4.22, 3.5.6 or newer.',
    story: 'Permissions are kept in memory, and a snapshot did not replace them.',
    sources: '#13883 #13920 #14227 #14230; auth/range_perm_cache.go',
    case: 'revoked-permission-after-snapshot-13883',
  },
  '15512': {
    title: 'A new password for an old user ends the member, again at each start',
    releases: '3.5.0-3.5.7',
    affects: 'Clusters whose users were created by 3.3 or older, after an upgrade to 3.5.',
    workaround: 'Upgrade to 3.5.8 or newer: the same data directory works.',
    story: 'Users of 3.3 have no options, and the change of a password read them without a check.',
    sources: '#15512; auth/store.go: UserChangePassword',
    case: 'password-after-upgrade-15432',
  },
  '14931': {
    title: 'A signed JWT without a user name ends the member',
    releases: '3.0-3.3, 3.4.0-3.4.24, 3.5.0-3.5.7',
    affects: 'Clusters with --auth-token=jwt, if another program signs tokens with the same key.',
    workaround: 'Upgrade to 3.4.25, 3.5.8 or newer.',
    story: 'The server read the fields `username` and `revision` without a check.',
    sources: '#14931 #15676; auth/jwt.go: info',
    case: 'jwt-without-username-14931',
  },
  '12165': {
    title: 'A client whose token is invalid cannot log in again',
    releases: '3.0-3.3, 3.4.0-3.4.27',
    affects:
      'Clusters with authentication by simple tokens, after a member was restarted or a token has expired. Clients that send their old token with the login get "invalid auth token" until they are restarted: the Go client of 3.6 or newer, and programs that add a token to every call.',
    workaround:
      'Upgrade to 3.4.28, 3.5.0 or newer, or use the Go client of 3.4 or 3.5, which logs in without the token.',
    story: 'The server checked the token of every request, also of the one that requests a new token.',
    sources: '#12165 #12549 #12385, 1fc259d65; etcdserver/v3_server.go: processInternalRaftRequestOnce',
    case: 'login-with-old-token-12165',
  },
  '13300': {
    title: 'A client with a JWT cannot continue after a change of the roles',
    releases: '3.4-',
    affects: 'Clusters with --auth-token=jwt, after each change of a user or a role.',
    workaround:
      'Use clients of 3.4.19, 3.5.2 or newer on servers of such a release: they get a new token. Other clients must log in again.',
    story:
      'A token contains the revision of the users at its creation. A request with an older one is rejected. Before 3.4.19 and 3.5.2 the error had no code, so clients did not get a new token.',
    sources: '#13300 #13308 #13477; v3rpc/util.go: toGRPCErrorMap',
    case: 'jwt-old-revision-13300',
  },
  '13577': {
    title: 'After authentication was disabled, requests with a token fail',
    releases: '3.2-3.3, 3.4.0-3.4.27, 3.5.0-3.5.9',
    affects: 'Clients that still send a token after `auth disable`.',
    workaround: 'Upgrade to 3.4.28, 3.5.10 or newer, or restart the clients.',
    story: 'The server checked tokens although authentication was disabled.',
    sources: '#13577; auth/store.go: AuthInfoFromCtx',
    case: 'token-after-auth-disable-13577',
  },
  'CVE-2023-32082': {
    title: 'A user can list keys of a lease that it cannot read',
    releases: '3.1-3.3, 3.4.0-3.4.25, 3.5.0-3.5.8',
    affects: 'Clusters with authentication and users that do not trust each other.',
    workaround: 'Upgrade to 3.4.26, 3.5.9 or newer.',
    story: 'LeaseTimeToLive with `keys` did not check permissions.',
    sources: 'CVE-2023-32082; etcdserver/v3_server.go: checkLeaseTimeToLive',
    case: 'keys-of-lease-CVE-2023-32082',
  },
  'CVE-2026-33343': {
    title: 'Nested transactions bypass all permissions',
    releases: '3.3, 3.4.0-3.4.41, 3.5.0-3.5.27, 3.6.0-3.6.8',
    affects: 'Clusters with authentication: any user can read and write all keys.',
    workaround: 'Upgrade to 3.4.42, 3.5.28, 3.6.9 or newer.',
    story: 'The check of a transaction did not look into transactions inside it.',
    sources: 'CVE-2026-33343, GHSA-rfx7-8w68-q57q; etcdserver/apply_auth.go: checkTxnAuth',
    case: 'nested-txn-permissions-CVE-2026-33343',
  },
  'CVE-2026-33413': {
    title: 'Users without a role can compact, change alarms and revoke leases',
    releases: '3.0-3.3, 3.4.0-3.4.41, 3.5.0-3.5.27, 3.6.0-3.6.8',
    affects: 'Clusters with authentication: clients without a user, too.',
    workaround:
      'Upgrade to 3.4.43, 3.5.29, 3.6.10 or newer. In the first fixed releases, plain users cannot list members or alarms.',
    story: 'These requests did not check permissions.',
    sources: 'CVE-2026-33413; v3rpc/maintenance.go',
    case: 'compaction-without-user-CVE-2026-33413',
  },
  '21516': {
    title: 'With authentication, only root may list the members and the alarms',
    releases: '3.4.42, 3.5.28, 3.6.9',
    affects:
      'Clients with a user without role root that read the member list, as Patroni and clients with automatic endpoints do: `permission denied`.',
    workaround: 'Use 3.4.43, 3.5.29, 3.6.10 or newer.',
    story: 'The fix of CVE-2026-33413 demanded role root for these calls. The next patches accept every user.',
    sources: '#21516 #21549 #21550 #21551; v3rpc/member.go: MemberList',
    case: 'member-list-needs-root-21516',
  },
  '21815': {
    title: 'With authentication, only root may request the status of a member',
    releases: '3.1.1-3.1.5, 3.4.42+, 3.5.28-3.5.31, 3.6.0-3.6.11',
    affects:
      'Monitoring and clients that call Status (`etcdctl endpoint status`) with a user without role root: `permission denied`.',
    workaround: 'Use 3.5.32, 3.6.12 or newer, or give the user role root.',
    story:
      'Status got the check of the other maintenance calls, in 3.4 and 3.5 with the fix of CVE-2026-33413. Later patches accept every user.',
    sources: '#21811 #21815; v3rpc/maintenance.go: Status',
    case: 'status-needs-root-21815',
  },
  'CVE-2026-44283': {
    title: 'A transaction returns old values of keys that the user can only write',
    releases: '3.0.11-3.0.17, 3.1-3.3, 3.4.0-3.4.43, 3.5.0-3.5.29, 3.6.0-3.6.10',
    affects:
      'Clusters with authentication and users that can write keys but not read them. They can also attach the leases of others.',
    workaround: 'Upgrade to 3.4.44, 3.5.30, 3.6.11 or newer.',
    story: 'A put inside a transaction was checked for the permission to write only.',
    sources: 'CVE-2026-44283, GHSA-x35m-3gp4-4fh5, #21681; etcdserver/apply_auth.go: checkTxnAuth',
    case: 'txn-reads-previous-value-CVE-2026-44283',
  },
  'GHSA-xg4h': {
    title: 'A user who can read one key can watch all following keys',
    releases: '3.2-3.4, 3.5.0-3.5.32, 3.6.0-3.6.13, 3.7.0',
    affects: 'Clusters with authentication and users that do not trust each other. 3.4 will not be fixed.',
    workaround: 'Upgrade to 3.5.33, 3.6.14, 3.7.1 or newer.',
    story: 'The end of the range was changed before the check, so an open range looked like a single key.',
    sources: 'GHSA-xg4h-6gfc-h4m8; v3rpc/watch.go: recvLoop',
    case: 'watch-following-keys-GHSA-xg4h',
  },
  '15294': {
    title: 'A permission for an empty range is stored, and means something else',
    releases: '3.0-3.3, 3.4.0-3.4.24, 3.5.0-3.5.7',
    affects: 'Administrators that grant a range whose end is before its start.',
    workaround: 'Upgrade to 3.4.25, 3.5.8 or newer.',
    story: 'The range was not checked. The fixed releases reject it.',
    sources: '#15294; auth/store.go: RoleGrantPermission',
    case: 'empty-permission-range-15294',
  },
  '23013': {
    title: 'A user who may use one key can reach all keys after it',
    releases: '3.0-3.4, 3.5.0-3.5.36, 3.6.0-3.6.17, 3.7.0-3.7.4',
    affects:
      'Clusters with authentication and users that do not trust each other. It needs a request that is encoded by hand.',
    workaround: 'Upgrade to 3.5.37, 3.6.18, 3.7.5 or newer.',
    story:
      'A range_end that is present but empty meant a single key to the permission check, and an open range to the store. Now it means a single key to both.',
    sources: '#23013 #23024 #22867 #23026; etcdserver/txn: mkGteRange',
    notShown: 'The model does not tell an empty field from an absent one.',
  },
  '23278': {
    title: 'All who wait for a lock share the permissions of the first',
    releases: '3.2-',
    mayBeOlder: true,
    affects:
      'Clusters with authentication in which users with different permissions wait in the Lock or Election service of one member.',
    workaround: 'Lock with the package concurrency of the client, which does not use these services.',
    story:
      'The services watch through one client inside the server, whose stream keeps the credentials of its first caller.',
    sources: '#23278; etcdserver/api/v3client/v3client.go',
    case: 'waiters-share-permissions-23278',
    onBinaries: {plan: 'waiters-share-permissions-23278', rule: 'permitted-wait-rejected'},
    isOpen: true,
  },
  '23137': {
    title: "The JSON gateway can run a request without credentials as the user of the member's certificate",
    releases: '3.2-3.4, 3.5.0-3.5.37, 3.6.0-3.6.18, 3.7.0-3.7.5',
    affects:
      "Clusters with authentication, --client-cert-auth and the gateway, if the common name of a member's certificate is a user.",
    workaround:
      "Set --enable-grpc-gateway=false, or have no user with the common name of a member's certificate. The fix is merged, and in no release yet.",
    story:
      "The gateway connects to its member with that member's certificate. The member recognised such calls only by a header that the gateway made from the caller's Accept. Now the gateway marks every call.",
    sources: '#23137 #23150 #23151 #23152; embed/serve.go: registerGateway; auth/store.go: AuthInfoFromTLS',
    notShown: 'The model has no TLS.',
    isOpen: true,
  },
} as const satisfies KnownBugs;
