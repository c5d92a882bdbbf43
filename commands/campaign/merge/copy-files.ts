// commands/campaign/merge/copy-files.ts: copies what a merge keeps of its shards: the explanation of each cause,
// the pages with both builds, replays that fail, and the first failed runs.
import {copyFileSync, existsSync, readdirSync} from 'node:fs';
import {join} from 'node:path';
import {makeFolder} from '../../../base/host/write-file.ts';
import {BASELINE_PAGES_FOLDER} from '../../../reports/baseline/baseline-page.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {REPLAYS_FOLDER} from '../../../runs/causes/campaign-causes.ts';
import type {Found, Group, Replay} from '../../../runs/causes/found.ts';
import {isInside} from '../../../runs/causes/found.ts';

/** Copies the files of a folder of a shard to the same place in `out`. False: the shard lacks it. */
export function copyFolder(shard: string, folder: string, out: string): boolean {
  if (!isInside(folder) || !existsSync(join(shard, folder))) return false;
  makeFolder(join(out, folder));
  for (const entry of readdirSync(join(shard, folder), {withFileTypes: true}))
    if (entry.isFile()) copyFileSync(join(shard, folder, entry.name), join(out, folder, entry.name));
  return true;
}

/** A line whose paths lead to the files of this folder in `out`, wherever the shard had them. */
function withPaths(line: string, folder: string, out: string): string {
  return line.replaceAll(/'[^']*'|\S+/g, (word) => {
    const file = word.split(`/${folder}/`)[1]?.replace(/'$/, '');
    return file === undefined ? word : shellWord(join(out, folder, file));
  });
}

/**
 * What a shard has found, with its files in `out`. `explained`: the causes whose explanation is copied already; it
 * grows.
 */
export function copyFound(shard: string, found: Found, out: string, explained: Set<string>): Found {
  const causes = found.causes.map(({explanation, ...group}): Group => {
    if (explanation === undefined || explained.has(group.name)) return group;
    const {folder, lines} = explanation;
    if (!copyFolder(shard, folder, out)) return group;
    explained.add(group.name);
    return {...group, explanation: {...explanation, lines: lines.map((line) => withPaths(line, folder, out))}};
  });
  const replays = found.replays.map((replay): Replay => {
    const {name, failed} = replay;
    const folder = `${REPLAYS_FOLDER}/${name}`;
    if (failed === undefined || !copyFolder(shard, folder, out)) return replay;
    return {...replay, failed: {...failed, reproduce: withPaths(failed.reproduce, folder, out)}};
  });
  const shown = copyFolder(shard, BASELINE_PAGES_FOLDER, out) ? found.shown : undefined;
  return {...found, causes, replays, shown};
}
