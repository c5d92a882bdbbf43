// scenarios/audit/maintenance.ts: the audit of the Maintenance service: status, snapshots, defragmentation, leadership and alarms, who may use them,
// and the headers of all services. etcd documentation: "Maintenance" and "API reference".

import {must} from '../../base/assert.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {MemberId} from '../../base/ids.ts';
import type {MembersResponse} from '../../server-core/etcdserverpb/cluster-messages.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {
  HashResponse,
  SnapshotResponse,
  StatusResponse,
} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {ResponseHeader} from '../../server-core/etcdserverpb/types.ts';
import {AUTH_CHANGES} from '../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MAINTENANCE_CHANGES} from '../../server-core/release/ledger/maintenance.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {
  ERR_BAD_LEADER_TRANSFEREE,
  ERR_INVALID_DOWNGRADE_TARGET,
  ERR_NO_LEADER,
  ERR_NOT_LEADER,
  ERR_WRONG_DOWNGRADE_FORMAT,
} from '../../server-core/rpctypes/errors.ts';
import {Alarms} from './alarms.ts';
import type {Audit, Auditor} from './auditor.ts';
import type {Route, Rpc} from './calls.ts';
import {expectBetween, expectEqual, expectResult, OK} from './expect.ts';
import {DENIED} from './logins.ts';
import {withoutQuorum} from './lone-member.ts';
import {VERSIONS_US} from './member-pages.ts';
import {expectSnapshot} from './snapshots.ts';
import {type Tokens, withTwoUsers} from './two-users.ts';

const ALL = {key: 'aa/', end: 'aa0'};
const NEVER_ADDED = '00000000000000aa';
/** With it, a snapshot has several parts. */
const VALUE = 'x'.repeat(20_000);

export class MaintenanceAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly alarms: Alarms;
  private readonly switches;
  private members: MembersResponse['members'] = [];
  private clusterId: string | undefined;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.alarms = new Alarms(auditor);
    this.switches = switchesOf(MAINTENANCE_CHANGES, auditor.cluster.release);
  }

  /** It ends with active alarms, which members must keep over a restart, or learn from the leader. */
  *round(): Fiber<void> {
    const {auditor, alarms} = this;
    const {members, header} = yield* auditor.ask<MembersResponse>('Cluster/MemberList', {});
    this.members = members;
    this.clusterId ??= header?.clusterId;
    for (const key of ['aa/1', 'aa/2']) yield* auditor.operate({kind: 'put', key, value: VALUE});
    const {revision} = yield* auditor.list(ALL.key, ALL.end);
    yield* auditor.ask('KV/Compact', {revision, physical: true});
    yield* auditor.parts.each({
      headers: () => this.checkHeaders(auditor.random.pick(auditor.cluster.running())),
      snapshot: () => this.saveAndDefragment(auditor.random.pick(auditor.cluster.running())),
      move: () => this.moveLeader(),
    });
    for (const {id} of auditor.random.shuffle([...members]).slice(0, 2))
      yield* auditor.parts.optional('alarm', () => alarms.raise({memberId: id, alarm: 'nospace'}));
  }

  *review(): Fiber<void> {
    const {auditor, alarms} = this;
    const {running} = auditor.cluster;
    for (const member of running())
      yield* auditor.parts.each({alarms: () => alarms.check(member), status: () => this.checkStatus(member)});
    // In these releases, two types of alarms replace each other.
    if (this.switches.bypassesAuthDuringAlarm) yield* alarms.disarmAll();
    if (auditor.parts.keeps('corruption')) {
      yield* alarms.raise({memberId: this.idOf(auditor.random.pick(running())), alarm: 'corrupt'});
      yield* alarms.check(auditor.random.pick(running()));
    }
    yield* alarms.disarmAll();
  }

  *finish(): Fiber<void> {
    const {auditor} = this;
    const {parts} = auditor;
    if (this.members.length === 0) return;
    yield* parts.optional('quota', () => this.alarms.fillDatabase());
    if (this.switches.reportsStorage && parts.keeps('downgrade')) {
      const validate = (version: string) => ({action: 'validate', version});
      yield* auditor.call('Maintenance/Downgrade', validate('three'), ERR_WRONG_DOWNGRADE_FORMAT.message);
      for (const version of ['3.0', minorOf(auditor.cluster.release)])
        yield* auditor.call('Maintenance/Downgrade', validate(version), ERR_INVALID_DOWNGRADE_TARGET.message);
    }
    yield* parts.each({
      users: () => withTwoUsers(auditor, ALL.key, (tokens) => this.useTokens(tokens)),
      'no quorum': () => this.askWithoutQuorum(),
    });
    yield* auditor.operate({kind: 'delete-range', ...ALL});
  }

  private *askWithoutQuorum(): Fiber<void> {
    const {auditor} = this;
    const {revision} = yield* auditor.list(ALL.key, ALL.end);
    yield* auditor.sync();
    // An operator needs these most when the cluster is lost.
    yield* withoutQuorum(auditor, function* (member) {
      const {errors} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
      expectEqual('status-errors', `the errors in the status of ${member}`, errors, [ERR_NO_LEADER.message]);
      yield* expectSnapshot(yield* snapshotOf(auditor, {member}), revision);
    });
  }

  private idOf(member: string): MemberId {
    return must(
      this.members.find(({name}) => name === member),
      'a member that runs is listed',
    ).id;
  }

  private *checkStatus(member: string): Fiber<void> {
    const {auditor, switches} = this;
    const {release, settings} = auditor.cluster;
    const ask = () => auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
    const leader = this.idOf(yield* auditor.leader());
    const status = yield* ask();
    const what = (field: string) => `${field} in the status of ${member}`;
    const got = [status.leader, status.raftTerm, status.isLearner, status.version.split('.', 2).join('.')];
    const expected = [leader, status.header?.raftTerm, false, minorOf(release)];
    expectEqual('status-fields', what('leader, term, learner and version'), got, expected);
    // A member reads the two sizes one after the other, and a commit can come between.
    const {dbSize, dbSizeInUse} = status.dbSizeInUse > status.dbSize ? yield* ask() : status;
    expectBetween('status-size', what('the size in use'), dbSizeInUse, 2 * VALUE.length, dbSize);
    const unapplied = function* (): Fiber<number> {
      const {raftIndex, raftAppliedIndex} = yield* ask();
      return raftIndex - raftAppliedIndex;
    };
    yield* auditor.settle('status-index', what('the number of entries that are not applied'), unapplied, 0);
    if (!switches.reportsStorage) return;
    if (!switches.reportsQuotaFlag)
      expectEqual('status-quota', what('the quota'), status.dbSizeQuota, settings.quotaBytes);
    expectEqual('status-downgrade', what('the downgrade'), status.downgradeInfo?.enabled ?? false, false);
    const storage = function* (): Fiber<string> {
      return (yield* ask()).storageVersion;
    };
    yield* auditor.settle('status-storage', what('the storage version'), storage, `${minorOf(release)}.0`, VERSIONS_US);
  }

  /** rpc.proto: ResponseHeader. The Cluster service names no revision. */
  private *checkHeaders(member: string): Fiber<void> {
    const {auditor} = this;
    const {id} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 60});
    yield* auditor.sync();
    const {revision} = yield* auditor.list(ALL.key, ALL.end);
    const calls: readonly (readonly [Rpc, object])[] = [
      ['KV/Range', {key: 'aa', serializable: true}],
      ['KV/DeleteRange', {key: 'aa'}],
      ['KV/Txn', {}],
      ['Lease/LeaseTimeToLive', {id}],
      ['Lease/LeaseLeases', {}],
      ['Lease/LeaseRevoke', {id}],
      ['Lease/LeaseTimeToLive', {id}],
      ['Cluster/MemberList', {}],
      ['Maintenance/Status', {}],
      ['Maintenance/Hash', {}],
      ['Maintenance/HashKV', {}],
      ['Auth/UserList', {}],
      ['Auth/RoleList', {}],
      ...(this.switches.completesAlarmResponses ? [['Maintenance/Alarm', {}] as const] : []),
    ];
    for (const [rpc, fields] of calls) {
      const {header} = yield* auditor.ask<{header?: ResponseHeader}>(rpc, fields, {member});
      const hasRevision = !rpc.startsWith('Cluster');
      expectEqual(
        'response-header',
        `cluster, member, revision and term in a header of ${member} (${rpc})`,
        [header?.clusterId, header?.memberId, hasRevision ? header?.revision : revision, Boolean(header?.raftTerm)],
        [this.clusterId, this.idOf(member), revision, true],
      );
    }
  }

  /** A snapshot that its client gives up must not block a defragmentation, which changes no data. */
  private *saveAndDefragment(member: string): Fiber<void> {
    const {auditor} = this;
    const route = {member};
    const hash = function* (): Fiber<number> {
      return (yield* auditor.ask<HashResponse>('Maintenance/Hash', {}, route)).hash;
    };
    const first = yield* hash();
    const written = yield* auditor.operate({kind: 'put', key: 'aa/last', value: ''}, OK, route);
    const next = yield* snapshotOf(auditor, route);
    const {version} = (yield* expectSnapshot(next, written?.revision ?? 0)) ?? {};
    const before = yield* hash();
    expectEqual('hash-of-change', 'that a put changes the hash of the database', before !== first, true);
    const given = yield* auditor.subscribe('Maintenance/Snapshot', {}, route);
    yield* auditor.receive(given, 'snapshot-stream', 'a part of a snapshot');
    given.cancel();
    yield* auditor.ask('Maintenance/Defragment', {}, route);
    const {storageVersion} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, route);
    // The storage version can be set at any time after a start, and with it the schema.
    if (version !== '') expectEqual('snapshot-version', 'the version of a snapshot', version, storageVersion);
    expectEqual('hash-after-defragment', `the hash of ${member} after a defragmentation`, yield* hash(), before);
  }

  private *moveLeader(): Fiber<void> {
    const {auditor} = this;
    const leader = yield* auditor.leader();
    const move = (member: string, targetId: string, expected: string) =>
      auditor.call('Maintenance/MoveLeader', {targetId}, expected, {member});
    yield* move(leader, NEVER_ADDED, ERR_BAD_LEADER_TRANSFEREE.message);
    yield* move(leader, this.idOf(leader), OK);
    for (const follower of auditor.cluster.running().filter((name) => name !== leader))
      yield* move(follower, this.idOf(follower), ERR_NOT_LEADER.message);
    expectEqual('leader-after-rejected-moves', 'the leader after rejected transfers', yield* auditor.leader(), leader);
  }

  /** Only root maintains a cluster. */
  private *useTokens({root, guest}: Tokens): Fiber<void> {
    const {auditor} = this;
    const {guardsLeadership, guardsOtherCalls, guardsDowngrade} = switchesOf(AUTH_CHANGES, auditor.cluster.release);
    const member = yield* auditor.leader(root);
    const disarm = {action: 'deactivate', memberId: NEVER_ADDED, alarm: 'nospace'};
    const calls: readonly (readonly [Rpc, object])[] = [
      ['Maintenance/Defragment', {}],
      ['Maintenance/Hash', {}],
      ['Maintenance/HashKV', {}],
      ...(guardsLeadership ? [['Maintenance/MoveLeader', {targetId: this.idOf(member)}] as const] : []),
      ...(guardsOtherCalls ? [['Maintenance/Alarm', disarm] as const] : []),
    ];
    for (const [rpc, fields] of calls) {
      yield* auditor.call(rpc, fields, DENIED, {...guest, member});
      yield* auditor.ask(rpc, fields, {...root, member});
    }
    if (guardsDowngrade) yield* auditor.call('Maintenance/Downgrade', {version: '3.0'}, DENIED, guest);
    const first = yield* (yield* snapshotOf(auditor, guest))();
    const error = typeof first === 'string' ? first : undefined;
    expectResult('snapshot-permission', 'a snapshot for a user that is not root', error, DENIED);
  }
}

/** Returns what receives the next message. */
function* snapshotOf(auditor: Auditor, route: Route): Fiber<() => Fiber<SnapshotResponse | string>> {
  const stream = yield* auditor.subscribe('Maintenance/Snapshot', {}, route);
  const {delayUsMax} = auditor.cluster.settings;
  return () => auditor.receive<SnapshotResponse>(stream, 'snapshot-stream', 'a part of a snapshot', delayUsMax);
}
