// tools/docs/examples/refresh.ts: rewrites a stale output of a page, and keeps what its author chose to show and to omit.
// Promise: the result matches what was printed.
import {align} from './align.ts';
import {isLineShown, isShown, OMISSION} from './shown-output.ts';

export interface Refreshed {
  readonly lines: readonly string[];
  /** Shown lines that resemble no printed line. The text of the page may still speak of them. */
  readonly lost: readonly string[];
}

/** The share of its words that a line must keep to count as the same line. */
const SIMILARITY_MIN = 0.4;
/** An empty line fits in many places, so it must not decide the alignment. */
const EMPTY_LINE_SCORE = 0.1;
/** More new lines in a row become an omission. */
const ADDED_LINES_MAX = 8;

export function refreshed(shown: readonly string[], printed: readonly string[]): Refreshed {
  if (isShown(shown, printed)) return {lines: shown, lost: []};
  const lines: string[] = [];
  const lost: string[] = [];
  let addedCount = 0;
  for (const part of align(shown, printed, lineScore)) {
    addedCount = part.kind === 'added' ? addedCount + 1 : 0;
    if (part.kind === 'removed') lost.push(part.shown);
    else if (part.kind === 'paired') lines.push(refreshedLine(part.shown, part.printed));
    else if (part.kind === 'added' && addedCount <= ADDED_LINES_MAX) lines.push(part.printed);
    else if (lines.at(-1) !== OMISSION) lines.push(OMISSION);
  }
  // An omission alone would match every output from now on.
  const isEmpty = lines.every((line) => line === OMISSION || line === '');
  return {
    lines: isEmpty ? [...printed.slice(0, ADDED_LINES_MAX), OMISSION] : lines,
    lost: lost.filter((line) => line !== ''),
  };
}

function lineScore(shown: string, printed: string): number {
  if (isLineShown(shown, printed)) return shown === '' ? EMPTY_LINE_SCORE : 1;
  // Numbers change most often, so a line with other numbers is still similar.
  const withoutNumbers = (line: string): string => line.replaceAll(/\d+/g, '0');
  const similarity = (sharedWords(shown, printed) + sharedWords(withoutNumbers(shown), withoutNumbers(printed))) / 2;
  return similarity < SIMILARITY_MIN ? Number.NEGATIVE_INFINITY : 0.9 * similarity;
}

/** From 0 to 1. The words that an omission may stand for do not count. */
function sharedWords(shown: string, printed: string): number {
  const wordsOf = (line: string): Set<string> => new Set(line.match(/\w+/g));
  const [own, others] = [wordsOf(shown), wordsOf(printed)];
  const count = shown.includes(OMISSION) ? own.size : (own.size + others.size) / 2;
  return [...own].filter((word) => others.has(word)).length / Math.max(count, 1);
}

function refreshedLine(shown: string, printed: string): string {
  if (isLineShown(shown, printed)) return shown;
  // etcdsim itself shortens ids with this sign.
  if (shown.split(OMISSION).length <= printed.split(OMISSION).length) return printed;
  const tokensOf = (line: string): string[] => line.match(/\s+|\w+(?:\.\w+)*|./gu) ?? [];
  const tokenScore = (one: string, other: string): number => (one !== other ? -0.3 : /\w/.test(one) ? 1 : 0.3);
  return align(tokensOf(shown), tokensOf(printed), tokenScore)
    .map((part) => (part.kind === 'omission' ? OMISSION : part.kind === 'removed' ? '' : part.printed))
    .join('');
}
