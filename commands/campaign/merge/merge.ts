// commands/campaign/merge/merge.ts: makes one output folder of those of the shards. It reads their results line by line, so memory does not depend on their number.
// Guarantee: each run is counted once, and whatever makes the result incomplete is among its doubts.
import {appendFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {groupBy} from '../../../base/group-by.ts';
import {InputError} from '../../../base/input-error.ts';
import {counted, grouped} from '../../../reports/format.ts';
import type {CausesOptions} from '../causes/campaign-causes.ts';
import {CampaignCauses} from '../causes/campaign-causes.ts';
import type {Found} from '../causes/found.ts';
import {readFound} from '../causes/found.ts';
import {KEPT_MAX} from '../causes/groups.ts';
import type {Manifest} from '../output/manifest.ts';
import {isFinished} from '../output/manifest.ts';
import type {ResultLine} from '../output/result-line.ts';
import {keyOfLine, RESULTS_FILE, readLines} from '../output/result-line.ts';
import {NumberSet} from '../queue/number-set.ts';
import {Tally} from '../results/tally.ts';
import {inTurnsOf, RunOrder, scenariosOf} from '../spec.ts';
import {copyFolder, copyFound} from './copy-files.ts';
import type {Shard, Shards} from './shards.ts';
import {indexOf} from './shards.ts';

export interface Merged {
  readonly tally: Tally;
  readonly causes: CampaignCauses;
  /** Why it is no pass, in sentences without a full stop. */
  readonly doubts: readonly string[];
}

/** The first copy of each shard. */
const firstCopies = (shards: readonly Shard[]): Shard[] =>
  [...groupBy(shards, indexOf).values()].flatMap((all) => all.slice(0, 1));

/** The numbers of the shards that have not run to their end. */
export const interruptedIn = ({shards}: Shards): number[] =>
  firstCopies(shards)
    .filter(({file}) => !isFinished(file))
    .map(indexOf);

/** campaign.json of all shards together. `minRuns` undefined: the sum of theirs. */
export function mergedFile(given: Shards, minRuns: number | undefined): Manifest {
  const {spec, missing, repeated} = given;
  const files = firstCopies(given.shards).map(({file}) => file);
  const checks = given.shards.flatMap(({file}) => file.selfCheck ?? []);
  const sum = files.reduce((total, file) => total + (file.spec.limits.minRuns ?? 0), 0);
  const isWhole = missing.length === 0 && files.every(({ended}) => ended === 'seeds');
  return {
    spec: {...spec, shard: {index: 1, count: 1}, limits: {...spec.limits, minRuns: minRuns ?? (sum || undefined)}},
    startedAt: files.map(({startedAt}) => startedAt).sort()[0] ?? '',
    seconds: Math.max(...files.map(({seconds}) => seconds)),
    ended: interruptedIn(given).length > 0 ? 'interrupted' : isWhole ? 'seeds' : 'time',
    selfCheck: checks.find(({isFound}) => !isFound) ?? checks[0],
    merged: {count: spec.shard.count, missing, repeated},
  };
}

/** Lines that are written at once. */
const BATCH = 2_000;

/** Writes results.jsonl and the files that are kept to `options.out`. Throws what the file system throws. */
export async function mergeShards(given: Shards, options: Omit<CausesOptions, 'saved' | 'local'>): Promise<Merged> {
  const {out, spec} = options;
  const doubts = [...given.leftOut.map((why) => `not merged: ${why}`)];
  const explained = new Set<string>();
  const saved = given.shards.map((shard) => {
    const found = foundIn(shard, doubts);
    return found && copyFound(shard.folder, found, out, explained);
  });
  const causes = new CampaignCauses({...options, saved});
  const tally = new Tally(scenariosOf(spec), inTurnsOf(spec));
  const copied = new Map<string, number>();
  const path = join(out, RESULTS_FILE);
  const batch: string[] = [];
  const flush = () => appendFileSync(path, batch.splice(0).join(''));
  writeFileSync(path, '');
  const withFiles = (line: ResultLine, shard: Shard): ResultLine => {
    const {folder, ...rest} = line;
    if (folder === undefined) return line;
    const name = causes.nameFor(line) ?? line.verdict;
    const count = copied.get(name) ?? 0;
    if (count >= KEPT_MAX || !copyFolder(shard.folder, folder, out)) return rest;
    copied.set(name, count + 1);
    return line;
  };
  for (const copies of groupBy(given.shards, indexOf).values())
    await readCopies(copies, doubts, (read, shard) => {
      const line = withFiles(read, shard);
      tally.add(line);
      causes.add(line);
      if (batch.push(`${JSON.stringify(line)}\n`) === BATCH) flush();
    });
  flush();
  return {tally, causes, doubts};
}

/** Without its causes, the results of a shard still count, but its replays are lost. */
function foundIn({folder, file}: Shard, doubts: string[]): Found | undefined {
  try {
    const found = readFound(folder);
    if (found === undefined && isFinished(file)) doubts.push(`${folder} is incomplete: it has no causes.json`);
    return found;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    doubts.push(error.message.replace(/; remove .*/, ''));
    return undefined;
  }
}

/** Each run of one shard once, from all its copies. */
async function readCopies(
  copies: readonly Shard[],
  doubts: string[],
  add: (line: ResultLine, shard: Shard) => void,
): Promise<void> {
  const [done, failed] = [new NumberSet(), new NumberSet()];
  for (const shard of copies) {
    const {folder, file} = shard;
    const order = new RunOrder(file.spec);
    let [damagedCount, differentCount] = [0, 0];
    for await (const {line} of readLines(join(folder, RESULTS_FILE))) {
      const number = line && order.numberOf(keyOfLine(line));
      if (line === undefined || number === undefined) damagedCount++;
      else if (done.add(number)) {
        if (line.verdict !== 'ok') failed.add(number);
        add(line, shard);
      } else if (line.verdict !== 'ok' && !failed.has(number)) differentCount++;
    }
    // A continued campaign has made the runs of damaged lines again.
    const isWhole = done.size === order.count;
    if (differentCount > 0)
      doubts.push(
        `${counted(differentCount, 'run fails', 'runs fail')} in ${folder}, but not in another copy of that shard`,
      );
    if (damagedCount > 0 && !isWhole)
      doubts.push(`${join(folder, RESULTS_FILE)} has ${counted(damagedCount, 'damaged line')}`);
    else if (file.ended === 'seeds' && !isWhole)
      doubts.push(`${folder} is incomplete: it has ${grouped(done.size)} of its ${counted(order.count, 'run')}`);
    else if (isFinished(file) && done.size === 0) doubts.push(`${folder} has no run`);
  }
}
