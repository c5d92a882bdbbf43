// runs/baseline/experiments/waiting.ts: the order of the planned experiments. A few minutes are enough for a tenth of them, and each
// family finds other mistakes, so the families share the time by weighted fair queueing. Within one, variety comes first.
import {isEvent} from './draft.ts';
import {costOfUnit, isOnlyOfHolds, type Unit} from './units.ts';

/** By the members of the cluster. A race between two requests seldom needs three, and a recovery often does. */
const SHARES = {
  'a hold and a request': {1: 4, 3: 1},
  'a hold and an event': {1: 1.5, 3: 2.5},
  requests: {1: 1.5, 3: 0.5},
  events: {1: 1.5, 3: 3},
} as const;
/** Each rank is expected to find this much less in the same time. */
const RANK_FACTOR = 3;
/** In the units of costOf(). Without it, a family with only poor units would begin at once. */
const RANK_DELAY = 2_000;

interface Entry {
  readonly unit: Unit;
  readonly cost: number;
  /** The actions that it has, and their kinds. */
  readonly traits: readonly string[];
}

class Family {
  private readonly share: number;
  private readonly entries: Entry[] = [];
  private readonly uses = new Map<string, number>();
  private spent = 0;

  constructor(share: number) {
    this.share = share;
  }

  add(unit: Unit): void {
    const actions = unit.sequences[0]?.actions.slice(0, 2) ?? [];
    const traits = actions.flatMap(({name, kind}, at) => [`${at} ${name}`, `${at} kind ${kind}`]);
    this.entries.push({unit, cost: costOfUnit(unit), traits});
  }

  /** Its best entry, and the virtual time at which that would end. */
  next(rankMax: number): {readonly entry: Entry; readonly endsAt: number} | undefined {
    const orderOf = ({unit, traits, cost}: Entry): number => {
      const useCount = traits.reduce((sum, trait) => sum + (this.uses.get(trait) ?? 0), 0);
      // A pair with a single hold spends most of its time on the orders that judge it.
      const count = unit.places.length || unit.sequences.length;
      return ((1 + useCount) * cost ** 0.25) / Math.sqrt(count);
    };
    const rank = this.entries.reduce((least, {unit}) => Math.min(least, unit.rank), rankMax);
    const best = this.entries.filter(({unit}) => unit.rank === rank);
    const orders = best.map(orderOf);
    const entry = best[orders.indexOf(Math.min(...orders))];
    return entry && {entry, endsAt: this.spent + this.priceOf(entry) + rank * RANK_DELAY};
  }

  remove(entry: Entry): void {
    this.entries.splice(this.entries.indexOf(entry), 1);
    this.spent += this.priceOf(entry);
    for (const trait of entry.traits) this.uses.set(trait, (this.uses.get(trait) ?? 0) + 1);
  }

  private priceOf({unit, cost}: Entry): number {
    return (cost * RANK_FACTOR ** unit.rank) / this.share;
  }
}

function kindOf(unit: Unit): keyof typeof SHARES {
  if (unit.pair === undefined) return unit.sequences[0]?.actions.some(isEvent) === true ? 'events' : 'requests';
  return isOnlyOfHolds(unit) ? 'a hold and an event' : 'a hold and a request';
}

export class Waiting {
  private readonly families = new Map<string, Family>();

  add(unit: Unit): void {
    const kind = kindOf(unit);
    const memberCount = unit.sequences[0]?.site.memberCount ?? 1;
    const family = this.families.get(`${kind} ${memberCount}`) ?? new Family(SHARES[kind][memberCount]);
    this.families.set(`${kind} ${memberCount}`, family);
    family.add(unit);
  }

  /** Removes the next units up to this rank, until they cost so much together. */
  take(cost: number, rankMax: number): Unit[] {
    const units: Unit[] = [];
    for (let sum = 0; sum < cost; ) {
      const [first] = [...this.families.values()]
        .flatMap((family) => {
          const next = family.next(rankMax);
          return next === undefined ? [] : [{family, ...next}];
        })
        .sort((a, b) => a.endsAt - b.endsAt);
      if (first === undefined) break;
      first.family.remove(first.entry);
      units.push(first.entry.unit);
      sum += first.entry.cost;
    }
    return units;
  }
}
