// tools/bench/fleet.ts: `upgrade` for a hundred clusters of five kinds, against those five, and calls that need only the cache.
import {spawnSync} from 'node:child_process';
import {mkdtempDisposableSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {assert, must} from '../../base/assert.ts';
import {type FleetCluster, fleetOf} from '../../cli/testing/fleet.ts';
import {ROOT} from '../source-files.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

const KINDS: readonly FleetCluster[] = [
  {release: '3.5.16', memberCount: 3},
  {release: '3.5.33', memberCount: 3},
  {release: '3.5.33', memberCount: 1, flags: ['--experimental-initial-corrupt-check=true']},
  {release: '3.6.11', memberCount: 1},
  {release: '3.6.14', memberCount: 3},
];
const FLEET_SIZE = 100;
const NARROW = ['--cluster-history', 'fresh', '--was', 'none'];

function secondsFor(count: number, cache: string, isQuick: boolean): number {
  const clusters = Array.from({length: count}, (_, at) => [`team-${at}`, must(KINDS[at % KINDS.length], 'a kind')]);
  const words = ['upgrade', '--config', '-', '--to', '3.6', '--jobs', '1', ...(isQuick ? NARROW : [])];
  const [input, env] = [fleetOf(Object.fromEntries(clusters)), {...process.env, XDG_CACHE_HOME: cache}];
  const before = cpuSeconds();
  const {stdout, stderr} = spawnSync(join(ROOT, 'bin/etcdsim'), words, {input, env, encoding: 'utf8'});
  assert(stdout.includes(`${count} clusters:`), 'upgrade has answered for each cluster', {stderr});
  return cpuSeconds() - before;
}

export function fleetBenches(isQuick: boolean): Figure[] {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-bench-fleet-'));
  const folder = temporary.path;
  const few = secondsFor(KINDS.length, join(folder, 'few'), isQuick);
  const all = secondsFor(FLEET_SIZE, join(folder, 'all'), isQuick);
  const again = secondsFor(FLEET_SIZE, join(folder, 'all'), isQuick);
  const [small, large] = [30, 300].map((count) => secondsFor(count, join(folder, 'all'), isQuick));
  return [
    {name: 'five clusters', value: few, unit: 'CPU s', better: 'lower'},
    {
      name: '100 clusters of those kinds, against the five',
      value: all / few,
      unit: 'times',
      goal: 1.3,
      better: 'lower',
    },
    {name: 'the 100 again', value: again, unit: 'CPU s', goal: 10, better: 'lower'},
    {
      name: '300 cached clusters, against 30',
      value: must(large, 'a time') / must(small, 'a time'),
      unit: 'times',
      goal: 12,
      better: 'lower',
    },
  ];
}
