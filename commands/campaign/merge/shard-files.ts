// commands/campaign/merge/shard-files.ts: copies folders of a shard into the merged one, and moves the paths in commands with them.
// Guarantee: a path of the shard in a line, a page or a record leads into the merged folder, and its file is there.
import {copyFileSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs';
import {extname, join, posix} from 'node:path';
import {makeFolder} from '../../../base/host/write-file.ts';
import {CAUSES_FOLDER} from '../../../explain/save-explanation.ts';
import {withPageTexts} from '../../../reports/page-template.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {REPLAYS_FOLDER} from '../../../runs/causes/campaign-causes.ts';
import {isInside} from '../../../runs/causes/found.ts';
import {RUNS_FOLDER} from '../../../runs/output/result-store.ts';

/** A shard does not store where it was written, so its paths are known by their ends: a folder, and a file in it. */
const OWN_FOLDER = new RegExp(String.raw`(?:${[CAUSES_FOLDER, REPLAYS_FOLDER, RUNS_FOLDER].join('|')})[/\\]`);
const OWN_END = new RegExp(String.raw`(?:^|[/\\])(${OWN_FOLDER.source}[^/\\]+)[/\\]([^/\\]+)$`);
const SHELL_WORD = /(?:'[^'\n]*'|"[^"\n]*"|\\'|[^\s'"])+/g;
/** The files from which a record was made. Commands that repeat it name them. */
const SOURCE_IN_RECORD = /("path": ?"plan:|"scenario": ?")((?:[^"\\]|\\.)*)"/g;

const unquoted = (word: string): string =>
  word.replaceAll(/'([^']*)'|"([^"]*)"|\\(')/g, (_, single, double, quote) => single ?? double ?? quote);

export class ShardFiles {
  private readonly shard: string;
  private readonly out: string;
  private readonly copied: Set<string>;

  /** `copied`: the folders that `out` has from any shard; it grows. */
  constructor(shard: string, out: string, copied: Set<string>) {
    this.shard = shard;
    this.out = out;
    this.copied = copied;
  }

  /** Copies the files of a folder to the same place in `out`. False: the shard lacks it. */
  copy(folder: string): boolean {
    const {shard, out} = this;
    if (!isInside(folder) || !existsSync(join(shard, folder))) return false;
    this.copied.add(folder);
    makeFolder(join(out, folder));
    for (const entry of readdirSync(join(shard, folder), {withFileTypes: true}))
      if (entry.isFile()) this.copyFile(join(shard, folder, entry.name), join(out, folder, entry.name));
    return true;
  }

  /** Renames a file that was copied, if there is one. */
  rename(from: string, to: string): void {
    if (existsSync(join(this.out, from))) renameSync(join(this.out, from), join(this.out, to));
  }

  /** The line with its paths in `out`. It does not matter which command has them. */
  readonly moved = (line: string): string =>
    !OWN_FOLDER.test(line)
      ? line
      : line.replaceAll(SHELL_WORD, (word) => {
          const path = this.movedPath(unquoted(word));
          return path === undefined ? word : shellWord(path);
        });

  /** Undefined: it is no path of the shard. */
  private movedPath(path: string): string | undefined {
    const [, place, file] = OWN_END.exec(path) ?? [];
    if (place === undefined || file === undefined) return undefined;
    const folder = posix.join(...place.split('\\'));
    const isOwn = isInside(folder) && existsSync(join(this.shard, folder));
    return isOwn && (this.copied.has(folder) || this.copy(folder)) ? join(this.out, folder, file) : undefined;
  }

  private copyFile(from: string, to: string): void {
    const kind = extname(from);
    if (kind === '.html') writeFileSync(to, withPageTexts(readFileSync(from, 'utf8'), this.moved));
    else if (kind === '.json') writeFileSync(to, this.movedRecord(readFileSync(from, 'utf8')));
    else copyFileSync(from, to);
  }

  private movedRecord(text: string): string {
    return text.replaceAll(SOURCE_IN_RECORD, (whole, field: string, escaped: string) => {
      const path = this.movedPath(escaped.replaceAll(/\\(["\\])/g, '$1'));
      return path === undefined ? whole : `${field}${JSON.stringify(path).slice(1)}`;
    });
  }
}
