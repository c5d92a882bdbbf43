// What shells do with the output: `| head` closes it early, and `--json` is read by another program.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {sampled} from '../../base/testing/sample.ts';
import {SHORT_PLAN, seedOfShortPlan} from '../testing/stale-read.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
writeFileSync(join(folder, 'lagging.json'), SHORT_PLAN);
const seed = seedOfShortPlan();
const FOUND = `found/healthy-${seed}-stale-read`;

function sh(line: string) {
  return spawnSync('sh', ['-c', line], {cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28});
}

test.each(
  sampled(
    [
      ['scenarios', '0'],
      ['known-bugs', '0'],
      ['run --help', '0'],
      ['run healthy --seed 1 --members 1 --for 100ms --trace', '0'],
      ['run healthy --seeds 1..2 --members 1 --for 100ms', '0'],
      [`run lagging.json --seed ${seed} --plant stale-read`, '1'],
    ],
    2,
  ),
)('etcdsim %s: a reader that stops early changes neither the exit code nor standard error', (command, code) => {
  const {stderr} = sh(`(${PROGRAM} ${command}; echo $? >code) | true`);
  expect([readFileSync(join(folder, 'code'), 'utf8').trim(), stderr]).toEqual([code, '']);
});

test.each(
  sampled(
    [
      ['run healthy --seed 1 --members 1 --for 100ms', 0],
      ['run healthy --seeds 1..2 --members 1 --for 100ms --digests --twice', 0],
      [`run lagging.json --seed ${seed} --plant stale-read --out found`, 1],
      [`run lagging.json --seeds ${seed}..${seed + 1} --plant stale-read --out found`, 1],
      [`replay ${FOUND}/run.json`, 1],
      [`replay ${FOUND}/run.json --until-event 100`, 3],
      [`check ${FOUND} ${FOUND}/run.json`, 1],
      ['scenarios', 0],
      ['scenarios show swarm', 0],
      ['known-bugs', 0],
      ['known-bugs show 18089', 0],
      ['known-bugs find 18089 --seeds 1..2', 1],
      ['known-bugs verify 18089 --releases 3.5.15-3.5.16', 0],
      ['compare --rules', 0],
    ],
    5,
  ),
)('etcdsim %s --json prints one document', (command, code) => {
  const {stdout, stderr, status} = sh(`${PROGRAM} ${command} --json`);
  expect([status, stderr]).toEqual([code, '']);
  expect(typeof JSON.parse(stdout)).toBe('object');
});

test.each(['scenarios --json', 'known-bugs', 'run healthy --seed 1 --members 1 --for 100ms --json'])(
  'etcdsim %s on a full disk is no failure of etcdsim',
  (command) => {
    const {status, stderr} = sh(`${PROGRAM} ${command} >/dev/full`);
    expect([status, stderr]).toEqual([2, expect.stringMatching(/^etcdsim: standard output: .*the disk is full.*\n$/)]);
  },
);
