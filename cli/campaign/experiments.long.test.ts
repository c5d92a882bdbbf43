// Experiments on a real binary, in which a lock has been removed: from the campaign to the bug report.

import {chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {withoutCalls} from '../../sim/linux/testing/changed-program.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const current = findCurrentBinaries();
const etcdsim = (...words) => startEtcdsim(words, cwd).end();
const END = 'mvcc.(*watchableStoreTxnWrite).End';
/** There it ends the transaction, after it has notified the watchers. */
const [FILE, LINE] = ['server/storage/mvcc/watchable_store_txn.go', 45];

async function campaign(name, change, ...options) {
  const etcd = join(current.get('3.6.18'), 'etcd');
  mkdirSync(join(cwd, name));
  const binary = join(name, 'etcd');
  writeFileSync(join(cwd, binary), change(etcd));
  chmodSync(join(cwd, binary), 0o755);
  const folders = ['--out', `${name}-out`, '--state', `${name}-state`];
  const words = ['experiments', '--seeds', '1..1', '--binary', binary, '--baseline', etcd, ...folders, ...options];
  const {code, stdout} = await etcdsim('campaign', ...words, '--json');
  return {code, report: JSON.parse(stdout), etcd};
}

test.each([
  [['campaign', 'experiments'], 'add --binary PATH'],
  [['run', 'experiments'], 'campaign experiments --binary PATH'],
])('%j is rejected', async (words, message) => {
  const {code, stderr} = await etcdsim(...words);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test.runIf(isFullSweep && current.size > 0)(
  'a missing lock is found by a hold, replays, and has a page and a bug report',
  async () => {
    // With a diff, the first part holds at the line that has lost its lock. Without one, the whole search must be planned first.
    writeFileSync(join(cwd, 'race.diff'), `--- a/${FILE}\n+++ b/${FILE}\n@@ -${LINE} +${LINE} @@\n-old\n+new\n`);
    const withoutLock = (path) => withoutCalls(path, END, /^sync\.\(\*RWMutex\)\.(Unl|L)ock$/);
    const {code, report, etcd} = await campaign('race', withoutLock, '--diff', 'race.diff');
    const [cause] = report.causes;
    expect([code, cause.comparison.verdict]).toEqual([1, 'new']);
    expect(cause.experiment.text).toMatch(/^While .* is held at \w+\.go:\d+, .* On the baseline that never happens/);
    expect(readFileSync(join(cwd, 'race-out', cause.page), 'utf8')).toContain('HOLD the goroutine of m1');
    const record = join('race-out', cause.small.path);
    expect(cause.binary.debug).toBe(cause.command.replace(' replay ', ' debug '));
    expect(readFileSync(join(cwd, 'race-out', cause.page), 'utf8')).toContain(' debug ');
    const movesIn = (path) => {
      const [{past, moves, looks}] = JSON.parse(readFileSync(join(cwd, path), 'utf8')).plan.experiments.list;
      return past.length + moves.length + looks.length;
    };
    expect(movesIn(record)).toBeLessThan(movesIn(record.replace('small.json', 'run.json')));
    expect((await etcdsim('replay', record)).code).toBe(1);
    expect((await etcdsim('run', '--plan', record, '--binary', etcd, '--seeds', '1..2', '--bisect')).code).toBe(0);
    const again = 'healthy --members 1 --for 100ms --seeds 1..1 --binary race/etcd --state race-state'.split(' ');
    const later = await etcdsim('campaign', ...again, '--out', 'later-out');
    expect(later.stdout).toContain('1 earlier failure replayed: 0 pass, 1 still fails');
    const moved = readFileSync(join(cwd, record), 'utf8').replace(
      /("line": ?")[^"]+/g,
      '$1mvcc/kvstore_compaction.go:40',
    );
    writeFileSync(join(cwd, 'moved.json'), JSON.stringify(JSON.parse(moved).plan));
    expect((await etcdsim('run', '--plan', 'moved.json', '--binary', etcd, '--seed', '1', '--bisect')).code).toBe(125);
    expect((await etcdsim('bug-report', record, '--out', 'report')).code).toBe(0);
    const text = readFileSync(join(cwd, 'report', 'bug-report.md'), 'utf8');
    expect(text).toMatch(/directly before this line.*?mvcc\/\w+\.go:\d+.*HOLD.*RELEASE/s);
  },
);

test.runIf(current.size > 0)('a harmless change passes, and the report says what was tried at each line', async () => {
  const {code, report} = await campaign('harmless', (path) =>
    withoutCalls(path, 'mvcc.(*storeTxnWrite).put', /^zap\.\(\*Logger\)\.Error$/),
  );
  const {madeCount, plannedCount, hasEnded, lines} = report.trust.experiments;
  expect([code, report.causes, hasEnded]).toEqual([0, [], false]);
  expect(madeCount).toBeGreaterThan(20);
  expect(plannedCount).toBeGreaterThan(madeCount);
  expect(lines).toContainEqual(expect.objectContaining({actionCount: expect.toSatisfy((count) => count > 0)}));
});
