// The last tests of a run, on real binaries. Each finding comes from a public bug of the release.
import {chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../../base/testing/outside.ts';
import {apiOf, unknownNamesIn} from '../../../cluster/engines/binary/api-schema.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {missingSymbolsOf} from '../../../cluster/engines/binary/missing-symbols.ts';
import {LAST_TESTS, TOOL_TESTS} from '../../../cluster/probes/processes/choices.ts';
import {onBuilds} from '../../../history/engine.ts';
import {buildOverride} from '../../../history/overrides.ts';
import {planOf} from '../../run-scenario.ts';
import {runStored} from '../../testing/plans.ts';

const FOLDERS = {'3.5.16': findRealBinaries().get('3.5.16'), '3.7.5': findCurrentBinaries().get('3.7.5')};

const buildsIn = (path) => findBuilds([{path, place: 'test'}]);

function run(release, name, pick, {memberCount = 1, folder = FOLDERS[release]} = {}) {
  const plan = {
    cluster: {release, memberCount, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    checksProcesses: true,
    examination: {awaitsTasks: false, last: {test: name, pick}},
    safetyUs: 1_600_000,
  };
  return runStored(plan, {seed: 1, engine: onBuilds(buildsIn(folder))});
}

const namesIn = ({findings, warnings = []}) =>
  [...findings, ...warnings].map(({rule, detail}) => [rule, detail ?? []].flat().join(': '));
const isTested = ({leftOut}) => leftOut.every(({name}) => name !== 'last-test' && name !== 'processes');

function firstPickWith(release, name, expected, options) {
  for (let pick = 1; pick <= 40; pick++) if (namesIn(run(release, name, pick, options)).includes(expected)) return pick;
  return undefined;
}

/** A copy of 3.7.5 in which a name is another one, as if etcd had changed. */
function withRenamed(from, to) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-renamed-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const text = readFileSync(join(FOLDERS['3.7.5'], 'etcd'), 'latin1');
  writeFileSync(join(folder, 'etcd'), text.replaceAll(from, to), 'latin1');
  chmodSync(join(folder, 'etcd'), 0o755);
  return folder;
}

describe.runIf(FOLDERS['3.5.16'] && FOLDERS['3.7.5'])('the last test of a run', () => {
  test.each([
    ['#22522', '3.5.16', 'timeout', 'tool-ignores-timeout: etcdctl user'],
    ['#22542', '3.5.16', 'txn', 'tool-crashed: etcdctl txn'],
    ['#23013', '3.5.16', 'encodings', 'answers-disagree: a field with its default value is like an absent one'],
    ['#23086', '3.5.16', 'extra-argument', 'tool-ignores-argument'],
    ['#22396', '3.7.5', 'flag-edges', 'tool-answer-wrong: etcd --auto-compaction-retention'],
    ['#22398', '3.7.5', 'proxy-cache', 'answers-disagree: grpc-proxy forgets what a write through it has changed'],
    ['#22422', '3.7.5', 'mirror', 'tool-answer-wrong: etcdctl make-mirror'],
    ['#22845', '3.7.5', 'restore', 'tool-answer-wrong: etcdutl snapshot restore'],
    ['#22898', '3.7.5', 'permission', 'tool-answer-wrong: etcdctl role grant-permission'],
    ['#23016', '3.7.5', 'save', 'tool-success-not-durable: etcdctl snapshot save'],
    ['#23110', '3.7.5', 'ranges', 'answers-disagree: a limit that cuts nothing is like none'],
    ['#23162', '3.7.5', 'revocation', 'watch-outlives-permission'],
    ['#23213', '3.7.5', 'ranges', 'answers-disagree: RangeStream gives what Range gives'],
    ['#23214', '3.7.5', 'compacted-watch', 'compacted-watch-remains'],
    ['#23278', '3.7.5', 'two-locks', 'permitted-wait-rejected'],
  ])('finds %s in %s with "%s"', (_, release, name, expected) => {
    expect(firstPickWith(release, name, expected)).toBeDefined();
  });

  test.each(['options', 'get', 'txn', 'damaged-backup', 'defrag', 'secrets', 'encodings', 'flag-edges'])(
    '"%s" passes on a current release',
    (name) => {
      const record = run('3.7.5', name, 2);
      expect([namesIn(record), isTested(record)]).toEqual([[], true]);
    },
  );

  test('finds a member that never gives up a silent peer (109fb75862)', () => {
    expect(namesIn(run('3.5.16', 'silent-leader', 1, {memberCount: 3}))).toEqual(['reaction-late: an inactive peer']);
    const fixed = run('3.7.5', 'silent-leader', 1, {memberCount: 3});
    expect([namesIn(fixed), isTested(fixed)]).toEqual([[], true]);
  });

  test('the scenario last-tests makes each test within some seeds, and none that the build cannot have', () => {
    const testsOf = (folder) => {
      const overrides = [buildOverride('3.7.5', buildsIn(folder)['3.7.5'])];
      const plans = Array.from({length: 55}, (_, seed) => planOf('last-tests', {seed, overrides}));
      return new Set(plans.map(({examination}) => examination.last.test));
    };
    const known = new Set(LAST_TESTS.filter((name) => name !== 'new-api'));
    expect(testsOf(FOLDERS['3.7.5'])).toEqual(known);
    expect(testsOf(withRenamed('no such text', ''))).toEqual(known.difference(new Set(TOOL_TESTS)));
  });

  test('is listed as left out if the build has no tools', () => {
    expect(isTested(run('3.7.5', 'get', 1, {folder: withRenamed('no such text', '')}))).toBe(false);
  });

  test('sends a field that only the binary knows, and so meets #22941', () => {
    const field = (name) => `\x0a\x0cAlarmRequest\x12>\n\x06${name}`;
    const folder = withRenamed(field('action'), field('acting'));
    expect(unknownNamesIn(apiOf(buildsIn(folder)['3.7.5']))).toEqual(['AlarmRequest.acting']);
    const {findings} = run('3.7.5', 'new-api', 1, {folder});
    expect(findings).toMatchObject([
      {rule: 'exited-after-run', message: expect.stringContaining('AlarmRequest.acting')},
    ]);
  });

  test('a function that etcd has renamed is reported with what depends on it', () => {
    expect(missingSymbolsOf('3.7.5', buildsIn(FOLDERS['3.7.5'])['3.7.5'])).toEqual([]);
    const renamed = buildsIn(withRenamed('newBucketBuffer', 'newBucketBuffex'))['3.7.5'];
    expect(missingSymbolsOf('3.7.5', renamed)).toEqual([{name: 'backend.newBucketBuffer', uses: ['memory-leaks']}]);
  });
});
