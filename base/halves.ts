// base/halves.ts: the search of all shrinkers: which parts of a list to try without. First halves, then quarters, at last each item alone.
// The caller tries each part, at once or after a promise. That its list has become shorter shows that the part is removed.

/** The items from `start` up to `end`, which is not included, of the list as it is now. */
export interface Part {
  readonly start: number;
  readonly end: number;
}

export interface HalvesOptions {
  /** Default: the last part first. */
  readonly isEarliestFirst?: boolean;
  /** By default, single items are tried until none can be removed. True: only once each, because a try is expensive. */
  readonly isOnePass?: boolean;
  /** A limit ends the search. */
  readonly isOver?: () => boolean;
}

/** `lengthOf`: the current length of the list. */
export function* partsByHalves(
  lengthOf: () => number,
  {isEarliestFirst = false, isOnePass = false, isOver = () => false}: HalvesOptions = {},
): Generator<Part, void, undefined> {
  for (let size = Math.ceil(lengthOf() / 2); lengthOf() > 0 && !isOver(); size = Math.ceil(size / 2)) {
    const before = lengthOf();
    yield* (isEarliestFirst ? forwards : backwards)(size, lengthOf, isOver);
    if (size === 1 && (isOnePass || lengthOf() >= before)) return;
  }
}

function* backwards(size: number, lengthOf: () => number, isOver: () => boolean): Generator<Part, void, undefined> {
  // A removal can take other items with it.
  for (let end = lengthOf(); end > 0 && !isOver(); end = Math.min(end - size, lengthOf()))
    yield {start: Math.max(0, end - size), end};
}

function* forwards(size: number, lengthOf: () => number, isOver: () => boolean): Generator<Part, void, undefined> {
  for (let start = 0; start < lengthOf() && !isOver();) {
    const before = lengthOf();
    yield {start, end: Math.min(start + size, before)};
    if (lengthOf() >= before) start += size;
  }
}

/** The list without the part. */
export const withoutPart = <T>(list: readonly T[], {start, end}: Part): T[] => [
  ...list.slice(0, start),
  ...list.slice(end),
];

/** A part of the list with which `holds` is still true. Each item is tried once, in at most `trialsMax` calls. */
export function narrowed<T>(
  list: readonly T[],
  holds: (smaller: readonly T[]) => boolean,
  trialsMax: number,
): readonly T[] {
  let best = list;
  let count = 0;
  for (const part of partsByHalves(() => best.length, {isOnePass: true, isOver: () => count >= trialsMax})) {
    const smaller = withoutPart(best, part);
    count++;
    if (holds(smaller)) best = smaller;
  }
  return best;
}
