// explain/bug-report/confirm.ts: runs the script of a reproduction as a stranger would: with bash, on real servers, in real time.

import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, dirname, join, resolve} from 'node:path';
import type {Confirmation, Tries} from '../../reports/confirmation.ts';
import {BUILD_VARIABLE, SOURCE_VARIABLE} from './checkout-lines.ts';

const TIMES = 10;
const TIMES_ON_BASELINE = 2;
/** Each run of a script makes several attempts, so more runs seldom change "never". */
const TIMES_IN_VAIN = 3;
/** A script mostly waits. */
const RUNS_AT_ONCE = 3;
/** Of the time limit. */
const SHARE_OF_BASELINE = 1 / 3;
/** They say where Go has its caches, and from where it gets modules. */
const VARIABLES_OF_GO =
  /^(?:HOME|XDG_(?:CACHE|CONFIG)_HOME|GO(?:ENV|ROOT|PATH|CACHE|MODCACHE|PROXY|SUMDB|NOSUMDB|PRIVATE|TOOLCHAIN))$/;

/** An etcd, next to which its etcdctl may be. */
export interface Server {
  readonly name: string;
  readonly file: string;
  /** The source with which the script compiles for it. */
  readonly checkout?: string | undefined;
}

export interface Trial {
  /** For bash. It exits with 1 if the failure shows, and with 0 if not. */
  readonly script: string;
  /** It keeps the processors busy, so its runs follow each other. */
  readonly isHeavy?: boolean;
  readonly failing: Server;
  /** A build without the bug. */
  readonly baseline?: Server | undefined;
  /** The files of the other releases that the script starts, by their names on the PATH. */
  readonly others?: Readonly<Record<string, string>> | undefined;
}

export interface TimeLimit {
  readonly seconds: number;
  readonly signal?: AbortSignal | undefined;
}

/** No process and no file of it is left afterwards. A run that the limit ends does not count. */
export async function confirm(trial: Trial, {seconds, signal}: TimeLimit): Promise<Confirmation> {
  const until = (share: number): AbortSignal =>
    AbortSignal.any([AbortSignal.timeout(Math.ceil(Math.max(0, seconds) * share * 1000)), ...(signal ? [signal] : [])]);
  const {baseline} = trial;
  const end = until(1);
  const failing = await tries(trial, trial.failing, TIMES, baseline ? until(1 - SHARE_OF_BASELINE) : end);
  if (baseline === undefined || failing.shownCount === 0) return {failing};
  return {failing, baseline: await tries(trial, baseline, TIMES_ON_BASELINE, end)};
}

async function tries(trial: Trial, server: Server, times: number, end: AbortSignal): Promise<Tries> {
  let [shownCount, passedCount] = [0, 0];
  let problem: string | undefined;
  let count = 0;
  const built = mkdtempSync(join(tmpdir(), 'etcdsim-compiled-'));
  const run = async (): Promise<void> => {
    count++;
    const {status, lastLine} = await runOnce(trial, server, built, end);
    if (status === 1) shownCount++;
    else if (status === 0) passedCount++;
    else if (!end.aborted) problem = lastLine;
  };
  const repeat = async (): Promise<void> => {
    while (count < (shownCount > 0 ? times : Math.min(times, TIMES_IN_VAIN)) && !end.aborted) await run();
  };
  try {
    // The first run is alone, so that it ends even if time is short, and the others can use what it has compiled.
    if (!end.aborted) await run();
    await Promise.all(Array.from({length: trial.isHeavy === true ? 1 : RUNS_AT_ONCE}, repeat));
  } finally {
    rmSync(built, {recursive: true, force: true, maxRetries: 5});
  }
  return {build: server.name, shownCount, passedCount, ...(problem !== undefined && {problem})};
}

async function runOnce({script, others}: Trial, {file, checkout}: Server, built: string, end: AbortSignal) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-confirm-'));
  try {
    const [bin, path, log] = [join(folder, 'bin'), join(folder, 'reproduce.sh'), join(folder, 'output')];
    mkdirSync(bin);
    for (const [name, target] of Object.entries({...others, etcd: file})) symlinkSync(resolve(target), join(bin, name));
    writeFileSync(path, script);
    // Variables of this process, such as ETCD_NAME or a secret, must not reach the servers.
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => VARIABLES_OF_GO.test(name))),
      PATH: [bin, dirname(resolve(file)), process.env['PATH']].join(delimiter),
      TMPDIR: folder,
      [SOURCE_VARIABLE]: checkout,
      [BUILD_VARIABLE]: built,
    };
    const status = await statusOf(path, env, log, end);
    return {
      status,
      lastLine: readFileSync(log, 'utf8').trimEnd().split('\n').at(-1)?.replaceAll(`${folder}/`, '') ?? '',
    };
  } finally {
    rmSync(folder, {recursive: true, force: true, maxRetries: 5});
  }
}

/** The script gets a group of processes of its own, so that one signal ends all that it has started. */
async function statusOf(path: string, env: NodeJS.ProcessEnv, log: string, end: AbortSignal): Promise<number | null> {
  const output = openSync(log, 'w');
  const child = spawn('bash', [path], {env, detached: true, stdio: ['ignore', output, output]});
  const killAll = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  };
  end.addEventListener('abort', killAll);
  try {
    return (await once(child, 'exit'))[0];
  } catch (error) {
    writeFileSync(output, `bash: ${(error as NodeJS.ErrnoException).code}`);
    return null;
  } finally {
    end.removeEventListener('abort', killAll);
    killAll();
    closeSync(output);
  }
}
