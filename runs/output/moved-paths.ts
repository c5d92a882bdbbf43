// runs/output/moved-paths.ts: copies a folder of a campaign to another place, and moves the paths in its commands with it.
import {copyFileSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {extname, join, posix} from 'node:path';
import {makeFolder} from '../../base/host/write-file.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {withPageTexts} from '../../reports/page-template.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {REPLAYS_FOLDER, type SavedExplanation} from '../causes/found.ts';
import {RUNS_FOLDER} from './result-store.ts';

/** The new path of a file in a folder such as `causes/14370`. Undefined: it stays. */
export type NewPath = (folder: string, file: string) => string | undefined;

/** A campaign does not store where it was written, so its paths are known by their ends: a folder, and a file in it. */
const OWN_FOLDER = new RegExp(String.raw`(?:${[CAUSES_FOLDER, REPLAYS_FOLDER, RUNS_FOLDER].join('|')})[/\\]`);
const OWN_END = new RegExp(String.raw`(?:^|[/\\])(${OWN_FOLDER.source}[^/\\]+)[/\\]([^/\\]+)$`);
const SHELL_WORD = /(?:'[^'\n]*'|"[^"\n]*"|\\'|[^\s'"])+/g;
/** The files from which a record was made. Commands that repeat it name them. */
const SOURCE_IN_RECORD = /("path": ?"plan:|"scenario": ?")((?:[^"\\]|\\.)*)"/g;

/** Without the folders in it. `only`: the names of the files that are wanted. Throws what the file system throws. */
export function copyMoved(from: string, to: string, newPath: NewPath, only?: readonly string[]): void {
  makeFolder(to);
  for (const entry of readdirSync(from, {withFileTypes: true}))
    if (entry.isFile() && only?.includes(entry.name) !== false)
      copyFile(join(from, entry.name), join(to, entry.name), newPath);
}

/** It does not matter which command has the paths. */
export function movedLine(line: string, newPath: NewPath): string {
  if (!OWN_FOLDER.test(line)) return line;
  return line.replaceAll(SHELL_WORD, (word) => {
    const path = movedPath(unquoted(word), newPath);
    return path === undefined ? word : shellWord(path);
  });
}

export function movedExplanation({lines, binary, ...rest}: SavedExplanation, newPath: NewPath): SavedExplanation {
  const moved = (line: string): string => movedLine(line, newPath);
  const bisect = binary?.bisect === undefined ? {} : {bisect: moved(binary.bisect)};
  const debug = binary?.debug === undefined ? {} : {debug: moved(binary.debug)};
  const report = binary?.report === undefined ? {} : {report: moved(binary.report)};
  return {...rest, lines: lines.map(moved), ...(binary && {binary: {...binary, ...debug, ...report, ...bisect}})};
}

const unquoted = (word: string): string =>
  word.replaceAll(/'([^']*)'|"([^"]*)"|\\(')/g, (_, single, double, quote) => single ?? double ?? quote);

function movedPath(path: string, newPath: NewPath): string | undefined {
  const [, place, file] = OWN_END.exec(path) ?? [];
  return place === undefined || file === undefined ? undefined : newPath(posix.join(...place.split('\\')), file);
}

function copyFile(from: string, to: string, newPath: NewPath): void {
  const kind = extname(from);
  const moved = (line: string): string => movedLine(line, newPath);
  if (kind === '.html') writeFileSync(to, withPageTexts(readFileSync(from, 'utf8'), moved));
  else if (kind === '.json') writeFileSync(to, movedRecord(readFileSync(from, 'utf8'), newPath));
  else copyFileSync(from, to);
}

const movedRecord = (text: string, newPath: NewPath): string =>
  text.replaceAll(SOURCE_IN_RECORD, (whole, field: string, escaped: string) => {
    const path = movedPath(escaped.replaceAll(/\\(["\\])/g, '$1'), newPath);
    return path === undefined ? whole : `${field}${JSON.stringify(path).slice(1)}`;
  });
