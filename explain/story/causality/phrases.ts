// explain/story/causality/phrases.ts: requests, responses and ids as a story prints them.

import {describeBytes} from '../../../base/byte-string.ts';
import type {LoggedFields} from '../../../history/call-log.ts';
import type {KvRequest, KvStep, Operation} from '../../../history/operation.ts';
import {isReadOnly} from '../../../history/operation.ts';
import {describeRequest} from '../../../reports/describe.ts';
import {code, type Text} from '../../../reports/story/story.ts';
import {type Seen, shortValue, withoutPadding} from '../seen.ts';

const LIMITS = {valueSizeMax: 24, itemCountMax: 2};
const FIELDS_SIZE_MAX = 120;

export const cut = (text: string, sizeMax: number): string =>
  text.length > sizeMax ? `${text.slice(0, sizeMax)}…` : text;

/** A message names its request first, and says at its end what is wrong with it. */
export function cutInside(text: string, sizeMax: number): string {
  const head = Math.floor(sizeMax / 3);
  if (text.length <= sizeMax) return text;
  const [start, end] = [text.slice(0, head + 1), text.slice(head - sizeMax - 1)];
  return `${start.replace(/ \S*$/, '')} … ${end.replace(/^\S* /, '')}`;
}

/** Ids are too long for a story. Those of leases begin with the member that made them, and end with its count. */
export function shortId(id: string, {nameOf}: Seen['steps']): string {
  if (nameOf(id) !== id) return nameOf(id);
  const digits = id.replace(/^0+(?=.)/, '');
  return digits.length <= 8 ? digits : `${digits.slice(0, 4)}…${digits.slice(-4)}`;
}

/** With members by their names, short ids of leases, and values without their padding. */
export function shortened(text: Text, steps: Seen['steps']): Text {
  const short = (part: string) =>
    withoutPadding(part).replaceAll(/(?<![\w/-])[0-9a-f]{15,16}(?![\w-])/g, (id) =>
      shortId(id.padStart(16, '0'), steps),
    );
  return text.map((part) =>
    typeof part === 'string' ? short(part) : 'code' in part ? {code: short(part.code)} : {strong: short(part.strong)},
  );
}

/** A value that a sentence cannot be confused with. */
const valueText = (value: string): string => (/^\S+$/.test(value) ? shortValue(value) : `"${shortValue(value)}"`);

/** 'put k0 = 0.1' */
export const stepText = (request: KvRequest): string => describeRequest(request, LIMITS).replaceAll(/\.×\d+/g, '');

/** Follows the name of a client: 'writes k0 = 0.1'. */
export function requestText(request: KvRequest): Text {
  const plainly = !Object.entries(request).some(
    ([name, value]) => !['kind', 'key', 'value', 'lease', 'prevKv'].includes(name) && value,
  );
  if (request.kind === 'lease-revoke') return [`revokes lease ${request.lease}`];
  if (!plainly || request.kind === 'txn') return ['sends ', code(stepText(request))];
  const key = describeBytes(request.key);
  if (request.kind !== 'put') return [request.kind === 'range' ? 'reads ' : 'deletes ', code(key)];
  return [
    'writes ',
    code(`${key} = ${valueText(request.value)}`),
    request.lease === undefined ? '' : ` with lease ${request.lease}`,
  ];
}

/** 'ok, revision 2', 'not found, at revision 1' */
export function outcomeText({request, outcome}: Operation): string {
  if (outcome.kind === 'open') return 'no response';
  if (outcome.kind === 'error') return errorText(outcome.error);
  const {response} = outcome;
  if (response.kind === 'range' && request.kind === 'range' && request.end !== undefined)
    return `count ${response.count}, at revision ${response.revision}`;
  if (response.kind === 'txn' && !response.succeeded) return `the comparison fails, revision ${response.revision}`;
  if (response.kind !== 'range') return `ok, revision ${response.revision}`;
  const [found] = response.kvs;
  if (response.count === 0) return `not found, at revision ${response.revision}`;
  return found === undefined
    ? `found, at revision ${response.revision}`
    : `${valueText(found.value)}, written at revision ${found.modRevision}`;
}

export const errorText = (error: string): string => error.replaceAll(/\s+/g, ' ').trim().slice(0, 100);

/** The fields of a request or response that have a value: 'id=7 keys=true'. */
export function fieldsText(fields: LoggedFields): string {
  const inner = (value: unknown): string => {
    if (Array.isArray(value)) return `[${value.map(inner).join(', ')}]`;
    if (typeof value === 'object' && value !== null) return `{${fieldsText(value as LoggedFields)}}`;
    return describeBytes(String(value));
  };
  const shown = Object.entries(fields).filter(
    ([name, value]) => !['header', 'passwordNumber'].includes(name) && value && !/^0{16}$/.test(String(value)),
  );
  return cut(shown.map(([name, value]) => `${name}=${inner(value)}`).join(' '), FIELDS_SIZE_MAX);
}

export const through = (member: string | undefined, {record}: Seen): string =>
  member === undefined || member === '' || record.members.length === 1 ? '' : ` through ${member}`;

export const memberOf = ({outcome}: Operation): string | undefined =>
  outcome.kind === 'ok' && outcome.response.member !== '' ? outcome.response.member : undefined;

export interface KeyRange {
  readonly key: string;
  readonly end?: string | undefined;
}

export const isInRange = ({key: first, end = ''}: KeyRange, key: string): boolean =>
  key === first || (key > first && (end === '\0' || key < end));

/** The parts of a request: itself, or the comparisons and steps of a transaction. */
const partsOf = (step: KvStep): (KeyRange | KvStep)[] =>
  step.kind === 'txn' ? [...step.compare, ...[...step.success, ...step.failure].flatMap(partsOf)] : [step];

export const rangesOf = (step: KvStep): KeyRange[] => partsOf(step).flatMap((part) => ('key' in part ? [part] : []));

export const leasesOf = (step: KvStep): string[] =>
  partsOf(step).flatMap((part) => ('lease' in part && part.lease !== undefined ? [part.lease] : []));

export const keysText = (key = '', end = ''): string =>
  `${describeBytes(key) || '""'}${end === '' ? '' : end === '\0' ? ' and all keys after it' : ` to ${describeBytes(end)}`}`;

/** The keys that a write names. For binaries, nothing shows which keys an entry has changed. */
export const writtenKeys = ({request}: Operation): string[] =>
  isReadOnly(request) ? [] : rangesOf(request).map(({key}) => key);
