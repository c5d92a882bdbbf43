// runs/bisect/partly-examined.ts: which releases of an answer have changes that the ledger may lack, as
// data and as lines.
import type {BisectRow} from '../../library/file/bisect.ts';
import {describeReleases} from '../../library/file/release-range.ts';
import type {PartlyExamined} from '../../server-core/release/ledger/examined.ts';
import {PARTLY_EXAMINED} from '../../server-core/release/ledger/examined.ts';
import {isIn} from '../../server-core/release/ledger/release-set.ts';
import type {BisectResult} from './bisect-cases.ts';

/** The partly examined ones of these releases, oldest first. */
export function partlyExaminedOf(releases: readonly string[]): PartlyExamined[] {
  return PARTLY_EXAMINED.flatMap(({releases: set, only}) => {
    const own = releases.filter((release) => isIn(set, release));
    return own.length === 0 ? [] : [{releases: describeReleases(own), only}];
  });
}

/**
 * What follows an answer about these releases; nothing if all were examined. `consequence`: what that means for the
 * answer.
 */
export function partlyExaminedLines(releases: readonly string[], consequence: string): string[] {
  const parts = partlyExaminedOf(releases);
  if (parts.length === 0) return [];
  const lines = parts.map((part) => `  ${part.releases}: only ${part.only}`);
  return ['', `Not all changes of these releases were examined, so ${consequence}:`, ...lines];
}

const passingIn = (rows: readonly BisectRow[]): string[] =>
  rows.flatMap(({outcome, releases}) => (outcome.verdict === 'ok' ? releases : []));

/** The result of a case with these rows. */
export function bisectResultOf(title: string, path: string, rows: readonly BisectRow[]): BisectResult {
  return {title, path, rows, partlyExamined: partlyExaminedOf(passingIn(rows))};
}

/** What follows the tables of these cases, once for all. */
export const doubtsAbout = (results: readonly BisectResult[]): string[] =>
  partlyExaminedLines(passingIn(results.flatMap(({rows}) => rows)), 'real ones may fail where these pass');
