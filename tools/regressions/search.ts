// tools/regressions/search.ts: one campaign on one binary, watched from outside until it has found its defect or has used
// its CPU time.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {closeSync, mkdirSync, openSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';
import {EXIT_ERROR, EXIT_INPUT} from '../../cli/exit-code.ts';
import {findBuilds} from '../../cluster/binary/find-builds.ts';
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {allInOrder} from '../../runs/all.ts';
import {type Group, readFound} from '../../runs/causes/found.ts';
import {RESULTS_FILE, readLines} from '../../runs/output/result-line.ts';
import {requireRunnable} from '../../scenarios/runnable.ts';
import {secondsWithChildren} from '../bench/cpu-ticks.ts';
import {ROOT} from '../source-files.ts';

export interface Search {
  readonly name: string;
  readonly binary: string;
  /** With it, the first new cause is the find. Without it, the search lists all causes, for a reader to compare with the known bugs. */
  readonly baseline?: string | undefined;
  /** Without a baseline: a regular expression for the name of the cause that is the find. */
  readonly finds?: string | undefined;
  /** More options of `campaign`. */
  readonly options: readonly string[];
}

export interface SearchLimits {
  readonly id: string;
  readonly cpuSeconds: number;
  /** After a find, the campaign may finish its explanation. */
  readonly explains: boolean;
  readonly out: string;
}

/** All times are CPU seconds of the campaign and its members. */
export interface Searched {
  readonly runCount: number;
  readonly seconds: number;
  /** When a cause was called new. */
  readonly foundAt?: number | undefined;
  /** When that cause had its explanation. */
  readonly explainedAt?: number | undefined;
  readonly causes: readonly SeenCause[];
  /** Behaviour that experiments have reported as changed. That fails no job. */
  readonly changes?: readonly string[];
}

interface SeenCause {
  readonly name: string;
  readonly seenAt: number;
  readonly verdict?: string | undefined;
}

const LOOK_EVERY_MS = 1_000;

/** `all` without the shipped cases, which were written for known bugs. */
function scenariosFor(path: string): string[] {
  const engine = onBuilds(findBuilds([{path, place: path}]));
  const scenarios = allInOrder([], engine).filter((name) => {
    try {
      requireRunnable(name, overridesFor(engine));
      return true;
    } catch (error) {
      if (error instanceof InputError) return false;
      throw error;
    }
  });
  return [EXPERIMENTS, ...scenarios];
}

function start({binary, baseline, options}: Search, {id, cpuSeconds, out}: SearchLimits): ChildProcess {
  // Without a time limit, explanations would wait for the last run, so all the time goes to the search.
  const limits =
    baseline === undefined
      ? ['--seeds', '1..1000000', '--stop-after', '1000']
      : ['--baseline', baseline, '--time', `${2 * cpuSeconds}s`, '--stop-after', '1'];
  const folders = ['--out', join(out, 'campaign'), '--state', join(out, 'state')];
  const words = [...scenariosFor(binary), '--binary', binary, '--id', id, '--jobs', '1', ...limits, ...folders];
  rmSync(out, {recursive: true, force: true});
  mkdirSync(out, {recursive: true});
  const log = openSync(join(out, 'output.txt'), 'w');
  const child = spawn(process.execPath, [join(ROOT, 'bin/etcdsim.js'), 'campaign', ...words, ...options], {
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  return child;
}

export async function search(wanted: Search, limits: SearchLimits): Promise<Searched> {
  const finds = wanted.finds === undefined ? undefined : new RegExp(wanted.finds);
  const isNew = ({name, comparison}: Group): boolean => finds?.test(name) ?? comparison?.verdict === 'new';
  const child = start(wanted, limits);
  const exit = once(child, 'exit');
  const folder = join(limits.out, 'campaign');
  const causes = new Map<string, SeenCause>();
  const at: {seconds: number; foundAt?: number; explainedAt?: number} = {seconds: 0};
  const isOver = (): boolean =>
    at.foundAt === undefined ? at.seconds >= limits.cpuSeconds : !limits.explains || at.explainedAt !== undefined;
  for (let isRunning = true; isRunning && !isOver(); ) {
    await sleepMs(LOOK_EVERY_MS);
    isRunning = child.exitCode === null && child.signalCode === null;
    if (isRunning) at.seconds = secondsWithChildren(child);
    const found = readFound(folder);
    const groups = [...(found?.causes ?? []), ...(found?.waiting ?? [])];
    for (const {name, comparison} of groups)
      causes.set(name, {name, seenAt: causes.get(name)?.seenAt ?? at.seconds, verdict: comparison?.verdict});
    if (groups.some(isNew)) at.foundAt ??= at.seconds;
    if (groups.some((one) => isNew(one) && one.explanation !== undefined)) at.explainedAt ??= at.seconds;
  }
  child.kill('SIGTERM');
  const [code] = await exit;
  if (code === EXIT_INPUT) throw new InputError(`${wanted.name}: see ${join(limits.out, 'output.txt')}`);
  // That would otherwise count as a defect that was not found.
  if (code === EXIT_ERROR)
    throw new Error(`${wanted.name}: the campaign has failed; see ${join(limits.out, 'output.txt')}`);
  let runCount = 0;
  const changes = new Map<string, string>();
  for await (const {line} of readLines(join(folder, RESULTS_FILE))) {
    runCount++;
    for (const {kind, text} of line?.experiments?.changes ?? []) changes.set(kind, text);
  }
  return {...at, runCount, causes: [...causes.values()], changes: [...changes.values()]};
}
