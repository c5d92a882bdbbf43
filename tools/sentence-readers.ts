// tools/sentence-readers.ts: finds code that matches on the sentence of a finding. Verdicts, groups and stories follow from its rule and fields.
import {isProductCode, type SourceFile, type TidyFinding} from './source-files.ts';

/** The only folder that may: it reads old records. */
const FROZEN = 'history/legacy/';

const matchOn = (text: string): string =>
  `${text}\\??\\.(?:includes|startsWith|endsWith|match|matchAll|search|split|indexOf|replace|replaceAll)\\(|\\.(?:test|exec)\\(${text}\\)`;

const DIRECT = new RegExp(matchOn('\\bfinding\\??\\.(?:message|brief)'));
/** Takes the sentence out of a finding, or out of each one of a list. */
const TAKEN = /\{[^{}]*\bmessage\b[^{}]*\}(?:: Finding\b| = finding\b)|\bfindings\s*\.\w+\(\s*\(\{[^{}]*\bmessage\b/;
const OF_TAKEN = new RegExp(matchOn('(?<![\\w.])message'));
/** Lines after that in which `message` is taken for the same one. */
const SCOPE_LINES = 8;

/** Names decide, not types: a finding that has another name is not seen. */
export function sentenceReaders({path, text}: SourceFile): TidyFinding[] {
  if (!isProductCode(path) || path.startsWith(FROZEN)) return [];
  const lines = text.split('\n');
  return lines.flatMap((line, at) => {
    const isTaken = () => TAKEN.test(lines.slice(Math.max(0, at - SCOPE_LINES), at + 1).join('\n'));
    if (!DIRECT.test(line) && !(OF_TAKEN.test(line) && isTaken())) return [];
    return [{file: path, line: at + 1, message: 'matches on the sentence of a finding; use its rule or a field'}];
  });
}
