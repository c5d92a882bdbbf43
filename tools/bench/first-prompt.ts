// tools/bench/first-prompt.ts: how long `etcdsim debug` takes to its first prompt, against a plain replay up to the same moment
// and Delve's own start. The three take turns. It needs `dlv` on the PATH, and a checkout without changes.
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import type {RunRecord} from '../../history/run-record.ts';
import {ROOT} from '../source-files.ts';
import type {Figure} from './figure.ts';

const ETCDSIM = join(ROOT, 'bin/etcdsim');

/** Seconds of wall time until the program has printed the text. */
async function secondsUntil(text: string, program: string, ...args: readonly string[]): Promise<number> {
  const startMs = performance.now();
  const child = spawn(program, args, {stdio: ['pipe', 'pipe', 'inherit']});
  let [printed, seconds] = ['', Number.NaN];
  child.stdout.on('data', (chunk) => {
    printed += chunk;
    if (!Number.isNaN(seconds) || !printed.includes(text)) return;
    seconds = (performance.now() - startMs) / 1_000;
    child.stdin.end();
  });
  await once(child, 'close');
  if (Number.isNaN(seconds)) throw new Error(`${program} has not printed ${text}: ${printed}`);
  return seconds;
}

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

export async function firstPromptBenches(binary: string, quick: boolean): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
  try {
    execFileSync(ETCDSIM, ['run', 'healthy', '--seed', '1', '--binary', binary, '--out', folder]);
    const path = join(folder, 'healthy-1/run.json');
    const {eventCount} = (JSON.parse(readFileSync(path, 'utf8')) as RunRecord).statistics;
    const half = ['replay', path, '--until-event', String(eventCount >> 1)];
    const atUs = await timeOf(half);
    const turns: [replay: number, delve: number, debug: number][] = [];
    for (let turn = 0; turn < (quick ? 1 : 5); turn++)
      turns.push([
        await secondsUntil('stopped after', ETCDSIM, ...half),
        await secondsUntil('(dlv)', 'dlv', 'exec', binary, '--allow-non-terminal-interactive'),
        await secondsUntil('(dlv)', ETCDSIM, 'debug', path, '--at', `${atUs}us`),
      ]);
    const [replay = 0, delve = 0, debug = 0] = [0, 1, 2].map((index) => median(turns.map((one) => one[index] ?? 0)));
    const common = {unit: 's wall', better: 'lower'} as const;
    return [
      {...common, name: 'a replay of half the run', value: replay},
      {...common, name: "Delve's own start", value: delve},
      {...common, name: 'the first prompt at that moment', value: debug, goal: Number((2 * replay + delve).toFixed(2))},
    ];
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
}

/** A part of a run has no verdict, so its exit code is not 0. */
async function timeOf(args: readonly string[]): Promise<number> {
  const child = spawn(ETCDSIM, [...args, '--json'], {stdio: ['ignore', 'pipe', 'inherit']});
  return (JSON.parse(Buffer.concat(await child.stdout.toArray()).toString()) as RunRecord).statistics.simulatedUs;
}
