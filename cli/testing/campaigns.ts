// cli/testing/campaigns.ts: the command line as a process that tests can watch and kill, and a campaign that is killed at random times.
// ETCDSIM_KILL_RUNS=2000 ETCDSIM_KILLS=8 make it larger; ETCDSIM_TEST_SEED draws other times.
import {spawn} from 'node:child_process';
import {existsSync, mkdtempSync, readFileSync, realpathSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, onTestFinished} from 'vitest';
import {Random} from '../../base/random.ts';
import type {ResultLine} from '../../runs/output/result-line.ts';

const PROGRAM = resolve(import.meta.dirname, '../../bin/etcdsim');
/** These tests can run in such a job themselves. */
export const OUTSIDE_CI = {GITHUB_RUN_ID: '', CI_PIPELINE_ID: '', GITHUB_ACTIONS: '', GITHUB_STEP_SUMMARY: ''};

/** Arguments for runs that take a few milliseconds each. */
export const CHEAP_RUNS = ['healthy', '--release', '3.5.16', '--members', '1', '--for', '100ms'];

export const newFolder = (): string => realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));

export const startEtcdsim = (args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}) =>
  start(PROGRAM, args, cwd, env);

/** Starts a program; `until` resolves when the condition holds, `end` when the program has ended. It does not outlast the test. */
export function start(program: string, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}) {
  const child = spawn(program, args, {cwd, env: {...process.env, NO_COLOR: '1', ...OUTSIDE_CI, ...env}});
  onTestFinished(() => void child.kill('SIGKILL'));
  const output = {stdout: '', stderr: ''};
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (chunk) => {
      output[name] += chunk;
    });
  const ended = new Promise<{code: number | null}>((done) => child.on('close', (code) => done({code})));
  const until = async (holds: (seen: typeof output) => boolean): Promise<void> => {
    while (!holds(output)) {
      if (child.exitCode !== null) throw new Error(`ended early: ${output.stdout}${output.stderr}`);
      await sleep(10);
    }
  };
  return {child, until, end: async () => ({...(await ended), ...output})};
}

/** The whole lines of results.jsonl. */
export function resultsIn(out: string): ResultLine[] {
  const path = join(out, 'results.jsonl');
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.slice(0, -1).map((line) => JSON.parse(line) as ResultLine);
}

export interface Kills {
  readonly cwd: string;
  /** More arguments of the campaign, such as --queue. */
  readonly args?: readonly string[];
  /** They take turns with the campaign. Each kills another process, and starts it again. */
  readonly others?: readonly (() => Promise<void>)[];
  /** Called while the campaign is dead. */
  readonly afterKill?: (out: string) => void;
}

/** Runs a campaign to its end, and expects that it passes with every result exactly once. Returns the output of its last process. */
export async function expectEachResultOnce({cwd, args = [], others = [], afterKill}: Kills): Promise<string> {
  const runCount = Number(process.env['ETCDSIM_KILL_RUNS'] ?? 60);
  const killCount = Number(process.env['ETCDSIM_KILLS'] ?? Math.max(2, others.length + 1));
  const random = Random.fromSeed(process.env['ETCDSIM_TEST_SEED'] ?? 1).stream('kills');
  const out = join(cwd, 'out');
  const start = () =>
    startEtcdsim(['campaign', ...CHEAP_RUNS, '--seeds', `1..${runCount}`, '--out', 'out', '--jobs', '2', ...args], cwd);
  // The rest is left so that no kill comes after the end.
  const counts = Array.from({length: killCount}, () => 1 + random.below(Math.floor(runCount * 0.7)));
  let campaign = start();
  for (const [turn, count] of counts.sort((a, b) => a - b).entries()) {
    await campaign.until(({stdout}) => stdout !== '' && resultsIn(out).length >= count);
    await sleep(random.below(30));
    const other = others[turn % (others.length + 1)];
    if (other !== undefined) {
      await other();
      continue;
    }
    campaign.child.kill('SIGKILL');
    await campaign.end();
    afterKill?.(out);
    campaign = start();
  }
  const {code, stdout, stderr} = await campaign.end();
  expect(code, stdout + stderr).toBe(0);
  const all = Array.from({length: runCount}, (_, at) => `healthy/${at + 1}`);
  expect(
    resultsIn(out)
      .map(({run}) => run)
      .sort(),
  ).toEqual(all.sort());
  expect(stdout).toContain(`PASSED  ${runCount.toLocaleString('en')} runs, no failure`);
  return stdout;
}
