// upgrade/config/diff.ts: the unified diff of a changed file, without its secrets.
import {structuredPatch} from 'diff';
import type {ConfigFile, MemberConfig} from './member-config.ts';
import {lineAt} from './member-config.ts';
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

/** It has as much context as can be shown: only lines of etcd's own settings. A comment can contain anything. */
export function diffOf(config: MemberConfig, {path, text, hasReturns = false}: ConfigFile, changed: string): FileDiff {
  const lines = text.split('\n');
  const own = new Set<number>();
  const hidden = new Set<number>();
  for (const {span, value} of config.settings.filter((one) => one.path === path))
    for (let line = lineAt(text, span?.start ?? 0); span !== undefined && line <= lineAt(text, span.end); line++)
      (value.includes(HIDDEN) ? hidden : own).add(line);
  const isShown = (line: string, i: number): boolean =>
    !hidden.has(i + 1) && maskedLine(line) === line && (PLAIN.test(line) || (own.has(i + 1) && !/\s#/.test(line)));
  const shown = new Set(lines.filter(isShown));
  const hunksWith = (context: number) =>
    structuredPatch(path, path, text, changed, undefined, undefined, {context}).hunks;
  const hunks =
    [3, 2, 1]
      .map(hunksWith)
      .find((all) => all.every((hunk) => hunk.lines.every((line) => line[0] !== ' ' || shown.has(line.slice(1))))) ??
    hunksWith(0);
  // The value of a secret can stand on a line of its own.
  const secret = new Set(
    lines.filter((line, i) => hidden.has(i + 1) && maskedLine(line) === line && !/discovery|token/i.test(line)),
  );
  const masked = (line: string): string =>
    line.charAt(0) + (secret.has(line.slice(1)) ? HIDDEN : maskedLine(line.slice(1)));
  // An empty range is named by the line before it.
  const range = (start: number, count: number): string => `${count === 0 ? start - 1 : start},${count}`;
  const body = hunks.flatMap((hunk) => [
    `@@ -${range(hunk.oldStart, hunk.oldLines)} +${range(hunk.newStart, hunk.newLines)} @@`,
    ...hunk.lines.map(
      (line, i) => masked(line) + (hasReturns && line[0] !== '\\' && hunk.lines[i + 1]?.[0] !== '\\' ? '\r' : ''),
    ),
  ]);
  const applies = hunks.every((hunk) => hunk.lines.every((line) => masked(line) === line));
  return {path, diff: `${[`--- ${path}`, `+++ ${path}`, ...body].join('\n')}\n`, applies};
}
