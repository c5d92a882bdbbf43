// scenarios/audit/member-pages.ts: /metrics, /version and /debug/vars, in the audit of HTTP: the values that the API shows as well.
// etcd documentation: "Metrics"; contrib/mixin has the alerts that read them.

import type {Fiber} from '../../base/env/fiber.ts';
import {formatId} from '../../base/ids.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {METRICS_CHANGES} from '../../server-core/release/ledger/metrics.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {ERR_EMPTY_KEY} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual, OK} from './expect.ts';
import {jsonOf, pageOf} from './http-response.ts';

/** The leader decides the cluster version, and then each member its storage version, each every 4 s. etcd: monitorVersionInterval. */
export const VERSIONS_US = 10 * SECOND_US;

/** By name, with the labels. */
type Values = Readonly<Record<string, number>>;

/** The metrics that differ from these values, each with the value that it has and the right one. */
function* wrongMetrics(auditor: Auditor, member: string, values: Values): Fiber<string[]> {
  const got = yield* auditor.metrics(member, Object.keys(values));
  return Object.entries(values).flatMap(([name, value], at) =>
    got[at] === value ? [] : [`${name} is ${got[at]} instead of ${value}`],
  );
}

/** A member sets some metrics after it has responded. */
export const expectMetrics = (auditor: Auditor, member: string, values: Values): Fiber<void> =>
  auditor.settle('metrics', `the metrics of ${member}`, () => wrongMetrics(auditor, member, values), []);

/** `compacted`: the revision of the last compaction; 0: a shrunk audit has made none. Throws WrongResult. */
export function* auditMemberPages(auditor: Auditor, member: string, compacted: number): Fiber<void> {
  const {release, settings} = auditor.cluster;
  const status = () => auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
  const {header, leader, version, raftTerm} = yield* status();
  const versions = function* (): Fiber<unknown> {
    const {etcdserver, etcdcluster} = jsonOf(yield* pageOf(auditor, member, {target: '/version'}));
    return [etcdserver, etcdcluster];
  };
  const right = [version, `${minorOf(release)}.0`];
  yield* auditor.settle('version-page', `/version of ${member}`, versions, right, VERSIONS_US);
  const id = formatId(header?.memberId ?? leader);
  const isLeader = header?.memberId === leader;
  const {count} = yield* auditor.ask<{count: number}>('KV/Range', {key: '\0', rangeEnd: '\0', countOnly: true});
  const {measuresRevisions, clusterVersionHasPatch} = switchesOf(METRICS_CHANGES, release);
  const revisions = {
    etcd_debugging_mvcc_current_revision: header?.revision ?? 0,
    ...(compacted > 0 && {etcd_debugging_mvcc_compact_revision: compacted}),
  };
  const wrongNow = function* (): Fiber<string[]> {
    const {raftIndex, dbSize, dbSizeInUse} = yield* status();
    return yield* wrongMetrics(auditor, member, {
      etcd_server_has_leader: 1,
      etcd_server_is_leader: Number(isLeader),
      etcd_server_is_learner: 0,
      etcd_server_proposals_pending: 0,
      etcd_server_proposals_committed_total: raftIndex,
      etcd_server_proposals_applied_total: raftIndex,
      etcd_server_quota_backend_bytes: settings.quotaBytes,
      etcd_mvcc_db_total_size_in_bytes: dbSize,
      etcd_mvcc_db_total_size_in_use_in_bytes: dbSizeInUse,
      etcd_debugging_mvcc_keys_total: count,
      [`etcd_server_id{server_id="${id}"}`]: 1,
      [`etcd_server_version{server_version="${version}"}`]: 1,
      [`etcd_cluster_version{cluster_version="${minorOf(release)}${clusterVersionHasPatch ? '.0' : ''}"}`]: 1,
      ...(measuresRevisions ? revisions : {}),
    });
  };
  yield* auditor.settle('metrics', `the metrics of ${member}`, wrongNow, []);
  const raft = Object(jsonOf(yield* pageOf(auditor, member, {target: '/debug/vars'}))['raft.status']);
  expectEqual(
    'variables-page',
    `the state of raft in /debug/vars of ${member}`,
    [raft.id, raft.term, raft.lead, raft.raftState],
    [id, raftTerm, formatId(leader), isLeader ? 'StateLeader' : 'StateFollower'],
  );
}

const handled = (code: string): string =>
  `grpc_server_handled_total{grpc_code="${code}",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"}`;

/** By how much the requests below raise each counter. */
const COUNTED: Values = {
  etcd_mvcc_put_total: 2,
  etcd_mvcc_delete_total: 1,
  etcd_debugging_mvcc_keys_total: 1,
  etcd_server_health_success: 1,
  etcd_server_health_failures: 0,
  etcd_server_proposals_failed_total: 0,
  etcd_server_leader_changes_seen_total: 0,
  [handled('OK')]: 2,
  [handled('InvalidArgument')]: 1,
};

/** No key has the prefix. Throws WrongResult. */
export function* auditCounters(auditor: Auditor, prefix: string): Fiber<void> {
  const member = auditor.random.pick(auditor.cluster.running());
  // The calls before are counted then.
  yield* auditor.sleep(auditor.cluster.settings.delayUsMax);
  const before = yield* auditor.metrics(member, Object.keys(COUNTED));
  for (const key of [`${prefix}1`, `${prefix}2`]) yield* auditor.operate({kind: 'put', key, value: ''}, OK, {member});
  yield* auditor.operate({kind: 'put', key: '', value: ''}, ERR_EMPTY_KEY.message, {member});
  yield* auditor.operate({kind: 'delete-range', key: `${prefix}1`}, OK, {member});
  yield* pageOf(auditor, member, {target: '/health'});
  const after = Object.entries(COUNTED).map(([name, more], at) => [name, (before[at] ?? 0) + more]);
  yield* expectMetrics(auditor, member, Object.fromEntries(after));
  yield* auditor.operate({kind: 'delete-range', key: `${prefix}2`});
}
