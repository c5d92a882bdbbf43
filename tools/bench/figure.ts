// tools/bench/figure.ts: one measured number of `npm run tool -- bench`.
import {must} from '../../base/assert.ts';

export interface Figure {
  readonly name: string;
  readonly value: number;
  /** The least and the greatest of several turns, whose median is the value. */
  readonly range?: readonly [number, number];
  readonly unit: string;
  readonly goal?: number | undefined;
  readonly better: 'lower' | 'higher';
}

/** Odd, so that the median is one of them. */
export const turnCount = (isQuick: boolean): number => (isQuick ? 1 : 5);

/** One turn says little: the speed of a shared machine varies by a third. */
export function ofTurns(values: readonly number[]): Pick<Figure, 'value' | 'range'> {
  const value = must(values.toSorted((a, b) => a - b)[values.length >> 1], 'there is at least one turn');
  return {value, range: [Math.min(...values), Math.max(...values)]};
}
