// commands/campaign/merge/shard-files.ts: copies folders of a shard into the merged one, and moves the paths in commands with them.
// Guarantee: a path of the shard in a line, a page or a record leads into the merged folder, and its file is there.
import {existsSync, renameSync} from 'node:fs';
import {join} from 'node:path';
import {isInside} from '../../../runs/causes/found.ts';
import {copyMoved, movedLine, type NewPath} from '../../../runs/output/moved-paths.ts';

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
    copyMoved(join(shard, folder), join(out, folder), this.newPath);
    return true;
  }

  /** Renames a file that was copied, if there is one. */
  rename(from: string, to: string): void {
    if (existsSync(join(this.out, from))) renameSync(join(this.out, from), join(this.out, to));
  }

  /** The line with its paths in `out`. */
  moved(line: string): string {
    return movedLine(line, this.newPath);
  }

  readonly newPath: NewPath = (folder, file) => {
    const isOwn = isInside(folder) && existsSync(join(this.shard, folder));
    return isOwn && (this.copied.has(folder) || this.copy(folder)) ? join(this.out, folder, file) : undefined;
  };
}
