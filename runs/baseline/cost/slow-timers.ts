// runs/baseline/cost/slow-timers.ts: what the timers of an idle cluster allocate that fire less often than once in each period. That is
// more than most requests do, and it falls into only some measurements.
import {type Cost, type Stack, withoutStacks} from './amounts.ts';

/** The stacks of frequent timers are in at least this part of the periods. */
const STEADY_PART = 0.9;
const ALLOCATIONS = ['allocatedBytes', 'allocatedObjects'] as const;

const stacksIn = (cost: Cost): Stack[] => [...(cost.allocatedObjects?.byStack?.keys() ?? [])];

export class SlowTimers {
  private readonly stacks: ReadonlySet<Stack>;
  /** What they add to stacks that they share with others, such as that of a message from a peer. */
  private readonly noise: readonly (readonly [(typeof ALLOCATIONS)[number], number])[];

  /** `all`: equally long periods without requests. */
  constructor(all: readonly Cost[]) {
    // A timer that writes shares its stacks with the actions.
    const periods = all.filter(({syncs}) => syncs?.total === 0);
    const counts = new Map<Stack, number>();
    for (const stack of periods.flatMap(stacksIn)) counts.set(stack, (counts.get(stack) ?? 0) + 1);
    this.stacks = new Set(
      [...counts].flatMap(([stack, count]) => (count < STEADY_PART * periods.length ? [stack] : [])),
    );
    const rests = periods.map((cost) => withoutStacks(cost, (stack) => this.has(stack)));
    this.noise = ALLOCATIONS.map((measure) => {
      const totals = rests.map((cost) => cost[measure]?.total ?? 0);
      return [measure, totals.length === 0 ? 0 : Math.max(...totals) - Math.min(...totals)];
    });
  }

  has(stack: Stack): boolean {
    return this.stacks.has(stack);
  }

  haveFiredIn(cost: Cost): boolean {
    return stacksIn(cost).some((stack) => this.has(stack));
  }

  /** `sources`: the measurements from which the cost was computed, with all their stacks. */
  withNoise(cost: Cost, sources: readonly Cost[]): Cost {
    if (!sources.some((one) => this.haveFiredIn(one))) return cost;
    const noisy = this.noise.map(([measure, noise]) => [measure, {total: 0, ...cost[measure], noise}]);
    return {...cost, ...Object.fromEntries(noisy)};
  }
}
