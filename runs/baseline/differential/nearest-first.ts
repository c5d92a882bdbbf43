// runs/baseline/differential/nearest-first.ts: orders the batches so that those which execute the change come first.
import {changedIn, usualWorkOf} from '../change/rare-functions.ts';

export interface Ordered {
  readonly topic: string;
  readonly title: string;
  /** The topics from whose results it makes its scripts. */
  readonly needs?: readonly string[];
  readonly plansHolds?: boolean;
  readonly isAimed?: boolean;
  readonly hasChangedTool?: () => boolean;
}

/** Experiments and costs take their actions from some batches, so such a batch is worth this part of a changed function. */
const GAIN_OF_PLANNING = 0.02;
/** The table lacks code that all batches execute. Plain requests test that best, so they keep their order, as if each had this work. */
const WORK_OF_REQUESTS = 10_000;

/** Several batches can have one title. `all`: in their usual order. */
export const nameOfBatch = (batch: Ordered, all: readonly Ordered[]): string =>
  `${batch.title} ${all.filter(({title}) => title === batch.title).indexOf(batch) + 1}`;

/**
 * The next batch is the one that executes the most changed functions for its work, which includes that of the batches it needs.
 * A function counts less for each earlier batch that has it. The others keep their usual order.
 */
export function nearestFirst<Batch extends Ordered>(all: readonly Batch[], changed: readonly string[]): Batch[] {
  const rows = all.map((batch) => {
    const name = nameOfBatch(batch, all);
    // etcdutl contains much of the server, so a changed tool says something only if the server has not changed.
    const isChangedTool = changed.length === 0 && batch.hasChangedTool?.() === true;
    const functions = isChangedTool || batch.isAimed === true ? [name] : changedIn('batches', name, changed);
    return {batch, functions, work: usualWorkOf('batches', name)};
  });
  const left = new Set(rows);
  const seenCounts = new Map<string, number>();
  const ordered: Batch[] = [];
  while (left.size > 0) {
    const offers = Array.from(left, (row) => {
      const group = [...[...left].filter(({batch}) => row.batch.needs?.includes(batch.topic) === true), row];
      const {plansHolds, topic} = row.batch;
      const work = group.reduce((sum, one) => sum + one.work, 1);
      const gain = row.functions.reduce((sum, name) => sum + 1 / (1 + (seenCounts.get(name) ?? 0)), 0);
      const ofPlanning = changed.length > 0 && plansHolds === true ? GAIN_OF_PLANNING : 0;
      return {group, nearness: gain / work + ofPlanning / (topic === 'requests' ? WORK_OF_REQUESTS : work)};
    });
    const nearest = offers.reduce((best, offer) => (offer.nearness > best.nearness ? offer : best));
    for (const row of nearest.group) {
      left.delete(row);
      ordered.push(row.batch);
      for (const name of row.functions) seenCounts.set(name, (seenCounts.get(name) ?? 0) + 1);
    }
  }
  return ordered;
}
