// cluster/evidence/replicated-parts.ts: what the log decides in addition to keys, as state-agreement.ts compares it between members: leases,
// users, roles, alarms, members and downgrade job. A part is read again only after it has changed. rebuilt-parts.ts compares memory with disk.
// Not compared, because correct members differ:
// - password hashes: up to 3.4 each member hashes with its own salt (auth/store.go: UserAdd), and 3.3 stores no options of users;
// - remaining TTLs of leases: only some members store checkpoints (lease/lessor.go: Checkpoint);
// - names, client URLs and removed ids in the member list: they depend on the copy that the member has read. member-lists.ts checks them;
// - the cluster version: a restarted member can read a later one from its files. version checks are in checkers/cluster/;
// - authentication among members up to 3.1 and newer ones, which keep user root and take a deleted role from its users (#7524).
import type {StatePart, StateParts} from '../../checkers/kv/state-agreement.ts';
import {OWN_RULES} from '../../checkers/kv/state-agreement.ts';
import type {AuthStore} from '../../server-core/auth/store.ts';
import type {Lessor} from '../../server-core/lease/lessor.ts';
import type {Cluster} from '../../server-core/membership/cluster.ts';
import type {AlarmStore} from '../../server-core/server/alarms.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';

/** Up to this many leases and keys are listed in a finding. */
const LISTED_MAX = 24;
/** Up to 3.4 and 3.5 some releases do not list names from here on (listsEveryUser). */
const LISTED_NAMES_END = '\xff';

/** Reads the parts of one process. */
export class ReplicatedParts {
  private parts: StateParts = {};
  private changeCount = -1;
  private knewCluster = false;
  private readonly leases = new Kept();
  private readonly auth = new Kept();
  private readonly alarms = new Kept();
  private readonly cluster = new Kept();

  /**
   * The same object as before if nothing has changed. `knowsCluster`: the member has applied all entries that are in the member list with which it
   * started. A new member gets that list from its peers, others from their files.
   */
  read({parts: {lessor, auth}, applier: {alarms}, cluster}: EtcdServer, knowsCluster: boolean): StateParts {
    const {records} = auth.state;
    // Each count only grows, so the sum changes with each of them.
    const changeCount = lessor.digest.changeCount + records.changeCount + alarms.changeCount + cluster.changeCount;
    if (changeCount === this.changeCount && knowsCluster === this.knewCluster) return this.parts;
    this.knewCluster = knowsCluster;
    this.changeCount = changeCount;
    this.parts = {
      ...this.leases.at(lessor.digest.changeCount, () => leasePart(lessor)),
      ...this.auth.at(records.changeCount, () => authParts(auth)),
      ...this.alarms.at(alarms.changeCount, () => alarmPart(alarms)),
      ...(knowsCluster ? this.cluster.at(cluster.changeCount, () => clusterParts(cluster)) : {}),
    };
    return this.parts;
  }
}

/** Parts that are made again only if their change count is another one. */
class Kept {
  private changeCount = -1;
  private parts: StateParts = {};

  at(changeCount: number, make: () => StateParts): StateParts {
    if (changeCount !== this.changeCount) this.parts = make();
    this.changeCount = changeCount;
    return this.parts;
  }
}

const part = (value: unknown, rules?: string): StatePart => ({
  value: typeof value === 'string' ? value : JSON.stringify(value),
  ...(rules === undefined ? {} : {rules}),
});

/** Shorter TTLs are raised to the minimum, which depends on the election timeout. lease/lessor.go: Grant. */
function leasePart(lessor: Lessor): StateParts {
  const {digest, leaseCount, options} = lessor;
  const leases =
    digest.count > LISTED_MAX
      ? `${leaseCount} leases with ${digest.count - leaseCount} keys, digest ${digest.hex()}`
      : lessor.list().map((lease) => `${lease.id} TTL ${lease.ttl} s, keys [${lease.keys().join(', ')}]`);
  return {leases: part(typeof leases === 'string' ? leases : leases.sort(), `at least ${options.minTtl} s`)};
}

function authParts({state}: AuthStore): StateParts {
  const {records, enabled, revision, behaviours} = state;
  const {countsRevisions, remembersAuth, startRaisesRevision} = behaviours;
  const rules = behaviours.deletedRolesLeaveUsers ? 'as 3.2' : 'up to 3.1';
  const isCounted = countsRevisions && remembersAuth && !startRaisesRevision;
  const users = records.allUsers().filter(({name}) => name < LISTED_NAMES_END);
  const roles = records.allRoles().map(({name, keyPermission}) => [
    name,
    // Equal keys are in the order of the release's sort. auth/store.go: RoleGrantPermission.
    keyPermission.map(({type, key, rangeEnd}) => [type, key, rangeEnd].join(' ')).sort(),
  ]);
  return {
    users: part(Object.fromEntries(users.map((user) => [user.name, user.roles])), rules),
    roles: part(Object.fromEntries(roles), rules),
    'authentication settings': part(enabled ? 'enabled' : 'disabled', remembersAuth ? rules : OWN_RULES),
    'authentication revisions': part(`${revision}`, isCounted ? rules : OWN_RULES),
  };
}

/** An alarm without a type has no effect; up to 3.4 it is stored (#13084). */
function alarmPart(alarms: AlarmStore): StateParts {
  const raised = alarms.list('none').filter(({alarm}) => alarm !== 'none');
  return {alarms: part(raised.map(({alarm, memberId}) => `${alarm} ${memberId}`))};
}

function clusterParts(cluster: Cluster): StateParts {
  const members = cluster
    .members()
    .map(({id, peerUrls, isLearner}) => [id, isLearner ? 'learner' : 'voter', ...peerUrls]);
  const {enabled, targetVersion} = cluster.downgrade;
  return {
    members: part(members.map((member) => member.join(' '))),
    'downgrade jobs': part(enabled ? targetVersion : 'none'),
  };
}
