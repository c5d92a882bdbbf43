// `replay --binary` runs the new code: it replaces each program of a record, shifts its faults, and moves its hold.
import {execFileSync, spawnSync} from 'node:child_process';
import {appendFileSync, cpSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findGo} from '../../base/testing/outside.ts';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {functionSpecOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {findPlace, withPlaces} from '../../explain/fix/moved-places.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {linesOf} from '../../sim/linux/traps/corresponding-lines.ts';
import {newFolder} from '../testing/campaigns.ts';
import {etcdsim} from '../testing/stored.ts';

const go = findGo();
const binaries = findCurrentBinaries();
const [etcd, later] = ['3.6.18', '3.7.5'].map((release) => binaries.get(release));
const cwd = newFolder();
process.chdir(cwd);
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const jsonIn = (path) => JSON.parse(readFileSync(path, 'utf8'));
const QUIET = {
  planVersion: 1,
  cluster: {memberCount: 1, release: '3.6.18'},
  traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
};
/** With it, a replay need not measure how often the record fails. */
const ALWAYS = {runCount: 9, failedCount: 9, situation: []};

/** Returns the path of the record. */
function fail(name, words, change = (record) => ({...record, rate: ALWAYS})) {
  const options = ['--seed', '1', '--no-explain', '--out', 'out'];
  const {status, stderr} = spawnSync(join(import.meta.dirname, '../../bin/etcdsim'), ['run', ...options, ...words]);
  expect(status, `${stderr}`).toBe(1);
  const path = `out/${name}-1/run.json`;
  writeFileSync(path, JSON.stringify(change(jsonIn(path))));
  return path;
}

async function tryOn(record, ...paths) {
  const {status, stdout} = await etcdsim('replay', record, '--json', ...paths.flatMap((path) => ['--binary', path]));
  return {status, ...JSON.parse(stdout)};
}

describe.runIf(etcd !== undefined && go !== undefined)(
  'a program that is killed between two writes',
  {timeout: 300_000},
  () => {
    const build = (path, setting) =>
      execFileSync(
        go,
        ['build', '-ldflags', `-X main.${setting}`, '-o', path, join(import.meta.dirname, 'testing/two-writes.go')],
        {
          env: {...process.env, CGO_ENABLED: '0', GOFLAGS: ''},
        },
      );
    const CASE = `import {defineCase} from 'etcdsim';
    export default defineCase('a kill between two writes', {members: 1}, async ({cluster}) => {
      const saver = cluster.exec(['./saver']);
      await cluster.sleep('103ms');
      saver.restart();
      await saver.exited();
    });`;
    const kill = {kind: 'kill', atUs: 1_603_000, durationUs: 1_000, target: {who: 'replica', number: 1}};
    const records = {};

    beforeAll(() => {
      build('saver', 'sleep=0s');
      build('sleeps', 'sleep=4ms');
      writeFileSync('kill.case.ts', CASE);
      const times = {programStartUs: 1_500_000, safetyUs: 1_800_000};
      writeFileSync('kill.json', JSON.stringify({...QUIET, scenario: 'planned', ...times, faults: [kill]}));
      records.case = fail('kill', ['kill.case.ts', '--binary', etcd]);
      records.plan = fail('planned', ['--plan', 'kill.json', '--binary', etcd, '--', './saver']);
    }, 300_000);

    test.each(['plan', 'case'])(
      'still fails after a sleep was added, although only a shifted %s shows it',
      async (kind) => {
        const {status, verdict, passedCount, record} = await tryOn(records[kind], 'sleeps');
        expect([status, verdict]).toEqual([1, 'still-fails']);
        // The runs with the recorded timing come first.
        expect(passedCount).toBeGreaterThanOrEqual(10);
        expect(await etcdsim('replay', record)).toMatchObject({
          status: 1,
          stdout: expect.stringContaining('as recorded'),
        });
        // `explain` runs the code of a case again.
        if (kind === 'case') expect((await runCaseAgain(jsonIn(record), {})).digest).toBe(jsonIn(record).digest);
      },
    );

    test('is fixed after it was built again in its place, and its old file measures the rate', async () => {
      writeFileSync('unrated.json', JSON.stringify({...jsonIn(records.case), rate: undefined}));
      cpSync('saver', 'recorded');
      build('saver', 'repairs=yes');
      expect(await tryOn('unrated.json', 'saver', 'recorded')).toMatchObject({
        status: 0,
        verdict: 'fixed',
        before: {runCount: 5, failedCount: 5},
        replaced: [resolve('saver')],
        notReplaced: [join(etcd, 'etcd')],
      });
    });
  },
);

describe.runIf(etcd !== undefined)('a case that starts programs of the recorded build', {timeout: 300_000}, () => {
  const CASE = `import {defineCase} from 'etcdsim';
    export default defineCase('it fails on every build', {members: 1}, async ({cluster}) => {
      await cluster.exec(['./old/etcd', '--version'], {name: 'proxy'}).exited();
      await cluster.exec(['./old/etcdctl', 'version']).exited();
      throw new Error('wrong');
    });`;
  const copy = (folder, names) => {
    for (const name of names) {
      cpSync(join(etcd, name), join(folder, name), {dereference: true});
      appendFileSync(join(folder, name), folder);
    }
  };
  const startedIn = (path) => jsonIn(path).plan.journal.flatMap(({input}) => input.program?.sha256 ?? []);
  let record: string;

  beforeAll(() => {
    copy('old', ['etcd', 'etcdctl']);
    copy('new', ['etcd', 'etcdctl']);
    copy('lone', ['etcd']);
    writeFileSync('tools.case.ts', CASE);
    record = fail('tools', ['tools.case.ts', '--binary', 'old']);
  }, 300_000);

  test.each([
    ['new/etcd', 'still-fails', ['new/etcd', 'new/etcdctl']],
    ['new/etcdctl', 'still-fails', ['old/etcd', 'new/etcdctl']],
    ['lone', 'undecided', ['lone/etcd', 'old/etcdctl']],
    ['lone old/etcdctl', 'still-fails', ['lone/etcd', 'old/etcdctl']],
  ])('with %s, it is %s and has run %j', async (given, verdict, files) => {
    const answer = await tryOn(record, ...given.split(' '));
    const notReplaced = files.filter((file) => file.startsWith('old/')).map((file) => resolve(file));
    expect(answer).toMatchObject({verdict, notReplaced});
    expect(startedIn(answer.record)).toEqual(files.map(sha256Of));
  });
});

describe.runIf(etcd !== undefined && later !== undefined)('a hold', {timeout: 300_000}, () => {
  const PUT = {name: 'mvcc.(*storeTxnWrite).put', file: 'kvstore_txn.go'};
  const lineIn = (folder) => {
    const lines = linesOf(functionSpecOf(join(folder, 'etcd')), PUT);
    return `mvcc/${PUT.file}:${lines.find(({signature}) => signature.includes('runtime.growslice')).line}`;
  };
  /** A serializable read may overtake a put, and does so only while the put is held. The plan calls that a failure. */
  const planWith = (line) => {
    const move = (name, rpc, request) => ({do: 'requests', name, calls: [{op: 'call', rpc, request}]});
    const moves = [move('a put', 'KV/Put', {key: 'a'}), move('a read', 'KV/Range', {key: 'a', serializable: true})];
    const results = {'a read': '{"revision":1}'};
    const unexpected = {rule: 'new-outcome', results, expectation: PUT.name, what: 'no key', otherwise: 'a key'};
    const hold = {move: 0, during: 1, member: 'm1', line, hit: 1};
    const list = [{member: 'm1', past: [], moves, looks: [], hold, unexpected}];
    return {...QUIET, scenario: 'held', safetyUs: 1_000, experiments: {opening: [], list}};
  };

  test('finds its line in the next minor, by the stored code if the recorded binary is gone', async () => {
    cpSync(join(etcd, 'etcd'), 'gone/etcd', {dereference: true});
    appendFileSync('gone/etcd', 'gone');
    writeFileSync('hold.json', JSON.stringify(planWith(lineIn(etcd))));
    const words = ['--plan', 'hold.json', '--binary', 'gone'];
    const path = fail('held', words, (record) => ({...record, rate: withPlaces(ALWAYS, record)}));
    rmSync('gone', {recursive: true});
    const {verdict, record} = await tryOn(path, later);
    expect(lineIn(later)).not.toBe(lineIn(etcd));
    expect([verdict, jsonIn(record).plan.experiments.list[0].hold.line]).toEqual(['still-fails', lineIn(later)]);

    const {rate, ...rest} = jsonIn(path);
    writeFileSync('released.json', JSON.stringify({...rest, rate: ALWAYS}));
    expect(await tryOn('released.json', later)).toMatchObject({
      verdict: 'undecided',
      message: expect.stringContaining(
        `the hold at ${lineIn(etcd)} cannot be found, because the record has only its line`,
      ),
    });
    expect(findPlace({...rate.places[0], function: 'mvcc.gone'}, functionSpecOf(join(later, 'etcd')))).toEqual({
      why: 'the new binary has no function mvcc.gone',
    });
  });
});
