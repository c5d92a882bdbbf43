// cli/output/steps-output.ts: writes the script of `upgrade` or `recover`, and shortens their answer to one screen of a terminal.

import {basename, join} from 'node:path';
import {writePrivateFile} from '../../base/host/private-file.ts';
import {InputError} from '../../base/input-error.ts';
import type {Runbook} from '../../deployment/plan/runbook.ts';
import {scriptOf} from '../../deployment/plan/script.ts';
import {paragraphLines, shortList, usageLines} from '../../deployment/plan/step-list.ts';

/** Of 60 lines, three are left for the path of a page and the reason of the exit code. */
const SCREEN_LINES = 57;
/** The reasons get so many, however long the list of steps is. */
const REASON_LINES_MIN = 20;

export interface WrittenScript {
  readonly path: string;
  /** The lines with the steps, and those that say how to run them. */
  readonly list: readonly string[];
  readonly usage: readonly string[];
}

/** A full disk must not cost the answer, whose commands can still be pasted. */
function written(path: string, lines: readonly string[], mode: 0o600 | 0o700): string | undefined {
  try {
    return writePrivateFile(path, lines, mode);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    console.error(`${error.message}. For another folder, add --out.`);
    return undefined;
  }
}

export function writeScript(runbook: Runbook, folder: string): WrittenScript | undefined {
  const {name, lines} = scriptOf(runbook);
  const path = written(join(folder, name), lines, 0o700);
  if (path === undefined) return undefined;
  const copy = `Copy ${path} to each member's machine. Run it as root, always in the same folder:`;
  return {
    path,
    list: ['The steps:', ...shortList(runbook)],
    usage: [...paragraphLines(copy), ...usageLines(runbook, basename(path))],
  };
}

const cut = (lines: readonly string[], count: number): readonly string[] =>
  lines.length <= count ? lines : [...lines.slice(0, count - 1), `  … and ${lines.length - count + 1} more lines`];

/** Saves the `whole` answer next to the script. `reasons` begin with the verdict. `usedCount`: the lines that are already printed. */
export function screenLines(
  {path, list, usage}: WrittenScript,
  reasons: readonly string[],
  whole: readonly string[],
  usedCount = 0,
): string[] {
  const saved = written(path.replace(/\.sh$/, '.txt'), whole, 0o600);
  if (saved === undefined) return [...whole];
  const end = ['', ...usage, ...paragraphLines(`The whole answer, with all commands, is in ${saved}.`)];
  const room = SCREEN_LINES - usedCount - end.length - 1;
  const shown = cut(reasons, Math.max(REASON_LINES_MIN, room - list.length));
  return [...shown, '', ...cut(list, room - shown.length), ...end];
}
