// The list of actions has all that a reader needs for a case, and the story has each request that touches the finding.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {must} from '../../../base/assert.ts';
import {StepRecording} from '../../../cluster/evidence/step-recording.ts';
import {runCaseFile} from '../../../library/file/run-file.ts';
import {plain, type Story} from '../../../reports/story/story.ts';
import {parsePlan} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {failedRunIn} from '../../cause/failure.ts';
import {explainRun} from '../../explain.ts';
import {Budget} from '../../repeat/budget.ts';
import {transcriptOf} from '../../script/transcript-of.ts';
import {caseStory} from '../case-story.ts';
import {actionList} from './action-list.ts';
import {clusterActions} from './cluster-actions.ts';
import {withLastRepetition} from './last-repetition.ts';

const withoutTimes = (story: Story | undefined) => story?.actions?.map((line) => line.replace(/^ *[\d.]+ s {2}/, ''));

test('a failed audit shrinks to a few requests, which fail with other seeds too', async () => {
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part: 'keys', rounds: 1}];
  const cluster = {release: '3.6.14', memberCount: 1};
  const plan = parsePlan({planVersion: 1, cluster, traffic: {operationsPerSecond: 0.001}, steps}, 'plan');
  const plant = 'reject-small-requests';
  const run = must(failedRunIn(runPlan(plan, {seed: 1, plant}).record, plan), 'the audit finds the defect');
  const limits = {trialsMax: 20, budget: new Budget(30_000)};
  const {story, small} = must(await explainRun(run, {command: '', limits}), 'it fails again');
  const lines = withoutTimes(story) ?? [];
  expect(lines[0]).toBe('cluster: 1 member of etcd 3.6.14');
  expect(lines.at(-2)).toMatch(/^KV\/\w+ \{.*key: "a.*-> error "etcdserver: request is too large"$/);
  expect(story.small.requests).toBe(lines.filter((line) => /^\w+\/\w+ \{/.test(line)).length);
  expect(story.small.requests).toBeLessThan(Math.min(15, story.original.requests ?? 0));
  const again = runPlan(parsePlan(small.plan, 'small'), {seed: 7, plant}).record;
  expect(again.findings.map(({check}) => check)).toContain('audit');
});

const CASE = `
import {defineCase} from 'etcdsim';
export default defineCase('a transaction reads at revision -1', {members: 1}, async ({client, cluster}) => {
  await client.put('a', '1');
  await client.put('other', '\\x1b[2J');
  await client.compact({revision: 3});
  await client.get('a', {revision: -1});
  await cluster.member('m1').kill();
  await cluster.member('m1').start();
  await client.txn({then: [{get: {key: 'a', revision: -1}}]});
});
`;

test('the story of a case has the compaction and the revisions as they were sent', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const path = join(folder, 'negative.case.ts');
  writeFileSync(path, CASE);
  const small = await runCaseFile(path, {seed: 1, release: '3.6.14', overrides: undefined});
  const given = {original: small, small, known: undefined, isMinimal: true, trials: 1, command: '', place: ''};
  const story = caseStory({...given, listsActions: true});
  const events = story?.events.map(({text}) => plain(text)).join('\n');
  expect(events).toMatch(/writes a = 1.*Compact revision=3.*get a at revision -1.*txn .*get a at revision -1/s);
  expect(withoutTimes(story)?.filter((line) => !line.startsWith('wait'))).toEqual([
    'cluster: 1 member of etcd 3.6.14',
    'KV/Put {key: "a", value: "1"} -> revision 2',
    'KV/Put {key: "other", value: "\\x1b[2J"} -> revision 3',
    'KV/Compact {revision: 3} -> ok',
    'KV/Range {key: "a", revision: -1} -> 1 key, at revision 3',
    'kill m1',
    'start m1 (3.6.14)',
    expect.stringMatching(
      /^KV\/Txn \{success: \[\{request_range: \{key: "a", revision: -1\}\}\]\} -> error .*compacted/,
    ),
    expect.stringMatching(/^FAILURE: .*compacted/),
  ]);
});

test('equal requests show each way in which they have ended', () => {
  const put = {op: 'call', rpc: 'KV/Put', request: {key: 'p', value: 'v', lease: 7}};
  const target = {who: 'named', names: ['m1']};
  const grant = {op: 'call', rpc: 'Lease/LeaseGrant', request: {ID: 7, TTL: 2}};
  const puts = Array.from({length: 8}, () => [put, {op: 'sleep', us: 600_000}]).flat();
  const plan = parsePlan(
    {
      planVersion: 1,
      cluster: {release: '3.6.14', memberCount: 1},
      traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
      requests: [{atUs: 2_000_000, target, calls: [grant, ...puts]}],
      safetyUs: 8_000_000,
    },
    'plan',
  );
  const {record} = runPlan(plan, {seed: 1});
  const finding = {check: 'model', kind: 'violation', rule: 'stale-read', message: 'wrong', atUs: 7_900_000};
  const text = actionList({record, finding, steps: new StepRecording()}, transcriptOf(record)).lines.join('\n');
  expect(text).toMatch(/7 times KV\/Put .* -> ok \(\d\) and error ".*lease not found" \(\d\)/);
});

test('repetitions that have waited for their member are listed once, and counted', () => {
  const calls = ['KV/Put', 'KV/Range'].map((rpc) => ({op: 'call', rpc, request: {key: 'a'}}));
  const requests = [{atUs: 1_000_000, target: {who: 'all'}, calls}];
  const repeat = {fromUs: 1_000_000, everyUs: 10_000};
  const plan = parsePlan({planVersion: 1, cluster: {release: '3.6.14'}, requests, repeat, safetyUs: 2_000_000}, 'plan');
  const ofClients = Array.from({length: 8}, (_, at) => {
    const {rpc} = calls[at % 2];
    return {atUs: 1_101_000 + at, kind: 'request', rpc, text: rpc};
  });
  expect(withLastRepetition({ofCluster: [], ofClients}, plan, 1_102_000).map(({text}) => text)).toEqual([
    expect.stringContaining('REPEAT'),
    'the next 2 requests were sent 3 times just before, too',
    'KV/Put',
    'KV/Range',
  ]);
});

test('a crash is said once, and the exit that is the failure is left to the last line', () => {
  const timeline = [
    {kind: 'fault', atUs: 1, fault: 'power-off', members: ['m1'], detail: 'power lost'},
    ...['m1', 'm2'].map((member) => ({kind: 'stop', atUs: 2, member, how: 'panic', message: 'bad crc'})),
  ];
  const seen = {record: {plan: {}, members: [], timeline}, finding: {rule: 'member-exited', member: 'm2', atUs: 2}};
  expect(clusterActions({...seen, steps: {messages: []}}, {remarks: []}).map(({text}) => text)).toEqual([
    'm1 loses power',
    'm1 exits: bad crc',
  ]);
});
