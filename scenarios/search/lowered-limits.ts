// scenarios/search/lowered-limits.ts: which numbers of changed code are limits that no run reaches, and their small values.
import {Random} from '../../base/random.ts';
import type {Plan} from '../plan/plan.ts';
import {LOWERED_WAIT_NS_MIN} from '../plan/small-limits.ts';

/** `name`: as in `cluster.loweredLimits`. `value`: in the build. */
export interface Limit {
  readonly name: string;
  readonly value: number;
  /** The other variables of its line, with which it may be multiplied. */
  readonly factors?: string[] | undefined;
}

/** Runs reach smaller ones by themselves. */
const SIZE_MIN = 1_000;
const WAIT_NS_MIN = 10e9;
/** Larger ones are masks, or stand for "no limit". */
const VALUE_MAX = 2 ** 50;
/** A duration is a multiple of 10 ms, and hardly any size is. */
const DURATION_UNIT_NS = 10e6;
/** Somebody has written it as at most this, times a power of two or ten. A hash of a type, or a piece of a string, is not. */
const FACTOR_MAX = 1_000;

/** The unit is not known: the first ones suit a count, and the last ones bytes. */
const SMALL_SIZES = [4, 16, 64, 256, 1_024, 4_096, 16_384] as const;
/** Bytes, as a rule. At a count's value, no message or record would fit. */
const BYTES = {from: 2 ** 20, smallMin: 256} as const;
const SMALL_WAITS_NS = [1, 4, 15].map((factor) => factor * LOWERED_WAIT_NS_MIN);

const factorOf = (value: number, base: number): number => (value % base === 0 ? factorOf(value / base, base) : value);
const isDuration = (value: number): boolean => value % DURATION_UNIT_NS === 0;

export function isLowerable({value}: Limit): boolean {
  if (value < (isDuration(value) ? WAIT_NS_MIN : SIZE_MIN) || value > VALUE_MAX) return false;
  const unit = value / Math.min(factorOf(value, 2), factorOf(value, 10));
  return unit >= 100 && value / unit <= FACTOR_MAX;
}

function smallValuesOf(value: number): readonly number[] {
  if (isDuration(value)) return SMALL_WAITS_NS;
  return SMALL_SIZES.filter((small) => 4 * small <= value && (value < BYTES.from || small >= BYTES.smallMin));
}

/** Is it large enough to keep a product beyond the reach of a run? */
export const mayBeFactor = ({value}: Limit): boolean => value >= 16 * SMALL_SIZES[0] && !isDuration(value);

/** Only one is lowered, with its factors, so that it is reached before the others, and a finding names it. */
export function withLoweredLimit(plan: Plan, limits: readonly Limit[], seed: number): Plan {
  const random = Random.fromSeed(seed).stream('lowered limit');
  const {name, value, factors = []} = random.pick(limits);
  const others = Object.fromEntries(factors.map((factor) => [factor, SMALL_SIZES[0]]));
  return {...plan, cluster: {...plan.cluster, loweredLimits: {[name]: random.pick(smallValuesOf(value)), ...others}}};
}
