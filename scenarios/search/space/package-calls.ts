// scenarios/search/space/package-calls.ts: requests that fit the packages of etcd's Go client. Each has few keys, so that
// calls concern each other.
import type {Random} from '../../../base/random.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import type {Fields} from '../../../cluster/protocol/generator/bindings.ts';
import {NAMING_PREFIX} from '../../../history/package-calls.ts';
import {call, edgeRevision, endWatches, numbered, revisionAt, sleep, WATCH, watch} from './calls.ts';
import {anyScale, oneIn} from './odds.ts';

const STREAM = 18;

const sometimes = (random: Random, odds: number, fields: Fields): Fields => (oneIn(random, odds) ? fields : {});
const someLease = (random: Random): Fields => ({lease: reference({$: 'lease', slot: random.below(2)})});
const recentRevision = (random: Random) =>
  random.pick([0, revisionAt('head'), revisionAt('head', -random.between(1, 3))]);
const putOf = (random: Random, key: string): Fields => ({
  key,
  value: numbered('p'),
  ...sometimes(random, 8, someLease(random)),
});

/** The range of all keys that begin with the prefix. */
function under(prefix: string): Fields {
  const stem = prefix.replace(/\xff+$/, '');
  const last = String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1);
  return {key: prefix, range_end: stem === '' ? '\0' : stem.slice(0, -1) + last};
}

function comparisonOf(random: Random, keys: Fields): Fields {
  const result = random.pick(['EQUAL', 'EQUAL', 'NOT_EQUAL', 'GREATER', 'LESS']);
  const operand = random.pick<Fields>([
    {target: 'VERSION', version: random.below(3)},
    {target: 'CREATE', create_revision: recentRevision(random)},
    {target: 'MOD', mod_revision: recentRevision(random)},
    {target: 'VALUE', value: random.pick(['', 'p'])},
    {target: 'LEASE', lease: 0},
  ]);
  return {...keys, result, ...operand};
}

const REVISION_FILTERS = ['min_mod_revision', 'max_mod_revision', 'min_create_revision', 'max_create_revision'];

const readOption = (random: Random): Fields =>
  random.pick<Fields>([
    {serializable: true},
    {keys_only: true},
    {count_only: true},
    {limit: 1},
    {revision: edgeRevision(random)},
    {[random.pick(REVISION_FILTERS)]: recentRevision(random)},
  ]);

/** Reads, writes and transactions of these keys and ranges. */
function ofKeys(random: Random, names: readonly string[], ranges: readonly Fields[]): PlannedCall {
  const key = random.pick(names);
  const keys = (): Fields => (oneIn(random, 3) ? random.pick(ranges) : {key: random.pick([key, ...names])});
  const read = (): Fields => ({...keys(), ...sometimes(random, 4, readOption(random))});
  const put = (): Fields => ({
    ...putOf(random, key),
    ...sometimes(
      random,
      6,
      random.pick<Fields>([{prev_kv: true}, {value: '', ignore_value: true}, {lease: 0, ignore_lease: true}]),
    ),
  });
  const deletion = (): Fields => ({...keys(), ...sometimes(random, 4, {prev_kv: true})});
  const branch = (): Fields[] =>
    random.pick<Fields[]>([
      [],
      [{request_range: read()}],
      [{request_put: put()}, {request_range: read()}],
      [{request_delete_range: deletion()}],
    ]);
  return random.pickWeighted([
    {weight: 5, item: call('KV/Range', read())},
    {weight: 3, item: call('KV/Put', put())},
    {weight: 1, item: call('KV/DeleteRange', deletion())},
    {weight: 2, item: call('KV/Txn', {compare: [comparisonOf(random, keys())], success: branch(), failure: branch()})},
  ]);
}

/** Callers overlap, and some of them are slow. */
const overlapping = (random: Random, one: PlannedCall): PlannedCall[] => [
  one.op === 'call' && oneIn(random, 3) ? {...one, detached: true} : one,
  ...(oneIn(random, 8) ? [sleep(anyScale(random, 1_000, 256_000))] : []),
];

/** Keys at both edges of a namespace, and next to it. */
export function ofNamespaces(random: Random): PlannedCall[] {
  const prefix = random.pick(['k', 'k/', 'k/', 'k\xff', '\xff']);
  const whole = {...under(prefix), key: `${prefix}\0`};
  const ranges = [whole, {...whole, key: `${prefix}1`}, {key: `${prefix}0`, range_end: `${prefix}2`}];
  const names = ['0', '1', '\xff'].map((name) => prefix + name);
  if (oneIn(random, 8)) return [watch(STREAM, {...random.pick(ranges), prev_kv: oneIn(random, 2)})];
  if (oneIn(random, 12))
    return [call('Lease/LeaseTimeToLive', {ID: reference({$: 'lease', slot: random.below(2)}), keys: true})];
  return [ofKeys(random, oneIn(random, 8) ? ['j', 'k', 'l'] : names, ranges)];
}

/** Reads that a member which lags behind can answer. */
export function ofStaleReads(random: Random): PlannedCall[] {
  const read = {key: 'k0', serializable: true};
  const reads = [call('KV/Range', read), call('KV/Txn', {success: [{request_range: read}]})];
  return [
    call('KV/Put', putOf(random, 'k0')),
    ...random.shuffle([...reads, ...reads, sleep(anyScale(random, 1_000, 64_000))]),
  ];
}

/** What the API server of Kubernetes sends. */
export function ofObjects(random: Random): PlannedCall[] {
  const key = random.pick(['k/a', 'k/a', 'k/b', 'k/c', 'k0']);
  const past = sometimes(random, 3, {revision: edgeRevision(random)});
  const optimistic = (operation: Fields): PlannedCall =>
    call('KV/Txn', {
      compare: [{key, target: 'MOD', result: 'EQUAL', mod_revision: recentRevision(random)}],
      success: [operation],
      failure: oneIn(random, 2) ? [{request_range: {key}}] : [],
    });
  const put = optimistic({request_put: putOf(random, key)});
  return random.pick<PlannedCall[]>([
    [put],
    [put],
    [call('KV/Put', putOf(random, key)), optimistic({request_delete_range: {key}})],
    [call('KV/Range', {key, ...past})],
    [call('KV/Range', {...under('k/'), key: random.pick(['k/', 'k/a\0']), limit: random.below(3), ...past})],
    [call('KV/Range', {...under('k/'), count_only: true})],
  ]);
}

/** Reads and watches between writes. The cache must reject an option that it does not support. */
export function ofCachedKeys(random: Random): PlannedCall[] {
  const key = random.pick(['k0', 'k1', 'k2']);
  const keys = random.pick([{key, range_end: ''}, under('k'), {key: 'k1', range_end: 'k3'}]);
  const put = call('KV/Put', putOf(random, key));
  return random.pick<PlannedCall[]>([
    [put, call('KV/Range', keys)],
    [{...put, times: random.between(2, 16)}],
    [put, call('KV/Range', {...keys, ...readOption(random)})],
    [call('KV/DeleteRange', keys)],
    [call('KV/Txn', {success: ['k0', 'k1', 'k2'].map((one) => ({request_put: putOf(random, one)}))})],
    [call('KV/Range', {...keys, serializable: oneIn(random, 2), revision: edgeRevision(random)})],
    [watch(STREAM, {...keys, start_revision: edgeRevision(random), progress_notify: oneIn(random, 3)})],
    [oneIn(random, 3) ? endWatches(STREAM) : {op: 'send', rpc: WATCH, stream: STREAM, request: {progress_request: {}}}],
  ]);
}

export function ofLeasedKeys(random: Random): PlannedCall[] {
  const names = ['/leasing/a', '/leasing/b'];
  // A plain read takes the key, and the same read later comes from that cache.
  const read = call('KV/Range', {key: random.pick(names)});
  const ranges = ['/leasing0', '/leasing/b', '\0'].map((range_end) => ({key: '/leasing/a', range_end}));
  const other = ofKeys(random, names, ranges);
  return [read, ...overlapping(random, other), read];
}

/** Transactions that run at the same time. Some contain another transaction, for which the application aborts them. */
export function ofTransactions(random: Random): PlannedCall[] {
  const key = (): string => random.pick(['/stm/a', '/stm/b', '/stm/c']);
  const step = (): Fields =>
    random.pickWeighted<Fields>([
      {weight: 12, item: {request_range: {key: key()}}},
      {weight: 12, item: {request_put: putOf(random, key())}},
      {weight: 3, item: {request_delete_range: {key: key()}}},
      {weight: 1, item: {request_txn: {}}},
    ]);
  const steps = (): Fields[] => [{request_range: {key: key()}}, ...Array.from({length: random.between(1, 4)}, step)];
  const compare = oneIn(random, 3)
    ? [{key: key(), target: 'MOD', result: 'EQUAL', mod_revision: recentRevision(random)}]
    : [];
  const transaction = call('KV/Txn', {compare, success: steps(), failure: steps()});
  return [{...transaction, times: random.between(1, 2), ...(oneIn(random, 3) ? {} : {detached: true})}];
}

/** One endpoint belongs to another service, whose name begins like that of the first. */
export function ofEndpoints(random: Random): PlannedCall[] {
  const [key = '', other = ''] = random.shuffle(['a', 'b', 'c']).map((name) => NAMING_PREFIX + name);
  const one = random.pickWeighted([
    {weight: 4, item: call('KV/Put', {...putOf(random, key), ...sometimes(random, 3, someLease(random))})},
    {weight: 1, item: call('KV/Put', putOf(random, `${NAMING_PREFIX.slice(0, -1)}2/a`))},
    {weight: 2, item: call('KV/DeleteRange', {key})},
    {
      weight: 2,
      item: call('KV/Txn', {success: [{request_put: putOf(random, key)}, {request_delete_range: {key: other}}]}),
    },
    {weight: 2, item: call('KV/Range', under(NAMING_PREFIX))},
  ]);
  return overlapping(random, one);
}
