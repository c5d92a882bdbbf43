// reports/story/picture/seconds.ts: times as short as the story allows. Whole-number arithmetic, so that every engine prints the same.

const DECIMALS_MAX = 6;
/** More would be hard to read; what happens in less than 0.1 ms has the same time. */
const EVENT_DECIMALS_MAX = 4;

/** How many decimals show that these times differ: the last place is at most half of the smallest difference. Between 2 and 4. */
export function decimalsFor(timesUs: readonly number[]): number {
  const sorted = [...timesUs].sort((a, b) => a - b);
  const steps = sorted.slice(1).map((us, index) => us - (sorted[index] ?? 0));
  const smallest = Math.min(1_000_000, ...steps.filter((step) => step > 0));
  let decimals = 2;
  while (decimals < EVENT_DECIMALS_MAX && 2 * unitOf(decimals) > smallest) decimals++;
  return decimals;
}

/** 1436594 µs with 4 decimals as '1.4365 s': truncated, so that a time is never shown later than it was. */
export function secondsText(us: number, decimals: number): string {
  const places = String(Math.floor(us)).padStart(DECIMALS_MAX + 1, '0');
  const whole = places.slice(0, -DECIMALS_MAX);
  return decimals === 0 ? `${whole} s` : `${whole}.${places.slice(-DECIMALS_MAX).slice(0, decimals)} s`;
}

/** A length in few characters: '7 ms', '1.5 s', '12 s'. */
export function roughDuration(us: number): string {
  const [unit, name] = us >= 1_000_000 ? [1_000_000, 's'] : us >= 1_000 ? [1_000, 'ms'] : [1, 'µs'];
  const tenths = Math.round((us * 10) / unit);
  const isWhole = tenths >= 100 || tenths % 10 === 0;
  return isWhole ? `${Math.round(tenths / 10)} ${name}` : `${Math.floor(tenths / 10)}.${tenths % 10} ${name}`;
}

/** The time with the fewest decimals in a range, and how many it has. */
export function roundTime(fromUs: number, toUs: number): {readonly us: number; readonly decimals: number} {
  for (let decimals = 0; decimals < DECIMALS_MAX; decimals++) {
    for (const unit of [5 * unitOf(decimals), 2 * unitOf(decimals), unitOf(decimals)]) {
      const us = Math.ceil(fromUs / unit) * unit;
      if (us <= toUs) return {us, decimals};
    }
  }
  return {us: Math.ceil(fromUs), decimals: DECIMALS_MAX};
}

const unitOf = (decimals: number): number => 10 ** (DECIMALS_MAX - decimals);
