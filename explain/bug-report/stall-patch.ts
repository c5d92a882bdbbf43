// explain/bug-report/stall-patch.ts: a patch that lets goroutines of a real server sleep where one has stalled in the simulation.
// It is made from the user's checkout, for a race that repetition alone has not shown.

import {existsSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import type {Stall} from './stalls.ts';

export const PATCH_FILE = 'stall.patch';

/** Each pass sleeps, so a longer time would let requests time out. */
const SLEEP_MS_MAX = 300;
/** A shorter one is lost among the delays of a real machine. */
const SLEEP_MS_MIN = 20;
const CONTEXT_LINES = 2;

export interface StallPatch {
  /** In the checkout. */
  readonly path: string;
  readonly text: string;
  /** An existing failpoint at that place, with which a build that has failpoints needs no patch. */
  readonly failpoint?: string | undefined;
  readonly ms: number;
}

/** With -trimpath, a build has the path of the module in the place of the folder. */
function pathIn(checkout: string, file: string): string | undefined {
  const ofModule = /^go\.etcd\.io\/etcd\/(.+)$/.exec(file)?.[1]?.replace(/\/v3(?:@[^/]+)?\//, '/');
  const path = file.startsWith(`${checkout}/`) ? file.slice(checkout.length + 1) : ofModule;
  return path !== undefined && /^(?:\w[\w.-]*\/)+\w+\.go$/.test(path) && existsSync(join(checkout, path))
    ? path
    : undefined;
}

const codeOf = (line = ''): string => line.replace(/(?:^|\s)\/\/.*/, '').trim();

/** The index of the line before which a statement runs just before that line does. The code is as gofmt writes it. */
function statementAt(lines: readonly string[], index: number): number {
  if (/^(?:func .*\{|(?:case .*|default):|\} else .*)$/.test(codeOf(lines[index]))) return index + 1;
  let at = index;
  // These end a line within an expression. A brace that opens a block has a space before it.
  while (at > 0 && /(?:[,(.|&]|[^+]\+|\S\{)$/.test(codeOf(lines[at - 1]))) at--;
  return at;
}

/** `shift`: the number of lines that earlier hunks have added. */
function hunk(lines: readonly string[], at: number, added: string, shift: number): string[] {
  const first = Math.max(0, at - CONTEXT_LINES);
  const [before, after] = [lines.slice(first, at), lines.slice(at, at + CONTEXT_LINES)];
  const count = before.length + after.length;
  const kept = (some: readonly string[]): string[] => some.map((line) => ` ${line}`);
  return [
    `@@ -${first + 1},${count} +${first + 1 + shift},${count + 1} @@`,
    ...kept(before),
    `+${added}`,
    ...kept(after),
  ];
}

function patchAt(checkout: string, path: string, line: number, ms: number): StallPatch {
  const lines = readFileSync(join(checkout, path), 'utf8').trimEnd().split('\n');
  const at = statementAt(lines, line - 1);
  const indent = /^\t+/.exec(lines[at] ?? '')?.[0] ?? '\t';
  const hasTime = lines.some((one) => /^(?:\t|import )"time"$/.test(one));
  const afterPackage = lines.findIndex((one) => one.startsWith('package ')) + 1;
  const hunks = [
    ...(hasTime ? [] : hunk(lines, afterPackage, 'import "time"', 0)),
    ...hunk(lines, at, `${indent}time.Sleep(${ms} * time.Millisecond)`, Number(!hasTime)),
  ];
  const failpoint = /\/\/ gofail: var (\w+) struct\{\}/.exec(lines[at - 1] ?? '')?.[1];
  return {path, text: [`--- a/${path}`, `+++ b/${path}`, ...hunks, ''].join('\n'), failpoint, ms};
}

/** For the first of these stalls that has a frame in the checkout. */
export function stallPatch(stalls: readonly Stall[], checkout: string): StallPatch | undefined {
  for (const {stack, delayUs} of stalls)
    for (const {file, line} of stack) {
      const path = pathIn(checkout, file);
      const ms = Math.min(SLEEP_MS_MAX, Math.max(SLEEP_MS_MIN, Math.ceil(delayUs / 1_000)));
      if (path !== undefined) return patchAt(checkout, path, line, ms);
    }
  return undefined;
}
