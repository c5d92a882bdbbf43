// runs/causes/replay-queue.ts: the stored reproductions that a campaign still has to try: the causes of the state, and in a
// review also the known bugs that the change may fix.
import {type FixTask, fixTasks} from '../state/fixed-by-change.ts';
import type {ReplayTask} from '../state/replay.ts';
import {replayTasks} from '../state/replay-tasks.ts';
import type {Trial} from '../trials/trial.ts';
import type {Found, Replay} from './found.ts';
import type {Turns} from './turns.ts';
import {partsForReplay} from './worst-first.ts';

export class ReplayQueue {
  /** By the name of the cause. */
  readonly replays: Map<string, Replay> = new Map();
  private readonly fixes: Map<string, Trial[]>;
  private readonly toReplay: ReplayTask[];
  private readonly toFix: FixTask[];
  /** The open causes that this campaign or its shards should replay. */
  private readonly dueReplays: readonly string[];
  private readonly dueFixes: readonly string[];
  /** A merge has no builds, so only its shards know what was left. */
  private readonly leftByShardsCount: number;

  /** `saved`: of earlier attempts or of shards. */
  constructor(campaign: Parameters<typeof replayTasks>[0], saved: readonly Found[]) {
    for (const replay of saved.flatMap(({replays}) => replays)) this.replays.getOrInsert(replay.name, replay);
    this.fixes = new Map(saved.flatMap(({fixes = []}) => fixes));
    this.toReplay = replayTasks(campaign).filter(({name}) => !this.replays.has(name));
    this.toFix = fixTasks(campaign).filter(({name}) => !this.fixes.has(name));
    const shards = campaign.local === undefined ? saved : [];
    this.dueReplays = [
      ...shards.flatMap(({unreplayed = []}) => unreplayed),
      ...this.toReplay.filter(({isResolved}) => !isResolved).map(({name}) => name),
    ];
    this.dueFixes = this.toFix.map(({name}) => name);
    this.leftByShardsCount = shards.reduce((sum, {untriedFixCount = 0}) => sum + untriedFixCount, 0);
  }

  get hasReplays(): boolean {
    return this.toReplay.length > 0;
  }

  get found(): Pick<Found, 'replays' | 'unreplayed' | 'fixes' | 'untriedFixCount'> {
    const untriedFixCount = this.leftByShardsCount + this.dueFixes.filter((name) => !this.fixes.has(name)).length;
    return {
      replays: [...this.replays.values()],
      unreplayed: this.dueReplays.filter((name) => !this.replays.has(name)),
      ...(this.fixes.size > 0 && {fixes: [...this.fixes]}),
      ...(untriedFixCount > 0 && {untriedFixCount}),
    };
  }

  next(
    secondsLeft: number,
    {replaySeconds = Number.POSITIVE_INFINITY, triesFixes = true}: Turns,
  ): FixTask | ReplayTask | undefined {
    if (triesFixes && this.toFix.length > 0) return this.toFix.shift();
    // The replay of a regression decides the verdict, so it waits for no turn.
    const task = replaySeconds > 0 || this.toReplay[0]?.isRegression === true ? this.toReplay.shift() : undefined;
    if (task === undefined || !Number.isFinite(replaySeconds)) return task;
    // A replay that the time limit ends has no result at all.
    return {...task, secondsMax: Math.min(replaySeconds / partsForReplay(task, this.toReplay), secondsLeft / 2)};
  }

  finishFix({name}: FixTask, trials: readonly Trial[]): void {
    this.fixes.set(name, [...trials]);
  }
}
