// tools/upgrade-truth/main.ts: `npm run tool -- upgrade-truth`: draws real clusters, runs `etcdsim upgrade` on each, and compares with real servers (docs/contributors/measurements.md).
// Options: --etcd FOLDER (with RELEASE/etcd; repeat it; default: ETCDSIM_REAL_ETCD), --seeds 1..20 (also a list: 3,8..10), --jobs N (4),
// --binary (also ask with `upgrade --binary`, and judge that answer by the same real servers),
// --outages (break each cluster, and ask `etcdsim recover`), --diverged (make its members differ, and ask both commands),
// --any-order (an operator runs the steps of an upgrade, downgrade, rollback or recovery at random, and then follows `next`),
// --failing (each external command of the script fails; the seeds are 1..5, and --sample N tries only one fault of N),
// --no-reduce, --draw (print the pasts, and start nothing), --store NAME (make the disagreement of one seed a test).
// Results are saved: until the product changes, the same command continues. Disagreements stay in etcdsim-out/upgrade-truth/SEED.
// Exit codes: 1 for a disagreement, 3 if a past could not be built, 4 if the tool could not follow a plan.

import {setMaxListeners} from 'node:events';
import {existsSync, readdirSync, renameSync, rmSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {digestText} from '../../base/digest.ts';
import {InputError} from '../../base/input-error.ts';
import {realEtcdFolder} from '../../base/testing/outside.ts';
import {EXIT_ERROR, EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {parseCount, parseSeeds} from '../../cli/options/values.ts';
import {runTool} from '../run-tool.ts';
import {SavedAnswers} from '../saved-answers.ts';
import {ROOT} from '../source-files.ts';
import {type Change, drawChange, kindOf} from './any-order/draw-change.ts';
import {tryChange} from './any-order/try-change.ts';
import {drawDivergence} from './diverged/draw-divergence.ts';
import {tryDivergence} from './diverged/try-divergence.ts';
import {COURSE_COUNT, sweepCourse} from './failing/sweep.ts';
import {DISAGREEMENTS} from './judge.ts';
import type {Binaries} from './machines.ts';
import {drawOutage} from './outages/draw-outage.ts';
import type {Outage} from './outages/outage.ts';
import {type KindOfTrial, type Score, summaryLines} from './outages/score.ts';
import {tryOutage} from './outages/try-outage.ts';
import {byAge, drawPast, minorIn} from './past.ts';
import {reduced} from './reduce.ts';
import {countLines, resultLine} from './report.ts';
import {store} from './stored.ts';
import {isWrongWithBinaries, type Result, tryPast} from './trial.ts';

const keptOf = (seed: number): string => join(ROOT, 'etcdsim-out', 'upgrade-truth', `${seed}`);
const isDisagreement = (result: Result): boolean => DISAGREEMENTS.some((one) => one === result.judgement);

function binariesIn(folders: readonly string[]): Binaries {
  const binaries = new Map<string, string>();
  for (const folder of folders) {
    if (!existsSync(folder)) throw new InputError(`--etcd ${folder}: there is no such folder`);
    for (const name of readdirSync(folder))
      if (/^3\.[3-9]\.\d+$/.test(name) && existsSync(join(folder, name, 'etcd')))
        binaries.set(name, resolve(folder, name));
  }
  const minors = [...binaries.keys()].map(minorIn);
  if (!minors.some((minor) => minors.includes(minor + 1)))
    throw new InputError('--etcd: the folders need RELEASE/etcd of two minors that follow each other, from 3.3 on');
  return binaries;
}

function seedsIn(text: string): number[] {
  const ranges = text.split(',').map((one) => parseSeeds(one));
  return [...new Set(ranges.flatMap(({first, last}) => Array.from({length: last - first + 1}, (_, i) => first + i)))];
}

async function forEach(
  seeds: readonly number[],
  jobCount: number,
  work: (seed: number) => Promise<void>,
): Promise<void> {
  const waiting = seeds.values();
  const worker = async (): Promise<void> => {
    for (const seed of waiting) await work(seed);
  };
  await Promise.all(Array.from({length: jobCount}, worker));
}

/** The directories of the smallest past take the place of those of the seed. */
async function reduce(seed: number, result: Result, binaries: Binaries): Promise<Result> {
  let smallest = result;
  const keepIn = `${keptOf(seed)}-smaller`;
  await reduced(result.past, async (past) => {
    const tried = await tryPast(past, {binaries, keepIn});
    if (tried.judgement !== result.judgement) return false;
    rmSync(keptOf(seed), {recursive: true, force: true});
    renameSync(keepIn, keptOf(seed));
    smallest = tried;
    return true;
  });
  rmSync(keepIn, {recursive: true, force: true});
  return smallest;
}

async function storeSeed([seed, ...others]: readonly number[], name: string): Promise<number> {
  if (seed === undefined || others.length > 0 || !existsSync(join(keptOf(seed), 'machines')))
    throw new InputError('--store: name one seed with --seeds, whose last run ended with a disagreement');
  if (!/^[\w.-]+$/.test(name)) throw new InputError(`--store ${name}: use letters, digits, dots and dashes`);
  await store(keptOf(seed), name);
  return EXIT_OK;
}

function exitCodeOf(results: readonly Result[]): number {
  if (results.some(isDisagreement) || results.some(isWrongWithBinaries)) return EXIT_VIOLATION;
  if (results.some(({judgement}) => judgement === 'the tool fails')) return EXIT_ERROR;
  return results.some(({judgement}) => judgement === 'the past fails') ? EXIT_UNKNOWN : EXIT_OK;
}

async function tryOutages(
  seeds: readonly number[],
  jobCount: number,
  tryOne: (seed: number) => Promise<Score>,
  kind: KindOfTrial,
): Promise<number> {
  const scores: Score[] = [];
  await forEach(seeds, jobCount, async (seed) => {
    const start = performance.now();
    const score = await tryOne(seed);
    scores.push(score);
    console.log(`seed ${seed}, ${Math.round((performance.now() - start) / 1000)} s: ${score}`);
  });
  return conclude(scores, kind);
}

function conclude(scores: readonly Score[], kind: KindOfTrial): number {
  for (const line of ['', ...summaryLines(scores, kind)]) console.log(line);
  if (scores.some(({violations}) => violations.length > 0)) return EXIT_VIOLATION;
  if (scores.some(({problem}) => problem?.of === 'the tool')) return EXIT_ERROR;
  return scores.every(({isRight}) => isRight) ? EXIT_OK : EXIT_UNKNOWN;
}

async function main(): Promise<number> {
  const {values} = parseArgs({
    allowNegative: true,
    options: {
      etcd: {type: 'string', multiple: true, default: [realEtcdFolder()]},
      seeds: {type: 'string'},
      jobs: {type: 'string', default: '4'},
      reduce: {type: 'boolean', default: true},
      binary: {type: 'boolean', default: false},
      outages: {type: 'boolean', default: false},
      diverged: {type: 'boolean', default: false},
      'any-order': {type: 'boolean', default: false},
      failing: {type: 'boolean', default: false},
      sample: {type: 'string', default: '1'},
      draw: {type: 'boolean', default: false},
      store: {type: 'string'},
    },
  });
  const seeds = seedsIn(values.seeds ?? `1..${values.failing ? COURSE_COUNT : 20}`);
  const jobCount = parseCount(values.jobs, '--jobs', 1, 64);
  if (values.store !== undefined) return storeSeed(seeds, values.store);
  const [kind, other] = (['outages', 'diverged', 'any-order', 'failing'] as const).filter((name) => values[name]);
  if (other !== undefined) throw new InputError(`--${other} draws its own clusters; omit --${kind}`);
  const binaries = binariesIn(values.etcd);
  // Each cluster has a watchdog, which listens for signals.
  setMaxListeners(jobCount + 10, process);
  const optionsOf = (seed: number) => ({binaries, keepIn: keptOf(seed), asksBinaries: values.binary});
  if (kind === 'failing') {
    if (values.draw) throw new InputError('--failing draws nothing; omit --draw');
    const [sample, scores]: [number, Score[]] = [parseCount(values.sample, '--sample', 1, 1000), []];
    await forEach(seeds, jobCount, async (seed) => {
      scores.push(...(await sweepCourse(seed, sample, optionsOf(seed))));
    });
    return conclude(scores, kind);
  }
  const pastOf = (seed: number) => drawPast(seed, [...binaries.keys()].sort(byAge));
  const outageOf = (seed: number) => drawOutage(seed, [...binaries.keys()].sort(byAge));
  const divergenceOf = (seed: number) => drawDivergence(seed, [...binaries.keys()].sort(byAge));
  const anyOrderOf = (seed: number): Change | Outage =>
    kindOf(seed) === 'recovery'
      ? {...outageOf(seed), keepsNoOrder: true, hopesForReturn: false}
      : drawChange(seed, [...binaries.keys()].sort(byAge));
  if (values.draw) {
    const draw =
      kind === undefined ? pastOf : {outages: outageOf, diverged: divergenceOf, 'any-order': anyOrderOf}[kind];
    for (const seed of seeds) console.log(`${seed} ${JSON.stringify(draw(seed))}`);
    return EXIT_OK;
  }
  const scoreOf = (seed: number): Promise<Score> => {
    if (kind === 'diverged') return tryDivergence(divergenceOf(seed), optionsOf(seed));
    const drawn = kind === 'any-order' ? anyOrderOf(seed) : outageOf(seed);
    return 'damages' in drawn ? tryOutage(drawn, optionsOf(seed)) : tryChange(drawn, optionsOf(seed));
  };
  if (kind !== undefined) return tryOutages(seeds, jobCount, scoreOf, kind);
  const saved = new SavedAnswers<Result>('upgrade-truth');
  const keyOf = (seed: number): string =>
    `${seed} ${digestText(JSON.stringify(pastOf(seed)))}${values.binary ? ' binary' : ''}`;
  const results = new Map<number, Result>();
  await forEach(seeds, jobCount, async (seed) => {
    const result = saved.answers[keyOf(seed)] ?? (await tryPast(pastOf(seed), optionsOf(seed)));
    // What has no truth is tried again by the next command.
    if ('truth' in result) saved.add(keyOf(seed), result);
    results.set(seed, result);
    console.log(`seed ${seed}: ${resultLine(result)}`);
  });
  for (const line of ['', ...countLines([...results.values()])]) console.log(line);
  await forEach(values.reduce ? seeds : [], jobCount, async (seed) => {
    const [result, key] = [results.get(seed), `${keyOf(seed)} reduced`];
    if (result === undefined || !isDisagreement(result)) return;
    const smallest = saved.answers[key] ?? (await reduce(seed, result, binaries));
    saved.add(key, smallest);
    console.log(`seed ${seed}, reduced, in ${keptOf(seed)}: ${JSON.stringify(smallest.past)}`);
  });
  return exitCodeOf([...results.values()]);
}

await runTool('upgrade-truth', main);
