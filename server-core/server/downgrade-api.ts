// server-core/server/downgrade-api.ts: Maintenance.Downgrade, and /downgrade/enabled on the peer port. etcd:
// v3_server.go Downgrade, version/version.go; etcdhttp/peer.go. Permissions are checked before. The leader's side of a
// job is in version-monitor.ts.
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {DowngradeRequest, DowngradeResponse} from '../etcdserverpb/maintenance-messages.ts';
import type {ResponseHeader} from '../etcdserverpb/types.ts';
import {NO_DOWNGRADE} from '../membership/backend-members.ts';
import type {Cluster} from '../membership/cluster.ts';
import {clusterVersionText} from '../membership/lower-check.ts';
import type {PeerHttpReply} from '../rafthttp/peer-http.ts';
import {textReply} from '../rafthttp/peer-http.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {
  ERR_DOWNGRADE_IN_PROCESS,
  ERR_INVALID_DOWNGRADE_TARGET,
  ERR_NO_INFLIGHT_DOWNGRADE,
  ERR_UNKNOWN_ACTION,
  ERR_WRONG_DOWNGRADE_FORMAT,
} from '../rpctypes/errors.ts';
import type {VersionBehaviours} from '../version/behaviours.ts';
import {oneMinorBelow, targetVersionOf} from '../version/decide.ts';
import type {ClusterProposals} from './cluster-proposals.ts';

export interface DowngradeApiParts {
  readonly behaviours: VersionBehaviours;
  readonly cluster: Cluster;
  readonly proposals: ClusterProposals;
  readonly confirmRead: () => Fiber<RpcError | undefined>;
  /** With the current revision, as the Maintenance service fills it in. */
  readonly fullHeader: () => ResponseHeader;
}

/** Why a cluster of this version does not begin a downgrade to the target. */
export function targetRefusal(target: string, version: string, hasJob: boolean): RpcError | undefined {
  if (target !== oneMinorBelow(version)) return ERR_INVALID_DOWNGRADE_TARGET;
  return hasJob ? ERR_DOWNGRADE_IN_PROCESS : undefined;
}

export class DowngradeApi {
  private readonly parts: DowngradeApiParts;

  constructor(parts: DowngradeApiParts) {
    this.parts = parts;
  }

  *handle({action, version}: DowngradeRequest): Fiber<Answer<DowngradeResponse>> {
    const refused = yield* this.carryOut(action, version);
    return refused ?? {kind: 'ok', response: this.response()};
  }

  private *carryOut(action: DowngradeRequest['action'], version: string): Fiber<RpcError | undefined> {
    switch (action) {
      case 'validate':
        return yield* this.refusalOf(version);
      case 'enable':
        return yield* this.enable(version);
      case 'cancel': {
        const refused = yield* this.cancel();
        // 3.6 only logs why a cancel did not work.
        return this.parts.behaviours.lowersVersionByJob ? undefined : refused;
      }
      default:
        return ERR_UNKNOWN_ACTION;
    }
  }

  private *refusalOf(version: string): Fiber<RpcError | undefined> {
    const {behaviours, cluster, confirmRead} = this.parts;
    const target = targetVersionOf(version);
    if (target === undefined) return ERR_WRONG_DOWNGRADE_FORMAT;
    if (behaviours.lowersVersionByJob && cluster.version === undefined) return behaviours.versionUnavailable;
    // What is known of a job must not be stale.
    const unconfirmed = yield* confirmRead();
    if (unconfirmed !== undefined) return unconfirmed;
    if (cluster.version === undefined) return behaviours.versionUnavailable;
    return targetRefusal(target, cluster.version, cluster.downgrade.enabled);
  }

  private *enable(version: string): Fiber<RpcError | undefined> {
    const refused = yield* this.refusalOf(version);
    const targetVersion = targetVersionOf(version);
    if (refused !== undefined || targetVersion === undefined) return refused ?? ERR_WRONG_DOWNGRADE_FORMAT;
    const answer = yield* this.parts.proposals.propose({kind: 'downgrade', job: {enabled: true, targetVersion}});
    return answer.kind === 'error' ? answer : undefined;
  }

  private *cancel(): Fiber<RpcError | undefined> {
    const {cluster, confirmRead, proposals} = this.parts;
    const unconfirmed = yield* confirmRead();
    if (unconfirmed !== undefined) return unconfirmed;
    if (!cluster.downgrade.enabled) return ERR_NO_INFLIGHT_DOWNGRADE;
    const answer = yield* proposals.propose({kind: 'downgrade', job: NO_DOWNGRADE});
    return answer.kind === 'error' ? answer : undefined;
  }

  private response(): DowngradeResponse {
    const {behaviours, cluster, fullHeader} = this.parts;
    const version = cluster.version ?? '';
    const shown = behaviours.lowersVersionByJob && version !== '' ? clusterVersionText(version) : version;
    return {header: fullHeader(), version: fromUtf8Text(shown)};
  }

  /** GET /downgrade/enabled: `true` or `false`, read linearizably. */
  *handleEnabled(): Fiber<PeerHttpReply> {
    const unconfirmed = yield* this.parts.confirmRead();
    if (unconfirmed !== undefined) return textReply(500, `failed linearized read: ${unconfirmed.message}\n`);
    return textReply(200, String(this.parts.cluster.downgrade.enabled));
  }
}
