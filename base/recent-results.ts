// base/recent-results.ts: the last results of a pure function. All members of a cluster decode the same entries and store the same pairs.
// Guarantee: a result is only returned for an input that is equal to its own, so a run is the same whatever was kept before.

/** Members are seldom further apart. With more slots, results live long enough for the garbage collector to move them twice. */
const SLOT_COUNT = 128;

/** Inputs and results must never change. */
export class RecentResults<Input, Result> {
  private readonly inputs: (Input | undefined)[] = Array.from({length: SLOT_COUNT});
  private readonly results: (Result | undefined)[] = Array.from({length: SLOT_COUNT});
  private readonly compute: (input: Input) => Result;
  private readonly isEqual: (a: Input, b: Input) => boolean;

  constructor(compute: (input: Input) => Result, isEqual: (a: Input, b: Input) => boolean) {
    this.compute = compute;
    this.isEqual = isEqual;
  }

  /** `place`: a whole number that is the same for equal inputs, and mostly differs for others. */
  of(input: Input, place: number): Result {
    const slot = place & (SLOT_COUNT - 1);
    const known = this.inputs[slot];
    if (known !== undefined && this.isEqual(known, input)) return this.results[slot] as Result;
    const result = this.compute(input);
    this.inputs[slot] = input;
    this.results[slot] = result;
    return result;
  }
}
