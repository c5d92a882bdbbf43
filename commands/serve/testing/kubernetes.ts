// commands/serve/testing/kubernetes.ts: runs the controller's test of docs/serve.md with the command line, as that page does.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {delimiter, join} from 'node:path';
import type {ServedRun} from '../api.ts';

const ROOT = join(import.meta.dirname, '../../..');

export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** What `etcdsim serve --json` prints last. */
export interface ServeResult extends ServedRun {
  readonly failed: readonly string[];
  readonly chaos?: {readonly faultCount: number};
}

export interface ControllerTest {
  /** The folder with kube-apiserver and kubectl. */
  readonly programs: string;
  /** Of `etcdsim serve`. */
  readonly options: readonly string[];
  /** For the cluster, while the controller works. */
  readonly commands: readonly string[];
  /** Receives standard error as it comes. */
  readonly onText?: (text: string) => void;
}

export async function etcdsim(
  args: readonly string[],
  {programs = '', onText}: Partial<Pick<ControllerTest, 'programs' | 'onText'>> = {},
): Promise<Ended> {
  const env = {...process.env, PATH: [programs, process.env['PATH']].filter(Boolean).join(delimiter)};
  const child = spawn(process.execPath, [join(ROOT, 'bin/etcdsim.js'), ...args], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const texts = {stdout: '', stderr: ''};
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      texts[name] += text;
      if (name === 'stderr') onText?.(text);
    });
  }
  const [status] = (await once(child, 'close')) as [number | null];
  return {status, ...texts};
}

/** Throws if the run has no result. */
export async function runControllerTest(given: ControllerTest): Promise<Ended & {readonly result: ServeResult}> {
  const test = [process.execPath, join(ROOT, 'docs/examples/kubernetes/controller-test.mjs'), ...given.commands];
  const ended = await etcdsim(['serve', '--json', ...given.options, '--', ...test], given);
  const last = ended.stdout.trim().split('\n').at(-1) ?? '';
  if (!last.startsWith('{"kind":"result"')) throw new Error(`etcdsim serve has no result: ${ended.stderr}`);
  return {...ended, result: JSON.parse(last) as ServeResult};
}
