// Each rule about leaks, panics and crashes fails on a server that has such a defect (.ci/etcd/3.7.5/leaky).
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findGo} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runStored} from '../testing/plans.ts';

const go = findGo();
/** Its installation has downloaded and compiled the same modules. */
const clean = findCurrentBinaries().get('3.7.5');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-leaky-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

const VARS = {op: 'http', path: '/debug/vars'};
/** A request of HTTP is not awaited. */
const CALLS = [VARS, {op: 'sleep', us: 50_000}];

function run(path: string, cluster: object, group: object): RunRecord {
  const plan = {
    cluster: {release: '3.7.5', memberCount: 1, electionTicks: 5, ...cluster},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    checksProcesses: true,
    examination: {awaitsTasks: true},
    requests: [{atUs: 1_500_000, target: {who: 'named', names: ['m1']}, calls: CALLS, ...group}],
    safetyUs: 2_500_000,
  };
  const record = runStored(plan, {seed: 1, engine: onBuilds(findBuilds([{path, place: path}]))});
  expect(record.leftOut.map(({name}) => name)).not.toContain('processes');
  return record;
}

function failuresOf({findings, leftOut}: RunRecord): string[] {
  expect(leftOut.map(({name}) => name)).not.toContain('leaks');
  return findings.map(({rule, detail}) => `${rule}: ${detail}`).sort();
}

const withDefects = (defects: string, group = {}): RunRecord => run(folder, {binaryFlags: {DEFECTS: defects}}, group);
const MEASURED = {measuresMemory: 'healthy'};

describe.runIf(go && clean)('a server with defects', () => {
  beforeAll(() => {
    const cwd = resolve(import.meta.dirname, '../../.ci/etcd/3.7.5');
    const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off'};
    execFileSync(go, ['build', '-trimpath', '-buildvcs=false', '-o', join(folder, 'etcd'), './leaky'], {cwd, env});
  }, 600_000);

  test('leaks a goroutine, a file and a connection, and its pool of workers is no leak', () => {
    expect(failuresOf(withDefects('goroutine,file,connection,pools'))).toEqual([
      'connections-leak: defects.leakConnection',
      'files-leak: defects.leakFile',
      'goroutines-leak: defects.leakGoroutine',
    ]);
  });

  test('leaks memory and raises a gauge, and its ring of recent objects is no leak', () => {
    expect(failuresOf(withDefects('memory,gauge,pools', MEASURED))).toEqual([
      'gauge-leaks: etcd_defects_pending',
      'memory-leaks: defects.leakMemory',
    ]);
  });

  test('the record of a leak names its actions, and a run of its plan repeats those without a suspicion', () => {
    const {plan} = withDefects('goroutine,gauge');
    expect(plan.repeatedActions).toHaveLength(1);
    // Nothing leads from a gauge to a request of HTTP.
    const engine = onBuilds(findBuilds([{path: folder, place: folder}]));
    const cluster = {...plan.cluster, binaryFlags: {DEFECTS: 'gauge'}};
    const failuresWith = (repeatedActions) =>
      failuresOf(runStored({...plan, cluster, repeatedActions}, {seed: 1, engine}));
    expect(failuresWith([])).toEqual([]);
    expect(failuresWith(plan.repeatedActions)).toEqual(['gauge-leaks: etcd_defects_pending']);
  });

  test('recovers from a panic', () => {
    const {findings} = withDefects('panic');
    expect(findings).toMatchObject([
      {check: 'recovered-panic', rule: 'panic-recovered', detail: 'defects.dereferenceNil'},
    ]);
  });

  test('crashes at its shutdown', () => {
    const {findings} = withDefects('crash');
    expect(findings).toMatchObject([{rule: 'exited-after-run', message: expect.stringContaining('its shutdown')}]);
  });
});

describe.runIf(clean)('what a clean member keeps for each write is no leak:', () => {
  const calls = [
    {op: 'call', rpc: 'Lease/LeaseGrant', request: {TTL: 600}},
    {op: 'call', rpc: 'KV/Put', request: {key: 'a', value: {$: 'repeat', text: 'v', count: 5_000}}},
  ];

  test('its log, its queue of leases, and the locks of small WAL files', () => {
    const cluster = {goVariables: {'wal.SegmentSizeBytes': 4_096}};
    expect(failuresOf(run(clean, cluster, {calls, ...MEASURED}))).toEqual([]);
  });

  test.each(['healthy', 'cut-off'])('its messages, in a cluster in which it is %s', (measuresMemory) => {
    const target = {who: 'followers', count: 1};
    expect(failuresOf(run(clean, {memberCount: 3}, {calls, target, measuresMemory}))).toEqual([]);
  });
});
