// server-core/server/cluster-service.ts: all parts of a member that concern the cluster itself: the Cluster service,
// downgrades, the version monitor, publishing, and the responses about it over plain HTTP.
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select, sleepUs} from '../../base/env/fiber.ts';
import type {Cell} from '../../base/env/sync.ts';
import {formatId} from '../../base/ids.ts';
import type {DowngradeRequest, DowngradeResponse} from '../etcdserverpb/maintenance-messages.ts';
import type {ResponseHeader} from '../etcdserverpb/types.ts';
import type {DowngradeInfo} from '../membership/backend-members.ts';
import type {Member} from '../membership/member.ts';
import {textReply} from '../rafthttp/peer-http.ts';
import {versionOf} from '../release/release.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {ERR_TIMEOUT_WAIT_APPLIED} from '../rpctypes/errors.ts';
import type {VersionBehaviours} from '../version/behaviours.ts';
import {versionBehaviours} from '../version/behaviours.ts';
import {versionBody} from '../version/bodies.ts';
import {serverBehaviours} from './behaviours.ts';
import type {ClusterApiParts} from './cluster-api.ts';
import {ClusterApi} from './cluster-api.ts';
import type {ClusterProposals} from './cluster-proposals.ts';
import {DowngradeApi} from './downgrade-api.ts';
import {CLUSTER_ID_QUERY} from './join.ts';
import {published, publishedText} from './log-lines.ts';
import type {PeerHttp} from './peer-http.ts';
import type {VersionMonitorParts} from './version-monitor.ts';
import {VersionMonitor} from './version-monitor.ts';

/** applyTimeout: how long a member may lag behind what is committed. */
const APPLY_TIMEOUT_US = 1_000_000;
/** SyncTicker. */
const SYNC_INTERVAL_US = 500_000;

export interface ClusterServiceParts extends Omit<ClusterApiParts, 'waitApplied'> {
  readonly backend: VersionMonitorParts['backend'];
  readonly appliedWait: Cell<number>;
  readonly committedIndex: () => number;
  readonly firstCommitEpoch: Cell<number>;
  readonly loggedEntries: VersionMonitorParts['loggedEntries'];
  readonly fullHeader: () => ResponseHeader;
}

export class ClusterService {
  private readonly parts: ClusterServiceParts;
  private readonly versions: VersionBehaviours;
  private readonly members: ClusterApi;
  private readonly downgrades: DowngradeApi;
  private readonly monitor: VersionMonitor;
  private isSyncing = false;

  constructor(parts: ClusterServiceParts) {
    const {config, cluster, proposals, id, leader} = parts;
    this.parts = parts;
    this.versions = versionBehaviours(config.release, config.nextClusterVersionCompatible);
    this.members = new ClusterApi({
      ...parts,
      waitApplied: () => this.waitApplied(),
    });
    this.downgrades = new DowngradeApi({...parts, behaviours: this.versions});
    this.monitor = new VersionMonitor({
      env: parts.env,
      config,
      id,
      behaviours: this.versions,
      cluster,
      backend: parts.backend,
      proposals,
      isLeader: () => leader.value === id,
      firstCommitEpoch: parts.firstCommitEpoch,
      loggedEntries: parts.loggedEntries,
    });
  }

  /** Starts the version monitor's loops, and the one that expires keys of the v2 store: always, or as long as there are any. */
  start(): void {
    const {env, config, cluster} = this.parts;
    const {decidesClusterVersion, syncsAlways} = serverBehaviours(config.release);
    if (decidesClusterVersion) this.monitor.start();
    if (syncsAlways)
      env.spawn(
        'v2-sync',
        this.sync(() => true),
      );
    else cluster.v2Store?.whenTtlKeys(() => this.syncWhileNeeded());
  }

  private syncWhileNeeded(): void {
    if (this.isSyncing) return;
    this.isSyncing = true;
    const {env, cluster} = this.parts;
    env.spawn(
      'v2-sync',
      this.sync(() => cluster.v2Store?.hasTtlKeys === true),
    );
  }

  private *sync(isNeeded: () => boolean): Fiber<void> {
    const {env, id, leader, proposals} = this.parts;
    while (isNeeded()) {
      yield* sleepUs(env.clock, SYNC_INTERVAL_US);
      if (leader.value === id && isNeeded()) proposals.sync();
    }
    this.isSyncing = false;
  }

  /** The responses to members on the peer port. etcd: newPeerHandler. */
  answerPeers(http: PeerHttp): void {
    if (serverBehaviours(this.parts.config.release).decidesClusterVersion)
      http.handles('/version', () => textFiber(this.versionBody()));
    http.handles('/members', ({path}) =>
      textFiber(path.endsWith(CLUSTER_ID_QUERY) ? formatId(this.parts.cluster.id) : this.membersBody()),
    );
    http.handles('/members/promote/', (request) => this.members.handlePromote(request));
    if (this.versions.hasDowngrades) http.handles('/downgrade/enabled', () => this.downgrades.handleEnabled());
  }

  memberList = (...args: Parameters<ClusterApi['memberList']>) => this.members.memberList(...args);
  memberAdd = (...args: Parameters<ClusterApi['memberAdd']>) => this.members.memberAdd(...args);
  memberRemove = (...args: Parameters<ClusterApi['memberRemove']>) => this.members.memberRemove(...args);
  memberUpdate = (...args: Parameters<ClusterApi['memberUpdate']>) => this.members.memberUpdate(...args);
  memberPromote = (...args: Parameters<ClusterApi['memberPromote']>) => this.members.memberPromote(...args);

  /** Maintenance.Downgrade. */
  *downgrade(request: DowngradeRequest, token?: string): Fiber<Answer<DowngradeResponse>> {
    return (yield* this.parts.permit('downgrade', token)) ?? (yield* this.downgrades.handle(request));
  }

  /** The member that leads, according to this one. */
  get leader(): Member | undefined {
    return this.parts.cluster.member(this.parts.leader.value);
  }

  /** A request of the v2 API, through the log. */
  requestV2 = (...args: Parameters<ClusterProposals['requestV2']>) => this.parts.proposals.requestV2(...args);

  /** Does a read of the v2 store succeed? Old health checks use this. */
  *readsV2(): Fiber<boolean> {
    return (yield* this.parts.proposals.readV2()).kind === 'ok';
  }

  /** GET /version, on either port. */
  versionBody(): string {
    const {config, cluster} = this.parts;
    const storage = this.versions.keepsStorageVersion ? {version: this.monitor.storageVersion()} : undefined;
    return versionBody(versionOf(config.release), cluster.version, storage);
  }

  /** GET /members on the peer port. */
  membersBody(): string {
    return this.members.membersBody();
  }

  /** The store's version for Status; empty if it cannot be determined. */
  storageVersion(): string {
    return this.monitor.storageVersion() ?? '';
  }

  /** The downgrade job for Status. */
  get downgradeInfo(): DowngradeInfo {
    return this.parts.cluster.downgrade;
  }

  /**
   * Publishes this member's name and client URLs to the cluster, repeatedly until it is applied. etcd: publish,
   * publishV3.
   */
  *publish(): Fiber<void> {
    const {env, config, id, proposals, cluster} = this.parts;
    const attributes = {name: fromUtf8Text(config.name), clientUrls: config.clientUrls.map(fromUtf8Text)};
    for (;;) {
      const answer = yield* proposals.propose({kind: 'attributes', memberId: id, attributes});
      if (answer.kind === 'ok') {
        config.log?.(published(config, id, cluster.id));
        if (cluster.behaviours.logger === 'capnslog') config.observer?.noted(publishedText(config, cluster.id));
        return;
      }
      env.trace.mark('server: publish retried');
      // An immediate error must not turn this into a busy loop; etcd's own calls take time.
      yield* sleepUs(env.clock, config.tickMs * 1000);
    }
  }

  /** etcd: waitAppliedIndex. */
  private *waitApplied(): Fiber<RpcError | undefined> {
    const {env, appliedWait, committedIndex} = this.parts;
    const committed = committedIndex();
    if (appliedWait.value >= committed) return undefined;
    const outcome = yield* select(env, {
      applied: appliedWait.satisfies((index) => index >= committed),
      deadline: after(env.clock, APPLY_TIMEOUT_US),
    });
    return outcome.kind === 'applied' ? undefined : ERR_TIMEOUT_WAIT_APPLIED;
  }
}

/** Answers at once. */
// biome-ignore lint/correctness/useYield: a handler is a fiber, and this one has nothing to wait for.
function* textFiber(text: string): ReturnType<ClusterApi['handlePromote']> {
  return textReply(200, text);
}
