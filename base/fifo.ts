// base/fifo.ts: a queue that keeps its array. Most queues of a run hold one item at a time, and a new array for each item costs more than the item.

/** Up to this many unused places stay in front of the first item. */
const UNUSED_MAX = 1024;

export class Fifo<T> {
  private items: (T | undefined)[] = [undefined];
  private head = 0;
  private tail = 0;

  get length(): number {
    return this.tail - this.head;
  }

  /** The oldest item, which stays. */
  get first(): T | undefined {
    return this.items[this.head];
  }

  /** The item that so many others are before. */
  at(index: number): T | undefined {
    return index < this.length ? this.items[this.head + index] : undefined;
  }

  push(item: T): void {
    this.items[this.tail++] = item;
  }

  /** Takes the oldest item. */
  shift(): T | undefined {
    if (this.head === this.tail) return undefined;
    const item = this.items[this.head];
    this.items[this.head++] = undefined;
    if (this.head === this.tail) {
      this.head = 0;
      this.tail = 0;
    } else if (this.head > UNUSED_MAX && this.head * 2 > this.tail) {
      this.items = this.items.slice(this.head, this.tail);
      this.tail -= this.head;
      this.head = 0;
    }
    return item;
  }

  clear(): void {
    while (this.length > 0) this.shift();
  }
}
