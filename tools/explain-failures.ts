// tools/explain-failures.ts: `npm run tool -- explain-failures`: finds and explains one failure of each given mutant or release, for a reader who must name the
// broken part of etcd from the printed text alone. The commands are those of a user.
// Exit codes: 1 if a failure was not found or not explained, or if a mutant got the number of a known bug.

import {appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {readText} from '../base/host/files.ts';
import {InputError} from '../base/input-error.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseCount} from '../cli/options/values.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import type {Story} from '../reports/story/story.ts';
import {storyLines} from '../reports/story/story-text.ts';
import {runScenario} from '../scenarios/run-scenario.ts';
import {MUTANTS} from './mutants/all.ts';
import type {Mutant} from './mutants/mutant.ts';
import {MutantCopy} from './mutants/search.ts';
import {runTool} from './run-tool.ts';

const HELP = `npm run tool -- explain-failures --out FOLDER [--cpu SECONDS] ITEM…

  ITEM is MUTANT, SCENARIO/RELEASE/SEEDS or MUTANT:SCENARIO/RELEASE/SEEDS, as in swarm/3.4.10/7 or swarm/3.4.10/1..50; the last parts can be omitted.
  It can also be the record of a failed run, FILE.json.
  The first seed that fails is explained; with a mutant, the first one that passes without it. --cpu limits this search (60).

  FOLDER/texts/NN.txt    the printed explanation, without the name of the mutant
  FOLDER/runs/NN/        record, small case and page
  FOLDER/answers.jsonl   for each NN: the item, what is broken, the cause that was named, wall time and CPU time of \`explain\`

Items that are in answers.jsonl are not done again.`;

const SEEDS = '1..500';
/** For one explanation; it ends much sooner by itself. */
const EXPLAIN_SECONDS_MAX = 300;

interface Search {
  readonly mutant: Mutant | undefined;
  readonly scenario: string;
  readonly release: string | undefined;
  readonly first: number;
  readonly last: number;
}

type Item = Search | {readonly mutant?: undefined; readonly record: string};

interface Answer {
  readonly item: string;
  readonly number: string;
  readonly broken?: string | undefined;
  readonly run?: string;
  /** Absent: no failure was found, or it was not explained. */
  readonly cause?: Story['cause']['kind'];
  readonly certainty?: Story['cause']['certainty'];
  /** Known bugs, or the release and the change that fix it. */
  readonly named?: readonly string[];
  readonly wallSeconds?: number;
  readonly cpuSeconds?: number;
  readonly problem?: string | undefined;
}

function itemOf(text: string): Item {
  if (text.endsWith('.json')) return {record: resolve(text)};
  const [name = '', rest] = text.split(':');
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant === undefined && !text.includes('/'))
    throw new InputError(`${text}: there is no such mutant; see npm run tool -- mutants --list`);
  if (mutant === undefined && rest !== undefined) throw new InputError(`${text}: there is no mutant ${name}`);
  const [scenario, release, seeds = SEEDS] = (mutant === undefined ? name : (rest ?? '')).split('/');
  const [first = 1, last = first] = seeds.split('..').map((seed) => parseCount(seed, text, 1, Number.MAX_SAFE_INTEGER));
  return {mutant, scenario: scenario || mutant?.scenario || 'swarm', release: release || undefined, first, last};
}

interface Failure {
  readonly scenario: string;
  readonly seed: number;
  readonly verdict: string;
  readonly saved?: {readonly record?: string};
}

/** The first violation that needs the mutant, if there is one. */
async function findFailure(copy: MutantCopy, item: Item, cpuSecondsMax: number): Promise<Failure | undefined> {
  if ('record' in item) {
    const {scenario, seed, verdict} = decodeRunRecord(readText(item.record), item.record);
    // The first start of a copy compiles its code, which is no part of an explanation.
    await copy.run(['replay', item.record, '--until-event', '1'], {isOver: (used) => used > cpuSecondsMax});
    return {scenario, seed, verdict, saved: item};
  }
  const {mutant, scenario, release, last} = item;
  const overrides = release === undefined ? [] : [{path: 'cluster.release', value: release}];
  const isWanted = ({verdict, scenario: name, seed}: Failure): boolean =>
    verdict === 'violation' &&
    seed <= last &&
    (mutant === undefined || runScenario(name, {seed, overrides}).verdict === 'ok');
  for (let [first, left] = [item.first, cpuSecondsMax]; first <= last && left > 0;) {
    // One seed alone prints its record instead of a summary.
    const seeds = ['--seeds', `${first}..${Math.max(last, first + 1)}`, '--max-failures', '1', '--jobs', '1'];
    const options = [...(release === undefined ? [] : ['--release', release]), '--json', '--no-explain'];
    const {output, errors, cpuSeconds} = await copy.run(['run', scenario, ...seeds, ...options], {
      isOver: (used) => used > left,
    });
    if (!output.startsWith('{')) throw new InputError(errors.trim());
    const {failures} = JSON.parse(output) as {readonly failures: readonly Failure[]};
    const found = failures.find(isWanted);
    if (found !== undefined || failures.length === 0) return found;
    [first, left] = [Math.max(...failures.map(({seed}) => seed)) + 1, left - cpuSeconds];
  }
  return undefined;
}

function namedBy({cause}: Story): readonly string[] {
  if (cause.kind === 'later-release') return [cause.release, ...(cause.change === undefined ? [] : [cause.change.id])];
  return cause.kind === 'known-bug' ? cause.ids : [];
}

async function explain(
  copy: MutantCopy,
  item: Item,
  out: string,
  number: string,
  cpuSecondsMax: number,
): Promise<Partial<Answer>> {
  const failure = await findFailure(copy, item, cpuSecondsMax);
  const record = failure?.saved?.record;
  if (failure === undefined || record === undefined) return {problem: 'no failure was found'};
  const run = `${failure.scenario} seed ${failure.seed}`;
  const startedMs = performance.now();
  const {output, errors} = await copy.run(['explain', record, '--json', '--out', join(out, 'runs', number)], {
    isOver: (used) => used > EXPLAIN_SECONDS_MAX,
  });
  const wallSeconds = Math.round((performance.now() - startedMs) / 100) / 10;
  const story = output.startsWith('{') ? (JSON.parse(output) as Story & {readonly cpuSeconds: number}) : undefined;
  if (story?.cause === undefined)
    return {run, wallSeconds, problem: `not explained: ${errors.trim() || output.trim()}`};
  writeFileSync(
    join(out, 'texts', `${number}.txt`),
    `${storyLines(story, {reproduce: 'etcdsim replay small.json'}).join('\n')}\n`,
  );
  const {kind: cause, certainty} = story.cause;
  const named = namedBy(story);
  const problem = item.mutant !== undefined && named.length > 0 ? 'the mutant is taken for a bug of etcd' : undefined;
  return {run, cause, certainty, named, wallSeconds, cpuSeconds: Math.round(story.cpuSeconds), problem};
}

async function main(): Promise<number> {
  const {values, positionals} = parseArgs({
    allowPositionals: true,
    options: {out: {type: 'string'}, cpu: {type: 'string', default: '60'}, help: {type: 'boolean', default: false}},
  });
  if (values.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  if (values.out === undefined || positionals.length === 0)
    throw new InputError('give --out and at least one item; see --help');
  const cpuSecondsMax = parseCount(values.cpu, '--cpu', 1, 1_000_000);
  const items = new Map(positionals.map((text) => [text, itemOf(text)]));
  const out = resolve(values.out);
  const path = join(out, 'answers.jsonl');
  mkdirSync(join(out, 'texts'), {recursive: true});
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : [];
  const answers = lines.map((line) => JSON.parse(line) as Answer);
  const copy = new MutantCopy();
  try {
    for (const [text, item] of items) {
      if (answers.some((one) => one.item === text)) continue;
      const number = String(answers.length + 1).padStart(2, '0');
      const {mutant} = item;
      const work = () => explain(copy, item, out, number, cpuSecondsMax);
      const result = await (mutant === undefined ? work() : copy.with(mutant, work));
      const answer = {item: text, number, broken: mutant && `${mutant.file}: ${mutant.rule}`, ...result};
      answers.push(answer);
      appendFileSync(path, `${JSON.stringify(answer)}\n`);
      console.log(JSON.stringify(answer));
    }
  } finally {
    copy.remove();
  }
  const times = answers.flatMap(({wallSeconds}) => wallSeconds ?? []).toSorted((a, b) => a - b);
  console.log(`${times.length} explanations; median wall time: ${times[Math.floor(times.length / 2)] ?? 0} s`);
  return answers.every(({problem}) => problem === undefined) ? EXIT_OK : EXIT_VIOLATION;
}

await runTool('explain-failures', main);
