// explain/bug-report/play-links.ts: the faults of a script in the simulated network. As the relays of a script do, each closes
// the connections, so nothing arrives late.

import type {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {NetworkHandle} from '../../sim/network.ts';
import {type Link, LOSS_US} from '../script/script.ts';

export class Links {
  /** The members that have machines. */
  readonly members = new Set<string>();
  /** The machine of the proxy or client. Undefined: a member of the model stands for it. */
  proxy: string | undefined;
  private readonly port: SimulatedCluster;
  private partition: NetworkHandle | undefined;
  private isolation: NetworkHandle | undefined;

  constructor(port: SimulatedCluster) {
    this.port = port;
  }

  /** All other links between members work again. */
  cut(links: readonly Link[]): void {
    this.partition?.lift();
    this.partition = this.broken(links.filter((link) => link.every((member) => this.members.has(member))));
  }

  isolate(isOn: boolean): void {
    this.isolation?.lift();
    this.isolation = isOn ? this.broken(this.toProxy) : undefined;
  }

  loseResponses(): void {
    const {port, toProxy} = this;
    const loss = port.network.cut(toProxy);
    port.at(port.nowUs() + LOSS_US, () => {
      for (const [member, proxy] of toProxy) port.network.resetAll(member, proxy);
      loss.lift();
    });
  }

  private get toProxy(): Link[] {
    const {proxy} = this;
    return proxy === undefined ? [] : [...this.members].map((member) => [member, proxy]);
  }

  private broken(links: readonly Link[]): NetworkHandle {
    const {network} = this.port;
    for (const [a, b] of links) network.resetAll(a, b);
    return network.cut(links.flatMap(([a, b]) => [[a, b] as const, [b, a] as const]));
  }
}
