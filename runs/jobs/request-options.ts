// runs/jobs/request-options.ts: the options of the API's requests, from its schema, and when members have answered requests
// with them. An RPC counts as an option of itself: `KV/Range`, `KV/Range limit`, `KV/Range sort_order=DESCEND in a Txn`.

import {must} from '../../base/assert.ts';
import {remembered} from '../../base/remembered.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import type {CallOutcome} from '../../history/call-log.ts';
import type {KvRequest, Outcome, StepResponse} from '../../history/operation.ts';
import {STEP_RPCS} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {NO_LEASE} from '../../server-core/etcdserverpb/types.ts';

const WATCH = 'Watch/Watch';
const IN_TXN = ' in a Txn';
/** RangeStream counts as Range. A record has no responses of streams that never end, and no secrets. */
const UNRECORDED = /^(KV\/RangeStream|Election\/Observe|Health\/Watch|watch_id|password|hashedPassword)$/;
/** These say what a request is about, so nearly each has them, and they would only repeat its RPC. */
const SUBJECTS = /\.(key|value|name|user|role|leader|version|peerURLs|TTL|\w+ID)$|(?<!LeaseGrantRequest)\.ID$/;
/** The names that a record has for fields of the schema, where more than the spelling differs. */
const RECORDED_NAMES: Readonly<Record<string, string>> = {
  range_end: 'end',
  sort_target: 'sortBy',
  sort_order: 'order',
  permType: 'type',
};

/** A request, one of its fields, or a value of an enum. */
interface Part {
  /** Undefined: only its parts are options. */
  readonly option: string | undefined;
  /** By the letters of their names. */
  readonly parts: ReadonlyMap<string, Part>;
}

const spellingOf = remembered((name) => ({letters: name.replace(/[-_]/g, '').toLowerCase()}));

function fieldsOf(type: string, prefix: string, suffix: string): Map<string, Part> {
  const fields = new Map<string, Part>();
  for (const [name, {message, values, isRepeated, oneof}] of sharedCodec().fieldsOf(type)) {
    if (oneof !== undefined || UNRECORDED.test(name) || SUBJECTS.test(`${type}.${name}`)) continue;
    const parts = message === undefined ? new Map<string, Part>() : fieldsOf(message, `${prefix}${name}.`, suffix);
    // The first value of an enum is its default.
    for (const value of values.slice(isRepeated ? 0 : 1))
      parts.set(spellingOf(value).letters, {option: `${prefix}${name}=${value}${suffix}`, parts: new Map()});
    const field = {option: parts.size === 0 ? prefix + name + suffix : undefined, parts};
    for (const known of [name, RECORDED_NAMES[name] ?? name]) fields.set(spellingOf(known).letters, field);
  }
  return fields;
}

let requests: ReadonlyMap<string, Part & {readonly path: string}> | undefined;

function allRequests(): NonNullable<typeof requests> {
  requests ??= new Map(
    sharedCodec().names.flatMap((name) => {
      if (UNRECORDED.test(name)) return [];
      const {path, requestType} = sharedCodec().rpc(name);
      const type = name === WATCH ? 'WatchCreateRequest' : requestType;
      const suffixes = name.startsWith('KV/') && Object.values(STEP_RPCS).includes(name) ? ['', IN_TXN] : [''];
      return suffixes.map(
        (suffix) => [name + suffix, {path, option: name + suffix, parts: fieldsOf(type, `${name} `, suffix)}] as const,
      );
    }),
  );
  return requests;
}

const optionsBelow = ({option, parts}: Part): string[] => [
  ...(option === undefined ? [] : [option]),
  ...[...new Set(parts.values())].flatMap(optionsBelow),
];

const isMethod = (path: string): path is Method => Object.hasOwn(RPCS, path);

/** Those of the RPCs that one of the releases serves. */
export const possibleOptions = (releases: readonly string[]): string[] =>
  [...allRequests().values()]
    .filter(({path}) => isMethod(path) && releases.some((release) => isServed(release, path)))
    .flatMap(optionsBelow);

type Found = (option: string) => void;

function findIn(value: unknown, part: Part | undefined, found: Found): void {
  if (part === undefined || !value || value === NO_LEASE) return;
  if (Array.isArray(value)) {
    for (const item of value) findIn(item, part, found);
    return;
  }
  const {option, parts} = part;
  if (option !== undefined) found(option);
  if (parts.size === 0) return;
  if (typeof value === 'string') findIn(true, parts.get(spellingOf(value).letters), found);
  else if (typeof value === 'object')
    for (const name in value) findIn(Reflect.get(value, name), parts.get(spellingOf(name).letters), found);
}

/** Of a transaction, only the branch that was executed counts. A record says only for the whole one that it is serializable. */
function findInStep(step: KvRequest, response: StepResponse | undefined, suffix: string, found: Found): void {
  findIn(step, must(allRequests().get(STEP_RPCS[step.kind] + suffix), 'the schema has each step'), found);
  if (step.kind !== 'txn' || response?.kind !== 'txn') return;
  const {serializable} = step;
  for (const [at, inner] of (response.succeeded ? step.success : step.failure).entries())
    findInStep(serializable === true ? {...inner, serializable} : inner, response.responses[at], IN_TXN, found);
}

/** Other errors come from the client or its connection. */
const isAnswer = (outcome: Outcome | CallOutcome): boolean =>
  outcome.kind === 'ok' || (outcome.kind === 'error' && /\b(etcdserver|auth|election): /.test(outcome.error));

/** Reports each option of each answered request, from its call to its response. A watch lasts to its last response. */
export function findOptions(
  {operations, calls = [], watches = [], leases = []}: Pick<RunRecord, 'operations' | 'calls' | 'watches' | 'leases'>,
  found: (option: string, fromUs: number, untilUs: number) => void,
): void {
  for (const {request, outcome, callUs, returnUs = callUs} of operations) {
    const response = outcome.kind === 'ok' ? outcome.response : undefined;
    if (isAnswer(outcome)) findInStep(request, response, '', (option) => found(option, callUs, returnUs));
  }
  for (const {method, request, outcome, callUs, returnUs = callUs} of calls)
    if (isAnswer(outcome)) findIn(request, allRequests().get(method), (option) => found(option, callUs, returnUs));
  for (const {request, openedUs, entries} of watches) {
    const last = entries.findLast((entry) => entry.kind !== 'resumed' && entry.revision !== undefined);
    if (last !== undefined) findIn(request, allRequests().get(WATCH), (option) => found(option, openedUs, last.atUs));
  }
  for (const {renewals} of leases)
    for (const {sentUs, returnUs} of renewals) found('Lease/LeaseKeepAlive', sentUs, returnUs);
}
