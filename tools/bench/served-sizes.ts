// tools/bench/served-sizes.ts: memory and CPU time of `etcdsim serve` for long sessions, while it serves and for the verdict.
// Each kind of session runs at its full size and at a tenth of it. The client's own time does not count.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import type http2 from 'node:http2';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {must} from '../../base/assert.ts';
import {callOf, encoded, frameOf, sessionTo, streamOf} from '../../commands/serve/front/testing/fronted.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {ResponseHeader} from '../../server-core/etcdserverpb/types.ts';
import {ROOT} from '../source-files.ts';
import {TICKS_PER_SECOND, ticksOf} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';

interface Load {
  readonly name: string;
  readonly count: number;
  /** The size of the value of this request; undefined: it is a read. */
  readonly valueBytes: (number: number) => number | undefined;
  readonly hasWatch: boolean;
  readonly servingGoalMb?: number;
}

const LOADS: readonly Load[] = [
  {name: 'puts of 256 bytes', count: 1_000_000, valueBytes: () => 256, hasWatch: false, servingGoalMb: 500},
  {
    name: 'puts and gets of 1 to 10 KB',
    count: 100_000,
    valueBytes: (number) => (number % 2 === 0 ? 1_000 + ((number * 7_919) % 9_000) : undefined),
    hasWatch: true,
  },
];
const GOAL_MB = 1_000;
const IN_FLIGHT = 64;
const KEY_COUNT = 1_000;
const COMPACT_EVERY = 5_000;
const LOOK_EVERY_MS = 50;

async function call(session: http2.ClientHttp2Session, method: Method, request: object): Promise<Buffer> {
  const {status, messages} = await callOf(session, method, request);
  if (status !== '0') throw new Error(`${method} has failed: ${status}`);
  return must(messages[0], 'a response');
}

async function send(urls: readonly string[], {count, valueBytes, hasWatch}: Load): Promise<void> {
  const sessions = await Promise.all(urls.map((url) => sessionTo(url)));
  const first = must(sessions[0], 'a member');
  const watch = '/etcdserverpb.Watch/Watch';
  const create = {key: 'key-1', rangeEnd: 'key-2', startRevision: 0, filters: [], watchId: 0};
  if (hasWatch)
    streamOf(first, watch)
      .resume()
      .write(frameOf(encoded(watch, {create})));
  let sentCount = 0;
  const loop = async (_: unknown, at: number): Promise<void> => {
    const session = must(sessions[at % sessions.length], 'a session');
    while (sentCount < count) {
      const number = sentCount++;
      const [key, size] = [`key-${Math.floor(number / 2) % KEY_COUNT}`, valueBytes(number)];
      const method = size === undefined ? '/etcdserverpb.KV/Range' : '/etcdserverpb.KV/Put';
      const response = await call(session, method, size === undefined ? {key} : {key, value: `${number}`.padEnd(size)});
      if (number === 0 || number % COMPACT_EVERY !== 0) continue;
      const {header} = RPCS[method].response.decode(new Uint8Array(response)) as {header: ResponseHeader};
      await call(session, '/etcdserverpb.KV/Compact', {revision: header.revision - KEY_COUNT});
    }
  };
  await Promise.all(Array.from({length: IN_FLIGHT}, loop));
  for (const session of sessions) session.destroy();
}

/** Peak memory and CPU time until now. Undefined: the process has ended. */
function usageOf(child: ChildProcess): {readonly mb: number; readonly seconds: number} | undefined {
  if (child.exitCode !== null) return undefined;
  const [, kb] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8')) ?? [];
  return kb === undefined ? undefined : {mb: Number(kb) / 1_000, seconds: ticksOf(child) / TICKS_PER_SECOND};
}

async function measured(load: Load, folder: string): Promise<Figure[]> {
  const words = ['serve', '--release', '3.6', '--port', '0', '--json', '--out', folder];
  const child = spawn(process.execPath, [join(ROOT, 'bin/etcdsim.js'), ...words], {stdio: ['pipe', 'pipe', 'ignore']});
  const lines = createInterface({input: child.stdout})[Symbol.asyncIterator]();
  const nextReport = async () => JSON.parse(must((await lines.next()).value, 'serve prints a line'));
  const exit = once(child, 'exit');
  try {
    await send((await nextReport()).endpoints, load);
    const serving = must(usageOf(child), 'the cluster is served');
    // The peak begins again at the present size. See proc_pid_clear_refs(5).
    writeFileSync(`/proc/${child.pid}/clear_refs`, '5');
    let last = serving;
    const look = setInterval(() => {
      last = usageOf(child) ?? last;
    }, LOOK_EVERY_MS);
    child.stdin.end('quit\n');
    await exit.finally(() => clearInterval(look));
    const {verdict, operationCount} = await nextReport();
    if (verdict !== 'ok' || operationCount < load.count) throw new Error(`${verdict}, ${operationCount} operations`);
    const name = `${load.count.toLocaleString('en')} ${load.name}`;
    return [
      {name: `${name}: serving`, value: serving.mb, unit: 'MB', goal: load.servingGoalMb ?? GOAL_MB, better: 'lower'},
      {name: `${name}: verdict`, value: last.mb, unit: 'MB', goal: GOAL_MB, better: 'lower'},
      {name: `${name}: serving`, value: serving.seconds, unit: 'CPU s', better: 'lower'},
      {name: `${name}: verdict`, value: last.seconds - serving.seconds, unit: 'CPU s', better: 'lower'},
    ];
  } finally {
    child.kill('SIGKILL');
  }
}

/** `isQuick`: only the tenths. */
export async function servedSizes(isQuick: boolean): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const load of LOADS) {
    for (const count of isQuick ? [load.count / 10] : [load.count / 10, load.count]) {
      const folder = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
      figures.push(...(await measured({...load, count}, folder).finally(() => rmSync(folder, {recursive: true}))));
    }
  }
  return figures;
}
