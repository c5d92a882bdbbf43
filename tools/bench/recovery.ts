// tools/bench/recovery.ts: what `recover` costs for three real directories, of which one has lost its database.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {ROOT} from '../source-files.ts';
import {secondsWithChildren} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';
import {largeDirectories} from './upgrade-on-binaries.ts';

/** Of values. The database and the WAL each have them, so a directory has twice as much. */
const MEGABYTES = [10, 100] as const;

async function measure(etcd: string, megabytes: number): Promise<Figure[]> {
  const dirs = await largeDirectories(etcd, megabytes);
  rmSync(join(dirs[0] ?? '', 'member/snap/db'));
  const child = spawn(join(ROOT, 'bin/etcdsim'), ['recover', ...dirs], {stdio: ['ignore', 'pipe', 'ignore']});
  const ended = once(child, 'exit');
  const seconds: number[] = [];
  let peakMb = 0;
  for await (const line of createInterface({input: child.stdout})) {
    if (seconds.length > 0 && !line.startsWith('NOTHING IS LOST')) continue;
    // It could end before it is measured.
    child.kill('SIGSTOP');
    seconds.push(secondsWithChildren(child));
    peakMb = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 1000;
    child.kill('SIGCONT');
  }
  await ended;
  const [state = 0, whole] = seconds;
  if (whole === undefined) throw new Error('bench: recover has found no recovery without a loss');
  const name = `three directories of ${2 * megabytes} MB`;
  return [
    {name: `${name}: their state`, value: state, unit: 'CPU s', goal: 5, better: 'lower'},
    {name: `${name}: the whole answer`, value: whole, unit: 'CPU s', goal: 60, better: 'lower'},
    {name: `${name}: peak memory`, value: peakMb, unit: 'MB', goal: 1_000, better: 'lower'},
  ];
}

export async function recoveryBenches(etcd: string): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const megabytes of MEGABYTES) figures.push(...(await measure(etcd, megabytes)));
  return figures;
}
