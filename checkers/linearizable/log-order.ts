// checkers/linearizable/log-order.ts: which write without a response comes next in the committed log of a binary.
// That log also has the requests that etcd rejected, and may lack its end. So it only says which choice to try first,
// and no verdict depends on it, other than that one is found in time.
import {requestText} from '../../history/applied-writes.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import {ShortValues} from '../../history/short-values.ts';

export class LogOrder {
  private readonly values = new ShortValues();
  /** By the text of a request: its places in the log, ascending. */
  private readonly places = new Map<string, number[]>();
  private readonly placesByOperation = new Map<Operation, readonly number[]>();
  /** By offset: the place of the write that has made this revision. */
  private readonly reached: number[] = [];

  constructor(committed: readonly KvStep[]) {
    for (const [place, step] of committed.entries()) {
      const text = requestText(step, this.values);
      const known = this.places.get(text);
      if (known === undefined) this.places.set(text, [place]);
      else known.push(place);
    }
  }

  /** One of these makes the revision at this offset. Returns the one that the log has next; undefined: it has none. */
  advance<Write extends {readonly operation: Operation}>(offset: number, writes: readonly Write[]): Write | undefined {
    const before = this.reached[offset - 1] ?? -1;
    let next: {readonly write: Write; readonly place: number} | undefined;
    for (const write of writes) {
      const place = this.placesOf(write.operation).find((one) => one > before);
      if (place !== undefined && (next === undefined || place < next.place)) next = {write, place};
    }
    this.reached[offset] = next?.place ?? before;
    return next?.write;
  }

  private placesOf(operation: Operation): readonly number[] {
    const known = this.placesByOperation.get(operation);
    if (known !== undefined) return known;
    const places = this.places.get(requestText(operation.request, this.values)) ?? [];
    this.placesByOperation.set(operation, places);
    return places;
  }
}
