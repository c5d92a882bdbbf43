// commands/fidelity/boundaries/auth.ts: what shows the changes of users, roles and permissions.
import {userAddOptions} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {putRequest, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {AUTH_CHANGES} from '../../../server-core/release/ledger/auth.ts';
import type {Probe, ProbeContext, Probes} from './probe.ts';
import {callsOf, countInLog, isolateFollower, RECEIVES_SNAPSHOT, SIGNED, withUsers} from './users.ts';

/** One call by a user who may read and write the key `a` only. */
const byUser = (method: string, request: object = {}) => ({
  show: async (context: ProbeContext) => {
    const {call, u} = await withUsers(context);
    return call(method, request, u);
  },
});

/** One call by root. */
const byRoot = (method: string, request: object = {}) => ({
  show: async (context: ProbeContext) => {
    const {call, root} = await withUsers(context);
    return call(method, request, root);
  },
});

/** One call without a token, with auth enabled. */
const byNobody = (method: string, request: object = {}) => ({
  show: async (context: ProbeContext) => (await withUsers(context)).call(method, request),
});

/** One call before there are users. */
const withoutAuth = (method: string, request: object = {}) => ({
  show: async (context: ProbeContext) => (await callsOf(context)).call(method, request),
});

/** Which writes a member applies after a snapshot: of a user with a changed role, and of a new user. */
const PERMISSIONS_AFTER_SNAPSHOT: Probe = {
  members: 3,
  directory: SIGNED.directory,
  flags: {...SIGNED.flags, ...RECEIVES_SNAPSHOT.flags},
  show: async (context) => {
    const leader = await context.cluster.leader();
    const {call, root, u, login} = await withUsers(context);
    await call('KV/Put', {key: 'a'}, u); // Every member checks it.
    const away = await isolateFollower(context, {leader, token: root});
    await call('Auth/RoleGrantPermission', {name: 'r', perm: {type: 'readwrite', key: 'b', rangeEnd: 'd'}}, root);
    await call('Auth/UserAdd', {name: 'v', password: 'pw', options: userAddOptions.make()}, root);
    await call('Auth/UserGrantRole', {user: 'v', role: 'r'}, root);
    const renewed = await login('root');
    await away.returnBySnapshot(() => call('KV/Put', {key: 'z'}, renewed));
    const again = await callsOf(context);
    await again.call('KV/Put', {key: 'b'}, await login('u', away.member));
    await again.call('KV/Put', {key: 'c'}, await login('v', away.member));
    const token = await login('root', away.member);
    return {knownUser: await away.countOf('b', token), newUser: await away.countOf('c', token)};
  },
};

const txnOf = (...success: object[]) => ({compare: [], success, failure: []});

export const AUTH_PROBES: Probes<typeof AUTH_CHANGES> = {
  rootPassesKeyChecks: byRoot('KV/Put', {key: 'z'}),
  countsRevisions: byNobody('KV/Put', {key: 'a'}),
  refusesEmptyUser: withoutAuth('Auth/UserAdd', {password: 'pw'}),
  guardsMemberChanges: byUser('Cluster/MemberRemove', {id: '0000000000000001'}),
  guardsMaintenance: byUser('Maintenance/Hash'),
  remembersAuth: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      // This stores the applied index. Without it, the start would enable authentication again from the log.
      await call('KV/Put', {key: 'a'}, root);
      await context.cluster.members[0].restart();
      return (await callsOf(context)).call('KV/Put', {key: 'a'});
    },
  },
  startRaisesRevision: {
    members: 3,
    show: async (context) => {
      await withUsers(context);
      await context.cluster.members[2]?.restart();
      const client = context.cluster.client({
        name: 'root',
        password: 'pw',
        members: context.cluster.members.slice(0, 1),
      });
      await client.put('a', '1');
      const restarted = context.cluster.client({
        name: 'root',
        password: 'pw',
        members: context.cluster.members.slice(2),
      });
      return (await restarted.get('a', {serializable: true})).count;
    },
  },
  exitsAtAdminCallWithoutToken: byNobody('Cluster/MemberRemove', {id: '0000000000000001'}),
  hidesStatusFromUsers: byUser('Maintenance/Status'),
  answersAuthWithHeader: {
    show: async (context) => {
      const reply = await (await context.raw()).call('Auth/RoleAdd', {name: 'r'});
      return typeof reply === 'string' ? reply : typeof reply['header'];
    },
  },
  protectsRoot: byRoot('Auth/UserDelete', {name: 'root'}),
  deletedRolesLeaveUsers: {
    show: async (context) => {
      const {raw, call, root} = await withUsers(context);
      await call('Auth/RoleDelete', {role: 'r'}, root);
      const reply = await raw.call('Auth/UserGet', {name: 'u'}, {token: root});
      return typeof reply === 'string' ? reply : reply['roles'];
    },
  },
  repeatsOnOldRevision: {
    ...SIGNED,
    show: async (context) => {
      const {call, root} = await withUsers(context);
      await call('Auth/RoleAdd', {name: 'later'}, root);
      return context.cluster.client({token: root, timeout: '2s'}).put('a', '1');
    },
  },
  checksLeasePuts: {
    show: async (context) => {
      const {call, root, u} = await withUsers(context);
      const id = '0000000000000007';
      await call('Lease/LeaseGrant', {id, ttl: 60}, root);
      await call('KV/Put', {key: 'z', lease: id}, root);
      return call('Lease/LeaseRevoke', {id}, u);
    },
  },
  usersSeeThemselves: byUser('Auth/UserGet', {name: 'u'}),
  replaysUserChanges: {
    ...SIGNED,
    show: async (context) => {
      const {cluster} = context;
      const {call, login, root} = await withUsers(context);
      await call('Auth/UserChangePassword', {name: 'u', password: 'other'}, root);
      const token = await login('root');
      const [m1] = cluster.members;
      await cluster.sleep('300ms'); // Until the changes are committed.
      await m1.kill();
      await m1.start();
      return (await cluster.client({token, timeout: '3s'}).put('a', '1')).header.revision;
    },
  },
  namesEmptyAdmin: byNobody('Auth/UserAdd', {name: 'v', password: 'pw'}),
  hasNoPasswordUsers: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      await call('Auth/UserAdd', {name: 'v', password: 'pw', options: {noPassword: true}}, root);
      return call('Auth/Authenticate', {name: 'v', password: 'pw'});
    },
  },
  refusesEmptyRole: withoutAuth('Auth/RoleAdd'),
  forgetsUnsetPassword: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      await call('Auth/UserAdd', {name: 'v', password: 'pw'}, root);
      return call('Auth/Authenticate', {name: 'v', password: 'pw'});
    },
  },
  mergesPermissionsAtOnce: PERMISSIONS_AFTER_SNAPSHOT,
  listsEveryUser: {
    show: async (context) => {
      const {call, raw} = await callsOf(context);
      await call('Auth/UserAdd', {name: '\xff', password: 'pw'});
      const reply = await raw.call('Auth/UserList');
      return typeof reply === 'string' ? reply : reply['users'];
    },
  },
  startsWithoutPermissions: {
    show: async (context) => {
      await withUsers(context);
      await context.cluster.members[0].restart();
      return (await context.cluster.client({name: 'u', password: 'pw'}).get('a')).count;
    },
  },
  snapshotKeepsPermissions: PERMISSIONS_AFTER_SNAPSHOT,
  watchDenialHasReason: {
    show: async (context) => {
      const {raw} = await withUsers(context);
      const stream = raw.stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a'})});
      return (await stream.heard()).map((reply) => (typeof reply === 'string' ? reply : reply['cancelReason']));
    },
  },
  refusesMissingPermission: {
    show: async (context) => {
      const {call} = await callsOf(context);
      await call('Auth/RoleAdd', {name: 'r'});
      return call('Auth/RoleGrantPermission', {name: 'r'});
    },
  },
  checksPermissionRange: {
    show: async (context) => {
      const {call} = await callsOf(context);
      await call('Auth/RoleAdd', {name: 'r'});
      return call('Auth/RoleGrantPermission', {name: 'r', perm: {type: 'read', key: 'x', rangeEnd: 'b'}});
    },
  },
  findsOnlyFirstRange: {notShown: 'every release has it; the last test reduction shows it on binaries'},
  adminPassesLeasePuts: {
    ...SIGNED,
    show: async (context) => {
      const {call, root} = await withUsers(context);
      const id = '0000000000000007';
      await call('Lease/LeaseGrant', {id, ttl: 60}, root);
      await call('KV/Put', {key: 'z', lease: id}, root);
      await call('Auth/RoleAdd', {name: 'later'}, root);
      return call('Lease/LeaseRevoke', {id}, root);
    },
  },
  refusesLongPasswords: withoutAuth('Auth/UserAdd', {name: 'v', password: 'x'.repeat(73)}),
  checksNestedTxn: byUser('KV/Txn', txnOf({kind: 'txn', request: txnOf({kind: 'range', request: rangeRequest('z')})})),
  guardsOtherCalls: byNobody('KV/Compact', {revision: 1}),
  guardsLeadership: byNobody('Maintenance/MoveLeader', {targetId: '0000000000000001'}),
  hidesListsFromUsers: byUser('Cluster/MemberList'),
  checksTxnPutFully: {
    show: async (context) => {
      const {call, u} = await withUsers(context, {type: 'write', key: 'a', rangeEnd: ''});
      return call('KV/Txn', txnOf({kind: 'put', request: putRequest('a', '1', {prevKv: true})}), u);
    },
  },
  permitsRangeEnd: {case: 'range-end-permitted-6359'},
  skipsTxnDeletions: {case: 'txn-deletion-in-3.0'},
  appliesAuthStatus: {case: 'auth-status-ends-3.4'},
  hashesPasswordBeforeLog: {
    show: async (context) => {
      await (await callsOf(context)).call('Auth/UserAdd', {name: 'v', password: 'correct horse'});
      return countInLog(context, 'correct horse');
    },
  },
  readsUsersFromBuffer: {
    ...SIGNED,
    show: async (context) => {
      const {call, root, login} = await withUsers(context);
      const outcomes: string[] = [];
      // The database is committed every 100 ms, which may be between the deletion and the call.
      for (const name of ['v1', 'v2', 'v3']) {
        await call('Auth/UserAdd', {name, password: 'pw', options: {noPassword: false}}, root);
        await call('Auth/UserGrantRole', {user: name, role: 'root'}, root);
        const token = await login(name);
        await context.cluster.sleep('130ms');
        await call('Auth/UserDelete', {name}, root);
        outcomes.push(await call('Maintenance/Hash', {}, token));
      }
      return outcomes.includes('ok');
    },
  },
  exitsAtOldUserPassword: {case: 'password-after-upgrade-15432'},
  guardsDowngrade: byNobody('Maintenance/Downgrade', {action: 'cancel'}),
  usersSeeStatus: byUser('Maintenance/Status'),
  checksWatchAsSent: {
    show: async (context) => {
      const {raw, u} = await withUsers(context);
      const stream = raw.stream('Watch/Watch', {token: u});
      stream.send({create: watchCreateRequest.make({key: 'a', rangeEnd: '\0'})});
      return (await stream.heard()).map((reply) => (typeof reply === 'string' ? reply : reply['canceled']));
    },
  },
  rootRoleShowsAllKeys: {
    show: async (context) => {
      const {raw, root} = await withUsers(context);
      const reply = await raw.call('Auth/RoleGet', {role: 'root'}, {token: root});
      return typeof reply === 'string' ? reply : reply['perm'];
    },
  },
  mapsMaintenanceErrors: byUser('Maintenance/Defragment'),
  usersSeeAuthStatus: byUser('Auth/AuthStatus'),
};
