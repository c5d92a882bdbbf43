// commands/campaign/queue/testing/fleet.ts: coordinators and workers as processes, started as a user starts them, for
// tests and benchmarks.
import type {ChildProcess} from 'node:child_process';
import {spawn} from 'node:child_process';
import {existsSync, mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {RESULTS_FILE, type ResultLine} from '../../../../runs/output/result-line.ts';

const PROGRAM = join(import.meta.dirname, '../../../../bin/etcdsim.js');

/** Arguments of `campaign` for runs of a few hundredths of a second. */
export const CHEAP_RUNS = ['healthy', '--release', '3.5.33', '--members', '1', '--for', '1s'];

export interface Started {
  readonly child: ChildProcess;
  /** Null after a signal. */
  readonly exitCode: Promise<number | null>;
  readonly isRunning: () => boolean;
  /** Both streams so far. */
  readonly output: () => string;
}

/** Call close() at the end. All processes have one temporary folder, and the campaign writes `out` in it. */
export class Fleet {
  readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-fleet-'));
  readonly out = join(this.folder, 'out');
  private readonly started: Started[] = [];

  start(args: readonly string[], env: NodeJS.ProcessEnv = {}): Started {
    const own = {TMPDIR: this.folder, GITHUB_ACTIONS: '', GITHUB_STEP_SUMMARY: '', NO_COLOR: '1', ...env};
    const child = spawn(process.execPath, [PROGRAM, ...args], {cwd: this.folder, env: {...process.env, ...own}});
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text) => {
        output += text;
      });
    const one = {
      child,
      exitCode: new Promise<number | null>((resolve) => child.on('close', resolve)),
      isRunning: () => child.exitCode === null && child.signalCode === null,
      output: () => output,
    };
    this.started.push(one);
    return one;
  }

  campaign(args: readonly string[], env?: NodeJS.ProcessEnv): Started {
    return this.start(['campaign', ...args, '--out', 'out'], env);
  }

  /** The complete lines of results.jsonl. */
  lines(): ResultLine[] {
    const path = join(this.out, RESULTS_FILE);
    const texts = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
    return texts.map((text) => JSON.parse(text));
  }

  /** Throws if that process ends first. */
  async until(isReached: () => boolean | Promise<boolean>, one: Started): Promise<void> {
    for (; !(await isReached()); await sleep(100))
      if (!one.isRunning() && !(await isReached())) throw new Error(`etcdsim has ended too early:\n${one.output()}`);
  }

  /** All that was printed or written. */
  allText(): string {
    const files = readdirSync(this.folder, {recursive: true, withFileTypes: true}).filter((entry) => entry.isFile());
    const texts = files.map(({parentPath, name}) => readFileSync(join(parentPath, name), 'latin1'));
    return [...this.started.map(({output}) => output()), ...texts].join('\n');
  }

  async close(): Promise<void> {
    await Promise.all(this.started.map(kill));
    rmSync(this.folder, {recursive: true, force: true});
  }
}

/** `kill -9` */
export async function kill({child, exitCode}: Started): Promise<void> {
  child.kill('SIGKILL');
  await exitCode;
}
