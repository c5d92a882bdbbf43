// base/testing/sample.ts: the short form of CI makes a fixed sample of each sweep. Anything else makes all of it: `.ci/run --release`,
// and a file that is run by hand.

/** For a test that repeats with further inputs what another one tests. Each feature keeps a test without this condition. */
export const isFullSweep: boolean = process.env['ETCDSIM_SAMPLE'] !== '1';

/** In the short form, this many of the items at even distances, with the first and the last. One alone is the last. */
export function sampled<T>(items: readonly T[], count: number): T[] {
  if (isFullSweep || items.length <= count) return [...items];
  const last = items.length - 1;
  const places = Array.from({length: count}, (_, at) => (count === 1 ? last : Math.round((at * last) / (count - 1))));
  return items.filter((_, at) => places.includes(at));
}
