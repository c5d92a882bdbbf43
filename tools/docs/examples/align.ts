// tools/docs/examples/align.ts: pairs the lines or words that a page shows with those that a command has printed.
// This is the alignment of Needleman and Wunsch, with one addition: an omission stands for any items at no cost.
import {must} from '../../../base/assert.ts';
import {OMISSION} from './shown-output.ts';

export type Part =
  | {readonly kind: 'paired'; readonly shown: string; readonly printed: string}
  | {readonly kind: 'omission'}
  | {readonly kind: 'removed'; readonly shown: string}
  | {readonly kind: 'added'; readonly printed: string};

/** The best alignment of the remaining items. */
interface Rest {
  readonly score: number;
  readonly part?: Part | undefined;
  readonly next?: Rest;
}

const REMOVED_SCORE = -0.5;
const ADDED_SCORE = -0.25;

/** `scoreOf` is at most 1, for equal items. It is -Infinity for two that must not be paired. */
export function align(
  shown: readonly string[],
  printed: readonly string[],
  scoreOf: (shown: string, printed: string) => number,
): Part[] {
  let below: (Rest | undefined)[] = [];
  for (let i = shown.length; i >= 0; i--) {
    const row: (Rest | undefined)[] = [];
    for (let j = printed.length; j >= 0; j--) {
      const [one, other] = [shown[i], printed[j]];
      const ways: Rest[] = [];
      const add = (next: Rest | undefined, score: number, part?: Part): void => {
        if (next !== undefined) ways.push({score: next.score + score, part, next});
      };
      if (one === OMISSION) {
        add(below[j], 0, {kind: 'omission'});
        add(row[j + 1], 0);
      } else {
        if (one !== undefined && other !== undefined)
          add(below[j + 1], scoreOf(one, other), {kind: 'paired', shown: one, printed: other});
        if (one !== undefined) add(below[j], REMOVED_SCORE, {kind: 'removed', shown: one});
        if (other !== undefined) add(row[j + 1], ADDED_SCORE, {kind: 'added', printed: other});
      }
      row[j] = ways.toSorted((a, b) => b.score - a.score)[0] ?? {score: 0};
    }
    below = row;
  }
  const parts: Part[] = [];
  for (let rest = must(below[0], 'no alignment'); rest.next !== undefined; rest = rest.next)
    if (rest.part !== undefined) parts.push(rest.part);
  return parts;
}
