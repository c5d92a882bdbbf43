// sim/link.ts: one direction between two hosts: how long a frame takes. Whole microseconds, bytes and ratios only. Loss
// has the effect that it has in TCP: a lost segment is sent again after a timeout that doubles, and delays later ones.
import {assert} from '../base/assert.ts';
import {DEFAULTS} from '../base/defaults.ts';
import type {Random} from '../base/random.ts';
import {Bottleneck, type Flow} from './bottleneck.ts';

export interface LinkOptions {
  /** Every frame takes at least this long, and up to the spread longer. */
  readonly latencyUsMin: number;
  readonly latencyUsSpread: number;
  /** One frame in N takes up to tailUsMax; 0: none. */
  readonly tailOneIn: number;
  readonly tailUsMax: number;
  readonly bytesPerUs: number;
  /** One frame in N is lost and sent again; 0: none. */
  readonly lossOneIn: number;
  /** How long until a lost frame is sent again the first time. */
  readonly retransmitUs: number;
}

/** One data centre. */
const LINK_DEFAULTS: LinkOptions = {
  latencyUsMin: DEFAULTS.world.linkLatencyUsMin,
  latencyUsSpread: DEFAULTS.world.linkLatencyUsSpread,
  tailOneIn: 1_000,
  tailUsMax: 20_000,
  bytesPerUs: 125,
  lossOneIn: DEFAULTS.world.linkLossOneIn,
  retransmitUs: 200_000,
};

/** Fills in the defaults, checks, freezes. */
export function qualifyLink(partial: Partial<LinkOptions> = {}): LinkOptions {
  const options = {...LINK_DEFAULTS, ...partial};
  for (const [name, value] of Object.entries(options)) {
    assert(Number.isSafeInteger(value) && value >= 0, 'link options are whole numbers from 0 on', {name, value});
  }
  assert(options.bytesPerUs > 0, 'a link moves bytes');
  return Object.freeze(options);
}

/** A degradation of a link that lasts until it is lifted. Several add up. */
export interface LinkDegradation {
  readonly latencyUs: number;
  readonly lossOneIn: number;
  /** Of several limits, the lowest one counts. */
  readonly bytesPerSecond?: number | undefined;
}

const RETRANSMITS_MAX = 6;
/** Between processes of one host. */
const LOOPBACK_US = 20;

export class Link {
  readonly from: number;
  readonly to: number;
  private readonly random: Random;
  private readonly options: LinkOptions;
  private degradations: readonly LinkDegradation[] = [];
  private bottleneck: Bottleneck | undefined;

  constructor(from: number, to: number, random: Random, options: LinkOptions) {
    this.from = from;
    this.to = to;
    this.random = random;
    this.options = options;
  }

  addDegradation(degradation: LinkDegradation): void {
    this.degradations = [...this.degradations, degradation];
    this.limitBandwidth();
  }

  removeDegradation(degradation: LinkDegradation): void {
    this.degradations = this.degradations.filter((other) => other !== degradation);
    this.limitBandwidth();
  }

  private limitBandwidth(): void {
    const limits = this.degradations.flatMap(({bytesPerSecond}) => bytesPerSecond ?? []);
    if (limits.length === 0) {
      this.bottleneck?.end();
      this.bottleneck = undefined;
    } else if (this.bottleneck === undefined) this.bottleneck = new Bottleneck(Math.min(...limits));
    else this.bottleneck.bytesPerSecond = Math.min(...limits);
  }

  /** What a limit of the bandwidth adds to the transfer time. */
  queueUs(flow: Flow, sizeBytes: number, nowUs: number): number {
    return this.bottleneck?.queueUs(flow, sizeBytes, nowUs) ?? 0;
  }

  /** The transfer time of a frame of this size. */
  drawDelayUs(sizeBytes: number, onLoss: () => void): number {
    const {options, random} = this;
    if (this.from === this.to) return LOOPBACK_US;
    let delayUs = options.latencyUsMin + Math.floor(sizeBytes / options.bytesPerUs);
    if (options.latencyUsSpread > 0) delayUs += random.below(options.latencyUsSpread);
    if (options.tailOneIn > 0 && random.below(options.tailOneIn) === 0) delayUs += random.below(options.tailUsMax + 1);
    delayUs += this.drawLossUs(options.lossOneIn, onLoss);
    if (this.degradations.length === 0) return delayUs;
    for (const {latencyUs, lossOneIn} of this.degradations) {
      if (latencyUs > 0) delayUs += latencyUs + random.below(latencyUs);
      delayUs += this.drawLossUs(lossOneIn, onLoss);
    }
    return delayUs;
  }

  /** Of a small frame that is not lost. Nothing is drawn. */
  get meanDelayUs(): number {
    if (this.from === this.to) return LOOPBACK_US;
    const {latencyUsMin, latencyUsSpread} = this.options;
    const addedUs = this.degradations.reduce((sum, {latencyUs}) => sum + latencyUs, 0);
    return latencyUsMin + Math.floor((latencyUsSpread + 3 * addedUs) / 2);
  }

  private drawLossUs(lossOneIn: number, onLoss: () => void): number {
    if (lossOneIn === 0) return 0;
    let delayUs = 0;
    let timeoutUs = this.options.retransmitUs;
    for (let tries = 0; tries < RETRANSMITS_MAX && this.random.below(lossOneIn) === 0; tries++) {
      onLoss();
      delayUs += timeoutUs;
      timeoutUs *= 2;
    }
    return delayUs;
  }

  /** When a frame that a partition delayed is sent again, after the partition has ended. */
  drawRetransmitUs(): number {
    return this.random.below(this.options.retransmitUs + 1);
  }
}
