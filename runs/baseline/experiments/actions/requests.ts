// runs/baseline/experiments/actions/requests.ts: an action for each RPC of the API's schema, and one for each value of each of its
// fields. So a new RPC or field needs no entry here. Values are chosen by what a field's name says, and meet the histories.

import {Random} from '../../../../base/random.ts';
import {onlyReads} from '../../../../base/rpcs.ts';
import type {ApiCall} from '../../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../../cluster/protocol/generator/arbitraries.ts';
import type {Fields} from '../../../../cluster/protocol/generator/bindings.ts';
import {type FieldShape, type Plain, type Rpc, sharedCodec} from '../../../../cluster/protocol/generator/codec.ts';
import {revisionAt, USUAL_KEYS} from '../../../../scenarios/search/space/calls.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import type {Action, Subject} from './action.ts';
import {LEARNERS, LEASES, PASSWORD, peerUrls, REVISIONS, WATCH_STREAM} from './histories.ts';

/** By what each is called. The first one is the usual one; a field that mostly has none begins with `none`. */
type Values = Readonly<Record<string, Plain | undefined>>;

const none = undefined;
const member = (index: number): Plain => reference({$: 'member', index});
const bytes = (count: number): Plain => reference({$: 'repeat', text: 'x', count});
const permission = (permType: string, keys: Fields = USUAL_KEYS): Fields => ({permType, ...keys});
const [, OLD = 0, NEWER = 0] = REVISIONS;
const OF_LEASES: Values = {
  'a lease with keys': LEASES.withKeys,
  'an empty lease': LEASES.empty,
  'a revoked lease': LEASES.revoked,
};

/** By `Message.field`. The first pattern that matches counts. */
const VALUES: readonly (readonly [RegExp, Values])[] = [
  [/^UnlockRequest\.key/, {held: reference({$: 'lock', slot: 0})}],
  [/^(Lock|Campaign)Request\.name/, {free: 'l2', 'that is taken': 'l0', 'of an election': 'l1'}],
  [/^LeaderRequest\.name/, {held: 'l1', 'without a leader': 'l2'}],
  [/^(Lock|Campaign)Request\.lease/, {own: LEASES.withMovedKey, 'of the holder': LEASES.withKeys}],
  [/\.leader$/, {held: reference({$: 'leader', slot: 0})}],
  [/^(Put|DeleteRange)Request\.key/, {a: 'a', b: 'b', c: 'c'}],
  [/^(Put|DeleteRange)Request\.range_end/, {none, l: 'l'}],
  [/\.key$/, {a: 'a'}],
  [/\.range_end$/, {l: 'l', none}],
  [/^PutRequest\.value/, {new: 'new', 'of 100 kB': bytes(100_000), 'of 1.4 MB': bytes(1_400_000)}],
  [/\.value$/, {new: 'new'}],
  [/\.lease$/, {none, ...OF_LEASES}],
  [/^LeaseGrantRequest\.ID/, {new: LEASES.unknown, 'of etcd': none, ...OF_LEASES}],
  [/^Lease\w+\.ID/, OF_LEASES],
  [/\.TTL$/, {long: 600}],
  [/^CompactionRequest\.revision/, {newest: revisionAt('head'), older: NEWER, next: revisionAt('head', 1)}],
  [
    /\.(start_)?revision$/,
    {
      none,
      old: OLD,
      oldest: revisionAt('compacted'),
      compacted: revisionAt('compacted', -1),
      next: revisionAt('head', 1),
      later: revisionAt('head', 2),
    },
  ],
  [/_revision$/, {none, old: OLD}],
  [/\.limit$/, {none, three: 3}],
  [/^WatchCancelRequest\.watch_id/, {first: 0, unknown: 99}],
  [/\.watch_id$/, {none, fifty: 50}],
  [/^Member\w+\.ID/, {'of a learner': LEARNERS.present, 'of a removed member': LEARNERS.removed}],
  [/^MemberAddRequest\.isLearner/, {true: true}],
  [/\.peerURLs$/, {new: peerUrls(31)['peerURLs'], other: peerUrls(32)['peerURLs']}],
  [/\.memberID$/, {m1: member(0), m2: member(1), 'of no member': 7}],
  [/^AlarmRequest\.action/, {ACTIVATE: 'ACTIVATE', DEACTIVATE: 'DEACTIVATE', GET: 'GET'}],
  [/^AlarmRequest\.alarm/, {NOSPACE: 'NOSPACE', CORRUPT: 'CORRUPT'}],
  [/\.targetID$/, {m3: member(2)}],
  [/^DowngradeRequest\.version/, {'3.5': '3.5', '3.6': '3.6', '3.7': '3.7'}],
  [/^AuthUserAddRequest\.name/, {carol: 'carol', alice: 'alice'}],
  [/^AuthUserAddRequest\.options/, {none, no_password: {no_password: true}}],
  [/^AuthRoleAddRequest\.name/, {r2: 'r2', r0: 'r0'}],
  [/^AuthUserGrantRoleRequest\.user/, {bob: 'bob', alice: 'alice'}],
  [/^AuthRole\w+\.name|\.role$/, {r0: 'r0', r1: 'r1'}],
  [/^Auth\w+\.(name|user)$/, {alice: 'alice', bob: 'bob', carol: 'carol'}],
  [/^AuthenticateRequest\.password/, {old: PASSWORD, new: 'pw2'}],
  [/\.password$/, {new: 'pw2'}],
  [
    /\.perm$/,
    {
      READ: permission('READ'),
      WRITE: permission('WRITE'),
      'of other keys': permission('READWRITE', {key: 'm', range_end: 'n'}),
    },
  ],
];

/** Further values, at the edges of what a field can have. Only the differential test sends them. Every pattern that matches counts. */
const EDGE_VALUES: readonly (readonly [RegExp, Values])[] = [
  [/^(?!Unlock)\w+\.key$/, {b: 'b', c: 'c', d: 'd', empty: none}],
  [/\.range_end$/, {'to the end': '\0', 'equal to the key': 'a', 'before the key': 'A', 'after a prefix': 'b'}],
  [/\.value$/, {empty: none}],
  [/\.(limit|(start_)?revision|lease|watch_id)$|^Lease\w+\.ID/, {negative: -2}],
  [/\.limit$/, {one: 1, 'above all keys': 1_000}],
  [/\.TTL$/, {zero: none, negative: -1, 'of one second': 1, 'too large': '9000000001'}],
  [/_revision$/, {newer: NEWER}],
  [/^Lease\w+\.ID|\.lease$/, {zero: none, 'that is unknown': LEASES.unknown}],
  [/^Member\w+\.ID|\.targetID$/, {'of no member': 7, 'of a learner': LEARNERS.present}],
  [/^MemberPromoteRequest\.ID|\.targetID$/, {'of the leader': member(0)}],
  [/^MemberAddRequest\.peerURLs$/, {empty: none, invalid: ['no URL'], 'of a member': [reference({$: 'url', of: 0})]}],
  [/^Auth\w+\.(name|user|role)$/, {root: 'root', 'that is unknown': 'unknown', empty: none}],
  [/^(Lock|Campaign|Leader)Request\.name|\.password$/, {empty: none}],
  [
    /\.perm$/,
    {
      empty: none,
      'to the end': permission('READ', {key: 'a', range_end: '\0'}),
      'of an empty range': permission('READ', {key: 'l', range_end: 'a'}),
    },
  ],
  [/\.leader$/, {empty: none}],
];

const ANY_VALUE: Readonly<Partial<Record<FieldShape['kind'], Values>>> = {
  bytes: {a: 'a'},
  string: {a: 'a'},
  int64: {one: 1},
  uint64: {one: 1},
  uint32: {one: 1},
};

/** What people call it. */
const NOUNS: Readonly<Record<string, string>> = {
  'KV/Put': 'a put',
  'KV/Range': 'a read',
  'KV/DeleteRange': 'a deletion',
  'KV/Compact': 'a compaction',
  'Watch/Watch create_request': 'a new watch',
  'Watch/Watch cancel_request': 'the cancellation of a watch',
  'Watch/Watch progress_request': 'a request for progress',
  'Lease/LeaseGrant': 'the grant of a lease',
  'Lease/LeaseRevoke': 'the revocation of a lease',
  'Lease/LeaseKeepAlive': 'the renewal of a lease',
  'Cluster/MemberAdd': 'the addition of a learner',
  'Maintenance/Defragment': 'a defragmentation',
  'Maintenance/Snapshot': 'a backup',
  'Maintenance/MoveLeader': 'a transfer of the leadership',
  'Auth/Authenticate': 'a login of alice',
  'Auth/UserChangePassword': "a change of alice's password",
  'Auth/UserDelete': 'the deletion of alice',
};

const SUBJECTS: readonly (readonly [RegExp, readonly Subject[]])[] = [
  [/Compact|Defragment|Snapshot|Hash|Alarm/, ['history']],
  [/^Watch/, ['watches']],
  [/^Lease/, ['leases']],
  [/^Auth/, ['users']],
  [/^Cluster/, ['members']],
  [/^(Lock|Election)/, ['locks']],
];

/** They only read, but stay open or take long, so they are not chained like other reads. */
const LONG_READS = ['Watch/Watch', 'Election/Observe', 'Maintenance/Snapshot'];
const OF_ALL_KEYS = ['KV/Range', 'Lease/LeaseRevoke'];
/** Their fields are requests themselves; wide-requests.ts combines those. */
const COMPOSED = 'KV/Txn';

const subjectsOfRpc = (rpc: string): readonly Subject[] =>
  SUBJECTS.find(([pattern]) => pattern.test(rpc))?.[1] ?? ['keys'];

function valuesOf(type: string, name: string, {kind, values, isRepeated}: FieldShape): Values {
  const known = VALUES.find(([pattern]) => pattern.test(`${type}.${name}`))?.[1];
  if (known !== undefined) return known;
  if (kind === 'bool') return {none, true: true};
  const others = kind === 'enum' ? values.slice(isRepeated ? 0 : 1) : [];
  return {none, ...Object.fromEntries(others.map((value) => [value, isRepeated ? [value] : value]))};
}

export interface Form {
  /** Empty for the usual form. */
  readonly words: string;
  readonly request: Fields;
  /** Those in which it differs from the usual form. */
  readonly fields: readonly string[];
}

const withoutNone = (fields: Values): Fields =>
  Object.fromEntries(Object.entries(fields).filter((entry): entry is [string, Plain] => entry[1] !== undefined));

/** One field with another value than the usual one. */
interface Variation {
  readonly field: string;
  readonly words: string;
  readonly value: Plain | undefined;
}

function valuesWithEdges(type: string, name: string, shape: FieldShape): Values {
  const usual = valuesOf(type, name, shape);
  const edges = EDGE_VALUES.flatMap(([pattern, values]) =>
    pattern.test(`${type}.${name}`) ? Object.entries(values) : [],
  );
  // A field that a new release adds has no row yet.
  const unlisted = edges.length > 0 || Object.keys(usual).length > 1 ? [] : Object.entries(ANY_VALUE[shape.kind] ?? {});
  const all = [...Object.entries(usual), ...edges, ...unlisted];
  const isFirst = (value: unknown, at: number): boolean =>
    all.findIndex(([, other]) => JSON.stringify(other) === JSON.stringify(value)) === at;
  return Object.fromEntries(all.filter(([, value], at) => isFirst(value, at)));
}

function variationsOf(
  type: string,
  valuesOfField: typeof valuesOf,
): {readonly usual: Values; readonly variations: Variation[]} {
  const fields = [...sharedCodec().fieldsOf(type)].map(([field, shape]) => ({
    field,
    values: Object.entries(valuesOfField(type, field, shape)),
  }));
  const variations = fields.flatMap(({field, values}) =>
    values.slice(1).map(([words, value]) => ({
      field,
      words: value === true ? ` with ${field}` : words === 'none' ? ` without ${field}` : ` (${field}: ${words})`,
      value,
    })),
  );
  return {usual: Object.fromEntries(fields.map(({field, values}) => [field, values[0]?.[1]])), variations};
}

function formOf(usual: Values, variations: readonly Variation[]): Form {
  const fields = variations.map(({field}) => field);
  // A put that keeps the value must not have one.
  const base = fields.includes('ignore_value') ? {...usual, value: none} : usual;
  const request = withoutNone({...base, ...Object.fromEntries(variations.map(({field, value}) => [field, value]))});
  return {words: variations.map(({words}) => words).join(' and'), request, fields};
}

/** The usual message, and each one that differs from it in one field. */
export function formsOf(type: string): Form[] {
  const {usual, variations} = variationsOf(type, valuesOf);
  return [[], ...variations.map((one) => [one])].map((own) => formOf(usual, own));
}

/** The same with the values at the edges. */
export function allFormsOf(type: string): Form[] {
  const {usual, variations} = variationsOf(type, valuesWithEdges);
  return [[], ...variations.map((one) => [one])].map((own) => formOf(usual, own));
}

/** A message for each pair of fields, with the first other value of each. An enum has all its values. */
export function pairsOf(type: string): Form[] {
  const {usual, variations} = variationsOf(type, valuesWithEdges);
  const isEnum = (field: string): boolean => sharedCodec().fieldsOf(type).get(field)?.kind === 'enum';
  const chosen = variations.filter(
    (one) => isEnum(one.field) || variations.find(({field}) => field === one.field) === one,
  );
  return chosen.flatMap((one, at) =>
    chosen
      .slice(at + 1)
      .filter(({field}) => field !== one.field)
      .map((other) => formOf(usual, [one, other])),
  );
}

const MIXTURE_COUNT = 160;
/** With more, nearly every message would have a value that etcd rejects. */
const VARIED_PERCENT = 35;

/** Messages in which several fields have any of their values. They are the same each time. */
export function mixturesOf(type: string): Form[] {
  const {usual, variations} = variationsOf(type, valuesWithEdges);
  const byField = [...Map.groupBy(variations, ({field}) => field).values()];
  const random = Random.fromSeed(`mixtures of ${type}`);
  const drawn = Array.from({length: MIXTURE_COUNT}, () =>
    byField
      .filter(() => random.below(100) < Math.max(VARIED_PERCENT, 300 / byField.length))
      .map((own) => random.pick(own)),
  );
  const forms = drawn.filter(({length}) => length > 1).map((own) => formOf(usual, own));
  return [...new Map(forms.map((form) => [form.words, form])).values()];
}

function callOf({name: rpc, definition}: Rpc, request: Fields): ApiCall {
  if (definition.requestStream || /Observe|Health\/Watch/.test(rpc))
    return {op: 'send', rpc, stream: WATCH_STREAM, request};
  if (rpc !== 'Auth/Authenticate') return {op: 'call', rpc, request};
  return {op: 'call', rpc, request, as: 'nobody', bind: {kind: 'token', slot: String(request['name'])}};
}

/** A message that is one of several has the forms of each. */
function formsOfRpc({name, requestType}: Rpc, formsOfType: typeof formsOf): (Form & {readonly kind: string})[] {
  const fields = [...sharedCodec().fieldsOf(requestType)];
  if (fields.length === 0 || fields.some(([, {oneof}]) => oneof === undefined))
    return formsOfType(requestType).map((form) => ({...form, kind: name}));
  return fields.flatMap(([field, {message = ''}]) =>
    formsOfType(message).map((form) => ({...form, request: {[field]: form.request}, kind: `${name} ${field}`})),
  );
}

export function requestActions(formsOfType: typeof formsOf): Action[] {
  const codec = sharedCodec();
  const rpcs = codec.names.filter((name) => name !== COMPOSED).map((name) => codec.rpc(name));
  return rpcs.flatMap((rpc) =>
    formsOfRpc(rpc, formsOfType).map(({kind, words, request, fields}): Action => {
      // Some nouns have the usual user in them.
      const noun = fields.includes('name') ? undefined : NOUNS[kind];
      const name = `${noun ?? `a call of ${rpc.name}`}${words}`;
      const isTransfer = rpc.name === 'Maintenance/MoveLeader';
      const move = {...requests(name, callOf(rpc, request)), ...(isTransfer && {member: 'm1'})};
      const isIdleDowngrade = rpc.name === 'Maintenance/Downgrade' && request['action'] !== 'ENABLE';
      const hasLease = 'lease' in request && rpc.name === 'KV/Put';
      return {
        name,
        kind,
        subjects: hasLease ? ['keys', 'leases'] : subjectsOfRpc(rpc.name),
        moves: [move],
        rank: fields.length === 0 ? 0 : fields.length === 1 ? 1 : 2,
        fields,
        isRead: (onlyReads(rpc.name) && !LONG_READS.includes(rpc.name)) || isIdleDowngrade,
        meetsAllKeys:
          rpc.name === 'KV/Compact' ? 'physical' in request : fields.length === 0 && OF_ALL_KEYS.includes(kind),
        needsPeers: isTransfer,
        usesUpCluster: rpc.name === 'Auth/AuthDisable',
      };
    }),
  );
}
