// checkers/packages/revisions.ts: walks through the past of a store.
import type {KvSnapshot} from '../models/range-answer.ts';
import type {ReplayStore} from '../models/replay-store.ts';

/** The store at each revision that it has from `first` on, oldest first. */
export function statesFrom(store: ReplayStore, first: number): KvSnapshot[] {
  const states: KvSnapshot[] = [];
  for (
    let state = store.at(store.revision);
    state !== undefined && state.revision >= first;
    state = store.at(state.revision - 1)
  )
    states.push(state);
  return states.reverse();
}
