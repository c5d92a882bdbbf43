// cluster/control/members/exits.ts: members that exited on their own, and programs of the tester that failed. A case that expected an exit
// acknowledges it; every other one is a finding.
import type {Finding} from '../../../history/findings/finding.ts';
import type {ClusterPort} from '../../port.ts';

export class Exits {
  /** Hears of each call of acknowledge(). */
  onAcknowledge: ((member: string) => void) | undefined;
  private readonly open = new Set<Finding>();
  private readonly last = new Map<string, Finding>();

  constructor(port: Pick<ClusterPort, 'onMemberEnd' | 'onProgramEnd'>) {
    port.onMemberEnd((member, {cause, finding}) => {
      // Only a fault damages a simulated disk, and etcd may exit then.
      if (finding === undefined || cause === 'disk') return;
      this.open.add(finding);
      this.last.set(member, finding);
    });
    port.onProgramEnd((_host, failure) => {
      if (failure !== undefined) this.open.add(failure);
    });
  }

  /** The last exit of this member was expected. A failure of the simulation never is. */
  acknowledge(member: string): void {
    this.onAcknowledge?.(member);
    const finding = this.last.get(member);
    if (finding !== undefined && finding.kind !== 'error') this.open.delete(finding);
  }

  get findings(): readonly Finding[] {
    return [...this.open];
  }
}
