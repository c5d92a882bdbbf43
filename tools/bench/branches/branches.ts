// tools/bench/branches/branches.ts: how many bugs that nobody has chosen a default night notices. Each branch of etcd is a bug when it is
// never taken, and so is each call without a result when it is left out. docs/contributors/search.md has the method.
import {appendFileSync, existsSync, readFileSync, writeFileSync} from 'node:fs';
import {availableParallelism} from 'node:os';
import {delimiter, join} from 'node:path';
import {hashText} from '../../../base/digest.ts';
import {NoAnswer} from '../../../base/host/pool.ts';
import type {Decision} from '../../../cluster/engines/binary/branches/decision.ts';
import {textOfPlace} from '../../../cluster/engines/binary/branches/etcd-source.ts';
import {BINARIES_VARIABLE, otherPlaces} from '../../../cluster/engines/binary/build-file.ts';
import type {Job} from '../../../runs/jobs/job.ts';
import {failedResult, type JobResult} from '../../../runs/jobs/job-result.ts';
import {jobPool} from '../../../runs/jobs/run-jobs.ts';
import type {Figure} from '../figure.ts';
import {type CleanNight, cleanNight, type NightOptions} from './clean-night.ts';
import {MutantFolder} from './mutant.ts';
import {OUTCOMES, type Trial, tryMutant} from './trial.ts';

export interface BranchOptions extends NightOptions {
  readonly sampleCount: number;
  readonly seed: number;
}

type Tried = Trial & {readonly id: number; readonly mutant: string};

/** The packages that keep and serve the data. */
const CORE =
  /^server\/(?:auth|lease|storage(?:\/(?:mvcc|backend|wal))?|etcdserver(?:\/(?:apply|txn|read|api\/(?:v3rpc|membership)))?)$/;

const nameOf = ({kind, place}: Decision): string => `${kind} ${textOfPlace(place)} in ${place.function}`;

/** A larger sample has the smaller one, and another build of the source has the same. */
export function sampleOf(all: readonly Decision[], count: number, seed: number): Decision[] {
  const ranked = all.map((one) => ({one, rank: hashText(`${seed} ${one.id}`)}));
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, count)
    .map(({one}) => one);
}

function triedBefore(path: string): Tried[] {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line): Tried => JSON.parse(line));
}

/** After an interruption, it continues. */
async function tryAll(sample: readonly Decision[], night: CleanNight, out: string): Promise<Tried[]> {
  const path = join(out, 'mutants.jsonl');
  const tried = triedBefore(path).filter(({id}) => sample.some((one) => one.id === id));
  const waiting = sample.filter(({id}) => !tried.some((one) => one.id === id));
  const folders = Array.from(
    {length: Math.min(availableParallelism(), waiting.length)},
    (_, at) => new MutantFolder(night.build, join(out, `mutant-${at}`)),
  );
  process.env[BINARIES_VARIABLE] = [...otherPlaces(), ...folders.map((folder) => folder.path)].join(delimiter);
  const work = async (folder: MutantFolder): Promise<void> => {
    const pool = jobPool({threadCount: 1});
    const run = (job: Job): Promise<JobResult> =>
      pool.run(job).catch((error: unknown) => {
        if (!(error instanceof NoAnswer)) throw error;
        return failedResult(job, error.cause, error.seconds);
      });
    try {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
        const trial = await tryMutant(next, night, {mutate: (id) => folder.make(id), run});
        const one = {id: next.id, mutant: nameOf(next), ...trial};
        tried.push(one);
        appendFileSync(path, `${JSON.stringify(one)}\n`);
        console.error(
          `${tried.length}/${sample.length} ${one.mutant}: ${[one.outcome, one.run ?? [], one.symptom ?? []].flat().join(', ')}`,
        );
      }
    } finally {
      await pool.close();
    }
  };
  await Promise.all(folders.map(work));
  return tried;
}

function reachFigure(name: string, branches: readonly Decision[], {lines}: CleanNight): Figure {
  const reached = new Set(lines.flatMap(({decisions = []}) => decisions));
  const value = (100 * branches.filter(({id}) => reached.has(id)).length) / branches.length;
  return {name: `reached, of the ${branches.length} branches of ${name}`, value, unit: '%', better: 'higher'};
}

function figuresOf(tried: readonly Tried[]): Figure[] {
  const counted = (name: string, {length}: readonly Tried[]): Figure => ({
    name,
    value: length,
    unit: `of ${tried.length}`,
    better: name.startsWith('fails') ? 'higher' : 'lower',
  });
  const having = (wanted: string): Tried[] => tried.filter(({outcome}) => outcome === wanted);
  const bySource = Map.groupBy(having('fails the job'), ({source}) => source);
  const seconds = tried.reduce((sum, one) => sum + one.seconds, 0) / tried.length;
  return [
    ...OUTCOMES.map((outcome) => counted(outcome, having(outcome))),
    ...[...bySource].map(([source, own]) => counted(`fails the job first in: ${source}`, own)),
    {name: 'time of a mutant', value: seconds, unit: 's', goal: 15, better: 'lower'},
  ];
}

/** Throws InputError. */
export async function branchBenches(options: BranchOptions): Promise<Figure[]> {
  const {out, sampleCount, seed} = options;
  const night = await cleanNight(options);
  const all = night.decisions;
  const sample = sampleOf(all, sampleCount, seed);
  // Whoever labels the harm of the mutants reads this file, and not the results.
  writeFileSync(join(out, `sample-${seed}.txt`), sample.map((one) => `${nameOf(one)}\n`).join(''));
  const branches = all.filter(({kind}) => kind === 'branch');
  const ofCore = branches.filter(({place}) => CORE.test(place.package));
  return [
    reachFigure('the server and clientv3', branches, night),
    reachFigure('the core packages', ofCore, night),
    ...figuresOf(await tryAll(sample, night, out)),
  ];
}
