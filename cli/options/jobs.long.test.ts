// What a command prints and saves does not depend on the number of threads.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {LAGGING_FOLLOWERS, planText} from '../../scenarios/testing/plans.ts';
import {NEWEST_35, NEWEST_36} from '../../server-core/release/testing/newest.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');

const withoutSeconds = (text: string) => text.replaceAll(/"(cpuS|s)econds":[\d.e-]+/g, '"$1econds":0');

/** Runs the command with 1 and 3 threads, expects the same, and returns its output. */
function sameWithAnyJobs(command: string) {
  const [one, three] = ['1', '3'].map((jobs) => {
    const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
    const {status, stdout, stderr} = spawnSync(PROGRAM, [...command.split(' '), '--jobs', jobs], {
      cwd,
      encoding: 'utf8',
    });
    const files = readdirSync(cwd, {recursive: true, encoding: 'utf8'}).sort();
    const lines = files.filter((name) => name.endsWith('.jsonl')).map((name) => readFileSync(join(cwd, name), 'utf8'));
    return {status, stderr, stdout: withoutSeconds(stdout), files, lines: lines.map(withoutSeconds)};
  });
  expect(three).toEqual(one);
  expect(one.stderr).toBe('');
  return one.stdout;
}

test('run: --max-failures ends at the same seed, and the same failure is explained', () => {
  // Short runs: the explanation must end by itself. Where a time limit ends it depends on the machine.
  const plan = join(mkdtempSync(join(tmpdir(), 'etcdsim-')), 'lagging.json');
  writeFileSync(plan, planText({...LAGGING_FOLLOWERS, safetyUs: 1_000_000}));
  const command = `run ${plan} --plant stale-read --release 3.5 --seeds 1..500 --max-failures 2 --json`;
  const {failures, causes, stoppedBy, releases} = JSON.parse(sameWithAnyJobs(command));
  expect([failures.length, causes.length, stoppedBy]).toEqual([2, 1, '--max-failures']);
  expect([releases, failures[0].releases]).toEqual([[NEWEST_35], [NEWEST_35]]);
});

test('run --guided reports the same growth', () => {
  const {guided} = JSON.parse(sameWithAnyJobs('run healthy --for 1s --seeds 1..6 --guided --digests --json'));
  expect(guided).toMatchObject({runs: 6, hasStopped: false});
  expect(guided.lastNewRun).toBeGreaterThan(1);
});

test.runIf(isFullSweep)('upgrade: the same problems, workarounds and number of runs, with a range of seeds', () => {
  const command = `upgrade --path ${NEWEST_35},${NEWEST_36},3.7.3 --was none --members 1 --use plain --cluster-history fresh,restored --seeds 5..5 --json`;
  const {problems, seeds} = JSON.parse(sameWithAnyJobs(command));
  expect([seeds, problems[0].cause.ids, problems[0].cause.ways[0].seed]).toEqual([
    {first: 5, last: 5},
    ['v2-entries-in-3.7'],
    5,
  ]);
});

test.runIf(isFullSweep)('bisect: tables come in the order of the cases, rows in that of the releases', () => {
  // The first case takes longer.
  const tables = JSON.parse(sameWithAnyJobs('known-bugs verify 14025 6145 --releases 3.0.4,3.5.3-3.5.6 --json'));
  expect(tables.map(({rows}) => rows.map(({releases}) => releases.join()))).toEqual([
    ['3.5.3,3.5.4', '3.5.5,3.5.6'],
    ['3.0.4', '3.5.3,3.5.4,3.5.5,3.5.6'],
  ]);
});

test.runIf(isFullSweep)('disk-faults', () => {
  expect(sameWithAnyJobs('disk-faults --only directories --release 3.5')).toContain(NEWEST_35);
});
