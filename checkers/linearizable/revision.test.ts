// One injected violation each, and correct histories without findings; then the sweep compared with the search on
// random histories.
import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import type {KeyValue, KvRequest, Operation, Outcome, StepResponse} from '../../history/operation.ts';
import {etcdModel, toCalls} from '../models/etcd-search.ts';
import {searchPartition} from '../porcupine/search.ts';
import {isLinearizable} from '../testing/brute-force.ts';
import {corruptHistory, randomHistory} from '../testing/random-history.ts';
import {checkByRevision} from './revision.ts';

type Line = Omit<Operation, 'id'>;

const pair = (key: string, value: string, create: number, mod = create, version = 1): KeyValue => ({
  key,
  value,
  createRevision: create,
  modRevision: mod,
  version,
});
const at = (
  client: number,
  callUs: number,
  returnUs: number | undefined,
  request: KvRequest,
  outcome: Outcome,
): Line => ({
  client,
  callUs,
  returnUs,
  request,
  outcome,
});
const ok = (response: StepResponse, revision: number): Outcome => ({
  kind: 'ok',
  response: {...response, revision, member: 'm1'},
});
const put = (key: string, value: string): KvRequest => ({kind: 'put', key, value});
const get = (key: string): KvRequest => ({kind: 'range', key});
const saw = (...kvs: KeyValue[]): StepResponse => ({kind: 'range', kvs, count: kvs.length, more: false});
const done: StepResponse = {kind: 'put'};
const lost: Outcome = {kind: 'error', error: 'timeout', effect: 'unknown'};
const refused: Outcome = {kind: 'error', error: 'no leader', effect: 'none'};
const open: Outcome = {kind: 'open'};

const judge = (lines: readonly Line[]) =>
  checkByRevision(
    lines.map((line, id) => ({id, ...line})),
    {stepsMax: 100_000},
  );

const honest: readonly [string, readonly Line[]][] = [
  ['nothing at all', []],
  ['a put and a read', [at(0, 0, 1, put('a', '1'), ok(done, 2)), at(0, 2, 3, get('a'), ok(saw(pair('a', '1', 2)), 2))]],
  [
    'two puts at once in either order',
    [at(0, 0, 9, put('a', '1'), ok(done, 3)), at(1, 0, 9, put('a', '2'), ok(done, 2))],
  ],
  [
    'a read concurrent with a put sees the state before it',
    [at(0, 0, 9, put('a', '1'), ok(done, 2)), at(1, 5, 6, get('a'), ok(saw(), 1))],
  ],
  ['a rejected put', [at(0, 0, 1, put('a', '1'), refused), at(0, 2, 3, get('a'), ok(saw(), 1))]],
  [
    'an unanswered put that took effect late',
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(0, 2, 3, get('a'), ok(saw(), 1)),
      at(0, 4, 5, get('a'), ok(saw(pair('a', '1', 2)), 2)),
    ],
  ],
  [
    'a transaction that changed two keys, one of which is in a response (swarm seed 112)',
    [
      at(0, 0, 1, put('b', '0'), ok(done, 2)),
      at(1, 2, 3, put('b', 'x'), lost),
      at(2, 4, 5, {kind: 'txn', compare: [], success: [put('a', '1'), put('b', '1')], failure: []}, lost),
      at(0, 6, 7, put('b', '2'), ok(done, 5)),
      at(0, 8, 9, get('a'), ok(saw(pair('a', '1', 4)), 5)),
      at(0, 10, 11, get('b'), ok(saw(pair('b', '2', 2, 5, 4)), 5)),
    ],
  ],
  ['an open put that never did', [at(0, 0, undefined, put('a', '1'), open), at(1, 2, 3, get('a'), ok(saw(), 1))]],
  [
    'of two unanswered puts the one that no client saw came first',
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 1, put('a', '2'), lost),
      at(2, 2, 3, get('a'), ok(saw(pair('a', '1', 2, 3, 2)), 3)),
    ],
  ],
  [
    'which of two unanswered puts was first shows only later',
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 1, put('b', '1'), lost),
      at(2, 2, 3, put('c', '1'), ok(done, 3)),
      at(2, 4, 5, get('b'), ok(saw(), 3)),
      at(2, 6, 7, get('a'), ok(saw(pair('a', '1', 2)), 3)),
    ],
  ],
  [
    'a first choice that later answers refute',
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 1, {kind: 'delete-range', key: 'k'}, lost),
      at(2, 0, 1, put('k', '0'), ok(done, 2)),
      at(2, 2, 3, put('c', '1'), ok(done, 4)),
      at(
        2,
        4,
        5,
        {kind: 'range', key: 'a', end: 'z', countOnly: true},
        ok({kind: 'range', kvs: [], count: 1, more: false}, 4),
      ),
    ],
  ],
  [
    'a delete of nothing and a failed guard do not move the revision',
    [
      at(0, 0, 1, {kind: 'delete-range', key: 'a'}, ok({kind: 'delete-range', deleted: 0}, 1)),
      at(
        0,
        2,
        3,
        {
          kind: 'txn',
          compare: [{key: 'a', target: 'version', result: 'greater', operand: 0}],
          success: [{kind: 'put', key: 'a', value: '1'}],
          failure: [],
        },
        ok({kind: 'txn', succeeded: false, responses: []}, 1),
      ),
      at(0, 4, 5, put('a', '1'), ok(done, 2)),
    ],
  ],
];

const broken: readonly [string, readonly number[], readonly Line[]][] = [
  ['a stale read', [1, 0], [at(0, 0, 1, put('a', '1'), ok(done, 2)), at(1, 2, 3, get('a'), ok(saw(), 1))]],
  [
    'a read that shows an old value at a new revision',
    [2, 1],
    [
      at(0, 0, 1, put('a', '1'), ok(done, 2)),
      at(0, 2, 3, put('a', '2'), ok(done, 3)),
      at(0, 4, 5, get('a'), ok(saw(pair('a', '1', 2)), 3)),
    ],
  ],
  ['a lost acknowledged put', [1, 0], [at(0, 0, 1, put('a', '1'), ok(done, 2)), at(0, 2, 3, get('a'), ok(saw(), 2))]],
  [
    'one revision for two puts',
    [1, 0],
    [at(0, 0, 9, put('a', '1'), ok(done, 2)), at(1, 0, 9, put('b', '1'), ok(done, 2))],
  ],
  [
    'a put applied twice',
    [1],
    [at(0, 0, 1, put('a', '1'), ok(done, 2)), at(0, 2, 3, get('a'), ok(saw(pair('a', '1', 2, 3, 2)), 3))],
  ],
  [
    'a rejected put that took effect',
    [1],
    [at(0, 0, 1, put('a', '1'), refused), at(0, 2, 3, get('a'), ok(saw(pair('a', '1', 2)), 2))],
  ],
  [
    'an unanswered put seen before it was sent',
    [0],
    [at(0, 0, 1, get('a'), ok(saw(pair('a', '1', 2)), 2)), at(1, 2, 3, put('a', '1'), lost)],
  ],
  [
    'an unanswered put that took effect twice',
    [2],
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 9, put('a', '2'), ok(done, 3)),
      at(0, 10, 11, put('b', '2'), ok(done, 5)),
    ],
  ],
  [
    'a revision without a write',
    [1],
    [at(0, 0, 1, put('a', '1'), ok(done, 2)), at(0, 2, 3, put('a', '2'), ok(done, 4))],
  ],
  [
    'an unanswered put seen, then unseen',
    [3, 2],
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 1, get('a'), ok(saw(pair('a', '1', 2)), 2)),
      at(1, 2, 3, put('b', '1'), ok(done, 3)),
      at(1, 4, 5, get('a'), ok(saw(), 2)),
    ],
  ],
  [
    'a delete that took more than there was',
    [1, 0],
    [
      at(0, 0, 1, put('a', '1'), ok(done, 2)),
      at(0, 2, 3, {kind: 'delete-range', key: 'a'}, ok({kind: 'delete-range', deleted: 2}, 3)),
    ],
  ],
  [
    'a guard that held though it did not',
    [1],
    [
      at(0, 0, 1, put('a', '1'), ok(done, 2)),
      at(
        0,
        2,
        3,
        {
          kind: 'txn',
          compare: [{key: 'a', target: 'value', result: 'equal', operand: '2'}],
          success: [put('a', '3')],
          failure: [],
        },
        ok({kind: 'txn', succeeded: true, responses: [done]}, 3),
      ),
    ],
  ],
  [
    'a wrong previous pair',
    [1, 0],
    [
      at(0, 0, 1, put('a', '1'), ok(done, 2)),
      at(0, 2, 3, {kind: 'put', key: 'a', value: '2', prevKv: true}, ok({kind: 'put', prevKv: pair('a', '0', 2)}, 3)),
    ],
  ],
  [
    'a past revision that changed',
    [2, 1],
    [
      at(0, 0, 1, put('a', '1'), ok(done, 2)),
      at(0, 2, 3, put('a', '2'), ok(done, 3)),
      at(0, 4, 5, {kind: 'range', key: 'a', revision: 2}, ok(saw(pair('a', '2', 2)), 3)),
    ],
  ],
  [
    'no choice of unanswered writes explains the reads',
    [3],
    [
      at(0, 0, 1, put('a', '1'), lost),
      at(1, 0, 1, put('b', '1'), lost),
      at(2, 2, 3, put('c', '1'), ok(done, 3)),
      at(
        2,
        4,
        5,
        {kind: 'range', key: 'a', end: 'c', countOnly: true},
        ok({kind: 'range', kvs: [], count: 2, more: false}, 3),
      ),
    ],
  ],
];

test.each(honest)('accepted: %s', (_name, lines) => {
  expect(judge(lines).kind).toBe('ok');
});

test.each(broken)('found: %s', (_name, operations, lines) => {
  const result = judge(lines);
  expect(result.kind).toBe('violation');
  if (result.kind === 'violation') expect(result.violation.operations).toEqual(operations);
});

const shape = fc.record({
  seed: fc.integer({min: 0}),
  clientCount: fc.integer({min: 2, max: 5}),
  keyCount: fc.integer({min: 1, max: 3}),
  unknown: fc.integer({min: 0, max: 4}).map((numerator) => ({numerator, denominator: 10})),
  rangePercent: fc.constant(30),
  txnPercent: fc.constant(20),
  deletePercent: fc.constant(10),
  serializable: fc.constant({numerator: 0, denominator: 1}),
  valueCount: fc.constantFrom(0, 3),
});

describe('sweep, search and definition agree', () => {
  test('on small histories, honest and corrupted, with the definition', async () => {
    const seen = {ok: 0, violation: 0, unknown: 0};
    const property = fc.property(shape, fc.integer({min: 1, max: 6}), fc.boolean(), (options, operationCount, lie) => {
      const drawn = randomHistory({...options, operationCount});
      const operations = lie ? corruptHistory(drawn, options.seed) : drawn;
      const want = isLinearizable(etcdModel(), toCalls(operations)) ? 'ok' : 'violation';
      const {kind} = checkByRevision(operations, {stepsMax: 1e6});
      expect(kind).toBe(want);
      expect(searchPartition(etcdModel(), toCalls(operations), 1e6).kind).toBe(want);
      seen[kind]++;
      if (!lie) expect(kind).toBe('ok');
    });
    await fc.assert(property, {seed: 3, numRuns: 1_000});
    expect(seen.violation).toBeGreaterThan(50);
  });

  test('on longer ones, wherever both end', async () => {
    let both = 0;
    const property = fc.property(shape, fc.integer({min: 7, max: 30}), fc.boolean(), (options, operationCount, lie) => {
      const drawn = randomHistory({...options, operationCount});
      const operations = lie ? corruptHistory(drawn, options.seed) : drawn;
      const sweep = checkByRevision(operations, {stepsMax: 1e6}).kind;
      const search = searchPartition(etcdModel(), toCalls(operations), 30_000).kind;
      if (!lie) expect(sweep).toBe('ok');
      if (sweep === 'unknown' || search === 'unknown') return;
      both++;
      expect(sweep).toBe(search);
    });
    await fc.assert(property, {seed: 4, numRuns: 1_500});
    expect(both).toBeGreaterThan(1_300);
  });

  test('honest histories of a run are accepted within the budget', () => {
    for (let seed = 0; seed < 30; seed++) {
      const operations = randomHistory({
        seed,
        clientCount: 8,
        operationCount: 1_500,
        keyCount: 10,
        unknown: {numerator: 5, denominator: 100},
        rangePercent: 40,
        txnPercent: 15,
        deletePercent: 5,
        serializable: {numerator: 0, denominator: 1},
        valueCount: 0,
      });
      expect(checkByRevision(operations, {stepsMax: 5e6}).kind).toBe('ok');
    }
  });
});

// Seeds that once had another verdict: a hole at the end of a searched stretch that stayed empty, and keys of writes
// not chosen that were taken for certain.
test.each([19_019, 21_232])('seed %i, corrupted and not', (seed) => {
  const drawn = randomHistory({
    seed,
    clientCount: 2 + (seed % 4),
    operationCount: 6 + (seed % 25),
    keyCount: 1 + (seed % 3),
    unknown: {numerator: seed % 5, denominator: 10},
    rangePercent: 30,
    txnPercent: 20,
    deletePercent: 10,
    serializable: {numerator: 0, denominator: 1},
    valueCount: seed % 2 === 0 ? 0 : 3,
  });
  for (const operations of [drawn, corruptHistory(drawn, seed)]) {
    const {kind} = checkByRevision(operations, {stepsMax: 1e6});
    expect(kind).toBe(searchPartition(etcdModel(), toCalls(operations), 1e6).kind);
  }
});

test('writes without a response that scan a large store use up the budget sooner', () => {
  const scan = {kind: 'range', key: 'k', end: 'l'};
  const guarded = (key) => ({kind: 'txn', compare: [], success: [put(key, 'x'), scan], failure: []});
  const unanswered = Array.from({length: 12}, (_, client) => at(client, 0, undefined, guarded(`a${client}`), open));
  // No order gives this count, which only the search can prove.
  const count = {kind: 'range', kvs: [], count: 7, more: false};
  const last = at(12, 10, 11, {kind: 'range', key: 'a', end: 'b', countOnly: true}, ok(count, 7));
  const operations = [...unanswered, last].map((line, id) => ({id, ...line}));
  const stepsWith = (keyCount) => {
    const kvs = Array.from({length: keyCount}, (_, number) => pair(`k${1_000 + number}`, 'v', 1));
    return checkByRevision(operations, {stepsMax: 2_000, initial: {revision: 1, kvs}}).steps;
  };
  expect(stepsWith(0)).toBeGreaterThanOrEqual(2_000);
  expect(stepsWith(640)).toBeLessThan(300);
});

test('out of budget is unknown', () => {
  const lines = [
    ...['a', 'b', 'c', 'd', 'e', 'f'].map((key) => at(0, 0, 1, put(key, '1'), lost)),
    at(2, 2, 3, put('z', '1'), ok(done, 5)),
    at(
      2,
      4,
      5,
      {kind: 'range', key: 'a', end: 'y', countOnly: true},
      ok({kind: 'range', kvs: [], count: 2, more: false}, 5),
    ),
  ];
  const operations = lines.map((line, id) => ({id, ...line}));
  expect(checkByRevision(operations, {stepsMax: 1e6}).kind).toBe('violation');
  expect(checkByRevision(operations, {stepsMax: 3}).kind).toBe('unknown');
});

test('two puts without a response leave the past of their key uncertain, even if no response tells them apart', () => {
  const open = (id, value) => ({
    id,
    client: id,
    request: {kind: 'put', key: 'a', value},
    callUs: 1,
    outcome: {kind: 'open'},
  });
  const last = {...open(2, 'z'), callUs: 2, returnUs: 3, outcome: {kind: 'ok', response: {kind: 'put', revision: 4}}};
  expect(checkByRevision([open(0, 'x'), open(1, 'y'), last], {stepsMax: 1_000}).uncertainKeys).toEqual(new Set(['a']));
});
