// cluster/engines/real/relay-link.ts: one direction between two hosts of a real cluster, as its faults leave it. Without faults it costs nothing.
import type {Random} from '../../../base/random.ts';
import type {Flow} from '../../../sim/bottleneck.ts';
import type {LinkDegradation} from '../../../sim/link.ts';
import {Link, qualifyLink} from '../../../sim/link.ts';

/** Loopback itself is the healthy network; the simulation's link only adds what a fault adds. */
const HEALTHY = qualifyLink({
  latencyUsMin: 0,
  latencyUsSpread: 0,
  tailOneIn: 0,
  bytesPerUs: Number.MAX_SAFE_INTEGER,
  lossOneIn: 0,
});

export class RelayLink {
  readonly from: string;
  readonly to: string;
  private readonly link: Link;
  private blockCount = 0;

  constructor(from: string, to: string, random: Random) {
    this.from = from;
    this.to = to;
    this.link = new Link(0, 1, random, HEALTHY);
  }

  /** A partition or congestion holds everything back. */
  get isBlocked(): boolean {
    return this.blockCount > 0;
  }

  block(): void {
    this.blockCount++;
  }

  unblock(): void {
    this.blockCount--;
  }

  degrade(degradation: LinkDegradation): void {
    this.link.addDegradation(degradation);
  }

  restore(degradation: LinkDegradation): void {
    this.link.removeDegradation(degradation);
  }

  /** How much longer than on loopback the next chunk takes. */
  drawDelayMs(): number {
    return this.link.drawDelayUs(0, NOTHING) / 1000;
  }

  /** What a limit of the bandwidth adds to that. */
  queueMs(flow: Flow, sizeBytes: number): number {
    return this.link.queueUs(flow, sizeBytes, performance.now() * 1000) / 1000;
  }

  /** When data that a partition held back is sent again, after its end. */
  drawRetransmitMs(): number {
    return this.link.drawRetransmitUs() / 1000;
  }
}

const NOTHING = (): void => undefined;
