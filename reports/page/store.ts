// reports/page/store.ts: the selection of the user. Parts of the page listen to it, and each redraws itself if
// necessary.
import type {Filter} from '../run/filter.ts';
import type {RunHead} from '../run/view-types.ts';

/** What the details panel shows. Numbers are positions in the view. */
export type Selection =
  | {readonly kind: 'none'}
  | {readonly kind: 'operation'; readonly operation: number}
  | {readonly kind: 'fault'; readonly fault: number}
  | {readonly kind: 'step'; readonly step: number}
  | {readonly kind: 'watch'; readonly watch: number}
  | {readonly kind: 'moment'; readonly moment: number}
  /** A member at a time. */
  | {readonly kind: 'member'; readonly member: number; readonly atUs: number}
  | {readonly kind: 'event'; readonly member: number; readonly event: number};

export interface Choice {
  readonly selection: Selection;
  /** The selected finding, and which of its orders is shown. */
  readonly finding: number | undefined;
  readonly order: number;
  readonly filter: Filter;
}

export class Store {
  private current: Choice = {selection: {kind: 'none'}, finding: undefined, order: 0, filter: {}};
  private readonly listeners: ((choice: Choice, before: Choice) => void)[] = [];

  get choice(): Choice {
    return this.current;
  }

  change(part: Partial<Choice>): void {
    const before = this.current;
    this.current = {...before, ...part};
    for (const listener of this.listeners) listener(this.current, before);
  }

  listen(listener: (choice: Choice, before: Choice) => void): void {
    this.listeners.push(listener);
  }
}

/** The time of a selected moment or member; undefined: the selection has none, or it is a bar in the picture. */
export function timeOf({moments}: RunHead, selection: Selection): number | undefined {
  if (selection.kind === 'member') return selection.atUs;
  return selection.kind === 'moment' ? moments[selection.moment]?.atUs : undefined;
}
