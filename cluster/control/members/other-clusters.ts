// cluster/control/members/other-clusters.ts: clusters next to the one under test, for tools that connect two. What happens to them is recorded apart, and no check reads it.
import {hostOf} from '../../../base/address.ts';
import {Recorder} from '../../evidence/recorder.ts';
import type {ClusterHistory, StartSpec} from '../../port.ts';

/** Names of their members, and what happened to them. */
export class OtherClusters {
  private readonly names = new Set<string>();
  private readonly tested: ClusterHistory;
  private readonly own: ClusterHistory;

  /** `tested`: the history of the cluster under test. */
  constructor(tested: ClusterHistory, nowUs: () => number) {
    this.tested = tested;
    this.own = {recorder: new Recorder(nowUs), watches: []};
  }

  /** Call it when a member starts. */
  started(member: string, {isOther = false}: Pick<StartSpec, 'isOther'>): void {
    if (isOther) this.names.add(member);
  }

  has = (member: string): boolean => this.names.has(member);

  /** The history of the cluster to which the member belongs; also for 'm1:2379'. */
  historyOf = (member: string | undefined): ClusterHistory => (this.has(hostOf(member ?? '')) ? this.own : this.tested);
}
