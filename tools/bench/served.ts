// tools/bench/served.ts: what `etcdsim serve` of the built package needs: CPU time until it is ready and while it is idle, and memory under puts. For Linux.
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {callOf, sessionTo} from '../../commands/serve/front/testing/fronted.ts';
import {ROOT} from '../source-files.ts';
import type {Figure} from './figure.ts';

const START_COUNT = 5;
/** Until then, the engine compiles. */
const WARM_MS = 5_000;
const IDLE_MS = 20_000;
const IN_FLIGHT = 100;
const KEY_COUNT = 1_000;
const VALUE_BYTES = 256;
const PUTS_BETWEEN_COMPACTIONS = 10_000;
/** Of /proc/PID/stat. */
const TICKS_PER_SECOND = 100;

interface Server {
  readonly endpoint: string;
  cpuSeconds(): number;
  /** The most resident memory so far. */
  megabytes(): number;
}

/** By name. `isQuick`: a tenth of the puts. */
export const SERVED_BENCHES: Readonly<Record<string, (isQuick: boolean) => Promise<Figure[]>>> = {
  'serve-start': () => built(startAndIdle),
  'serve-memory': (isQuick) => built(() => withServer((server) => memory(server, isQuick ? 100_000 : 1_000_000))),
};

function built(measure: () => Promise<Figure[]>): Promise<Figure[]> {
  execFileSync(process.execPath, [join(ROOT, 'tools/build.ts')], {stdio: ['ignore', 'ignore', 'inherit']});
  return measure();
}

async function withServer<T>(use: (server: Server) => Promise<T>): Promise<T> {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
  const words = [join(ROOT, 'dist/main.js'), 'serve', '--port', '0', '--json', '--out', out];
  const child = spawn(process.execPath, words, {stdio: ['pipe', 'pipe', 'ignore']});
  const ended = once(child, 'exit');
  const proc = (file: string) => readFileSync(`/proc/${child.pid}/${file}`, 'utf8');
  try {
    const early = ended.then(([code]) => Promise.reject(new Error(`etcdsim serve has exited with ${code}`)));
    const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), early]);
    const [endpoint = ''] = (JSON.parse(line) as {readonly endpoints: readonly string[]}).endpoints;
    return await use({
      endpoint,
      cpuSeconds() {
        const [user, system] = proc('stat')
          .replace(/^.*\) /, '')
          .split(' ')
          .slice(11, 13);
        return (Number(user) + Number(system)) / TICKS_PER_SECOND;
      },
      megabytes: () => (Number(/VmHWM:\s*(\d+)/.exec(proc('status'))?.[1]) * 1_024) / 1e6,
    });
  } finally {
    // The checks at the end are not measured.
    child.kill('SIGKILL');
    await ended;
    rmSync(out, {recursive: true, force: true});
  }
}

async function startAndIdle(): Promise<Figure[]> {
  const starts: number[] = [];
  for (let i = 0; i < START_COUNT; i++) starts.push(await withServer(async (server) => server.cpuSeconds()));
  const median = starts.sort((a, b) => a - b)[START_COUNT >> 1] ?? Number.NaN;
  const idle = await withServer(async (server) => {
    await sleep(WARM_MS);
    const before = server.cpuSeconds();
    await sleep(IDLE_MS);
    return ((server.cpuSeconds() - before) * 100_000) / IDLE_MS;
  });
  return [
    {name: 'serve: until ready', value: median, unit: 's of CPU time', better: 'lower'},
    {name: 'serve: idle', value: idle, unit: '% of a core', better: 'lower'},
  ];
}

async function memory(server: Server, putCount: number): Promise<Figure[]> {
  const session = await sessionTo(server.endpoint);
  const send = async (name: 'Put' | 'Compact', request: object): Promise<void> => {
    const {status} = await callOf(session, `/etcdserverpb.KV/${name}`, request);
    if (status !== '0') throw new Error(`${name}: ${status}`);
  };
  let [sentCount, doneCount, halfMegabytes] = [0, 0, 0];
  const putAll = async (): Promise<void> => {
    while (sentCount < putCount) {
      const number = ++sentCount;
      await send('Put', {key: `k${number % KEY_COUNT}`, value: String(number).padEnd(VALUE_BYTES, 'v')});
      if (++doneCount === putCount / 2) halfMegabytes = server.megabytes();
      if (doneCount % PUTS_BETWEEN_COMPACTIONS === 0) await send('Compact', {revision: doneCount});
    }
  };
  await Promise.all(Array.from({length: IN_FLIGHT}, putAll)).finally(() => session.destroy());
  const name = (count: number) => `serve: most resident memory in ${count.toLocaleString('en')} puts`;
  return [
    {name: name(putCount / 2), value: halfMegabytes, unit: 'MB', better: 'lower'},
    {name: name(putCount), value: server.megabytes(), unit: 'MB', goal: 500, better: 'lower'},
  ];
}
