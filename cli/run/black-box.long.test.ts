// Nothing above the port depends on the observers inside the model: with --black-box, scenarios and cases run, replay,
// shrink and are explained.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {LAGGING_FOLLOWERS, LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-black-box-'));
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdsim = (...args: string[]) => spawnSync(PROGRAM, args, {cwd, encoding: 'utf8'});
const read = (path: string) => readFileSync(join(cwd, path), 'utf8');

/** The minimal reproduction has no more than a client can see, and replays on the same engine. */
function expectSmallRun(folder: string) {
  const [run, small] = ['run.json', 'small.json'].map((name) => JSON.parse(read(`${folder}/${name}`)));
  expect(small.operations.length).toBeLessThan(run.operations.length);
  for (const record of [run, small]) {
    expect([record.applied, record.cluster]).toEqual([undefined, undefined]);
    expect(new Set(record.findings.map(({check}) => checkNamed(check).needs))).toEqual(new Set(['clients']));
  }
  const again = etcdsim('replay', `${folder}/small.json`);
  expect([again.status, again.stdout]).toEqual([1, expect.stringContaining(', as recorded')]);
  expect(read(`${folder}/index.html`)).toContain('</html>');
}

test.runIf(isFullSweep)('scenarios with faults, restores and old releases pass, twice with the same digest', () => {
  const scenarios = ['swarm', 'disaster-recovery', 'upgrade-from-0.4'];
  const {status, stdout} = etcdsim(
    'run',
    ...scenarios,
    '--seed',
    '1',
    '--black-box',
    '--twice',
    '--out',
    'all',
    '--verbose',
  );
  expect([status, stdout]).toEqual([0, expect.stringContaining('not checked: the rules of raft')]);
});

test('a deliberate defect is found, proven, shrunk and told', () => {
  writeFileSync(join(cwd, 'lag.json'), planText(LAGGING_FOLLOWERS));
  const {status, stdout} = etcdsim(
    'run',
    'lag.json',
    '--plant',
    'stale-read',
    '--seed',
    '12',
    '--black-box',
    '--out',
    'o',
  );
  expect([status, stdout]).toEqual([1, expect.stringContaining('Root cause: the deliberate defect stale-read')]);
  expect(stdout).toMatch(/\n {2}\d+\.\d+ s {2}client \d+ /);
  expectSmallRun('o/healthy-12-stale-read');
});

test.runIf(isFullSweep)('a known bug is not named from outside, but the release that fixes it is', () => {
  writeFileSync(join(cwd, 'lost.json'), planText(LOST_WRITE));
  const {stdout} = etcdsim('run', 'lost.json', '--seed', '4', '--black-box', '--out', 'o');
  expect(stdout).toMatch(/^FAILED {2}.*\nPossibly fixed in 3\.4\.21;/);
  expectSmallRun('o/power-loss-4');
});

test.runIf(isFullSweep)('a case is shrunk to a file that fails from outside, too', () => {
  const steps = Array.from({length: 30}, (_, at) => [
    {put: {key: 'a', value: `${at}`}, on: 'm1'},
    ...['m2', 'm3'].map((on) => ({get: {key: 'a'}, on})),
  ]);
  const slow = {fault: {kind: 'slow-disk', on: 'm3', factor: 100}};
  writeFileSync(
    join(cwd, 'a.case.json'),
    JSON.stringify({title: 'reads', cluster: {members: 3}, steps: [slow, ...steps.flat()]}),
  );
  const {status, stdout} = etcdsim('run', 'a.case.json', '--plant', 'stale-read', '--black-box', '--out', 'o');
  expect([status, stdout]).toEqual([1, expect.stringMatching(/reproduce .*small\.case\.yaml.* --black-box/)]);
  expectSmallRun('o/a-1-stale-read');
});
