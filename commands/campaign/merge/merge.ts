// commands/campaign/merge/merge.ts: makes one output folder of those of the shards. It reads their results line by
// line, so memory does not depend on their number. Guarantee: each run is counted once, no cause of a shard is lost,
// and whatever makes the result incomplete is among its doubts.

import {appendFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {InputError, UnusableFile} from '../../../base/input-error.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import {counted, listed} from '../../../reports/format.ts';
import {isThisVersion, replayLine} from '../../../reports/reproduce.ts';
import type {Found} from '../../../runs/causes/found.ts';
import {readFound} from '../../../runs/causes/found.ts';
import {KEPT_MAX} from '../../../runs/causes/groups.ts';
import {isNameOfCure} from '../../../runs/causes/names.ts';
import type {Manifest} from '../../../runs/output/manifest.ts';
import {addSpent, isFinished} from '../../../runs/output/manifest.ts';
import type {ResultLine} from '../../../runs/output/result-line.ts';
import {RESULTS_FILE} from '../../../runs/output/result-line.ts';
import {CampaignResults, type ResultsOptions} from '../../../runs/results/campaign-results.ts';
import type {Reservations} from '../../../runs/results/report-input.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {keepReproductions} from '../reproductions/cause-folder.ts';
import {bestExplained, copyFound} from './copy-files.ts';
import {readShard} from './read-shard.ts';
import {ShardFiles} from './shard-files.ts';
import type {Shard, Shards} from './shards.ts';
import {indexOf} from './shards.ts';

export interface Merged extends Reservations {
  readonly results: CampaignResults;
}

/** The first copy of each shard. */
const firstCopies = (shards: readonly Shard[]): Shard[] =>
  [...Map.groupBy(shards, indexOf).values()].flatMap((all) => all.slice(0, 1));

/** The numbers of the shards that have not run to their end. */
const interruptedIn = ({shards}: Shards): number[] =>
  firstCopies(shards)
    .filter(({file}) => !isFinished(file))
    .map(indexOf);

/** campaign.json of all shards together. What `demands` lacks comes from the shards. */
export function mergedFile(given: Shards, demands: Pick<CampaignSpec['limits'], 'minRuns' | 'requireAll'>): Manifest {
  const {spec, missing, repeated} = given;
  const files = firstCopies(given.shards).map(({file}) => file);
  const checks = given.shards.flatMap(({file}) => file.selfCheck ?? []);
  const sum = files.reduce((total, file) => total + (file.spec.limits.minRuns ?? 0), 0);
  const isWhole = missing.length === 0 && files.every(({ended}) => ended === 'seeds');
  const limit = files.some(({ended}) => ended === 'causes') ? 'causes' : 'time';
  const minRuns = demands.minRuns ?? (sum || undefined);
  const requireAll = [demands, ...files.map((file) => file.spec.limits)].some((one) => one.requireAll) || undefined;
  return {
    spec: {...spec, shard: {index: 1, count: 1}, limits: {...spec.limits, minRuns, requireAll}},
    startedAt: files.map(({startedAt}) => startedAt).sort()[0] ?? '',
    seconds: Math.max(...files.map(({seconds}) => seconds)),
    spent: files.map(({spent}) => spent).reduce((all, one) => all && one && addSpent(all, one)),
    ended: interruptedIn(given).length > 0 ? 'interrupted' : isWhole ? 'seeds' : limit,
    selfCheck: checks.find(({isFound}) => !isFound) ?? checks[0],
    privateCommand: files[0]?.privateCommand,
    merged: {count: spec.shard.count, missing, repeated},
  };
}

/** Lines that are written at once. */
const BATCH = 2_000;

/** Writes results.jsonl and the files that are kept to `options.out`. Throws what the file system throws. */
export async function mergeShards(given: Shards, options: Omit<ResultsOptions, 'saved' | 'local'>): Promise<Merged> {
  const {out} = options;
  const doubts = given.leftOut.map((why) => `not merged: ${why}`);
  const copies = given.shards.map((shard) => ({...shard, found: foundIn(shard, doubts)}));
  const explained = bestExplained(copies);
  const folders = new Set<string>();
  const filesOf = ({folder}: Shard): ShardFiles => new ShardFiles(folder, out, folders);
  const saved = copies.map((copy) => copy.found && copyFound(filesOf(copy), copy.found, explained));
  keepReproductions(
    copies.map(({folder}) => folder),
    out,
  );
  const results = new CampaignResults({...options, saved});
  const copied = new Map<string, number>();
  const path = join(out, RESULTS_FILE);
  const batch: string[] = [];
  const flush = () => appendFileSync(path, batch.splice(0).join(''));
  writeFileSync(path, '');
  const withFiles = (read: ResultLine, shard: Shard): ResultLine => {
    const files = filesOf(shard);
    const line = read.reproduce === undefined ? read : {...read, reproduce: files.moved(read.reproduce)};
    const {folder, ...rest} = line;
    if (folder === undefined) return line;
    const failures = results.causes.failuresOf(line);
    const names = failures.length === 0 ? [line.verdict] : failures.map(({name}) => name);
    const countOf = (name: string): number => copied.get(name) ?? 0;
    const hasEnough = names.every((name) => countOf(name) >= KEPT_MAX);
    if (!folders.has(folder) && (hasEnough || !files.copy(folder))) return rest;
    for (const name of names) copied.set(name, countOf(name) + 1);
    return line;
  };
  const add = (read: ResultLine, shard: Shard): void => {
    const line = withFiles(read, shard);
    results.add(isThisVersion(options.spec.code) ? line : withReplay(line, options));
    batch.push(`${JSON.stringify(line)}\n`);
    if (batch.length === BATCH) flush();
  };
  for (const ofOneShard of Map.groupBy(copies, indexOf).values()) doubts.push(...(await readShard(ofOneShard, add)));
  flush();
  doubts.push(...acceptedByOtherRules(results.causes.found, options));
  return {results, doubts, interruption: interruptionOf(given), warnings: uncountedIn(given)};
}

/** Up to 0.6.0, luck could give a run the number of a bug, and a merge cannot repeat the runs of another version. */
function acceptedByOtherRules({causes}: Found, {spec, accepted}: Pick<ResultsOptions, 'spec' | 'accepted'>): string[] {
  const names = causes.map(({name}) => name).filter((name) => isNameOfCure(name) && accepted.hasCause(name));
  if (names.length === 0 || !/^0\.[0-6]\./.test(spec.code)) return [];
  return [
    `etcdsim ${spec.code} has attributed runs to ${listed(names)}, which this version cannot confirm; run the shards again with this version`,
  ];
}

/** In this version, the seed of another one would give another run, which may pass. */
function withReplay(
  line: ResultLine,
  {out, program, spec}: Pick<ResultsOptions, 'out' | 'program' | 'spec'>,
): ResultLine {
  if (line.reproduce === undefined) return line;
  // The command of a difference from the model gets an option that only `run` has.
  if (line.folder === undefined || (line.differences ?? []).length > 0)
    return {...line, reproduce: `# only with etcdsim ${spec.code}: ${line.reproduce}`};
  return {...line, reproduce: replayLine({program, record: join(out, line.folder, RECORD_FILE)})};
}

function interruptionOf(given: Shards): string | undefined {
  const numbers = interruptedIn(given).map(String);
  if (numbers.length === 0) return undefined;
  return `${numbers.length === 1 ? 'shard' : 'shards'} ${listed(numbers)} did not run to the end`;
}

/** If a limit has ended a shard of etcdsim 0.2.0, nothing says how many lines it should have. */
function uncountedIn({shards}: Shards): string[] {
  const folders = shards
    .filter(({file}) => file.runCount === undefined && isFinished(file) && file.ended !== 'seeds')
    .map(({folder}) => folder);
  if (folders.length === 0) return [];
  return [`The number of runs is not stored in ${listed(folders)}, so only the loss of a violation can be noticed.`];
}

/** Without its causes, the results of a shard still count, but its replays are lost. */
function foundIn({folder, file}: Shard, doubts: string[]): Found | undefined {
  try {
    const found = readFound(folder);
    const lostCount = (file.replayCount ?? 0) - (found?.replays.length ?? 0);
    if (found === undefined && isFinished(file)) doubts.push(`${folder} is incomplete: it has no causes.json`);
    else if (lostCount > 0 && isFinished(file))
      doubts.push(`${folder} is incomplete: its causes.json lacks ${counted(lostCount, 'replay')}`);
    return found;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    doubts.push(error instanceof UnusableFile ? error.problem : error.message);
    return undefined;
  }
}
