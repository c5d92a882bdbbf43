// tools/docs/testing/rules.ts: what a page must not have: dead links, and traces of the project's past.
import {posix} from 'node:path';
import type {SourceFile} from '../../source-files.ts';

const withoutCode = (text: string): string => text.replaceAll(/^```[\s\S]*?^```/gm, '');

/** The anchors that GitHub gives to the headings. */
const anchorsOf = (text: string): string[] =>
  [...withoutCode(text).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** Links to files or headings that do not exist. `read` gets a path from the root, and returns undefined if nothing is at that path. */
export function deadLinks({path, text}: SourceFile, read: (path: string) => string | undefined): string[] {
  const prose = withoutCode(text).replaceAll(/`[^`\n]*`/g, '');
  const links = [...prose.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link);
  return links.filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? text : read(posix.join(posix.dirname(path), file));
    return target === undefined || (anchor !== undefined && !anchorsOf(target).includes(anchor));
  });
}

const MONTH = '(?:January|February|March|April|May|June|July|August|September|October|November|December)';
const DATE = new RegExp(`\\b(?:20\\d\\d-\\d\\d-\\d\\d|\\d+ ${MONTH}|${MONTH} \\d+|(?!May)${MONTH})\\b`, 'g');
/** Ids of members and digests have 16 digits, so they do not match. */
const COMMIT = /\b(?=\w*\d)(?=\w*[a-f])(?:[\da-f]{7,12}|[\da-f]{40})\b/g;

/** Pages that cite commits of etcd: sources, ids of bugs without an issue, and the base of the regressions. */
const CITE_ETCD = ['docs/known-bugs.md', 'docs/contributors/regressions.md'];

/** Dates, commits, and paths outside the repository. */
export function diaryIn({path, text}: SourceFile): string[] {
  const patterns = [DATE, /\.\.\/shared/g, ...(CITE_ETCD.includes(path) ? [] : [COMMIT])];
  return patterns.flatMap((pattern) => text.match(pattern) ?? []);
}
