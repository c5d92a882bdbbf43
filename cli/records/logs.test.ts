// The logs of simulated members, against those of real ones in testdata/logs, which did the same as used.case.yaml. The samples hold the lines of
// the real logs that are simulated. Ids, times, URLs and the line numbers of callers are replaced, and goroutines write in no fixed order.
// The hash and the sizes of a compaction are not simulated.
import {readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {expect, test} from 'vitest';
import {DiskFault} from '../../base/env/disk.ts';
import {NIL_POINTER, ProgramPanic} from '../../base/env/program-panic.ts';
import type {LoggedLine} from '../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import {formatLogLine} from '../../deployment/files/log-format.ts';
import type {Cluster} from '../../library/api/cluster.ts';
import type {Flags} from '../../library/api/member.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {replayCase, replayInputs} from '../../library/journal/replay.ts';
import {runCase} from '../../library/run/simulate.ts';
import {ServerEnded} from '../../server-core/membership/process-end.ts';
import {lastLines} from '../../server-core/server/last-lines.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../testdata/logs/${name}`, import.meta.url));

const comparable = (line: string): string =>
  line
    .replace(/\d{4}.\d\d.\d\d[ T]\d\d:\d\d:\d\d(\.\d+Z?)?/, 'TIME')
    .replace(/\b[0-9a-f]{14,16}\b/g, 'ID')
    .replace(/\b\d{16,20}\b/g, 'NUMBER')
    .replace(/(took[" :(,]+)[\d.]+[nµm]?s/, '$1TIME')
    .replace(/("msg":"finished scheduled compaction".*?"took":"TIME").*/, '$1}');

/** server-core/server/start-lines.test.ts compares these. */
const WITH_FEWER_FIELDS = /starting an etcd server|serving client traffic/;

test.each(['3.3.25', '3.4.20', '3.5.16', '3.7.1'])('%s logs like the real server', async (release) => {
  const record = await runCaseFile(pathOf('used.case.yaml'), {seed: 1, release, overrides: []});
  const lines: string[] = [];
  const {sim} = replayCase(record, release, {log: (line) => lines.push(formatLogLine(line) ?? '')});
  expect(sim.digest()).toBe(record.digest);
  const sample = readFileSync(pathOf(`${release}.txt`), 'utf8')
    .trim()
    .split('\n');
  expect(
    lines
      .filter((line) => line !== '' && !WITH_FEWER_FIELDS.test(line))
      .map(comparable)
      .sort(),
  ).toEqual(sample.sort());
});

/** What the members log during these steps. */
async function logOfCase(release: string, flags: Flags, steps: (cluster: Cluster) => Promise<void>): Promise<string> {
  const {journal, eventCount} = await runCase({members: 1, release, flags, seed: 1}, ({cluster}) => steps(cluster));
  const lines: string[] = [];
  replayInputs({seed: 1, log: (line) => lines.push(formatLogLine(line) ?? '')}, journal, eventCount);
  return lines.join('\n');
}

test.each([
  ['3.5.16', 1, '"msg":"Syncing member in v3store","member":"{ID:'],
  ['3.5.16', 1000, '"msg":"Forcibly apply member promotion request in v3store","member":"{ID:'],
  ['3.5.33', 1000, '"msg":"ignore already promoted member in v3store"'],
])('after a promotion on %s with --snapshot-count=%i, 3.6 logs %s', async (release, count, line) => {
  const log = await logOfCase(release, {'snapshot-count': count}, async (cluster) => {
    await (await cluster.addMember('m2', {learner: true})).promote();
    for (const key of 'abc') await cluster.client().put(key, '1');
    await cluster.member('m1').restart({release: '3.6.14'});
  });
  expect(log).toContain(line);
});

test('the leader logs the end of a downgrade', async () => {
  const log = await logOfCase('3.6.14', {}, async (cluster) => {
    await cluster.healthy();
    await cluster.client().downgrade({action: 'enable', version: '3.5.0'});
    await cluster.sleep('10s');
    await cluster.member('m1').restart({release: '3.5.33'});
    await cluster.sleep('10s');
  });
  expect(log).toContain('"msg":"the cluster has been downgraded","cluster-version":"3.5.0"');
});

test('calls and entries are logged if they take longer than the flags allow', async () => {
  const put = async (cluster: Cluster) => void (await cluster.client().put('a', '1'));
  expect(await logOfCase('3.6.14', {}, put)).not.toMatch(/request stats|took too long/);
  const log = await logOfCase(
    '3.6.14',
    {'warning-unary-request-duration': '1us', 'warning-apply-duration': '-1s'},
    put,
  );
  expect(log).toMatch(/"msg":"request stats","time spent":"[\d.]+.?s","response type":"\/etcdserverpb.KV\/Put"/);
  expect(log).toMatch(/"msg":"apply request took too long".*"expected-duration":"-1s"/);
});

/** The log of a member that is started with these flags. */
function logOf(release: string, flags: Record<string, string>): string[] {
  const lines: LoggedLine[] = [];
  const port = new SimulatedCluster({seed: 1, log: (line) => lines.push(line)});
  const initialCluster = [{name: 'm1', peerUrl: port.urls('m1').peerUrl}];
  port.start('m1', {release, flags, initialCluster, initialClusterState: 'new', forceNewCluster: false});
  port.runUntil(() => port.stateOf('m1').kind !== 'starting', 5_000_000);
  return lines.flatMap((line) => formatLogLine(line) ?? []);
}

test('3.4 writes JSON with --logger=zap, and nothing below --log-level', () => {
  expect(logOf('3.4.20', {logger: 'zap'})[1]).toMatch(
    /^{"level":"info","ts":"2020-01-01T00:00:00\.\d{3}Z","caller":"raft\/raft\.go","msg":"\w+ switched to configuration voters=\(\)"}$/,
  );
  expect(logOf('3.4.20', {'log-level': 'error'})).toEqual([]);
});

test('a member that cannot start ends with the message of its release', () => {
  const flags = {'auto-compaction-mode': 'never'};
  expect(logOf('3.3.25', flags).map(comparable)).toEqual([
    `TIME E | etcdmain: error verifying flags, unknown auto-compaction-mode "never". See 'etcd --help'.`,
  ]);
  expect(logOf('3.5.16', flags).map(comparable)).toEqual([
    '{"level":"warn","ts":"TIME","caller":"etcdmain/etcd.go","msg":"failed to verify flags","error":"unknown auto-compaction-mode \\"never\\""}',
  ]);
});

test.each([
  ['3.3.25', 'max-txn-ops', 'invalid value "x" for flag -max-txn-ops: parse error'],
  ['3.6.14', 'max-txn-ops', 'invalid value "x" for flag -max-txn-ops: parse error'],
  ['3.7.1', 'pre-vote', 'invalid boolean value "x" for -pre-vote: parse error'],
])('%s: a value of the wrong type for --%s is reported as plain text', (release, flag, line) => {
  expect(logOf(release, {[flag]: 'x'})).toEqual([line]);
});

test('a member that exits ends with the message of etcd, whatever the error of the simulation is called', () => {
  const wallUs = 1_577_836_800_000_000;
  const endOf = (release: string, error: Error): string[] =>
    lastLines(error, {config: {release, flags: {}}, hadStarted: true, latest: undefined}).map((line) =>
      comparable(formatLogLine({member: 'm1', release, flags: {}, atUs: 0, wallUs, line}) ?? ''),
    );
  const lost = new ProgramPanic('range failed to find revision pair', {main: 3, sub: 0});
  expect(endOf('3.4.20', lost)).toEqual(['TIME C | mvcc: range cannot find rev (3,0)']);
  expect(endOf('3.5.16', lost)[0]).toContain('"msg":"range failed to find revision pair","revision-main":3');
  expect(endOf('3.5.16', new ProgramPanic(NIL_POINTER))).toEqual([`panic: ${NIL_POINTER}`]);
  expect(endOf('3.6.14', new ServerEnded('failed to join discovery cluster (context deadline exceeded)'))[0]).toContain(
    '"msg":"failed to bootstrap; discovery token was already used","error":"failed to join',
  );
  const disk = new DiskFault('EIO', '/etcd/member/wal/0.wal', 'sync');
  expect(endOf('3.3.25', disk)).toEqual([
    'TIME C | etcdserver: failed to raft save state and entries sync /etcd/member/wal/0.wal: input/output error',
  ]);
  expect(endOf('3.5.16', new TypeError('a mistake of etcdsim'))).toEqual([]);
});
