// server-core/server/log-lines.ts: the lines that operators search for, in etcd's words: one function each, called where etcd logs them.
// Seen on 3.3.25, 3.4.20, 3.5.16, 3.6.14 and 3.7.1. `plain` is the text of capnslog, the rest that of zap.
import {hexOf} from '../../base/byte-string.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import {formatId, NO_MEMBER} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import {contextOf} from '../membership/conf-change-check.ts';
import type {Member} from '../membership/member.ts';
import {decodeConfChangeContext} from '../membership/member.ts';
import type {ConfChange} from '../raftpb/types.ts';
import {isSince, minorOf, versionOf} from '../release/release.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';
import {durationText} from './flag-values.ts';
import type {LogLine} from './member-log.ts';

export const info = (
  caller: string,
  message: string | undefined,
  plain: string | undefined,
  fields: LogLine['fields'] = {},
): LogLine => ({
  level: 'info',
  caller,
  message,
  fields,
  plain: plain === undefined ? undefined : `I | ${plain}`,
});

/** etcd: startNode, restartNode; 3.6: bootstrapRaft. `commit`: of a member that has been here before. */
export function startsMember({release}: ServerConfig, id: MemberId, clusterId: ClusterId, commit?: number): LogLine {
  const caller = isSince(release, '3.6.0') ? 'etcdserver/bootstrap.go' : 'etcdserver/raft.go';
  const [member, cluster] = [formatId(id), formatId(clusterId)];
  if (commit === undefined) {
    const fields = {'local-member-id': member, 'cluster-id': cluster};
    return info(caller, 'starting local member', `etcdserver: starting member ${member} in cluster ${cluster}`, fields);
  }
  const plain = `etcdserver: restarting member ${member} in cluster ${cluster} at commit index ${commit}`;
  const fields = {'cluster-id': cluster, 'local-member-id': member, 'commit-index': commit};
  return info(caller, 'restarting local member', plain, fields);
}

/** etcd: EtcdServer.start. */
export function startsServer(config: ServerConfig, id: MemberId, clusterVersion: string | undefined): LogLine {
  const [version, cluster] = [
    versionOf(config.release),
    clusterVersion === undefined ? 'to_be_decided' : minorOf(clusterVersion),
  ];
  const fields = {'local-member-id': formatId(id), 'local-server-version': version, 'cluster-version': cluster};
  const plain = `etcdserver: starting server... [version: ${version}, cluster version: ${cluster}]`;
  return info('etcdserver/server.go', 'starting etcd server', plain, fields);
}

/** etcd: serveCtx.serve. */
export const readyToServe = (): LogLine =>
  info('embed/serve.go', 'ready to serve client requests', 'embed: ready to serve client requests');

/** etcd: osutil.HandleInterrupts. */
export const terminated = (): LogLine => ({
  ...info('osutil/interrupt_unix.go', 'received signal; shutting down', undefined, {signal: 'terminated'}),
  plain: 'N | pkg/osutil: received terminated signal, shutting down...',
});

export const REMOVED_FROM_CLUSTER = 'the member has been permanently removed from the cluster';

/** The last lines of a member that is no part of its cluster any more. etcd: EtcdServer.run. */
export function wasRemoved(): readonly LogLine[] {
  const [caller, error] = ['etcdserver/server.go', REMOVED_FROM_CLUSTER];
  const directory = 'data-dir used by this member must be removed';
  return [
    {level: 'warn', caller, message: 'server error', fields: {error}, plain: `E | etcdserver: ${error}`},
    {level: 'warn', caller, message: directory, plain: `I | etcdserver: the ${directory}.`},
  ];
}

/** raft's node.run: a member has lost its leader, or has another one. */
export function leaderChanged(self: MemberId, before: MemberId, now: MemberId, term: number): string {
  const what =
    now === NO_MEMBER
      ? `lost leader ${formatId(before)}`
      : before === NO_MEMBER
        ? `elected leader ${formatId(now)}`
        : `changed leader from ${formatId(before)} to ${formatId(now)}`;
  return `raft.node: ${formatId(self)} ${what} at term ${term}`;
}

/** `7s`, as Go writes a duration. */
export const tookText = (us: number): string => durationText(us * 1000);

const warn = (caller: string, message: string | undefined, plain: string, fields: LogLine['fields'] = {}): LogLine => ({
  level: 'warn',
  caller,
  message,
  fields,
  plain: `W | ${plain}`,
});

/** As info(), at capnslog's level NOTICE. */
const notice = (caller: string, message: string, plain: string, fields: LogLine['fields'] = {}): LogLine => ({
  level: 'info',
  caller,
  message,
  fields,
  plain: `N | ${plain}`,
});

const attributesText = ({name, clientUrls}: ServerConfig): string =>
  `{Name:${name} ClientURLs:[${clientUrls.join(' ')}]}`;

export const publishedText = (config: ServerConfig, clusterId: ClusterId): string =>
  `published ${attributesText(config)} to cluster ${formatId(clusterId)}`;

/** etcd: publish, publishV3. */
export function published(config: ServerConfig, id: MemberId, clusterId: ClusterId): LogLine {
  const member = formatId(id);
  return info(
    'etcdserver/server.go',
    'published local member to cluster through raft',
    `etcdserver: ${publishedText(config, clusterId)}`,
    {
      'local-member-id': member,
      'local-member-attributes': attributesText(config),
      ...(isSince(config.release, '3.6.0') ? {} : {'request-path': `/0/members/${member}/attributes`}),
      'cluster-id': formatId(clusterId),
      'publish-timeout': tookText(requestTimeoutUs(config)),
    },
  );
}

/** The leader proposes a cluster version. etcd: updateClusterVersion, updateClusterVersionV2 and V3. */
export function proposesVersion({release}: ServerConfig, before: string | undefined, after: string): LogLine {
  const to = minorOf(after);
  const api = !isSince(release, '3.5.0') ? '' : ` using v${isSince(release, '3.6.0') ? 3 : 2} API`;
  const caller = 'etcdserver/server.go';
  if (before === undefined) {
    const plain = `etcdserver: setting up the initial cluster version to ${to}`;
    return info(caller, `setting up initial cluster version${api}`, plain, {'cluster-version': to});
  }
  const from = minorOf(before);
  const plain = `etcdserver: updating the cluster version from ${from} to ${to}`;
  return info(caller, `updating cluster version${api}`, plain, {from, to});
}

const ofCluster = ({id, localId}: Cluster) => ({'cluster-id': formatId(id), 'local-member-id': formatId(localId)});

/** A cluster version is applied. etcd: RaftCluster.SetVersion. */
export function setsVersion(cluster: Cluster, after: string): LogLine {
  const [before, to] = [cluster.version, minorOf(after)];
  const caller = 'membership/cluster.go';
  if (before === undefined) {
    const plain = `etcdserver/membership: set the initial cluster version to ${to}`;
    return notice(caller, 'set initial cluster version', plain, {...ofCluster(cluster), 'cluster-version': to});
  }
  const from = minorOf(before);
  const plain = `etcdserver/membership: updated the cluster version from ${from} to ${to}`;
  return notice(caller, 'updated cluster version', plain, {...ofCluster(cluster), from, to});
}

/** etcd: api.UpdateCapability. */
export function enabledCapabilities(version: string): LogLine {
  const text = 'enabled capabilities for version';
  const minor = minorOf(version);
  return info('api/capability.go', text, `etcdserver/api: ${text} ${minor}`, {'cluster-version': minor});
}

/** A membership change is about to be applied. From 3.6 on a change that the database has already is named so. etcd: RaftCluster. */
export function changesMember(
  {release}: ServerConfig,
  cluster: Cluster,
  confChange: ConfChange,
  isNew: boolean,
): LogLine {
  const {type, nodeId} = confChange;
  const is36 = isSince(release, '3.6.0');
  const change = type === 'ConfChangeRemoveNode' ? undefined : decodeConfChangeContext(contextOf(confChange));
  const member = change?.member ?? cluster.member(nodeId);
  const [id, urls, isLearner] = [formatId(nodeId), member?.peerUrls ?? [], member?.isLearner === true];
  const line = (done: string, repeated: string, plain: string, fields: Readonly<Record<string, unknown>>): LogLine => {
    const text = is36 && !isNew ? repeated : done;
    return info('membership/cluster.go', text, `etcdserver/membership: ${plain}`, {...ofCluster(cluster), ...fields});
  };
  const ofPeer = (prefix: string): Readonly<Record<string, unknown>> => ({
    [`${prefix}-id`]: id,
    [`${prefix}-${prefix === 'added-peer' ? 'peer-' : ''}urls`]: urls,
    ...(is36 ? {[`${prefix}-is-learner`]: isLearner} : {}),
  });
  const cid = formatId(cluster.id);
  if (type === 'ConfChangeRemoveNode') {
    const plain = `removed member ${id} from cluster ${cid}`;
    return line('removed member', 'ignore already removed member', plain, ofPeer('removed-remote-peer'));
  }
  if (type === 'ConfChangeUpdateNode') {
    const plain = `updated member ${id} [${urls.join(' ')}] in cluster ${cid}`;
    return atNotice(line('updated member', 'ignored already updated member', plain, ofPeer('updated-remote-peer')));
  }
  if (change?.isPromote === true) {
    const plain = `promote member ${id} in cluster ${cid}`;
    const store = isSince(release, '3.6.1') ? ' in v3store' : '';
    const stored = cluster.member(nodeId);
    if (!isNew && stored?.isLearner === true && cluster.behaviours.syncsPromotion === 'at-start') {
      const text = `Forcibly apply member promotion request${store}`;
      return info('membership/cluster.go', text, undefined, {member: voterText(stored)});
    }
    const repeated = `ignore already promoted member${isSince(release, '3.7.0') ? '' : store}`;
    return atNotice(line('promote member', repeated, plain, is36 ? {'promoted-member-id': id} : {}));
  }
  const plain = `added member ${id} [${urls.join(' ')}] to cluster ${cid}`;
  return line('added member', 'ignore already added member', plain, ofPeer('added-peer'));
}

const atNotice = (line: LogLine): LogLine => ({...line, plain: line.plain?.replace('I |', 'N |')});

/** etcd: wal.sync. One second is warnSyncDuration. */
export function slowSync({release}: ServerConfig, tookUs: number): LogLine {
  const took = tookText(tookUs);
  const plain = `wal: sync duration of ${took}, expected less than 1s`;
  const message = isSince(release, '3.4.0') ? 'slow fdatasync' : undefined;
  return warn('wal/wal.go', message, plain, {took, 'expected-duration': '1s'});
}

/** etcd: raftNode.processMessages. */
function lateHeartbeat({tickMs}: ServerConfig, to: MemberId, exceededUs: number): readonly LogLine[] {
  const [interval, exceeded, peer] = [tookText(tickMs * 1000), tookText(exceededUs), formatId(to)];
  const message =
    'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk';
  const plain = `etcdserver: failed to send out heartbeat on time (exceeded the ${interval} timeout for ${exceeded}, to ${peer})`;
  const fields = {
    to: peer,
    'heartbeat-interval': interval,
    'expected-duration': tookText(tickMs * 2000),
    'exceeded-duration': exceeded,
  };
  const caller = 'etcdserver/raft.go';
  return [warn(caller, message, plain, fields), warn(caller, undefined, 'etcdserver: server is likely overloaded')];
}

/** Notices heartbeats that a leader sends too late to a member. etcd: contention.TimeoutDetector. */
export class HeartbeatLog {
  private readonly config: ServerConfig;
  private sentUs = new Map<MemberId, number>();

  constructor(config: ServerConfig) {
    this.config = config;
  }

  /** A new leader has sent none yet. */
  reset(): void {
    this.sentUs.clear();
  }

  sent(to: MemberId, nowUs: number): void {
    const {log, tickMs} = this.config;
    const exceededUs = nowUs - (this.sentUs.get(to) ?? nowUs) - tickMs * 2000;
    this.sentUs.set(to, nowUs);
    if (exceededUs > 0 && log !== undefined) for (const line of lateHeartbeat(this.config, to, exceededUs)) log(line);
  }
}

/** Requests have their id as context. */
const requestIdText = (context: Uint8Array | undefined): string =>
  context === undefined || context.length === 0 ? '0' : BigInt(`0x${hexOf(context)}`).toString();

/** A ReadIndex request is sent again. etcd: requestCurrentIndex, as the next two. */
export function readIndexRetried(
  why: 'firstCommit' | 'retry',
  request: Uint8Array | undefined,
  retryUs: number,
): LogLine {
  const [caller, id, retry] = ['etcdserver/v3_server.go', requestIdText(request), tookText(retryUs)];
  if (why === 'firstCommit') {
    const message = 'first commit in current term: resending ReadIndex request';
    return info(caller, message, `etcdserver: ${message}`);
  }
  const message = 'waiting for ReadIndex response took too long, retrying';
  const plain = `etcdserver: ${message} (sent-request-id: ${id}, retry-timeout: ${retry})`;
  return warn(caller, message, plain, {'sent-request-id': BigInt(id), 'retry-timeout': retry});
}

export function readIndexIgnored(sent: Uint8Array | undefined, received: Uint8Array | undefined): LogLine {
  const message =
    'ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader';
  const [want, got] = [requestIdText(sent), requestIdText(received)];
  const fields = {'sent-request-id': BigInt(want), 'received-request-id': BigInt(got)};
  return warn(
    'etcdserver/v3_server.go',
    message,
    `etcdserver: ${message} (request ID want ${want}, got ${got})`,
    fields,
  );
}

export function readIndexTimedOut(config: ServerConfig): LogLine {
  const [message, timeout] = [
    'timed out waiting for read index response (local node might have slow network)',
    tookText(requestTimeoutUs(config)),
  ];
  const end = isSince(config.release, '3.4.0') ? ` timeout: ${timeout}` : '';
  return warn('etcdserver/v3_server.go', message, `etcdserver: ${message}${end}`, {timeout});
}

/** etcd: EtcdServer.snapshot. */
export function savedSnapshot({release}: ServerConfig, index: number): LogLine {
  const text = isSince(release, '3.6.0') ? 'saved snapshot to disk' : 'saved snapshot';
  return info('etcdserver/server.go', text, `etcdserver: saved snapshot at index ${index}`, {'snapshot-index': index});
}

export const compactedLog = (index: number): LogLine =>
  info('etcdserver/server.go', 'compacted Raft logs', `etcdserver: compacted raft log at ${index}`, {
    'compact-index': index,
  });

/** etcd: snapshotSender.send. */
export function sendsSnapshot(index: number, to: MemberId, bytes: number): LogLine {
  const [peer, size] = [formatId(to), sizeText(bytes)];
  const plain = `rafthttp: start to send database snapshot [index: ${index}, to ${peer}, size ${size}]...`;
  const fields = {'snapshot-index': index, 'remote-peer-id': peer, bytes, size};
  return info('rafthttp/snapshot_sender.go', 'sending database snapshot', plain, fields);
}

export function sentSnapshot(index: number, to: MemberId, bytes: number): LogLine {
  const plain = `I | rafthttp: database snapshot [index: ${index}, to: ${formatId(to)}] sent out successfully`;
  return {...sendsSnapshot(index, to, bytes), message: 'sent database snapshot', plain};
}

/** etcd: EtcdServer.applySnapshot, as the next two. */
export function appliesSnapshot(
  {diskSnapshotIndex, appliedIndex}: {readonly diskSnapshotIndex: number; readonly appliedIndex: number},
  index: number,
  term: number,
): LogLine {
  const fields = {
    'current-snapshot-index': diskSnapshotIndex,
    'current-applied-index': appliedIndex,
    'incoming-leader-snapshot-index': index,
    'incoming-leader-snapshot-term': term,
  };
  const plain = `etcdserver: applying snapshot at index ${diskSnapshotIndex}...`;
  return info('etcdserver/server.go', 'applying snapshot', plain, fields);
}

export const openedSnapshot = ({release}: ServerConfig): LogLine =>
  info(
    'etcdserver/server.go',
    isSince(release, '3.5.23', '3.6.5') ? 'applySnapshot: opened snapshot backend' : undefined,
    undefined,
  );

export function appliedSnapshot(index: number, term: number): LogLine {
  const plain = `I | etcdserver: finished applying incoming snapshot at index ${index}`;
  const applied = {diskSnapshotIndex: index, appliedIndex: index};
  return {...appliesSnapshot(applied, index, term), message: 'applied snapshot', plain};
}

/** All members run the target of the downgrade. etcd: CancelDowngradeIfNeeded; 3.5: monitorDowngrade. */
export const downgraded = ({release}: ServerConfig, target: string): LogLine =>
  info(
    isSince(release, '3.6.0') ? 'version/monitor.go' : 'etcdserver/server.go',
    'the cluster has been downgraded',
    undefined,
    {'cluster-version': target},
  );

/** etcd: CompactHashCheck. */
export const checkedCompactions = (count: number): LogLine =>
  info('etcdserver/corrupt.go', 'finished compaction hash check', undefined, {'number-of-hashes-checked': count});

/** A voter as Go prints it with %+v. */
const voterText = ({id, peerUrls, name, clientUrls}: Member): string =>
  `{ID:${formatId(id)} RaftAttributes:{PeerURLs:[${peerUrls.join(' ')}] IsLearner:false} Attributes:{Name:${name} ClientURLs:[${clientUrls.join(' ')}]}}`;

/** The database lacks a promotion that the v2 store has. etcd: SyncLearnerPromotionIfNeeded. */
export const syncsMember = (member: Member): LogLine => ({
  level: 'warn',
  caller: 'membership/cluster.go',
  message: 'Syncing member in v3store',
  fields: {member: voterText(member)},
});

/** etcd: moveLeader, only the leader executes it. */
export function startsTransfer(self: MemberId, target: MemberId): LogLine {
  const [leader, to] = [formatId(self), formatId(target)];
  const plain = `etcdserver: ${leader} starts leadership transfer from ${leader} to ${to}`;
  const fields = {'local-member-id': leader, 'current-leader-member-id': leader, 'transferee-member-id': to};
  return info('etcdserver/server.go', 'leadership transfer starting', plain, fields);
}

export function finishedTransfer(self: MemberId, target: MemberId, tookUs: number): LogLine {
  const [leader, to, took] = [formatId(self), formatId(target), tookText(tookUs)];
  const plain = `etcdserver: ${leader} finished leadership transfer from ${leader} to ${to} (took ${took})`;
  const fields = {'local-member-id': leader, 'old-leader-member-id': leader, 'new-leader-member-id': to, took};
  return info('etcdserver/server.go', 'leadership transfer finished', plain, fields);
}

/** etcd: EtcdServer.Stop. */
export function failedTransfer(self: MemberId, error: string): LogLine {
  const plain = `etcdserver: ${formatId(self)} failed to transfer leadership (${error})`;
  const fields = {'local-member-id': formatId(self), error};
  return warn('etcdserver/server.go', 'leadership transfer failed', plain, fields);
}

/** etcd: maintenanceServer.Defragment. */
export const startsDefragment = (): LogLine =>
  notice(
    'v3rpc/maintenance.go',
    'starting defragment',
    'etcdserver/api/v3rpc: starting to defragment the storage backend...',
  );

export const finishedDefragment = (): LogLine =>
  notice(
    'v3rpc/maintenance.go',
    'finished defragment',
    'etcdserver/api/v3rpc: finished defragmenting the storage backend',
  );

/** etcd: treeIndex.Compact. */
export const compactsIndex = (revision: number): LogLine =>
  info('mvcc/index.go', 'compact tree index', `mvcc: store.index: compact ${revision}`, {revision});

/** etcd: store.scheduleCompaction. Not modelled: the hash and the sizes that later releases add. */
export function finishedCompaction(revision: number, tookUs: number): LogLine {
  const took = tookText(tookUs);
  const plain = `mvcc: finished scheduled compaction at ${revision} (took ${took})`;
  const fields = {'compact-revision': revision, took};
  return info('mvcc/kvstore_compaction.go', 'finished scheduled compaction', plain, fields);
}

/** What a member reads from its files at a restart. etcd: RaftCluster.Recover. */
export function* recoveredLines({release}: ServerConfig, cluster: Cluster): Generator<LogLine> {
  const [caller, is36] = ['membership/cluster.go', isSince(release, '3.6.0')];
  for (const {id, peerUrls, isLearner} of cluster.members()) {
    const plain = `added member ${formatId(id)} [${peerUrls.join(' ')}] to cluster ${formatId(cluster.id)} from store`;
    yield info(caller, 'recovered/added member from store', `etcdserver/membership: ${plain}`, {
      ...ofCluster(cluster),
      'recovered-remote-peer-id': formatId(id),
      'recovered-remote-peer-urls': peerUrls,
      ...(is36 ? {'recovered-remote-peer-is-learner': isLearner} : {}),
    });
  }
  if (cluster.version === undefined) return;
  const [text, version] = ['set cluster version from store', minorOf(cluster.version)];
  const plain = `etcdserver/membership: set the cluster version to ${version} from store`;
  yield info(caller, text, plain, {'cluster-version': version});
}

/** humanize.Bytes: decimal units, one digit after the point below ten. */
export function sizeText(bytes: number): string {
  if (bytes < 10) return `${bytes} B`;
  let [value, unit] = [bytes, 0];
  while (value >= 1000) [value, unit] = [value / 1000, unit + 1];
  const rounded = Math.floor(value * 10 + 0.5) / 10;
  return `${rounded < 10 ? rounded.toFixed(1) : rounded.toFixed(0)} ${['B', 'kB', 'MB', 'GB'][unit]}`;
}
