// commands/fidelity/compare/comparison-rules.ts: all fields that may differ between two correct clusters, each with the reason. Everything
// else is compared field by field. `normalise` makes responses of two clusters comparable.
// Guarantee: a rule changes the fields that it names and nothing else, and an absent field stays absent.
import {createHash} from 'node:crypto';
import {type Bindings, type Fields, fieldsOf, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';

/** Represents a number of milliseconds with a tolerance for rounding to seconds. */
const ABOUT = 'aboutMs';
const ABOUT_TOLERANCE_MS = 1_600;

interface Context {
  readonly bindings: Bindings;
  /** The cluster's own clock when the response arrived. */
  readonly nowMs: number;
  /** How many responses the same stream delivered before this one; absent for a unary response. */
  readonly answersBefore?: number;
}

interface Inequality {
  /** The RPC, or * for all. */
  readonly rpc: string;
  /** Path of the field inside the response. */
  readonly field: readonly string[];
  readonly reason: string;
  /** The value that is compared instead. */
  readonly instead: (value: Plain, context: Context, answer: Fields) => Plain;
}

/** Only whether the field exists, and whether it is above zero. */
const onlySign = (value: Plain): Plain => (Number(value) > 0 ? '<above zero>' : value);
const sorted = (value: Plain): Plain =>
  Array.isArray(value) ? [...value].sort((a, b) => compareText(JSON.stringify(a), JSON.stringify(b))) : value;

export const UNEQUAL: readonly Inequality[] = [
  {
    rpc: '*',
    field: ['header', 'raft_term'],
    reason: 'the number of elections before there was a leader depends on timing',
    instead: onlySign,
  },
  {rpc: 'Maintenance/Status', field: ['raftTerm'], reason: 'as raft_term', instead: onlySign},
  {
    rpc: 'Maintenance/Status',
    field: ['raftIndex'],
    reason: "includes empty entries of elections and the server's own proposals",
    instead: onlySign,
  },
  {rpc: 'Maintenance/Status', field: ['raftAppliedIndex'], reason: 'as raftIndex', instead: onlySign},
  {
    rpc: 'Maintenance/Status',
    field: ['dbSize'],
    reason: 'the number of pages depends on when batches were committed (every 100 ms)',
    instead: onlySign,
  },
  {rpc: 'Maintenance/Status', field: ['dbSizeInUse'], reason: 'as dbSize', instead: onlySign},
  {
    rpc: 'Maintenance/Hash',
    field: ['hash'],
    reason: 'covers the whole file: password salts, random ids, cluster attributes, marks of running compactions',
    instead: onlySign,
  },
  {
    rpc: 'Maintenance/Status',
    field: ['errors'],
    reason:
      'alarms are read from a Go map; since 3.7 their texts have one or two spaces between fields, depending on the build (protobuf-go, internal/detrand)',
    instead: (value, {bindings}) =>
      sorted(
        Array.isArray(value) ? value.map((text) => renameText(textOf(text).replace(/ +/g, ' '), bindings)) : value,
      ),
  },
  {
    rpc: 'Auth/Authenticate',
    field: ['token'],
    reason: 'random, and contains the raft index',
    instead: (value) => (value === '' ? value : '<token>'),
  },
  {
    rpc: 'Maintenance/HashKV',
    field: ['hash'],
    reason:
      'covers the lease ids of keys and the names of lock keys: compared if no server chose any (every other seed)',
    instead: (value, {bindings}) => (bindings.hasDrawnLease ? onlySign(value) : value),
  },
  {
    rpc: 'Lease/LeaseTimeToLive',
    field: ['TTL'],
    reason: `the clocks differ: compared with the time since the lease was renewed, to within ${ABOUT_TOLERANCE_MS} ms (the response has whole seconds and is some ms late)`,
    instead: remaining,
  },
  {
    rpc: 'Lease/LeaseTimeToLive',
    field: ['keys'],
    reason: 'the lessor keeps the keys of a lease in a Go map: every response has another order',
    instead: sorted,
  },
  {
    rpc: 'Lease/LeaseLeases',
    field: ['leases'],
    reason: 'sorted by expiry, which is "never" for all leases on followers, and equal ones have the order of a Go map',
    instead: (value, {bindings}) =>
      sorted(
        Array.isArray(value) ? value.map((lease) => renameLease(fieldsOf(lease)?.['ID'] ?? null, bindings)) : value,
      ),
  },
  {
    rpc: 'Maintenance/Alarm',
    field: ['alarms'],
    reason: 'the list is read from a Go map',
    instead: sorted,
  },
  {
    rpc: 'Election/Observe',
    field: ['header', 'revision'],
    reason:
      'responses after the first one have the header of a watch response or of a new read (clientv3/concurrency, Election.observe): the ' +
      "store's revision at that time; compared: it is not below kv.mod_revision",
    instead: (value, {answersBefore = 0}, answer) =>
      answersBefore > 0 && Number(value) >= Number(fieldsOf(answer['kv'])?.['mod_revision'])
        ? '<not below kv.mod_revision>'
        : value,
  },
  {
    rpc: 'Lock/Lock',
    field: ['header', 'revision'],
    reason:
      "a lock that had to wait has the header of a new read (clientv3/concurrency, Mutex.Lock): the store's revision at that time; compared: " +
      'it is above zero',
    instead: (value) => (Number(value) > 0 ? '<above zero>' : value),
  },
  ...['MemberAdd', 'MemberList', 'MemberRemove', 'MemberUpdate', 'MemberPromote'].map((method) => ({
    rpc: `Cluster/${method}`,
    field: ['members'],
    reason: 'sorted by id, and the id of an added member depends on the wall clock',
    instead: sorted,
  })),
];

/** Rules for kinds of values, in any field. */
export const UNEQUAL_VALUES: readonly string[] = [
  'lease ids, tokens and ids of added members chosen by a server: compared by the name of their slot in the plan',
  'lock and election keys end in the lease id in hexadecimal: compared in the same way; <drawn> if the service created the lease',
  'watch: the number of events in one response, and the revision in the header of event responses; compared: where a large response is split into fragments',
  'Snapshot: sizes and pages (as dbSize); compared: the trailing checksum matches, and the content is a bbolt file',
  'HTTP /raft/probing: the wall clock',
  'HTTP /metrics: all but facts about the cluster and the store, and counts of writes (others depend on timing or on the machine)',
  'HTTP /members, /livez and /readyz: the order of lists (Go maps)',
];

function remaining(value: Plain, {bindings, nowMs}: Context, answer: Fields): Plain {
  const ttl = Number(value);
  if (ttl < 0) return value;
  const renewedMs = bindings.renewedMs.get(textOf(answer['ID'])) ?? 0;
  return {[ABOUT]: Math.round(ttl * 1000 + (nowMs - renewedMs))};
}

/** The response without everything that may differ. */
export function normalise(rpc: string, answer: Plain, context: Context): Plain {
  const fields = fieldsOf(answer);
  if (fields === undefined) return rename(answer, context.bindings);
  let result: Fields = fields;
  // Field rules use raw ids; only sorting needs the common names of both clusters.
  const named = fieldsOf(rename(result, context.bindings)) ?? {};
  for (const rule of UNEQUAL) {
    if (rule.rpc !== '*' && rule.rpc !== rpc) continue;
    result =
      rule.instead === sorted ? result : replaceAt(result, rule.field, (value) => rule.instead(value, context, fields));
  }
  result = fieldsOf(rename(result, context.bindings)) ?? {};
  for (const rule of UNEQUAL) {
    if (rule.instead !== sorted || rule.rpc !== rpc) continue;
    result = replaceAt(result, rule.field, () => sorted(named[rule.field[0] ?? ''] ?? null));
  }
  return result;
}

function replaceAt(fields: Fields, path: readonly string[], change: (value: Plain) => Plain): Fields {
  const [head = '', ...rest] = path;
  const value = fields[head];
  if (value === undefined || value === null) return fields;
  if (rest.length === 0) return {...fields, [head]: change(value)};
  const inner = fieldsOf(value);
  return inner === undefined ? fields : {...fields, [head]: replaceAt(inner, rest, change)};
}

const DRAWN_PART = /https?:\/\/127\.0\.0\.1:\d+|127\.0\.0\.1:\d+|\b[0-9a-f]{11,20}\b/g;

/** Replaces a value that the server chose by its common name. */
export function rename(value: Plain, bindings: Bindings): Plain {
  if (typeof value === 'string') return renameText(value, bindings);
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => rename(item, bindings));
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      LEASE_FIELDS.has(name) ? renameLease(item, bindings) : rename(item, bindings),
    ]),
  );
}

/** Fields with a lease id, including one that the service created itself and that no response has contained yet. */
const LEASE_FIELDS = new Set(['lease']);
const GIVEN_LEASE_MAX = 1n << 40n;

function renameLease(value: Plain, bindings: Bindings): Plain {
  if (typeof value !== 'string' || !/^\d+$/.test(value)) return rename(value, bindings);
  return bindings.drawn.get(value) ?? (BigInt(value) > GIVEN_LEASE_MAX ? '<drawn>' : value);
}

export function renameText(text: string, bindings: Bindings): string {
  const whole = bindings.drawn.get(text);
  if (whole !== undefined) return whole;
  if (text.length < 12) return text;
  return text.replace(DRAWN_PART, (part, offset: number) => {
    const name = bindings.drawn.get(part);
    if (name !== undefined) return name;
    return offset > 0 && text[offset - 1] === '/' && /^[0-9a-f]{13,16}$/.test(part) ? '<drawn>' : part;
  });
}

/** The first difference between two normalised responses. */
export interface Mismatch {
  readonly path: string;
  readonly left: Plain | undefined;
  readonly right: Plain | undefined;
}

/** The first field that differs, in the order of the left side's fields. */
export function firstMismatch(left: Plain | undefined, right: Plain | undefined, path = ''): Mismatch | undefined {
  if (left === right) return undefined;
  const here: Mismatch = {path: path === '' ? '(all)' : path, left, right};
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return here;
  if (Array.isArray(left) || Array.isArray(right)) {
    if (!Array.isArray(left) || !Array.isArray(right)) return here;
    for (let index = 0; index < Math.max(left.length, right.length); index++) {
      const found = firstMismatch(left[index], right[index], `${path}[${index}]`);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  const [a, b] = [left as Fields, right as Fields];
  if (ABOUT in a && ABOUT in b) {
    return Math.abs(Number(a[ABOUT]) - Number(b[ABOUT])) <= ABOUT_TOLERANCE_MS ? undefined : here;
  }
  for (const name of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const found = firstMismatch(a[name], b[name], path === '' ? name : `${path}.${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

const SHA256_SIZE = 32;
/** bbolt's magic number is 16 bytes into the first meta page. */
const BOLT_MAGIC_AT = 16;
const BOLT_MAGIC = 0xed0cdaed;

/** The comparable parts of a snapshot: not its bytes, but whether they are complete and valid. */
export function describeSnapshot(bytes: Buffer): Plain {
  const body = bytes.subarray(0, bytes.length - SHA256_SIZE);
  return {
    checksumFits: createHash('sha256').update(body).digest().equals(bytes.subarray(body.length)),
    bolt: body.length > 4096 && body.readUInt32LE(BOLT_MAGIC_AT) === BOLT_MAGIC,
    wholePages: body.length % 4096 === 0,
  };
}

/** An HTTP body, with lists in a fixed order. */
export function normaliseBody(path: string, body: string, bindings: Bindings): Plain {
  if (path.startsWith('/members')) {
    try {
      // Ids are 64-bit numbers in this JSON.
      return sorted(rename(JSON.parse(body.replace(/"id":(\d+)/g, '"id":"$1"')) as Plain, bindings));
    } catch {
      return body;
    }
  }
  if (path.startsWith('/raft/probing')) return body.replace(/"Now":"[^"]*"/, '"Now":"<wall clock>"');
  if (/^\/(livez|readyz)/.test(path)) return body.split('\n').sort(compareText).join('\n');
  if (path.startsWith('/metrics')) {
    return body.split('\n').flatMap((line) => (STABLE_METRICS.test(line) ? [renameText(line, bindings)] : []));
  }
  return renameText(body, bindings);
}

/** Lines of /metrics that are equal for the same requests. */
const STABLE_METRICS = new RegExp(
  `^etcd_(${[
    'cluster_version',
    'server_(has_leader|id|is_leader|is_learner|quota_backend_bytes|version|health_success|health_failures)',
    '(debugging_)?mvcc_(put|delete|txn|keys)_total',
    'debugging_mvcc_(compact_revision|current_revision|total_put_size_in_bytes)',
    'debugging_auth_revision',
  ].join('|')})[ {]`,
);

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
