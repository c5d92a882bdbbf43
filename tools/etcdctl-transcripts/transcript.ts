// tools/etcdctl-transcripts/transcript.ts: runs etcdctl against a real cluster, then against `etcdsim serve` on the same ports, and compares the output.

import type {ChildProcess} from 'node:child_process';
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/engines/real/start-etcd.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {Call} from './commands.ts';

const ETCDSIM = join(import.meta.dirname, '../../bin/etcdsim.js');
const WAIT_MS_MAX = 240_000;
/** Elections on a busy machine would change who leads. */
const PATIENT = ['--heartbeat-interval=100', '--election-timeout=3000'];

export interface Comparison {
  readonly release: string;
  /** Has etcd and etcdctl. */
  readonly folder: string;
  readonly memberCount: number;
  readonly calls: readonly Call[];
}

export interface Exchange {
  readonly line: string;
  readonly real: string;
  readonly served: string;
}

/** What may differ between two correct clusters: terms, indexes, lease ids, durations, sizes and hashes. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [/("(?:raft_term|raft(?:Term|Index|AppliedIndex)|dbSize(?:InUse)?|lease)" ?: ?)\d+/gi, '$1N'],
  [/remaining\(5\d\ds\)|remaining\(600s\)/g, 'remaining(N)'],
  [/took.*/g, 'took N'],
  [/^(http:\S+,) \d+/gm, '$1 HASH'],
  // The log of etcdctl itself, with times and addresses in its memory. Its errors follow in plain text.
  [/^(\{"level":|\d{4}-\d\d-\d\d \d\d:).*\n/gm, ''],
];

class Etcdctl {
  private readonly program: string;
  private readonly urls: readonly string[];
  private readonly values: Map<string, string>;
  private readonly hidden = new Map<string, string>();

  constructor(folder: string, urls: readonly string[], tmp: string) {
    this.program = join(folder, 'etcdctl');
    this.urls = urls;
    this.values = new Map([['tmp', tmp]]);
    this.hidden.set('tmp', tmp);
  }

  /** Waits until all members are healthy and have published their version, and makes m1 the leader. */
  async prepare(release: string): Promise<void> {
    const [first = ''] = this.urls;
    const version = `"etcdcluster":"${release.replace(/\d+$/, '0')}"`;
    const endMs = Date.now() + WAIT_MS_MAX;
    for (const url of this.urls) {
      const isReady = () =>
        fetch(`${url}/version`).then(
          async (reply) => (await reply.text()).includes(version),
          () => false,
        );
      while (!(await isReady())) {
        if (Date.now() > endMs) throw new Error(`${url} did not become ready`);
        await sleep(100);
      }
    }
    for (const [, id = '', name = ''] of (await this.run({line: 'member list'})).matchAll(/^(\w+), started, (\w+)/gm))
      this.values.set(name, id);
    if (this.urls.length === 1) return;
    const status = await this.run({line: 'endpoint status', on: 'all'});
    const leader =
      status
        .split('\n')
        .find((line) => line.includes(', true,'))
        ?.split(',')[0] ?? first;
    if (leader !== first) await this.run({line: 'move-leader {m1}'}, leader);
  }

  async transcribe(call: Call): Promise<string> {
    const endMs = Date.now() + WAIT_MS_MAX;
    let output = await this.run(call);
    for (; call.unless?.test(output) === true && Date.now() < endMs; output = await this.run(call)) await sleep(500);
    const kept = call.keeps?.from.exec(output)?.[1];
    if (call.keeps !== undefined && kept !== undefined)
      for (const map of [this.values, this.hidden]) map.set(call.keeps.name, kept);
    for (const [name, value] of this.hidden) output = output.replaceAll(new RegExp(` *0*${value}`, 'g'), ` {${name}}`);
    for (const [pattern, by] of VARYING) output = output.replace(pattern, by);
    // The order is that of the ids, and that of a new member depends on the time.
    return output.replace(/(?<=ETCD_INITIAL_CLUSTER=").*(?=")/, (list) => list.split(',').sort().join());
  }

  private async run({line, input = '', until, on}: Call, endpoint?: string): Promise<string> {
    const {urls, values} = this;
    const port = Number(new URL(urls[0] ?? '').port);
    const words = line
      .replace(/\{port\+(\d)\}/g, (_, more: string) => `${port + Number(more)}`)
      .replace(/\{(\w+)\}/g, (whole, name: string) => values.get(name) ?? whole)
      .split(' ')
      .map((word) => (word === '""' ? '' : word));
    const endpoints = endpoint ?? (on === 'all' ? urls.join() : urls[on === 'm2' ? 1 : 0]);
    const options = [`--endpoints=${endpoints}`, '--dial-timeout=30s', '--command-timeout=30s'];
    const env = {ETCDCTL_API: '3', PATH: process.env['PATH']};
    const child = spawn(this.program, [...options, ...words], {env, timeout: WAIT_MS_MAX, killSignal: 'SIGKILL'});
    child.stdin.on('error', () => undefined).write(input);
    if (until === undefined) child.stdin.end();
    let [output, errors] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (part: string) => {
      output += part;
      if (until?.test(output) === true) child.kill('SIGKILL');
    });
    child.stderr.setEncoding('utf8').on('data', (part: string) => {
      errors += part;
    });
    const [code] = await once(child, 'close');
    return `${output}${errors}exit ${code}`;
  }
}

function startReal({folder, memberCount}: Comparison, port: number, tmp: string): ChildProcess[] {
  const url = (index: number, more: number) => `http://127.0.0.1:${port + 2 * index + more}`;
  const members = Array.from({length: memberCount}, (_, i) => ({
    name: `m${i + 1}`,
    clientUrl: url(i, 0),
    peerUrl: url(i, 1),
  }));
  return members.map((member) => startEtcd(join(folder, 'etcd'), [...plainFlags(member, members, tmp), ...PATIENT]));
}

function startServed({release, memberCount}: Comparison, port: number, tmp: string): ChildProcess[] {
  const options = [`--release=${release}`, `--members=${memberCount}`, `--port=${port}`, `--out=${tmp}`, ...PATIENT];
  return [spawn(process.execPath, [ETCDSIM, 'serve', ...options], {stdio: ['ignore', 'pipe', 'inherit']})];
}

/** The output of both clusters for each call that the release has, and what `etcdsim serve` printed. */
export async function compareTranscripts(
  comparison: Comparison,
): Promise<{readonly exchanges: Exchange[]; readonly printed: string; readonly exitCode: number | null}> {
  const {release, folder, memberCount} = comparison;
  const calls = comparison.calls.filter(({since = '3.0'}) => isSince(release, `${since}.0`));
  const reserved = await reservePorts(10);
  const [port = 0] = reserved.ports;
  const urls = Array.from({length: memberCount}, (_, i) => `http://127.0.0.1:${port + 2 * i}`);
  const run = async (start: typeof startReal, signal: NodeJS.Signals) => {
    const tmp = mkdtempSync(join(tmpdir(), 'etcdsim-transcript-'));
    const children = start(comparison, port, tmp);
    const ends = Promise.all(children.map((child) => once(child, 'close')));
    const texts: string[] = [];
    let printed = '';
    children[0]?.stdout?.on('data', (part: Buffer) => {
      printed += part;
    });
    try {
      const etcdctl = new Etcdctl(folder, urls, tmp);
      await etcdctl.prepare(release);
      for (const call of calls) {
        // Each call would wait for its timeout.
        const hasExited = children.some(({exitCode, signalCode}) => (exitCode ?? signalCode) !== null);
        texts.push(hasExited ? 'a server has exited' : await etcdctl.transcribe(call));
      }
    } finally {
      for (const child of children) child.kill(signal);
      await ends;
      rmSync(tmp, {recursive: true, force: true});
    }
    return {texts, printed, exitCode: children[0]?.exitCode ?? null};
  };
  try {
    const real = await run(startReal, 'SIGKILL');
    const {texts, printed, exitCode} = await run(startServed, 'SIGTERM');
    const exchanges = calls.map(({line}, i) => ({line, real: real.texts[i] ?? '', served: texts[i] ?? ''}));
    return {exchanges, printed, exitCode};
  } finally {
    reserved.release();
  }
}
