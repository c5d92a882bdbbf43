// tools/bench/served-puts.ts: puts per CPU second of three served members, next to three real ones of the same release. Only the servers' CPU time counts.
// The client is the same for both: at most 10 connections, spread over the members; 1,000 keys with values of 256 bytes.

import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import type http2 from 'node:http2';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {reservePorts} from '../../cluster/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/real/start-etcd.ts';
import {callOf, sessionTo} from '../../commands/serve/front/testing/fronted.ts';
import {TICKS_PER_SECOND, ticksOf} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';

const RELEASE = '3.5.16';
const GOALS = new Map([
  [100, 1],
  [10, 1.5],
]);
/** Each of the six rounds has this many puts for each second of --time, which is about what fits on two idle cores. */
const PUTS_PER_SECOND = 400;
const CONNECTIONS_MAX = 10;
const VALUE = 'x'.repeat(256);

interface Servers {
  readonly urls: readonly string[];
  readonly processes: readonly ChildProcess[];
}

async function put(session: http2.ClientHttp2Session, number: number): Promise<void> {
  const request = {key: `key-${number % 1000}`, value: VALUE};
  const {status} = await callOf(session, '/etcdserverpb.KV/Put', request, {'grpc-timeout': '60S'});
  if (status !== '0') throw new Error(`a put has failed: ${status}`);
}

async function putsPerCpuSecond({urls, processes}: Servers, inFlight: number, total: number): Promise<number> {
  const count = Math.min(inFlight, CONNECTIONS_MAX);
  const sessions = await Promise.all(Array.from({length: count}, (_, at) => sessionTo(urls[at % urls.length] ?? '')));
  const cpuSeconds = () => processes.reduce((sum, child) => sum + ticksOf(child), 0) / TICKS_PER_SECOND;
  const before = cpuSeconds();
  let done = 0;
  const loop = async (_: unknown, at: number) => {
    while (done < total) await put(must(sessions[at % count], 'a session'), done++);
  };
  await Promise.all(Array.from({length: inFlight}, loop));
  const rate = done / (cpuSeconds() - before);
  for (const session of sessions) session.destroy();
  return rate;
}

/** By the number of requests in flight. The first round is for compiling. */
async function measured(servers: Servers, total: number): Promise<Map<number, number>> {
  const rates = new Map<number, number>();
  try {
    await putsPerCpuSecond(servers, 30, total);
    for (const inFlight of GOALS.keys()) rates.set(inFlight, await putsPerCpuSecond(servers, inFlight, total));
    return rates;
  } finally {
    await end(servers.processes);
  }
}

const end = (processes: readonly ChildProcess[]): Promise<unknown> =>
  Promise.all(processes.map((child) => child.kill('SIGKILL') && once(child, 'exit')));

async function startServed(folder: string): Promise<Servers> {
  const args = [join(import.meta.dirname, 'served-process.ts'), RELEASE, folder];
  const child = spawn(process.execPath, args, {stdio: ['pipe', 'pipe', 'inherit']});
  for await (const line of child.stdout) return {urls: String(line).trim().split(','), processes: [child]};
  throw new Error('the served cluster has not started');
}

async function startReal(folder: string, binary: string, ports: readonly number[]): Promise<Servers> {
  const all = ports.map((port) => `http://127.0.0.1:${port}`);
  const [urls, peers] = [all.slice(0, 3), all.slice(3)];
  const members = urls.map((clientUrl, at) => ({name: `m${at}`, clientUrl, peerUrl: peers[at] ?? ''}));
  const processes = members.map((member) => startEtcd(binary, plainFlags(member, members, folder)));
  for (const url of urls) {
    while (
      (await sessionTo(url).then(
        (session) => session.close(),
        () => 'refused',
      )) === 'refused'
    ) {
      await sleepMs(100);
      if (processes.every(({exitCode}) => exitCode === null)) continue;
      await end(processes);
      throw new Error('a real member has exited');
    }
  }
  return {urls, processes};
}

export async function servedPuts(seconds: number): Promise<Figure[]> {
  const binaries = findRealBinaries().get(RELEASE);
  if (binaries === undefined) throw new InputError(`this benchmark needs real etcd ${RELEASE}; set ETCDSIM_REAL_ETCD`);
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
  const reserved = await reservePorts(6);
  try {
    const real = await measured(
      await startReal(folder, join(binaries, 'etcd'), reserved.ports),
      seconds * PUTS_PER_SECOND,
    );
    const served = await measured(await startServed(folder), seconds * PUTS_PER_SECOND);
    return [...GOALS].flatMap(([inFlight, goal]): Figure[] => {
      const [ofReal = 0, ofServed = 0] = [real.get(inFlight), served.get(inFlight)];
      const [name, unit] = [`${inFlight} puts in flight`, 'per CPU second'];
      return [
        {name: `${name}, real`, value: ofReal, unit, better: 'higher'},
        {name: `${name}, served`, value: ofServed, unit, better: 'higher'},
        {name: `${name}, served against real`, value: ofServed / ofReal, unit: '×', goal, better: 'higher'},
      ];
    });
  } finally {
    reserved.release();
    rmSync(folder, {recursive: true, force: true});
  }
}
