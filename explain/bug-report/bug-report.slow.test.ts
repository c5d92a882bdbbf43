// A failed run becomes commands and a Go test that assert what a correct etcd does, or a report that says why not.

import {expect, test} from 'vitest';
import {BLACK_BOX, MODEL} from '../../history/engine.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {mainFinding} from '../cause/failure.ts';
import {type BugReport, bugReportOf} from './bug-report.ts';
import {filesOf, REPORT_FILE} from './report-files.ts';

const call = (rpc: string, request: object, options: object = {}) => ({op: 'call', rpc, request, ...options});
const group = (atUs: number, calls: readonly object[]) => ({atUs, target: {who: 'named', names: ['m1']}, calls});
const LEASE = {$: 'lease', slot: 0};

/** Of the first seed that fails. */
function reportOf(parts: object, plant?: string, engine = MODEL): BugReport {
  const quiet = {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0};
  const plan = parsePlan({planVersion: 1, traffic: quiet, safetyUs: 3_500_000, ...parts}, 'test');
  for (let seed = 1; seed <= 20; seed++) {
    const {record} = runPlan(plan, {seed, plant, engine});
    const finding = mainFinding(record);
    if (finding !== undefined) return bugReportOf(record, finding, 'small.json');
  }
  throw new Error('no seed fails');
}

const markdownOf = (report: BugReport): string =>
  filesOf({report, confirmation: {untried: 'this is a test'}})[REPORT_FILE];

const bodyOf = ({test: go}: BugReport): string[] =>
  (/^func Test.*\n([\s\S]*?)\n}/m.exec(go?.text ?? '')?.[1] ?? '').split('\n').map((line) => line.trim());

test('a known bug: the test asserts the event that the fixed release delivers', () => {
  const watch = {create_request: {key: 'a', start_revision: {$: 'rev', from: 'compacted', plus: 0}}};
  const calls = [
    call('KV/Put', {key: 'a', value: '1'}),
    call('Maintenance/Status', {}),
    call('KV/DeleteRange', {key: 'a'}),
    call('KV/Compact', {revision: {$: 'rev', from: 'head', plus: 0}}),
    {op: 'sleep', us: 300_000},
    {op: 'send', rpc: 'Watch/Watch', stream: 0, request: watch},
  ];
  const cluster = {memberCount: 1, release: '3.5.15'};
  const report = reportOf({cluster, exemptions: false, requests: [group(3_000_000, calls)]});
  expect(bodyOf(report).at(-1)).toBe(
    'require.Equal(t, []string{"watch 0: created", "watch 0: DELETE a= at revision 3"}, stream1.events(2, false))',
  );
  expect(markdownOf(report)).toContain(
    [
      'ctl m1 put a 1 || cannot',
      'ctl m1 del a || cannot',
      // The run has not waited for the compaction, but in real time the watch would race with it.
      'ctl m1 compaction 3 --physical || cannot',
      'watch watch1 m1 etcdctl --endpoints "$(client m1)" watch a --rev=3',
    ].join('\n'),
  );
  expect(markdownOf(report)).toContain('with its known bugs fixed');
  expect(markdownOf(report)).toContain("etcd: etcdsim's model of 3.5.15");
  expect(markdownOf(report)).toContain('flags: none');
  expect(markdownOf(report).match(/^### \w+ \w+/gm)).toEqual([
    '### What happened',
    '### What did',
    '### How can',
    '### Anything else',
    '### Etcd version',
  ]);
});

test('the id of a lease is a variable, and a key that looks like code stays text', () => {
  const key = '```\n$(x) `y` "fmt.Print" \u00ff';
  const calls = [
    call('Lease/LeaseGrant', {TTL: 600}, {bind: {kind: 'lease', slot: 0}}),
    call('KV/Put', {key, value: 'v'.repeat(100), lease: LEASE}),
  ];
  const cluster = {memberCount: 1, release: '3.6.14'};
  const report = reportOf({cluster, requests: [group(3_000_000, calls)]}, 'reject-small-requests');
  const body = bodyOf(report);
  expect(body).toContain('lease1 := lease1Resp.ID');
  expect(body.at(-2)).toContain(
    '{Key: []byte("```\\x0a$(x) `y` \\"fmt.Print\\" \\xff"), Value: []byte(strings.Repeat("v", 100)), Lease: lease1}',
  );
  expect(body.at(-1)).toBe('require.NoError(t, err)');
  expect(report.test?.text).not.toContain('\t"fmt"\n');
  expect(markdownOf(report)).toContain('````bash\n');
  expect(markdownOf(report)).toContain(
    'put $\'```\\x0a$(x) `y` "fmt.Print" \\xff\' "$(repeat v 100)" --lease="$lease1"',
  );
  expect(markdownOf(report)).toContain('error: etcdserver: request is too large');
});

const CRASH = {
  cluster: {memberCount: 1, release: '3.6.14'},
  world: {fsyncUsMin: 50_000},
  requests: [group(3_000_000, [call('KV/Put', {key: 'a', value: '1'})])],
};

test('a failure that needs another fault gets the replay, and no test', () => {
  const faults = [{kind: 'power-off', atUs: 3_020_000, durationUs: 100_000, target: {who: 'all'}}];
  const report = reportOf({...CRASH, faults}, 'ack-before-fsync', BLACK_BOX);
  expect(report.test).toBeUndefined();
  expect(report.obstacle).toContain('that a shell cannot cause (power cut)');
  expect(markdownOf(report)).toContain('etcdsim replay small.json');
  expect(markdownOf(report)).not.toContain('```bash');
  expect(markdownOf(report)).toMatch(
    /the steps of the simulated run.*KV\/Put.*The events of that run.*a write to \S+\.wal/s,
  );
});
