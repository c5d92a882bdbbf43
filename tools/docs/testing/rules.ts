// tools/docs/testing/rules.ts: what a page must not have: traces of the project's past.
import type {SourceFile} from '../../source-files.ts';

const MONTH = '(?:January|February|March|April|May|June|July|August|September|October|November|December)';
const DATE = new RegExp(`\\b(?:20\\d\\d-\\d\\d-\\d\\d|\\d+ ${MONTH}|${MONTH} \\d+|(?!May)${MONTH})\\b`, 'g');
/** Ids of members and digests have 16 digits, so they do not match. */
const COMMIT = /\b(?=\w*\d)(?=\w*[a-f])(?:[\da-f]{7,12}|[\da-f]{40})\b/g;

/** Pages that cite commits of etcd: sources, ids of bugs without an issue, and the builds that were measured. */
const CITE_ETCD = ['docs/accuracy.md', 'docs/known-bugs.md', 'docs/contributors/regressions.md'];

/** Dates, commits, and paths outside the repository. */
export function diaryIn({path, text}: SourceFile): string[] {
  const patterns = [DATE, /\.\.\/shared/g, ...(CITE_ETCD.includes(path) ? [] : [COMMIT])];
  return patterns.flatMap((pattern) => text.match(pattern) ?? []);
}
