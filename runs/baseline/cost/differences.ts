// runs/baseline/cost/differences.ts: the rules by which two costs differ, and by which that is a warning.
import type {BothBuilds, CostDifference, Measure} from '../../../reports/baseline/cost-summary.ts';

/** Smaller differences are not reported, because the order of goroutines can cause them. */
export const FLOORS: Readonly<Record<Measure, number>> = {
  allocatedBytes: 1_024,
  allocatedObjects: 12,
  remainingBytes: 8_192,
  remainingGoroutines: 1,
  leakedBytes: 16,
  leakedGoroutines: 0.5,
  syncs: 1,
  writtenBytes: 4_096,
  messages: 2,
  sentBytes: 256,
  responseUs: 400,
};

export interface Sensitivity {
  /** The larger amount must be so many times the smaller. */
  readonly ratio: number;
  /** For the floors of allocations and of memory. */
  readonly floorFactor: number;
}

export const OF_CHANGE: Sensitivity = {ratio: 1.05, floorFactor: 1};
/** Two releases differ a little in everything. */
export const OF_RELEASES: Sensitivity = {ratio: 1.25, floorFactor: 4};

const DOUBLED = 2;
/** A growth counts if it is this part of the cost at the smallest size. */
const GROWTH_PART = 0.2;

/** One measure of one action in one cluster. */
export interface Pair extends BothBuilds<number> {
  readonly memberCount: number;
  readonly isAtLeader?: boolean | undefined;
  readonly size?: number | undefined;
  /** So much of a difference can come from slow timers. */
  readonly noise?: number | undefined;
}

export type Found = Pair & Pick<CostDifference, 'growth' | 'isWarning'>;

const floorOf = (measure: Measure, {floorFactor}: Sensitivity): number =>
  FLOORS[measure] * (measure.startsWith('allocated') || measure === 'remainingBytes' ? floorFactor : 1);

export const isWorse = ({baseline, build}: BothBuilds<number>): boolean => build > baseline;

/** At least 1. An amount counts as at least half of the floor, so that next to nothing is not multiplied. */
export const ratioOf = (measure: Measure, {baseline, build}: BothBuilds<number>): number =>
  Math.max(baseline, build, FLOORS[measure] / DOUBLED) / Math.max(Math.min(baseline, build), FLOORS[measure] / DOUBLED);

/** Between the two largest sizes. That includes a constant cost that begins to grow, and a linear one that becomes quadratic. */
function growthOf(curve: readonly Pair[], floor: number, side: keyof BothBuilds<number>): Found['growth'] {
  const [small, middle, large] = curve;
  if (small === undefined || middle === undefined || large === undefined) return undefined;
  const otherSide = side === 'build' ? 'baseline' : 'build';
  const [own, other] = [large[side] - middle[side], large[otherSide] - middle[otherSide]];
  const isSteady = middle[side] > small[side];
  if (!isSteady || own < DOUBLED * other || own - Math.max(0, other) < Math.max(floor, GROWTH_PART * small[otherSide]))
    return undefined;
  return large[otherSide] - small[otherSide] < floor ? 'from-constant' : 'steeper';
}

/** A warning if there is one, and otherwise a flatter growth or the largest difference. Undefined: the builds cost the same. */
export function differenceIn(measure: Measure, pairs: readonly Pair[], sensitivity: Sensitivity): Found | undefined {
  const floor = floorOf(measure, sensitivity);
  const differing = pairs
    .filter(
      (one) =>
        Math.abs(one.build - one.baseline) >= floor + (one.noise ?? 0) && ratioOf(measure, one) >= sensitivity.ratio,
    )
    .sort((a, b) => ratioOf(measure, b) - ratioOf(measure, a));
  const doubled = differing.find((one) => isWorse(one) && ratioOf(measure, one) >= DOUBLED);
  const curve = pairs.filter(({size}) => size !== undefined);
  const last = differing.find((one) => one === curve.at(-1));
  const growth = last && growthOf(curve, floor, isWorse(last) ? 'build' : 'baseline');
  if (last !== undefined && growth !== undefined && (isWorse(last) || doubled === undefined))
    return {...last, growth, isWarning: isWorse(last)};
  const [largest] = differing;
  return largest && {...(doubled ?? largest), isWarning: doubled !== undefined};
}

export function leakIn(measure: Measure, pair: Pair): Found | undefined {
  const isClear = Math.abs(pair.build - pair.baseline) >= FLOORS[measure] && ratioOf(measure, pair) >= DOUBLED;
  return isClear ? {...pair, isWarning: isWorse(pair)} : undefined;
}
