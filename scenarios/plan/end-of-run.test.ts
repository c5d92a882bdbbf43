// What a run does at its end: it waits for its watches, names lost writes, and its record is judged by `check` as the run was.

import {describe, expect, test} from 'vitest';
import {checkHistory} from '../../checkers/check-history.ts';
import {persistedFromSteps} from '../../checkers/watch/persisted-writes.ts';
import {lateWatches} from '../../cluster/evidence/late-watches.ts';
import type {KvStep} from '../../history/operation.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEntry} from '../../history/watch-log.ts';
import {audits} from '../catalog/audits.ts';
import {chains} from '../catalog/chains.ts';
import {SCENARIOS} from '../catalog.ts';
import {planOf, runScenario} from '../run-scenario.ts';
import {passUntil, reaches, runUntil} from '../testing/plans.ts';

const checksOf = (record: RunRecord) => checkHistory(encodeRunRecord(record), {place: 'run.json'});

test('every scenario has between 0 and 3 watchers, drawn from the seed, and more only if a member is cut off from its peers', () => {
  // Leases need a long run without other clients; chains, failpoints and rare faults need the same clients each time; clients of the v2 API replace them.
  const fixed = [
    ...chains.map(({name}) => name),
    'long-leases',
    'failpoints',
    'rare-elections',
    'rare-faults',
    'rare-setups',
    'search',
    'upgrade-from-0.4',
    'upgrade-from-2',
    'v2-clients',
    'v2-data',
  ];
  // An audit is the only client of its cluster.
  for (const {name} of SCENARIOS.filter((scenario) => !fixed.includes(scenario.name) && !audits.includes(scenario))) {
    const plans = Array.from({length: 40}, (_, seed) => planOf(name, {seed}));
    const usual = plans.filter(({traffic, cluster}) => traffic.watcherCount !== 2 * cluster.memberCount);
    const counts = new Set(usual.map(({traffic}) => traffic.watcherCount));
    expect([...counts].sort(), name).toEqual([0, 1, 2, 3]);
  }
});

test('a watch whose member lost power receives the last events all the same', () => {
  const fault = {kind: 'power-off', atUs: 3_000_000, durationUs: 1_000_000, target: {who: 'all'}};
  const overrides = [
    {path: 'traffic.watcherCount', value: 3},
    {path: 'faults', value: [fault]},
  ];
  const record = runScenario('healthy', {seed: 1, overrides});
  expect(record.findings).toEqual([]);
  expect(record.settled?.revision).toBe(record.finalStates?.[0]?.revision);
  expect(checksOf(record)).toMatchObject({verdict: 'ok', recorded: []});
  // The same record with one event less.
  const watches = record.watches?.map((watch) => {
    const last = watch.entries.findLastIndex(({kind}) => kind === 'events');
    return watch.closedUs === undefined ? {...watch, entries: watch.entries.filter((_, at) => at !== last)} : watch;
  });
  expect(checksOf({...record, watches}).findings.map(({check}) => check)).toContain('watch-delivery');
});

test('a run has final states, although a client sends a request while the run waits for watches', () => {
  // Slow links keep the watches late and the requests open.
  const plan = {
    cluster: {release: '3.6.0'},
    world: {linkLatencyUsMin: 10_000, linkLatencyUsSpread: 20_000},
    traffic: {clientCount: 2, operationsPerSecond: 20, watcherCount: 3, workloads: {leaseHolders: 3, watchCrowds: 2}},
    safetyUs: 3_000_000,
  };
  const {verdict, finalStates, cluster} = passUntil(plan, reaches('run: busy again after the wait for watches'));
  expect([verdict, finalStates?.length, cluster?.isSettled]).toEqual(['ok', 1, true]);
});

test('the write that a member was storing when it lost power for good is in the record: watchers have seen it', () => {
  const target = {who: 'all'};
  const plan = {
    cluster: {release: '3.5.33', memberCount: 1, backendBatchLimit: 1},
    world: {fsyncUsMin: 20_000},
    traffic: {watcherCount: 3, clientCount: 8, operationsPerSecond: 0},
    safetyUs: 4_000_000,
    faults: [
      {kind: 'bad-sectors', file: 'wal', damage: 'corrupt', oneIn: 1, atUs: 2_000_000, durationUs: 1_100_000, target},
      {kind: 'power-off', atUs: 4_000_000, durationUs: 1_000_000, target},
    ],
  };
  const lastSeen = ({watches = []}: RunRecord) =>
    Math.max(
      ...watches.flatMap(({entries}) => entries.map((entry) => ('revision' in entry ? (entry.revision ?? 0) : 0))),
    );
  const record = passUntil(plan, (run) =>
    run.operations.every(({outcome}) => outcome.kind !== 'ok' || outcome.response.revision < lastSeen(run)),
  );
  expect(record.applied).toHaveLength(lastSeen(record) - 1);
});

test('an acknowledged write that is lost is named, although another check stopped the run first', () => {
  // A single member of this release responds before its fsync: #14370.
  const plan = {
    cluster: {release: '3.4.20', memberCount: 1},
    world: {fsyncUsMin: 40_000},
    faults: [{kind: 'power-off', atUs: 3_000_000, durationUs: 500_000, target: {who: 'all'}}],
    safetyUs: 8_000_000,
  };
  const record = runUntil(
    plan,
    ({findings, finalStates}) => finalStates === undefined && findings.some(({check}) => check === 'state-agreement'),
  );
  const [lost, stop] = record.findings;
  expect(lost?.message).toMatch(/^acknowledged write lost: operation \d+ of client \d+ \(/);
  expect(lost?.atEvent).toBe(stop?.atEvent);
  expect(stop?.check).toBe('state-agreement');
  expect(checksOf(record)).toMatchObject({verdict: 'violation', recorded: record.findings});
});

describe('late watches', () => {
  const put = (key: string): KvStep => ({kind: 'put', key, value: 'x'});
  // 2: a, 3: b, 4: delete a.
  const writes = persistedFromSteps([put('a'), put('b'), {kind: 'delete-range', key: 'a'}]);
  const created: WatchLogEntry = {kind: 'created', atUs: 0, revision: 1};
  const event = (key: string, modRevision: number): WatchLogEntry => {
    const events = [{type: 'put', key, value: 'x', modRevision, createRevision: modRevision, version: 1} as const];
    return {kind: 'events', atUs: 0, revision: modRevision, events};
  };
  test.each<[string, Partial<WatchLog>, boolean]>([
    ['not created', {entries: []}, true],
    ['without any event', {entries: [created]}, true],
    ['without the last event', {entries: [created, event('a', 2), event('b', 3)]}, true],
    [
      'with a filter for the last event',
      {request: {key: 'a', filters: ['no-delete']}, entries: [created, event('a', 2)]},
      false,
    ],
    ['of a key that did not change later', {request: {key: 'b'}, entries: [created, event('b', 3)]}, false],
    ['created after the last event', {entries: [{...created, revision: 4}]}, false],
    ['from a future revision', {request: {key: 'a', startRevision: 9}, entries: [created]}, false],
    ['with a progress notification', {entries: [created, {kind: 'progress', atUs: 0, revision: 4}]}, false],
    ['cancelled', {entries: [created], closedUs: 1}, false],
  ])('%s', (_name, changed, isLate) => {
    const watch: WatchLog = {
      id: 0,
      client: 0,
      request: {key: 'a', rangeEnd: 'c'},
      openedUs: 0,
      entries: [],
      ...changed,
    };
    expect(lateWatches([watch], writes ?? expect.fail()).length).toBe(isLate ? 1 : 0);
  });
});
