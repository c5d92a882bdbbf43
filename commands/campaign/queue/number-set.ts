// commands/campaign/queue/number-set.ts: a set of whole numbers that is kept as ranges, so that the finished runs of a
// long campaign need no more memory than its gaps.

export class NumberSet {
  size = 0;
  /** Sorted, and no two touch. `end` is not a part. */
  private readonly ranges: {start: number; end: number}[] = [];

  has(number: number): boolean {
    return this.firstMissing(number) !== number;
  }

  /** The lowest number from `from` on that the set lacks. */
  firstMissing(from: number): number {
    return Math.max(from, this.ranges[this.countUpTo(from) - 1]?.end ?? from);
  }

  /** False: the set had it. */
  add(number: number): boolean {
    const place = this.countUpTo(number);
    const before = this.ranges[place - 1];
    const after = this.ranges[place];
    if (before !== undefined && number < before.end) return false;
    if (before?.end === number && after?.start === number + 1) {
      before.end = after.end;
      this.ranges.splice(place, 1);
    } else if (before?.end === number) before.end++;
    else if (after?.start === number + 1) after.start--;
    else this.ranges.splice(place, 0, {start: number, end: number + 1});
    this.size++;
    return true;
  }

  /** How many ranges start at or below the number. */
  private countUpTo(number: number): number {
    let low = 0;
    let high = this.ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.ranges[middle]?.start ?? 0) <= number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
