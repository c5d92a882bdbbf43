// runs/guide/part-counter.ts: counts a shard's parts of a stage that has a fixed number of them. The first result tells that number.
import type {CampaignSpec} from '../spec.ts';

export class PartCounter {
  private readonly shard: CampaignSpec['shard'];
  private takenCount = 0;
  private partCount = Number.POSITIVE_INFINITY;

  constructor(shard: CampaignSpec['shard']) {
    this.shard = shard;
  }

  /** Among the parts of all shards. */
  get nextIndex(): number {
    return this.takenCount * this.shard.count + this.shard.index - 1;
  }

  /** False: this shard has taken all its parts. */
  take(): boolean {
    if (this.nextIndex >= this.partCount) return false;
    this.takenCount++;
    return true;
  }

  /** Of all shards together. */
  learn(partCount: number): void {
    this.partCount = partCount;
  }
}
