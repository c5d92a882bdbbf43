import {describe, expect, it} from 'vitest';
import {INTERMEDIARY_CLIENT} from '../../history/package-calls.ts';
import {evaluate} from '../models/etcd-kv.ts';
import {ReplayStore} from '../models/replay-store.ts';
import {checkPackages} from './check-packages.ts';

const put = (key, value) => ({kind: 'put', key, value});
const get = (key) => ({kind: 'range', key});

/** Write number n has revision n + 2, and lasts from 100 n to 100 n + 10 µs. */
function failuresOf(writes, calls, {others = [], leftOut = new Set()} = {}) {
  const store = new ReplayStore(writes.map(({key}) => key));
  const operations = writes.map((request, id) => {
    const {changes, response} = evaluate(store, request);
    store.append(changes);
    const outcome = {kind: 'ok', response: {...response, revision: store.revision, member: 'm1'}};
    return {id, client: INTERMEDIARY_CLIENT, request, callUs: 100 * id, returnUs: 100 * id + 10, outcome};
  });
  const found = checkPackages({calls, operations: [...operations, ...others], store}, leftOut);
  return found.map(({rule, detail}) => (detail === undefined ? rule : `${rule}: ${detail}`));
}

const logged = (method, request, callUs = 0, response = {}) => ({
  client: 5_000,
  method,
  request,
  callUs,
  returnUs: callUs + 20,
  outcome: {kind: 'ok', response},
});
const done = (name, request, callUs) => logged(`${name}/call`, request, callUs, {kind: request.kind});
/** The calls that may have made these writes. */
const unanswered = (name, writes) => writes.map((write) => ({...done(name, write, 0), outcome: {kind: 'open'}}));

describe('leasing', () => {
  const key = '/leasing/a';
  const writes = [put(key, '1'), put(key, '2')];
  const puts = writes.map((write, at) => done('leasing', write, 100 * at));
  const kvs = [{key, value: '1', createRevision: 2, modRevision: 2, version: 1}];
  const read = (callUs, more = {}) =>
    logged('leasing/call', {...get(key), ...more}, callUs, {kind: 'range', kvs, count: 1, more: false, revision: 2});

  it('accepts an old value only until the next write has ended, or for a serializable read', () => {
    expect(failuresOf(writes, [...puts, read(50), read(105), read(200, {serializable: true})])).toEqual([]);
    expect(failuresOf(writes, [...puts, read(200)])).toEqual(['package-answer-wrong: leasing KV/Range value']);
  });

  it('does not judge reads after another client may have deleted the keys, and says so', () => {
    const request = {kind: 'delete-range', key: '\0', end: '\0'};
    const others = [{id: 2, client: 5_000, request, callUs: 150, outcome: {kind: 'open'}}];
    const leftOut = new Set();
    expect(failuresOf(writes, [...puts, read(200)], {others, leftOut})).toEqual([]);
    expect([...leftOut]).toEqual(['bypassed-leasing']);
  });

  it('finds a write that is lost, and one that is executed twice', () => {
    const lost = done('leasing', put(key, '3'), 300);
    expect(failuresOf(writes, [...puts, lost])).toEqual(['package-write-missing: leasing KV/Put']);
    expect(failuresOf([writes[0], writes[0]], [puts[0]])).toEqual(['package-write-repeated: leasing']);
  });
});

describe('STM', () => {
  const [A, B] = ['/stm/a', '/stm/b'];
  const writes = [put(A, '1'), put(A, '2'), put(B, '3'), put(A, '4')];
  const saw = (key, found) => ({do: 'get', key, found});
  const wrote = (key, value) => ({do: 'put', key, value, lease: '0'.repeat(16)});
  const failing = (steps, more = {}) =>
    ['SerializableSnapshot', 'Serializable', 'RepeatableReads', 'ReadCommitted'].map((isolation) => {
      const attempt = logged('stm/attempt', {isolation, steps, firstRevision: 2, ...more});
      return failuresOf(writes, [...unanswered('stm', writes), attempt])[0]?.split(':')[0] ?? '-';
    });
  const [READ, CONFLICT] = ['stm-read-wrong', 'stm-conflict-missed'];

  it.each([
    ['a value that was never stored', [saw(A, '9')], {}, [READ, READ, READ, READ]],
    ['a read that misses its own write', [wrote(A, '9'), saw(A, '1')], {}, [READ, READ, READ, READ]],
    ['two values of one key', [saw(A, '1'), saw(A, '2')], {}, [READ, READ, READ, '-']],
    ['reads of two revisions', [saw(A, '1'), saw(B, '3')], {}, [READ, READ, '-', '-']],
    ['a lost update', [saw(A, '1'), wrote(A, '4')], {committedAt: 5}, [CONFLICT, CONFLICT, CONFLICT, '-']],
    ['a write conflict', [saw('/stm/c', ''), wrote(A, '4')], {committedAt: 5}, [CONFLICT, '-', '-', '-']],
    ['an update', [saw(A, '2'), wrote(A, '4')], {committedAt: 5, firstRevision: 3}, ['-', '-', '-', '-']],
    ['a lost write', [wrote(B, '4')], {committedAt: 5}, Array(4).fill('stm-write-missing')],
  ])('judges %s by the level of isolation', (_, steps, more, expected) => {
    expect(failing(steps, more)).toEqual(expected);
  });
});

describe('naming', () => {
  const key = '/naming/service/a';
  const writes = ['1', '2'].map((Addr) => put(key, JSON.stringify({Op: 0, Addr, Metadata: Addr})));
  const puts = ['1', '2'].map((value, at) => done('naming', put(key, value), 100 * at));
  const shown = (source, ...addresses) =>
    failuresOf(writes, [
      ...puts,
      ...addresses.map((address) =>
        logged('naming/endpoints', {source, id: 1, endpoints: [{key, address, metadata: address}]}),
      ),
    ]);

  it('lets only List go back, and nothing show what was never stored', () => {
    expect(shown('List', '2', '1')).toEqual([]);
    expect(shown('resolver', '1', '2')).toEqual([]);
    expect(shown('NewWatchChannel', '2', '1')).toEqual(['endpoints-never-stored: naming NewWatchChannel']);
    expect(shown('List', '3')).toEqual(['endpoints-never-stored: naming List']);
  });
});
