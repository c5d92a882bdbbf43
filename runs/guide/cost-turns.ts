// runs/guide/cost-turns.ts: when the costs of a group of actions are compared.
import type {CostPart} from '../baseline/cost/part.ts';
import type {CampaignSpec} from '../spec.ts';
import {WORK_PER_COST} from './experiment-turns.ts';

/** Expected, until the part has ended. */
const PART_WORK = 60_000;
/** Of the whole campaign. */
const SHARE = 0.1;

export class CostTurns {
  private readonly shard: CampaignSpec['shard'];
  /** Of two releases, the costs are what a user asks for. Their other differences would end the job at once. */
  private readonly comesFirst: boolean;
  private work = 0;
  private takenCount = 0;
  private partCount = Number.POSITIVE_INFINITY;

  constructor({shard, baseline}: Pick<CampaignSpec, 'shard' | 'baseline'>) {
    this.shard = shard;
    this.comesFirst = baseline?.release !== baseline?.replaces;
  }

  get hasEnded(): boolean {
    return this.takenCount * this.shard.count + this.shard.index > this.partCount;
  }

  /** `ofOthers`: the work of all other runs that have begun. */
  isDue(ofOthers: number): boolean {
    const own = this.work + PART_WORK;
    return !this.hasEnded && (this.comesFirst || own <= SHARE * (own + ofOthers));
  }

  take(): void {
    this.work += PART_WORK;
    this.takenCount++;
  }

  /** Undefined: it could not run, so no other can. */
  learn(part: Pick<CostPart, 'partCount' | 'work'> | undefined): void {
    this.partCount = part?.partCount ?? 0;
    this.work += (part?.work ?? 0) * WORK_PER_COST - PART_WORK;
  }
}
