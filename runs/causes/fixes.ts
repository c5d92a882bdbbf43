// runs/causes/fixes.ts: the known bugs and open causes that a review tries on both builds, and the answers so far.
import {type FixTask, fixTasks} from '../state/fixed-by-change.ts';
import type {Found} from './found.ts';
import type {Turns} from './turns.ts';

export class Fixes {
  private readonly answers: Map<string, boolean>;
  private readonly waiting: FixTask[];
  private readonly names: readonly string[];
  /** A merge has no builds, so only its shards know what was left. */
  private readonly leftByShardsCount: number;

  /** `saved`: of earlier attempts or of shards. */
  constructor(review: Parameters<typeof fixTasks>[0], saved: readonly Found[]) {
    this.answers = new Map(saved.flatMap(({fixes = []}) => fixes));
    this.waiting = fixTasks(review).filter(({name}) => !this.answers.has(name));
    this.names = this.waiting.map(({name}) => name);
    const shards = review.local === undefined ? saved : [];
    this.leftByShardsCount = shards.reduce((sum, {untriedFixCount = 0}) => sum + untriedFixCount, 0);
  }

  get found(): Pick<Found, 'fixes' | 'untriedFixCount'> {
    const untriedFixCount = this.leftByShardsCount + this.names.filter((name) => !this.answers.has(name)).length;
    return {...(this.answers.size > 0 && {fixes: [...this.answers]}), ...(untriedFixCount > 0 && {untriedFixCount})};
  }

  /** They share the time of the replays. */
  next({replaySeconds}: Turns): FixTask | undefined {
    return replaySeconds === 0 ? undefined : this.waiting.shift();
  }

  finish({name}: FixTask, isFixed: boolean): void {
    this.answers.set(name, isFixed);
  }
}
