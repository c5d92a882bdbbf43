// history/findings/describe-difference.ts: the fields in which a response differs from the expected one, for findings.
// Guarantee: two values that differ are never printed as equal texts, however long they are.
import {describeBytes} from '../../base/byte-string.ts';
import type {Compare, KeyValue, StepResponse} from '../operation.ts';
import {describeCompare} from './describe-operation.ts';

/** Fields shown at most; the others are counted. */
const FIELDS_SHOWN_MAX = 4;
const TEXT_SHOWN_MAX = 24;

interface Difference {
  /** For the detail of a finding. */
  readonly field: string;
  readonly text: string;
}

/** Stands for all fields if there are other keys, or other revisions of them: a lost write changes whichever field is read next. */
const KEYS = 'keys';

const textOf = (differences: Iterable<Difference>): string => joined(Array.from(differences, ({text}) => text));

function fieldOf(differences: Iterable<Difference>): string | undefined {
  const fields = Array.from(differences, ({field}) => field);
  return fields.includes(KEYS) ? KEYS : fields[0];
}

/** The field in which two responses differ; undefined: none. */
export const fieldOfResponse = (actual: StepResponse, expected: StepResponse): string | undefined =>
  fieldOf(responseDifferences(actual, expected));

/** As fieldOfResponse(), for two pairs of one key. */
export const fieldOfPair = (actual: KeyValue | undefined, expected: KeyValue | undefined): string | undefined =>
  fieldOf(pairDifferences('', actual, expected));

/** `more is true, expected false; k1: version is 3, expected 4`. Empty for equal responses. */
export function describeDifference(actual: StepResponse, expected: StepResponse): string {
  return textOf(responseDifferences(actual, expected));
}

/** As describeDifference(), for two pairs of one key; undefined: there is no pair. */
export function describePairDifference(actual: KeyValue | undefined, expected: KeyValue | undefined): string {
  return textOf(pairDifferences('', actual, expected));
}

/** A comparison of a transaction, the pairs that it looks at, and its right result. */
export interface ComparedPairs {
  readonly compare: Compare;
  readonly kvs: readonly KeyValue[];
  readonly holds: boolean;
}

/** `the comparison version(a) less 1 succeeded, although a has version 1`. All of `compared` have the same right result. */
export function describeComparisons(compared: readonly ComparedPairs[]): string {
  const held = compared.flatMap(({compare: {key, end, target}, kvs}) =>
    kvs.length === 0
      ? [end === undefined || end === '' ? `${short(key)} does not exist` : `the range from ${short(key)} has no keys`]
      : kvs.map((kv) => `${short(kv.key)} has ${TARGETS[target](kv)}`),
  );
  const guards = compared.map(({compare}) => describeCompare(compare)).join(' and ') || 'true';
  const result = compared.every(({holds}) => holds) ? 'failed' : 'succeeded';
  return `the comparison ${guards} ${result}${held.length === 0 ? '' : `, although ${joined([...new Set(held)])}`}`;
}

const TARGETS: Readonly<Record<Compare['target'], (kv: KeyValue) => string>> = {
  value: ({value}) => `the value ${quoted(value)}`,
  version: ({version}) => `version ${version}`,
  create: ({createRevision}) => `create revision ${createRevision}`,
  mod: ({modRevision}) => `mod revision ${modRevision}`,
  lease: ({lease}) => (lease === undefined ? 'no lease' : `lease ${lease}`),
};

function joined(differences: readonly string[]): string {
  const shown = differences.slice(0, FIELDS_SHOWN_MAX).join('; ');
  const rest = differences.length - FIELDS_SHOWN_MAX;
  return rest > 0 ? `${shown}; and ${rest} more` : shown;
}

function* responseDifferences(actual: StepResponse, expected: StepResponse, at = ''): Generator<Difference> {
  if (actual.kind === 'range' && expected.kind === 'range') {
    yield* pairListDifferences(at, actual.kvs, expected.kvs);
    yield* valueDifference('count', `${at}count`, actual.count, expected.count);
    yield* valueDifference('more', `${at}more`, actual.more, expected.more);
  } else if (actual.kind === 'put' && expected.kind === 'put') {
    yield* pairDifferences(`${at}previous pair`, actual.prevKv, expected.prevKv);
  } else if (actual.kind === 'delete-range' && expected.kind === 'delete-range') {
    yield* valueDifference(KEYS, `${at}deleted`, actual.deleted, expected.deleted);
    yield* pairListDifferences(`${at}previous pairs: `, actual.prevKvs ?? [], expected.prevKvs ?? []);
  } else if (actual.kind === 'txn' && expected.kind === 'txn') {
    yield* valueDifference('succeeded', `${at}succeeded`, actual.succeeded, expected.succeeded);
    if (actual.succeeded !== expected.succeeded) return;
    yield* valueDifference('responses', `${at}number of responses`, actual.responses.length, expected.responses.length);
    for (const [i, response] of actual.responses.entries()) {
      const other = expected.responses[i];
      if (other !== undefined) yield* responseDifferences(response, other, `${at}response ${i}: `);
    }
  } else if (actual.kind === 'lease-revoke' && expected.kind === 'lease-revoke') {
    // Nothing more is left to delete after a revocation.
    if ((expected.deleted ?? 0) > 0)
      yield {field: KEYS, text: `${at}${expected.deleted} keys are still attached to the lease, expected none`};
  } else {
    yield* valueDifference('responses', `${at}kind`, actual.kind, expected.kind);
  }
}

function* pairListDifferences(at: string, actual: readonly KeyValue[], expected: readonly KeyValue[]) {
  const expectedByKey = new Map(expected.map((kv) => [kv.key, kv]));
  const actualKeys = new Set(actual.map(({key}) => key));
  let differs = false;
  for (const kv of actual) {
    const name = `${at}${short(kv.key)}`;
    const other = expectedByKey.get(kv.key);
    if (other === undefined) yield {field: KEYS, text: `${name} is returned, expected no such key`};
    for (const difference of other === undefined ? [] : pairDifferences(name, kv, other)) {
      differs = true;
      yield difference;
    }
  }
  for (const kv of expected)
    if (!actualKeys.has(kv.key)) yield {field: KEYS, text: `${at}${short(kv.key)} is missing, expected ${pair(kv)}`};
  const isSameSet = actualKeys.size === expectedByKey.size && [...actualKeys].every((key) => expectedByKey.has(key));
  if (differs || !isSameSet) return;
  const orderOf = (kvs: readonly KeyValue[]) => kvs.map(({key}) => describeBytes(key)).join(', ');
  if (orderOf(actual) !== orderOf(expected))
    yield {field: 'order', text: `${at}keys are ${orderOf(actual)}, expected ${orderOf(expected)}`};
}

function* pairDifferences(at: string, actual: KeyValue | undefined, expected: KeyValue | undefined) {
  if (actual === undefined || expected === undefined) {
    if (actual !== expected)
      yield {field: KEYS, text: `${at === '' ? '' : `${at} is `}${pair(actual)}, expected ${pair(expected)}`};
    return;
  }
  const prefix = at === '' ? '' : `${at}: `;
  yield* valueDifference(KEYS, `${prefix}key`, actual.key, expected.key);
  yield* valueDifference('value', `${prefix}value`, actual.value, expected.value);
  yield* valueDifference('createRevision', `${prefix}create revision`, actual.createRevision, expected.createRevision);
  yield* valueDifference(KEYS, `${prefix}mod revision`, actual.modRevision, expected.modRevision);
  yield* valueDifference('version', `${prefix}version`, actual.version, expected.version);
  yield* valueDifference('lease', `${prefix}lease`, actual.lease ?? 'none', expected.lease ?? 'none');
}

function* valueDifference<T extends string | number | boolean>(field: string, name: string, actual: T, expected: T) {
  if (actual === expected) return;
  if (typeof actual !== 'string' || typeof expected !== 'string')
    yield {field, text: `${name} is ${actual}, expected ${expected}`};
  else yield {field, text: describeTextDifference(name, actual, expected)};
}

/** Long texts are shown from shortly before the first byte in which they differ. */
function describeTextDifference(name: string, actual: string, expected: string): string {
  if (short(actual) !== short(expected)) return `${name} is ${quoted(actual)}, expected ${quoted(expected)}`;
  let at = 0;
  while (actual[at] === expected[at]) at++;
  const from = (text: string) => `"…${short(text.slice(at))}"`;
  return `${name} (${actual.length} bytes, expected ${expected.length}) differs at byte ${at}: ${from(actual)}, expected ${from(expected)}`;
}

function pair(kv: KeyValue | undefined): string {
  if (kv === undefined) return 'none';
  const {value, createRevision, modRevision, version} = kv;
  return `${quoted(value)} (created at ${createRevision}, modified at ${modRevision}, version ${version})`;
}

const quoted = (text: string): string => `"${short(text)}"`;

function short(bytes: string): string {
  const isLong = bytes.length > TEXT_SHOWN_MAX * 4;
  const text = describeBytes(isLong ? bytes.slice(0, TEXT_SHOWN_MAX * 4) : bytes);
  return isLong || text.length > TEXT_SHOWN_MAX ? `${text.slice(0, TEXT_SHOWN_MAX)}…` : text;
}
