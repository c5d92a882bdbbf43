// deployment/steps/probes.ts: kubelet and load balancers keep calling the members during an upgrade. One call can be enough
// to stop a later release (#20809), so they come at the worst moments: before each stop, and after each start.
import {finding} from '../../history/findings/finding.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {UpgradeFailed} from './failure.ts';

export const HEALTH_PATH = '/health';
const NOT_FOUND = 404;

export class Probes {
  private readonly cluster: Cluster;
  private readonly paths: readonly string[];
  /** Those that a member has answered. */
  private readonly served = new Set<string>();

  constructor(cluster: Cluster, paths: readonly string[]) {
    this.cluster = cluster;
    this.paths = [...new Set(paths)];
  }

  /** Whether a member is healthy is checked by the steps. Here, it only must not lose a path. */
  async call(): Promise<void> {
    for (const member of this.cluster.members.filter(({isServing, release}) => isServing && !isV2Only(release)))
      for (const path of this.paths) {
        const answer = await member.http(path).catch(() => undefined);
        if (answer?.status === NOT_FOUND && this.served.has(path))
          throw new UpgradeFailed(finding('probe-not-served', {member: member.name, path}));
        if (answer?.status === 200) this.served.add(path);
      }
  }
}
