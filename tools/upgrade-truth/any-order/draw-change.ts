// tools/upgrade-truth/any-order/draw-change.ts: how a seed draws a cluster, and the change of its release.
import {Random} from '../../../base/random.ts';
import {FORMS, minorIn, type PastEvent, percent, type RealPast} from '../past.ts';

export const KINDS = ['upgrade', 'downgrade', 'rollback', 'recovery'] as const;
export type Kind = (typeof KINDS)[number];

/** Seeds that follow each other have all kinds. */
export const kindOf = (seed: number): Kind => KINDS[seed % KINDS.length] ?? 'upgrade';

export interface Change {
  readonly seed: number;
  readonly past: RealPast;
  /** Each member is first restarted on its old release. */
  readonly restartsFirst: boolean;
  /** The operator also runs the steps of the rollback. */
  readonly goesBack: boolean;
}

/** `releases`: in the order of their age. */
export function drawChange(seed: number, releases: readonly string[]): Change {
  const random = Random.fromSeed(seed).stream('any-order');
  const goesBack = kindOf(seed) === 'rollback';
  const ofMinor = (minor: number): string[] => releases.filter((one) => minorIn(one) === minor).slice(-1);
  const ups = releases.flatMap((one) => ofMinor(minorIn(one) + 1).map((to) => [one, to]));
  // From 3.6 on, a route through two minors needs work in between, and a downgrade has a job.
  const twice = ups.flatMap((hop) => ofMinor(minorIn(hop[1] ?? '') + 1).map((to) => [...hop, to]));
  const downs = ups.filter(([, to = '']) => minorIn(to) >= 6).map((hop) => hop.toReversed());
  const upgrades = [...ups, ...twice.filter(([, , to = '']) => minorIn(to) < 6)];
  const routes = goesBack ? [...ups, ...downs] : kindOf(seed) === 'downgrade' && downs.length > 0 ? downs : upgrades;
  const [created = '', ...route] = random.pick(routes);
  const events: PastEvent[] = [{kind: 'few-writes'}, ...(percent(random, 20) ? [{kind: 'auth'} as const] : [])];
  const tls = percent(random, 25) ? {checksClients: true, hasNegativeSerial: false} : undefined;
  const size = goesBack ? 3 : random.pick([1, 3, 3, 3, 3, 3, 3, 5]);
  return {
    seed,
    past: {created, size, events, form: random.pick(FORMS), settings: {}, hasWalDir: false, tls, route},
    restartsFirst: !goesBack && route.length === 1 && size <= 3 && percent(random, 25),
    goesBack,
  };
}
