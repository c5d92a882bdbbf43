// tools/bench/bugs/watched-campaign.ts: a campaign of some checkout on a binary, watched from outside. Each result gets the CPU time
// that the campaign and its members had used when it appeared.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {closeSync, mkdirSync, openSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../../../base/input-error.ts';
import {EXIT_INPUT} from '../../../cli/exit-code.ts';
import {RESULTS_FILE, type ResultLine, readLines} from '../../../runs/output/result-line.ts';
import {secondsWithChildren} from '../cpu-ticks.ts';

const LOOK_EVERY_MS = 250;

export interface Command {
  readonly child: ChildProcess;
  readonly out: string;
  readonly exit: Promise<unknown>;
}

/** On one thread. What it prints goes to a file beside `out`. */
export function startCommand(checkout: string, words: readonly string[], out: string): Command {
  mkdirSync(out, {recursive: true});
  const log = openSync(`${out}.txt`, 'w');
  const child = spawn(process.execPath, [join(checkout, 'bin/etcdsim.js'), ...words, '--jobs', '1', '--out', out], {
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  return {child, out, exit: once(child, 'exit')};
}

/** Waits for its end. Throws InputError if it has refused its input. */
export async function resultsOf({child, out, exit}: Command): Promise<ResultLine[]> {
  await exit;
  if (child.exitCode === EXIT_INPUT) throw new InputError(`etcdsim has refused its input; see ${out}.txt`);
  const lines: ResultLine[] = [];
  for await (const {line} of readLines(join(out, RESULTS_FILE))) if (line !== undefined) lines.push(line);
  return lines;
}

interface Watcher {
  readonly isEnough: (cpuSeconds: number) => boolean;
  readonly onResult: (line: ResultLine, cpuSeconds: number) => void;
}

/** Ends the campaign when it is enough. Returns the CPU seconds until then, or until its own end. */
export async function watchCampaign({child, out}: Command, {isEnough, onResult}: Watcher): Promise<number> {
  let seconds = 0;
  let readBytes = 0;
  try {
    for (let isRunning = true; isRunning && !isEnough(seconds);) {
      await sleepMs(LOOK_EVERY_MS);
      isRunning = child.exitCode === null && child.signalCode === null;
      if (isRunning) seconds = secondsWithChildren(child);
      for await (const {line, end} of readLines(join(out, RESULTS_FILE), readBytes)) {
        readBytes = end;
        if (line !== undefined) onResult(line, seconds);
      }
    }
    return seconds;
  } finally {
    child.kill('SIGTERM');
  }
}
