// runs/baseline/experiments/actions/wide-requests.ts: the actions that meet every history at once, transactions, and the requests of
// users with few permissions. They are composed of the forms in requests.ts.

import {isApiCall, type PlannedCall} from '../../../../cluster/clients/requests/request-schema.ts';
import type {Fields} from '../../../../cluster/protocol/generator/bindings.ts';
import {sharedCodec} from '../../../../cluster/protocol/generator/codec.ts';
import {call, revisionAt, USUAL_KEYS, watch} from '../../../../scenarios/search/space/calls.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import {type Action, byCaller, type Subject} from './action.ts';
import {KEYS, LEASES, LIVE_KEYS, REVISIONS, txnOf, WATCH_STREAM} from './histories.ts';
import {type Form, formsOf} from './requests.ts';

const ALL_KEYS = {meetsAllKeys: true} as const;
const PAGES = ['/health', '/livez', '/readyz', '/version', '/metrics'];
/** No other watch has it. */
const REUSED_ID = 60;
const [FIRST = 0, SECOND = 0, THIRD = 0] = REVISIONS;

function action(name: string, subjects: readonly Subject[], calls: PlannedCall[], more: Partial<Action> = {}): Action {
  const [first] = calls;
  const kind = first !== undefined && isApiCall(first) ? first.rpc : 'HTTP';
  return {name, kind, subjects, moves: [requests(name, ...calls)], rank: 0, ...more};
}

const eachKey = (field: string, request: Fields, keys = KEYS): PlannedCall[] => [
  txnOf(keys.map((key) => ({[field]: {...request, key}}))),
];

const ofKeys = (): Action[] => [
  action('a put of each key', ['keys'], eachKey('request_put', {value: 'each', prev_kv: true}), ALL_KEYS),
  action('a deletion of each key', ['keys'], eachKey('request_delete_range', {prev_kv: true}), ALL_KEYS),
  action('a put of each key with a lease', ['leases'], eachKey('request_put', {value: 'each', lease: LEASES.withKeys})),
  action(
    'a put of each key with ignore_lease',
    ['leases'],
    eachKey('request_put', {value: 'each', ignore_lease: true}, LIVE_KEYS),
    {rank: 1},
  ),
  action('a put of each key with ignore_value', ['leases'], eachKey('request_put', {ignore_value: true}, LIVE_KEYS), {
    rank: 1,
  }),
  action(
    'a read of each revision',
    ['keys'],
    [txnOf(REVISIONS.map((revision) => ({request_range: {...USUAL_KEYS, revision}})))],
    {isRead: true},
  ),
];

/** By target: the field, and values on both sides of what keys have. */
const COMPARED: Readonly<Record<string, readonly Fields[]>> = {
  VERSION: [{version: 0}, {version: 1}],
  CREATE: [{create_revision: 0}, {create_revision: FIRST}],
  MOD: [{mod_revision: 0}, {mod_revision: SECOND}],
  VALUE: [{value: 'v1'}],
  LEASE: [{lease: 0}, {lease: LEASES.withKeys}],
};

/** Nested transactions give each comparison its own result. */
function comparisons(): Action[] {
  const results = sharedCodec().fieldsOf('Compare').get('result')?.values ?? [];
  const keys: Fields[] = [...KEYS.map((key) => ({key})), USUAL_KEYS, {key: 'a', range_end: 'c'}];
  return Object.entries(COMPARED).flatMap(([target, values]) =>
    results.map((result, at) => {
      const compared = values.flatMap((value) =>
        keys.map((key) => ({request_txn: {compare: [{...key, ...value, target, result}]}})),
      );
      const name = `a comparison of each key (${target} ${result})`;
      return action(name, ['keys'], [txnOf(compared)], {rank: at === 0 && target === 'MOD' ? 0 : 1, isRead: true});
    }),
  );
}

const OPERATIONS = {
  request_put: 'PutRequest',
  request_delete_range: 'DeleteRangeRequest',
  request_range: 'RangeRequest',
};
const holds = (version: number): Fields[] => [{key: 'a', target: 'VERSION', result: 'EQUAL', version}];
/** `a` has the version 2. */
const guarded = (isMet: boolean, operations: readonly Fields[]): Fields => ({
  compare: holds(isMet ? 2 : 1),
  [isMet ? 'success' : 'failure']: operations,
});

/** Each operation in each branch of a transaction, and in one inside it that follows another with the other branch. */
export function transactions(formsOfType: (type: string) => Form[]): Action[] {
  const read = {request_range: USUAL_KEYS};
  const other = {request_txn: guarded(true, [read])};
  return Object.entries(OPERATIONS).flatMap(([field, type]) =>
    formsOfType(type).flatMap(({words, request, fields}, at) => {
      const own = [{[field]: request}];
      const noun = `a ${field.replace('request_', '').replace('_range', '')}${words}`;
      const shapes: [string, Fields][] = [
        [`a transaction with ${noun}`, guarded(true, [...own, read])],
        [`a nested transaction with ${noun}`, guarded(false, [other, {request_txn: guarded(false, own)}, read])],
      ];
      return shapes.map(([name, txn], depth) =>
        action(name, 'lease' in request ? ['keys', 'leases'] : ['keys'], [call('KV/Txn', txn)], {
          rank: at + depth === 0 ? 0 : 1,
          isRead: field === 'request_range',
          fields,
        }),
      );
    }),
  );
}

const eachWatched = (options: Fields): PlannedCall[] =>
  KEYS.map((key) => watch(WATCH_STREAM, {...options, key, range_end: ''}));

function watches(): Action[] {
  const filters = [[], ['NOPUT'], ['NODELETE']];
  const options = filters.flatMap((list) =>
    [false, true].map((prev_kv) => ({filters: list, prev_kv, fragment: prev_kv, start_revision: FIRST})),
  );
  return [
    action('a watch of each key', ['watches'], eachWatched({}), ALL_KEYS),
    action('a watch of each key from an old revision', ['watches'], eachWatched({start_revision: THIRD}), ALL_KEYS),
    action(
      'a watch of the history with each option',
      ['watches'],
      options.map((one) => watch(WATCH_STREAM, one)),
    ),
    action(
      'a watch from each revision',
      ['watches'],
      [...REVISIONS, revisionAt('head', 1)].map((from) => watch(WATCH_STREAM, {start_revision: from})),
    ),
    action(
      'a watch that takes the id of one that was just cancelled',
      ['watches'],
      [
        watch(WATCH_STREAM, {watch_id: REUSED_ID}),
        {...watch(WATCH_STREAM), request: {cancel_request: {watch_id: REUSED_ID}}},
        watch(WATCH_STREAM, {watch_id: REUSED_ID, prev_kv: true, fragment: true}),
      ],
      {rank: 1},
    ),
  ];
}

/** With one of these, a request needs a further permission. */
const GUARDED_FIELDS = ['prev_kv', 'lease', 'range_end'];
const GUARDED_KINDS = /^(KV|Watch\/Watch create|Lease)/;

/** The forms that are worth a hold. The differential test sends every form as every caller. */
function ofUsers(actions: readonly Action[]): Action[] {
  const fitting = actions.filter(
    ({kind, fields = []}) => GUARDED_KINDS.test(kind) && fields.every((field) => GUARDED_FIELDS.includes(field)),
  );
  return (['alice', 'bob'] as const).flatMap((caller) =>
    fitting.map((one): Action => {
      const isUsual = caller === 'alice' && one.rank === 0 && /^KV\/(Put|Range)$|^Watch/.test(one.kind);
      return {...byCaller(one, caller), subjects: ['users'], rank: isUsual ? 0 : 1};
    }),
  );
}

/** `single`: the actions of requests.ts. */
export function wideActions(single: readonly Action[]): Action[] {
  const txns = transactions((type) => formsOf(type).slice(0, type === 'RangeRequest' ? 1 : undefined));
  const pages = PAGES.map((path, at) =>
    action(`a GET of ${path}`, ['history'], [{op: 'http', path}], {rank: at === 0 ? 0 : 1, isRead: true}),
  );
  return [...ofKeys(), ...watches(), ...txns, ...comparisons(), ...pages, ...ofUsers([...single, ...txns])];
}
