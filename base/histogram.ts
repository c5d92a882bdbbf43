// base/histogram.ts: durations counted in buckets, as Prometheus keeps them.

/** `count` limits, each twice the one before. */
export const doublingFrom = (firstUs: number, count: number): number[] =>
  Array.from({length: count}, (_, i) => firstUs * (1 << i));

export class Histogram {
  readonly limitsUs: readonly number[];
  /** Not summed up. The last bucket has no limit. */
  readonly counts: number[];
  sumUs = 0;

  constructor(limitsUs: readonly number[]) {
    this.limitsUs = limitsUs;
    this.counts = [...limitsUs, 0].map(() => 0);
  }

  observe(us: number): void {
    const {limitsUs, counts} = this;
    let at = 0;
    while (at < limitsUs.length && us > (limitsUs[at] as number)) at++;
    counts[at] = (counts[at] as number) + 1;
    this.sumUs += us;
  }
}
