// tools/words.ts: checks comments, messages and documentation against tools/word-list.ts.
import {CODE, proseOf} from './prose.ts';
import type {SourceFile, TidyFinding} from './source-files.ts';
import {ETCD_MESSAGES, WORD_LIST} from './word-list.ts';

/** These quote the words, so they are not checked. */
const QUOTING_FILES: readonly string[] = ['tools/word-list.ts', 'tools/words.test.ts'];

/** A blank in `words` stands for any white space. The text to search is in lower case. */
const patternOf = (words: string) => new RegExp(words.replaceAll(' ', '\\s+'), 'g');
const escaped = (text: string) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
const lowerCase = (text: string) => text.replace(/[A-Z]+/g, (capitals) => capitals.toLowerCase());

const RULES = WORD_LIST.map(({words, instead}) => ({
  pattern: patternOf(`(?<![\\w-])(?:${words})(?![\\w-])`),
  instead,
}));

/** The listed words in a file, in order. Nothing is reported inside `messages`, which are quotations. */
export function checkWords({path, text}: SourceFile, messages: readonly string[] = ETCD_MESSAGES): TidyFinding[] {
  const prose = proseOf(path, text);
  let searched = lowerCase(prose);
  for (const message of messages) {
    searched = searched.replace(patternOf(escaped(lowerCase(message))), (quoted) => CODE.repeat(quoted.length));
  }
  return RULES.flatMap(({pattern, instead}) => [...searched.matchAll(pattern)].map((match) => ({match, instead})))
    .sort((a, b) => a.match.index - b.match.index)
    .map(({match: {index, 0: words}, instead}) => {
      const found = prose.slice(index, index + words.length).replace(/\s+/g, ' ');
      return {file: path, line: text.slice(0, index).split('\n').length, message: `'${found}': write ${instead}`};
    });
}

/** The findings of all files that are checked. */
export const checkProse = (files: readonly SourceFile[]): TidyFinding[] =>
  files.filter(({path}) => !QUOTING_FILES.includes(path)).flatMap((file) => checkWords(file));
