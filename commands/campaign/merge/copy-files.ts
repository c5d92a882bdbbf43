// commands/campaign/merge/copy-files.ts: copies what a merge keeps of its shards: the explanation of each cause,
// the pages with both builds, and replays that fail.
import {posix} from 'node:path';
import {BASELINE_PAGES_FOLDER, baselinePagePath} from '../../../reports/baseline/baseline-page.ts';
import type {Found, Group, KeptRun, Replay, SavedExplanation} from '../../../runs/causes/found.ts';
import {printedNameOf} from '../../../runs/causes/names.ts';
import type {ShardFiles} from './shard-files.ts';

function movedExplanation({lines, binary, ...rest}: SavedExplanation, {moved}: ShardFiles): SavedExplanation {
  const bisect = binary?.bisect === undefined ? {} : {bisect: moved(binary.bisect)};
  const debug = binary?.debug === undefined ? {} : {debug: moved(binary.debug)};
  return {...rest, lines: lines.map(moved), ...(binary && {binary: {...binary, ...debug, ...bisect}})};
}

/**
 * What a shard has found, with its files in the merged folder. `explained`: the causes whose explanation is copied
 * already; it grows.
 */
export function copyFound(files: ShardFiles, found: Found, explained: Set<string>): Found {
  const movedRun = (run: KeptRun): KeptRun => {
    // The report offers `explain` for this record.
    if (run.record !== undefined) files.copy(posix.dirname(run.record));
    return {...run, reproduce: files.moved(run.reproduce)};
  };
  const movedGroup = ({explanation, ...rest}: Group): Group => {
    const isCopied = explanation !== undefined && !explained.has(rest.name) && files.copy(explanation.folder);
    if (isCopied) explained.add(rest.name);
    const counts = rest.counts.map((one) => ({
      ...one,
      like: {...one.like, reproduce: files.moved(one.like.reproduce)},
    }));
    const group = {...rest, counts, runs: rest.runs.map(movedRun)};
    return isCopied ? {...group, explanation: movedExplanation(explanation, files)} : group;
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
