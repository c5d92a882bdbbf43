// runs/schedule/scheduler.ts: which run of a campaign comes next, for threads, shards and the queue. This is weighted fair queueing
// on two levels: among the sources (policy.ts), and among the scenarios of a source.
// Guarantees: each run is given out once, unless it is given back, and each scenario has its runs in a fixed order. Work is counted
// in events, so on one thread the whole order is fixed, unless the time is short (first-round.ts). With more threads, it depends on
// which results have arrived.
import {must} from '../../base/assert.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {aimOf, changedIn, usualWorkOf} from '../baseline/change/rare-functions.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {
  type CampaignSpec,
  isReview,
  needsEveryScenario,
  optionalScenariosOf,
  type RunKey,
  RunOrder,
  SEARCH,
} from '../spec.ts';
import {aimsOf} from './aims.ts';
import {type CampaignTime, FirstRound} from './first-round.ts';
import {Lane} from './lane.ts';
import {Parts} from './parts.ts';
import {type EarlierNight, hasChange, type SourceName, shareOf, sourceOf} from './policy.ts';

export interface SchedulerOptions {
  /** Has the run a result? */
  readonly isDone: (run: RunKey) => boolean;
  /** Oldest first. */
  readonly nights?: readonly EarlierNight[] | undefined;
  /** Absent: there is no time limit. */
  readonly time?: CampaignTime | undefined;
}

interface Source {
  readonly name: SourceName;
  readonly share: (runSeconds: number) => number;
  /** In the order of their first runs. */
  readonly lanes: readonly Lane[];
  /** Each lane runs once before any runs twice. Otherwise, the change decides from the start. */
  readonly triesAllFirst: boolean;
}

/** Without a change, the first part of the experiments traces every lock and channel. */
const WORK_OF_PLANNING = 400_000;

const SHARES = new Map(ALL_SCENARIOS.map(({name, share = 1}) => [name, share]));

export class Scheduler {
  private readonly order: RunOrder;
  private readonly parts: Parts;
  private readonly sources: readonly Source[];
  private readonly lanes: ReadonlyMap<string, Lane>;
  /** The lanes without whose first run the campaign cannot pass. */
  private readonly required: ReadonlySet<Lane>;
  private readonly firstRound: FirstRound | undefined;
  /** The numbers of the runs that were taken and have no result, and those of them that were given back. */
  private readonly running = new Set<number>();
  private readonly returned = new Set<number>();
  private runSeconds = 0;

  constructor(spec: CampaignSpec, {isDone, nights = [], time}: SchedulerOptions) {
    const order = new RunOrder(spec);
    this.order = order;
    this.parts = new Parts(spec);
    this.sources = Array.from(
      Map.groupBy(spec.targets, (target) => sourceOf(target, spec)),
      ([name, targets]): Source => {
        const keys = targets.map(({takesTurns: _, ...key}) => key);
        const lanes = [...Map.groupBy(keys, ({scenario}) => scenario)].map(([scenario, own]) => {
          const changed = changedIn('scenarios', scenario, aimOf(spec.baseline));
          const guess =
            name === 'experiments' && !hasChange(spec) ? WORK_OF_PLANNING : usualWorkOf('scenarios', scenario);
          return new Lane(own, {order, isDone, changed, guess});
        });
        const isPullRequest = hasChange(spec) && isReview(spec);
        // Another seed changes only the timing of a shipped case.
        const triesAllFirst = name === 'cases' || !isPullRequest || needsEveryScenario(spec);
        return {name, share: shareOf(name, spec, nights), lanes: inFirstOrder(lanes, spec, nights), triesAllFirst};
      },
    );
    this.lanes = new Map(this.sources.flatMap(({lanes}) => lanes.map((lane) => [lane.name, lane])));
    const optional = optionalScenariosOf(spec);
    const lanes = needsEveryScenario(spec) ? [...this.lanes.values()] : [];
    this.required = new Set(lanes.filter(({name}) => !optional.has(name)));
    this.firstRound = time && new FirstRound(time);
  }

  get runningCount(): number {
    return this.running.size - this.returned.size;
  }

  /** No run is left, and none is running. */
  get hasEnded(): boolean {
    return this.running.size === 0 && this.nextLane() === undefined;
  }

  /** The number of the next run, as RunOrder counts. Undefined: there is none now. */
  take(): number | undefined {
    const [again] = this.returned;
    if (again !== undefined) {
      this.returned.delete(again);
      return again;
    }
    const run = this.nextLane()?.take();
    if (run === undefined) return undefined;
    const number = must(this.order.numberOf(run), 'it is a run of this shard');
    this.running.add(number);
    return number;
  }

  /** Those of these runs that have no result will get none, unless they are taken again. Default: all. */
  giveBack(numbers: Iterable<number> = this.running): void {
    for (const number of numbers) if (this.running.has(number)) this.returned.add(number);
  }

  /** Call it once for each result, also for those of earlier attempts. */
  learn(line: ResultLine): void {
    const run = keyOfLine(line);
    const number = must(this.order.numberOf(run), 'it is a run of this shard');
    const lane = must(this.lanes.get(run.scenario), 'each scenario has a lane');
    lane.learn(line, {wasRunning: this.running.delete(number)});
    this.returned.delete(number);
    this.runSeconds += line.seconds;
    this.parts.learn(line);
    this.firstRound?.learn(line);
  }

  private nextLane(): Lane | undefined {
    const offers = this.sources.flatMap((source) => {
      const lane = this.nextLaneOf(source);
      if (lane === undefined) return [];
      const used = source.lanes.reduce((sum, {work}) => sum + work, 0);
      // All others pay for a run in advance. So a long run does not put the search behind its part, even at the start.
      const advance = source.name === SEARCH ? 0 : lane.workPerRun;
      return [{lane, turn: (used + advance) / source.share(this.runSeconds)}];
    });
    const first = offers.filter(({lane}) => this.isWaiting(lane));
    const waiting = [...this.required].filter((one) => this.isWaiting(one));
    if (first.length === 0 || this.firstRound?.isUrgent(waiting) !== true)
      return leastOf(offers, ({turn}) => turn)?.lane;
    const longest = this.firstRound.longestIfLate(waiting.filter((lane) => this.isReady(lane)));
    return longest ?? leastOf(first, ({turn}) => turn)?.lane;
  }

  private isWaiting(lane: Lane): boolean {
    return this.required.has(lane) && !lane.hasBegun;
  }

  private isReady(lane: Lane): boolean {
    const run = lane.peek();
    return run !== undefined && this.parts.canBegin(run);
  }

  private nextLaneOf({lanes, triesAllFirst}: Source): Lane | undefined {
    const ready = lanes.filter((lane) => this.isReady(lane));
    const untried = triesAllFirst ? ready.find(({hasBegun}) => !hasBegun) : undefined;
    if (untried !== undefined || ready.length <= 1) return untried ?? ready[0];
    const aims = aimsOf(ready);
    const weightIn = (lane: Lane): number => (SHARES.get(lane.name) ?? 1) * (aims.get(lane) ?? 1);
    return leastOf(ready, (lane) => (lane.work + lane.workPerRun) / weightIn(lane));
  }
}

/** Of equal ones, the first. */
function leastOf<T>(items: readonly T[], costOf: (item: T) => number): T | undefined {
  const values = items.map(costOf);
  return items[values.indexOf(Math.min(...values))];
}

/**
 * Callers of the change come first, then those that the last night has left out, and then this shard's own, so that short shards
 * have all together. Among those, a cheap one comes before a long one, unless that has waited for longer. Waiting alone must not
 * decide, because a scenario that never fits into the time would then keep all others from running.
 */
function inFirstOrder(
  lanes: readonly Lane[],
  {shard}: CampaignSpec,
  nights: NonNullable<SchedulerOptions['nights']>,
): Lane[] {
  const ranked = lanes.map((lane, at) => {
    const age = nights.length - nights.findLastIndex(({scenarios}) => (scenarios[lane.name] ?? 0) > 0);
    return {lane, age, isOwn: at % shard.count === shard.index - 1};
  });
  return ranked
    .sort(
      (a, b) =>
        b.lane.calls.size - a.lane.calls.size ||
        Number(b.age > 1) - Number(a.age > 1) ||
        Number(b.isOwn) - Number(a.isOwn) ||
        a.lane.workPerRun / a.age ** 2 - b.lane.workPerRun / b.age ** 2,
    )
    .map(({lane}) => lane);
}
