// deployment/config/diff.ts: the unified diff of a changed file, without its secrets.
import {structuredPatch} from 'diff';
import {lineAt, lineNumbersOf} from './lines.ts';
import type {ConfigFile, MemberConfig, Span} from './member-config.ts';
import {HIDDEN, maskedLine} from './secrets.ts';

export interface FileDiff {
  readonly path: string;
  readonly diff: string;
  /** False: a line that changes has a secret, which the diff hides, so `patch` does not take it. */
  readonly applies: boolean;
}

/** Lines without a value of the user. */
const PLAIN =
  /^\s*(|[\w-]+:|- (command|args|env):|- etcd|imagePullPolicy: \w+|name: etcd|\[\w+\]|(Type|User|Restart|RestartSec|LimitNOFILE)=\w+)\s*$/;

const textOf = ({files}: MemberConfig, path: string): string => files.find((file) => file.path === path)?.text ?? '';

const spansOf = ({settings}: MemberConfig, path: string, areSecret: boolean): Span[] =>
  settings.flatMap((one) => (one.path === path && one.value.includes(HIDDEN) === areSecret ? (one.span ?? []) : []));

/** Each line of a file, and what is shown for it. */
function maskedLines(config: MemberConfig, path: string): [string, string][] {
  const text = textOf(config, path);
  let masked = text;
  for (const {start, end} of spansOf(config, path, true).sort((a, b) => b.start - a.start)) {
    const [, name = '', value = ''] = /^(.*?[=:\s])(.*)$/s.exec(text.slice(start, end)) ?? [];
    if (value !== '') masked = masked.slice(0, start) + name + value.replace(/\S.*/g, HIDDEN) + masked.slice(end);
  }
  const shown = masked.split('\n').map(maskedLine);
  return text.split('\n').map((line, i) => [line, shown[i] ?? HIDDEN]);
}

/** It has as much context as can be shown: only lines of etcd's own settings. A comment can contain anything. */
export function diffOf(
  config: MemberConfig,
  changed: MemberConfig,
  {path, text, hasReturns = false}: ConfigFile,
): FileDiff {
  const masks = new Map(
    [config, changed].flatMap((one) => maskedLines(one, path)).filter(([line, shown]) => line !== shown),
  );
  const own = spansOf(config, path, false).map(({start, end}) => ({
    first: lineAt(text, start),
    last: lineAt(text, end),
  }));
  const isOwn = (line: string, at: number): boolean =>
    !/\s#/.test(line) && own.some(({first, last}) => first <= at && at <= last);
  const [oldNumbers, newNumbers] = [lineNumbersOf(text), lineNumbersOf(textOf(changed, path))];
  const shown = new Set(
    text.split('\n').filter((line, i) => !masks.has(line) && (PLAIN.test(line) || isOwn(line, oldNumbers[i] ?? 0))),
  );
  const hunksWith = (context: number) =>
    structuredPatch(path, path, text, textOf(changed, path), undefined, undefined, {context}).hunks;
  // `patch` takes a hunk with less context on one side for the start or the end of the file.
  const hunks =
    [3, 2, 1]
      .map(hunksWith)
      .find((all) => all.every((hunk) => hunk.lines.every((line) => line[0] !== ' ' || shown.has(line.slice(1))))) ??
    hunksWith(0);
  const masked = (line: string): string => line.charAt(0) + (masks.get(line.slice(1)) ?? line.slice(1));
  // An empty range is named by the line before it.
  const range = (numbers: readonly number[], start: number, count: number): string =>
    `${(numbers[start - 1] ?? start) - (count === 0 ? 1 : 0)},${count}`;
  const body = hunks.flatMap((hunk) => [
    `@@ -${range(oldNumbers, hunk.oldStart, hunk.oldLines)} +${range(newNumbers, hunk.newStart, hunk.newLines)} @@`,
    ...hunk.lines.map(
      (line, i) => masked(line) + (hasReturns && line[0] !== '\\' && hunk.lines[i + 1]?.[0] !== '\\' ? '\r' : ''),
    ),
  ]);
  const applies = hunks.every((hunk) => hunk.lines.every((line) => masked(line) === line));
  return {path, diff: `${[`--- ${path}`, `+++ ${path}`, ...body].join('\n')}\n`, applies};
}
