// Each generation of a cluster is judged for itself. Writes that the next one does not have may be lost, revisions may jump, but no revision
// that clients have seen may get another meaning.
import {describe, expect, test} from 'vitest';
import {stepNote} from '../history/notes.ts';
import type {KeyValue, KvRequest, KvStep, Operation, StepResponse} from '../history/operation.ts';
import type {StoreState} from '../history/run-record.ts';
import type {WatchLog} from '../history/watch-log.ts';
import {checkRun} from './check-run.ts';
import {splitByGeneration} from './generations.ts';
import type {RunEvidence} from './run-evidence.ts';

const pair = (key: string, value: string, modRevision: number): KeyValue => ({
  key,
  value,
  createRevision: modRevision,
  modRevision,
  version: 1,
});
const put = (key: string, value: string): KvStep => ({kind: 'put', key, value});
const done: StepResponse = {kind: 'put'};
const saw = (...kvs: KeyValue[]): StepResponse => ({kind: 'range', kvs, count: kvs.length, more: false});
const all: KvRequest = {kind: 'range', key: 'a', end: 'z'};

type Line = readonly [atUs: number, request: KvRequest, revision: number, response: StepResponse];

const operationsOf = (lines: readonly Line[]): Operation[] =>
  lines.map(([callUs, request, revision, response], id) => {
    const outcome = {kind: 'ok', response: {...response, revision, member: 'm1'}} as const;
    return {id, client: 0, request, callUs, returnUs: callUs + 5, outcome};
  });

/** a and b are written, then the cluster is restored from a snapshot that has only a. */
const before: Line[] = [
  [0, put('a', '1'), 2, done],
  [10, put('b', '1'), 3, done],
];
const UNTIL_US = 100;
const snapshot = (revision: number): StoreState => ({revision, kvs: [pair('a', '1', 2)]});
const checksOf = (lines: readonly Line[], initial: StoreState, more: Partial<RunEvidence> = {}) =>
  checkRun({operations: operationsOf([...before, ...lines]), earlier: [{untilUs: UNTIL_US}], initial, ...more}).map(
    ({check}) => check,
  );

describe('a restored cluster', () => {
  test('has the data of the snapshot; what was written later is lost', () => {
    expect(checksOf([[200, all, 2, saw(pair('a', '1', 2))]], snapshot(2))).toEqual([]);
    expect(checksOf([[200, all, 2, saw(pair('a', '1', 2), pair('b', '1', 3))]], snapshot(2))).toEqual([
      'linearizability',
    ]);
    expect(checksOf([[200, all, 2, saw()]], snapshot(2))).toEqual(['linearizability']);
  });

  test('starts at a higher revision with --bump-revision', () => {
    const lines: Line[] = [
      [200, put('c', '1'), 1003, done],
      [300, all, 1003, saw(pair('a', '1', 2), pair('c', '1', 1003))],
    ];
    expect(checksOf(lines, snapshot(1002))).toEqual([]);
    expect(checksOf(lines, snapshot(1001))).toContain('linearizability');
  });

  test('gives no other meaning to a revision that clients have seen', () => {
    const lines: Line[] = [[200, put('c', '1'), 3, done]];
    const timeline = [stepNote(UNTIL_US, undefined, {kind: 'snapshot-restore'})];
    expect(checksOf(lines, snapshot(2), {timeline})).toEqual(['revision-reuse']);
    expect(checksOf([[200, put('c', '1'), 4, done]], snapshot(3), {timeline})).toEqual([]);
  });

  test('may answer reads of revisions before its first one', () => {
    const past: KvRequest = {kind: 'range', key: 'a', revision: 2};
    expect(checksOf([[200, past, 1002, saw(pair('a', '1', 2))]], snapshot(1002))).toEqual([]);
  });

  test('each generation is judged by what its own members applied', () => {
    const lines: Line[] = [[200, put('c', '1'), 1003, done]];
    const applied = {earlier: [{untilUs: UNTIL_US, applied: [put('a', '1'), put('b', '1')]}], applied: [put('c', '1')]};
    expect(checksOf(lines, snapshot(1002), applied)).toEqual([]);
    const final = {member: 'm1', revision: 1002, kvs: snapshot(1002).kvs};
    expect(checksOf(lines, snapshot(1002), {...applied, finals: [final]})).toEqual(['durability']);
  });

  test('a lease that the next generation has revoked was not lost by the first one', () => {
    const lease = '0000000000000064';
    const leased = (returnUs: number): Partial<RunEvidence> => ({
      timeline: [{kind: 'role', atUs: 0, member: 'm1', role: 'leader', term: 2}],
      leases: [
        {
          lease,
          ttl: 5,
          calledUs: 20,
          grantedUs: 25,
          lastSentUs: 50,
          renewals: [{sentUs: returnUs - 5, returnUs, ttl: 0}],
        },
      ],
    });
    const revoked: Line = [200, {kind: 'lease-revoke', lease}, 2, {kind: 'lease-revoke'}];
    expect(checksOf([revoked], snapshot(2), leased(300))).toEqual([]);
    expect(checksOf([revoked], snapshot(2), leased(55))).toEqual(['lease']);
  });

  test('a write that was under way when the cluster ended may be in either, or in none', () => {
    const open: Line = [90, put('d', '1'), 4, done];
    const operations = operationsOf([...before, open, [200, all, 1002, saw(pair('a', '1', 2))]]).map((operation) =>
      operation.callUs === 90 ? {...operation, returnUs: 150} : operation,
    );
    expect(checkRun({operations, earlier: [{untilUs: UNTIL_US}], initial: snapshot(1002)})).toEqual([]);
  });
});

describe('a watch that continues in the next generation', () => {
  const watch = (startRevision: number, modRevision: number): WatchLog => ({
    id: 0,
    client: 0,
    request: {key: 'a', rangeEnd: 'z'},
    openedUs: 0,
    entries: [
      {kind: 'created', atUs: 1, revision: 1},
      {kind: 'events', atUs: 20, revision: 3, events: [eventOf('a', 2), eventOf('b', 3)]},
      {kind: 'resumed', atUs: 150, startRevision},
      {kind: 'created', atUs: 151, revision: 1002},
      {kind: 'events', atUs: 250, revision: modRevision, events: [eventOf('c', modRevision)]},
    ],
  });
  const eventOf = (key: string, modRevision: number) =>
    ({type: 'put', key, value: '1', modRevision, createRevision: modRevision, version: 1}) as const;
  const judge = (modRevision: number, one = watch(4, modRevision)) =>
    checksOf([[200, put('c', '1'), 1003, done]], snapshot(1002), {
      watches: [one],
      applied: [put('c', '1')],
      settled: {atUs: 300, revision: 1003},
    });

  test('receives its events, and they are checked', () => {
    expect(judge(1003)).toEqual([]);
    expect(judge(1004)).toContain('watch-content');
  });

  test('belongs to it if only the new cluster answered its request', () => {
    const late = (modRevision: number): WatchLog => {
      const {entries, ...one} = watch(4, modRevision);
      return {...one, openedUs: UNTIL_US - 1, entries: entries.slice(3)};
    };
    expect(judge(1003, late(1003))).toEqual([]);
    expect(judge(1004, late(1004))).toContain('watch-content');
  });
});

test('a call that outlasts its generation is open in both', () => {
  const outcome = {kind: 'error', error: 'Canceled', effect: 'unknown'} as const;
  const calls = [{client: 0, method: 'Lock/Lock', request: {name: 'l'}, callUs: 15, returnUs: 25, outcome}];
  const generations = splitByGeneration({
    operations: [],
    calls,
    earlier: [{untilUs: 10}, {untilUs: 20}, {untilUs: 30}],
  });
  expect(generations.map((one) => one.calls?.map((call) => call.outcome.kind))).toEqual([[], ['open'], ['open'], []]);
});

test('a later generation can have inherited users, also if no key was ever written', () => {
  const outcome = {kind: 'ok', response: {}} as const;
  const calls = [{client: 0, method: 'Auth/UserDelete', request: {name: 'ann'}, callUs: 15, returnUs: 16, outcome}];
  expect(checkRun({operations: [], calls, earlier: [{untilUs: 10}]})).toEqual([]);
  expect(checkRun({operations: [], calls})).toMatchObject([{rule: 'wrong-auth-answer'}]);
});

test('each generation knows that its callers went through a client, which has tokens of its own', () => {
  const through = {through: 'clientv3', firstCallerThrough: 5_000};
  expect(splitByGeneration({operations: [], earlier: [{untilUs: 100}], ...through})).toMatchObject([through, through]);
});
