// tools/upgrade-truth/diverged/draw-divergence.ts: how real members come to differ, as plain JSON, and how a seed draws it.
import {Random} from '../../../base/random.ts';
import {type Outage, quorumOf} from '../outages/outage.ts';
import {FORMS, minorIn, percent} from '../past.ts';

export const WAYS = [
  'a minority restored from an older backup',
  'a minority restored from a newer backup',
  'restores from three backups',
  'a member forced into its own cluster',
  'a wiped member that founds a cluster',
  'a database that skips entries',
  'a database that repeats entries',
] as const;
export type Way = (typeof WAYS)[number];

/** A member whose damage is `gone` keeps its files, but the operator does not give them unless a step asks for that. */
export interface Divergence extends Outage {
  readonly way: Way;
  /** By member. The way happens to the sides above 0. */
  readonly sides: readonly number[];
  /** Only the clients of this side go on. Undefined: those of every member do. */
  readonly writingSide: number | undefined;
  readonly compacts: boolean;
}

const WRITE_COUNTS = [12, 25, 50];

export const makesOwnCluster = (way: Way): boolean =>
  way === 'a member forced into its own cluster' || way === 'a wiped member that founds a cluster';

function drawSides(random: Random, way: Way): number[] {
  const isThreefold = way === 'restores from three backups';
  const size = random.pick(isThreefold ? [3, 3, 3, 5] : [2, 3, 3, 3, 3, 5]);
  const oddCount = makesOwnCluster(way) ? 1 : 1 + random.below(Math.max(1, size - quorumOf(size)));
  return random.shuffle(Array.from({length: size}, (_, at) => (isThreefold ? at % 3 : Number(at < oddCount))));
}

export function drawDivergence(seed: number, releases: readonly string[]): Divergence {
  const random = Random.fromSeed(seed).stream('diverged');
  const way = random.pick(WAYS);
  const sides = drawSides(random, way);
  const created = random.pick(releases.filter((one) => minorIn(one) >= 4));
  const route = [1, -1].flatMap((step) => releases.findLast((one) => minorIn(one) === minorIn(created) + step) ?? []);
  const end = random.pick(['none', 'stop', 'kill'] as const);
  const lagging = percent(random, 35) ? random.below(sides.length) : undefined;
  // Nobody could know the writes of a side of which no current directory is given.
  const hasWitness = (member: number): boolean =>
    sides.some((side, at) => side === sides[member] && at !== member && at !== lagging);
  const missing = percent(random, 25) ? random.shuffle([...sides.keys()]).find(hasWitness) : undefined;
  // etcd refuses a database whose index is below that of its last raft snapshot.
  const hasSnapshots = way !== 'a database that repeats entries' && percent(random, 50);
  return {
    way,
    sides,
    writingSide: percent(random, 50) ? random.pick([0, 1]) : undefined,
    compacts: percent(random, 50),
    past: {
      created,
      size: sides.length,
      events: [],
      form: random.pick(FORMS),
      settings: hasSnapshots ? {'snapshot-count': '40'} : {},
      hasWalDir: false,
      route: route.slice(0, 1),
    },
    damages: sides.map((_, at) => (at === missing ? ['gone'] : [])),
    writeCounts: [random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS)],
    lagging,
    end,
    given: 'copies',
    givesConfig: true,
    writesOn: end === 'none' && percent(random, 50),
    choosesSide: true,
    wantsRestore: false,
    hopesForReturn: false,
    mistakes: [],
    seed,
  };
}
