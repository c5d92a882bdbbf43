// checkers/packages/answers.ts: a call through a package takes effect once, at one revision between its start and its end.
// The revision in its header is not used, because a cached response has an old one.
import {describeBytes} from '../../base/byte-string.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type KeyValue, type KvStep, type Operation, rpcOfRequest, type StepResponse} from '../../history/operation.ts';
import {INTERMEDIARY_CLIENT, type OwnKeyPackage, type PackageCall, stepsIn} from '../../history/package-calls.ts';
import {equalPairs, equalResponses, evaluate, type KvChange} from '../models/etcd-kv.ts';
import type {KvSnapshot} from '../models/range-answer.ts';
import type {ReplayStore} from '../models/replay-store.ts';
import {endpointIn} from './endpoints.ts';
import {statesFrom} from './revisions.ts';

const program = 'clientv3';

/** The value as its caller gave it. */
const givenValue = (name: OwnKeyPackage, stored: string): string =>
  name === 'naming' ? (endpointIn(stored)?.address ?? '') : stored;

function firstKeyOf(step: KvStep): string {
  const [key = ''] = stepsIn(step).flatMap((one) => ('key' in one ? [one.key] : []));
  return key;
}

const describePair = ({value, modRevision, version, lease}: KeyValue): string =>
  `${describeBytes(value)} (mod ${modRevision}, version ${version}${lease === undefined ? '' : `, lease ${lease}`})`;

const describePairs = (pairs: readonly KeyValue[]): string => `[${pairs.map(describePair).join(', ')}]`;

function describe(response: StepResponse | undefined): string {
  switch (response?.kind) {
    case 'range':
      return `${describePairs(response.kvs)}, count ${response.count}${response.more ? ', more' : ''}`;
    case 'put':
      return `previous ${describePairs(response.prevKv === undefined ? [] : [response.prevKv])}`;
    case 'delete-range':
      return `${response.deleted} deleted, previous ${describePairs(response.prevKvs ?? [])}`;
    case 'txn':
      return `${response.succeeded ? 'success' : 'failure'} {${response.responses.map(describe).join('; ')}}`;
    default:
      return 'an error';
  }
}

const PAIR_FIELDS = ['value', 'modRevision', 'createRevision', 'version', 'lease'] as const;

/** Names what differs first, so that different defects are different failures. */
function differingPart(seen: StepResponse, expected: StepResponse | undefined): string {
  if (seen.kind === 'txn' && expected?.kind === 'txn') {
    if (seen.succeeded !== expected.succeeded) return 'succeeded';
    const parts = seen.responses.flatMap((one, at) => {
      const other = expected.responses[at];
      return other !== undefined && equalResponses(one, other) ? [] : [differingPart(one, other)];
    });
    return parts[0] ?? 'responses';
  }
  if (seen.kind !== 'range' || expected?.kind !== 'range') return expected === undefined ? 'error' : 'previous';
  if (seen.kvs.length !== expected.kvs.length) return 'kvs';
  return PAIR_FIELDS.find((field) => seen.kvs.some((kv, at) => kv[field] !== expected.kvs[at]?.[field])) ?? 'count';
}

/** The states that the store can have had during the call. */
function statesDuring(call: PackageCall, operations: readonly Operation[], store: ReplayStore): KvSnapshot[] {
  const {callUs, returnUs = callUs, request} = call;
  let first = 0;
  let last = store.revision;
  for (const other of operations) {
    if (other.outcome.kind !== 'ok') continue;
    const {revision} = other.outcome.response;
    if ((other.returnUs ?? callUs) < callUs && request.serializable !== true) first = Math.max(first, revision);
    if (other.callUs > returnUs && other.request.serializable !== true) last = Math.min(last, revision);
  }
  return statesFrom(store, first).filter(({revision}) => revision <= last);
}

function areStored(name: OwnKeyPackage, changes: readonly KvChange[], revision: number, store: ReplayStore): boolean {
  if (changes.length === 0) return true;
  const stored = revision > store.revision ? [] : store.changesAt(revision);
  const isSame = (wanted: KvChange, {key, kv}: KvChange): boolean =>
    key === wanted.key && equalPairs(wanted.kv, kv && {...kv, value: givenValue(name, kv.value)});
  return stored.length === changes.length && changes.every((wanted) => stored.some((one) => isSame(wanted, one)));
}

export function checkAnswer(
  call: PackageCall,
  operations: readonly Operation[],
  store: ReplayStore,
): Finding | undefined {
  const {name, request, response, returnUs: atUs} = call;
  // A transaction of STM is judged by its attempts.
  if (response === undefined || atUs === undefined || (name === 'stm' && request.kind === 'txn')) return undefined;
  const effects = statesDuring(call, operations, store).map((state) => ({
    revision: state.revision,
    effect: evaluate(state, request, response),
  }));
  // The functions of naming return nothing but an error.
  const fitting = effects.filter(
    ({effect}) => effect && (name === 'naming' || equalResponses(effect.response, response)),
  );
  const facts = {program, name, rpc: rpcOfRequest(request), key: firstKeyOf(request), atUs};
  if (fitting.length === 0) {
    const expected = effects[0]?.effect?.response;
    const part = differingPart(response, expected);
    return finding('package-answer-wrong', {...facts, part, seen: describe(response), expected: describe(expected)});
  }
  const isStored = fitting.some(({revision, effect}) => areStored(name, effect?.changes ?? [], revision + 1, store));
  return isStored ? undefined : finding('package-write-missing', facts);
}

/** The driver's function aborts a transaction of STM with this code. */
const mayHaveWritten = ({outcome}: PackageCall): boolean =>
  outcome.kind !== 'error' || !outcome.error.startsWith('Unimplemented');

export function checkRepeatedWrites(
  calls: readonly PackageCall[],
  operations: readonly Operation[],
  store: ReplayStore,
): Finding[] {
  const [first] = calls;
  if (first === undefined) return [];
  const {name} = first;
  const puts = [...calls.filter(mayHaveWritten), ...operations.filter(({client}) => client !== INTERMEDIARY_CLIENT)]
    .flatMap(({request}) => stepsIn(request))
    .filter((step) => step.kind === 'put');
  const stored = statesFrom(store, 0)
    .slice(1)
    .flatMap(({revision}) => store.changesAt(revision))
    .flatMap(({key, kv}) =>
      kv !== undefined && key.startsWith(`/${name}/`) ? [{key, value: givenValue(name, kv.value)}] : [],
    );
  return [...Map.groupBy(stored, (pair) => JSON.stringify(pair)).values()].flatMap(([pair, ...again]) => {
    if (pair === undefined) return [];
    const {key, value} = pair;
    const allowed = puts.filter((put) => put.key === key && (put.value === value || put.ignoreValue === true)).length;
    const count = 1 + again.length;
    const call = calls.find(({request}) =>
      stepsIn(request).some((step) => step.kind === 'put' && step.value === value),
    );
    const atUs = (call ?? first).callUs;
    return count > allowed
      ? [finding('package-write-repeated', {program, name, key, value, count, allowed, atUs})]
      : [];
  });
}
