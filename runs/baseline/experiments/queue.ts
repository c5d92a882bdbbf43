// runs/baseline/experiments/queue.ts: the order of the planned experiments. This is the only rule: the three families take turns, so
// that each gets the same CPU time. Within a family, the smallest distance comes first, and then the lowest cost.
import {costOfSet, type ExperimentSet, pairHasEvent} from './sets.ts';

interface Entry {
  readonly set: ExperimentSet;
  readonly cost: number;
}

/** Each finds other mistakes: races between requests, races with a fault, and wrong recoveries. */
const familyOf = (set: ExperimentSet): string =>
  set.pair === undefined ? 'no hold' : pairHasEvent(set) ? 'a hold and an event' : 'a hold and a request';

export class ExperimentQueue {
  private readonly families = new Map<string, {readonly entries: Entry[]; spent: number}>();

  get isEmpty(): boolean {
    return [...this.families.values()].every(({entries}) => entries.length === 0);
  }

  add(sets: readonly ExperimentSet[]): void {
    for (const set of sets) {
      const family = this.families.get(familyOf(set)) ?? {entries: [], spent: 0};
      this.families.set(familyOf(set), family);
      family.entries.push({set, cost: costOfSet(set)});
    }
    for (const {entries} of this.families.values())
      entries.sort((a, b) => a.set.distance - b.set.distance || a.cost - b.cost);
  }

  /** Removes the next sets, until they cost so much together. Empty: none is left. */
  take(cost: number): ExperimentSet[] {
    const sets: ExperimentSet[] = [];
    for (let sum = 0; sum < cost;) {
      const [family] = [...this.families.values()]
        .filter(({entries}) => entries.length > 0)
        .sort((a, b) => a.spent - b.spent);
      const next = family?.entries.shift();
      if (family === undefined || next === undefined) break;
      family.spent += next.cost;
      sum += next.cost;
      sets.push(next.set);
    }
    return sets;
  }
}
