// commands/campaign/merge/copy-files.ts: copies what a merge keeps of its shards: the explanation of each cause,
// the pages with both builds, and replays that fail.

import {existsSync} from 'node:fs';
import {join, posix} from 'node:path';
import {BASELINE_PAGES_FOLDER, baselinePagePath} from '../../../reports/baseline/baseline-page.ts';
import {betterFirst} from '../../../runs/causes/explanations.ts';
import type {Found, Group, KeptRun, Replay} from '../../../runs/causes/found.ts';
import {printedNameOf} from '../../../runs/causes/names.ts';
import {movedExplanation} from '../../../runs/output/moved-paths.ts';
import type {ShardFiles} from './shard-files.ts';

/** Of each cause, the group with the best explanation whose files are there. */
export function bestExplained(
  shards: readonly {readonly folder: string; readonly found: Found | undefined}[],
): Set<Group> {
  const explained = shards.flatMap(({folder, found}) =>
    (found?.causes ?? []).filter(({explanation}) => explanation && existsSync(join(folder, explanation.folder))),
  );
  return new Set(
    [...Map.groupBy(explained, ({name}) => name).values()].flatMap((all) => all.sort(betterFirst).slice(0, 1)),
  );
}

/** What a shard has found, with its files in the merged folder. Only the groups in `best` keep their explanation. */
export function copyFound(files: ShardFiles, found: Found, best: ReadonlySet<Group>): Found {
  const movedRun = (run: KeptRun): KeptRun => {
    // The report offers `explain` for this record.
    const record = run.record ?? run.encrypted;
    if (record !== undefined) files.copy(posix.dirname(record));
    return {...run, reproduce: files.moved(run.reproduce)};
  };
  const movedGroup = (whole: Group): Group => {
    const {explanation, firstPage, ...rest} = whole;
    const hasPage = firstPage !== undefined && files.copy(posix.dirname(firstPage.page));
    const isCopied = explanation !== undefined && best.has(whole) && files.copy(explanation.folder);
    const counts = rest.counts.map((one) => ({
      ...one,
      like: {...one.like, reproduce: files.moved(one.like.reproduce)},
    }));
    const group = {...rest, counts, runs: rest.runs.map(movedRun), ...(hasPage && {firstPage})};
    return isCopied ? {...group, explanation: movedExplanation(explanation, files.newPath)} : group;
  };
  const [causes, waiting] = [found.causes.map(movedGroup), found.waiting.map(movedGroup)];
  const replays = found.replays.map(
    (replay): Replay => (replay.failed === undefined ? replay : {...replay, failed: movedRun(replay.failed)}),
  );
  const shown = files.copy(BASELINE_PAGES_FOLDER) ? found.shown : undefined;
  // The pages of etcdsim 0.6 and older have the whole name.
  for (const name of shown ?? []) files.rename(baselinePagePath(name), baselinePagePath(printedNameOf(name)));
  return {...found, causes, waiting, replays, shown};
}
