// tools/bench/night.ts: how much testing a night on a binary does for each CPU second, beside that of another version.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdirSync, readFileSync, rmSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {text} from 'node:stream/consumers';
import {must} from '../../base/assert.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import {keyOfLine, RESULTS_FILE, readLines} from '../../runs/output/result-line.ts';
import {SEARCH} from '../../runs/spec.ts';
import {ROOT} from '../source-files.ts';
import {type CountedWork, WORK_FILE} from './counted-work.ts';
import type {Figure} from './figure.ts';

export interface NightOptions {
  /** One for each night. */
  readonly binaries: readonly string[];
  /** The folder of another version: a checkout, or an installed package. */
  readonly against: string | undefined;
  readonly seconds: number;
  readonly id: string;
  readonly out: string;
}

interface Night extends CountedWork {
  readonly branches: number;
  readonly causes: number;
  readonly searchPercent: number;
}

interface Version {
  readonly program: string;
  readonly cwd: string;
}

interface Pair {
  readonly binary: string;
  readonly id: string;
  readonly seconds: number;
  /** The other night has failed. */
  readonly signal: AbortSignal;
}

const COUNTER = new URL('./count-work.ts', import.meta.url).href;

async function contentsOf(out: string): Promise<{readonly branches: number; readonly searchSeconds: number}> {
  const branches = new Set<number>();
  let searchSeconds = 0;
  for await (const {line} of readLines(join(out, RESULTS_FILE))) {
    for (const id of line?.decisions ?? []) branches.add(id);
    if (line !== undefined && keyOfLine(line).scenario === SEARCH) searchSeconds += line.seconds;
  }
  return {branches: branches.size, searchSeconds};
}

/** With the command of the template, on one thread. Its log goes to standard error. */
async function night({program, cwd}: Version, {binary, id, seconds, signal}: Pair): Promise<Night> {
  const out = `report-${id}`;
  const limits = ['--time', `${seconds}s`, '--jobs', '1', '--id', id];
  const kept = ['--state', '.etcdsim', '--fail-on', 'regression', '--out', out, '--json'];
  const words = [join(program, 'bin/etcdsim.js'), 'campaign', 'all', '--binary', binary, ...limits, ...kept];
  const child = spawn(process.execPath, ['--import', COUNTER, ...words], {
    cwd,
    signal,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  const {causes}: CampaignReport = JSON.parse(must(output || undefined, 'the campaign has printed its report'));
  const work: CountedWork = JSON.parse(readFileSync(join(cwd, WORK_FILE), 'utf8'));
  const {branches, searchSeconds} = await contentsOf(join(cwd, out));
  const seen = causes.filter(({isUnseen, status}) => isUnseen !== true && status !== 'resolved');
  return {...work, branches, causes: seen.length, searchPercent: (100 * searchSeconds) / seconds};
}

const testingOf = ({requests, faults, cpuSeconds}: Night): number => (requests + faults) / cpuSeconds;

function figuresOf(name: string, one: Night): Figure[] {
  const more = (what: string, value: number, unit: string): Figure => ({
    name: `${name}: ${what}`,
    value,
    unit,
    better: 'higher',
  });
  return [
    more('requests and faults', testingOf(one), 'for each CPU s'),
    more('faults alone', one.faults / one.cpuSeconds, 'for each CPU s'),
    more('runs', one.runs, ''),
    more('branches reached', one.branches, ''),
    more('causes seen', one.causes, ''),
    more('search', one.searchPercent, '% of the time'),
    {name: `${name}: CPU time`, value: one.cpuSeconds, unit: 's', better: 'lower'},
    {name: `${name}: peak memory`, value: one.peakBytes / 1e9, unit: 'GB', better: 'lower', goal: 1.5},
  ];
}

/** Each version has its own state. The nights of a pair run at the same time, so a machine that slows down hits both. */
export async function nightBenches({binaries, against, seconds, id, out}: NightOptions): Promise<Figure[]> {
  const versions = [ROOT, ...(against === undefined ? [] : [resolve(against)])].map((program, at) => ({
    program,
    cwd: join(out, at === 0 ? 'own' : 'other'),
  }));
  rmSync(out, {recursive: true, force: true});
  for (const {cwd} of versions) mkdirSync(cwd, {recursive: true});
  const figures: Figure[] = [];
  for (const [at, binary] of binaries.entries()) {
    const name = `night ${at + 1}`;
    const ending = new AbortController();
    const pair = {binary: resolve(binary), id: `${id}-${at + 1}`, seconds, signal: ending.signal};
    const [own, other] = await Promise.all(versions.map((one) => night(one, pair))).finally(() => ending.abort());
    if (own !== undefined) figures.push(...figuresOf(name, own));
    if (own === undefined || other === undefined) continue;
    const ratio = testingOf(own) / testingOf(other);
    figures.push(...figuresOf(`${name}, other version`, other));
    figures.push({name: `${name}: this version against the other`, value: ratio, unit: 'times', better: 'higher'});
  }
  return figures;
}
