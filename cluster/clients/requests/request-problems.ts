// cluster/clients/requests/request-problems.ts: checks the requests of a plan against the schema of etcd's API.
import {similarNames} from '../../../base/nearest.ts';
import {fieldsOf} from '../../protocol/generator/bindings.ts';
import {referenceSchema} from '../../protocol/generator/call-sequence.ts';
import {type FieldShape, type Plain, sharedCodec} from '../../protocol/generator/codec.ts';
import type {Problem} from '../../setup/problems.ts';
import type {PlannedCall, RequestGroup} from './request-schema.ts';

export function requestProblems(groups: readonly RequestGroup[]): Problem[] {
  return groups.flatMap(({calls, repeats, when}, index) => {
    const at = `requests.${index}`;
    const ofCalls = calls.flatMap((call, place) => callProblems(call, `${at}.calls.${place}`));
    if (repeats !== true || when?.state !== undefined) return ofCalls;
    return [
      {at: `${at}.repeats`, message: 'only a group with when.state can repeat; add one, or remove it'},
      ...ofCalls,
    ];
  });
}

const hint = (name: string, known: readonly string[]): string => {
  const near = similarNames(name, known, 3);
  if (near.length > 0) return `nearest: ${near.join(', ')}`;
  return known.length === 0 ? 'it has none' : `use ${known.join(', ')}`;
};

export function callProblems(call: PlannedCall, at: string): Problem[] {
  if (!('rpc' in call)) return [];
  const codec = sharedCodec();
  if (!codec.names.includes(call.rpc))
    return [{at: `${at}.rpc`, message: `etcd has no RPC '${call.rpc}'; ${hint(call.rpc, codec.names)}`}];
  const {definition, streaming, requestType} = codec.rpc(call.rpc);
  if (call.op === 'call' && definition.requestStream)
    return [{at: `${at}.op`, message: `${call.rpc} takes a stream of requests; use "send"`}];
  if (call.op !== 'call' && !streaming) return [{at: `${at}.op`, message: `${call.rpc} has no stream; use "call"`}];
  return 'request' in call && call.request !== undefined
    ? messageProblems(call.request, requestType, `${at}.request`)
    : [];
}

function messageProblems(value: Plain, type: string, at: string): Problem[] {
  const given = fieldsOf(value);
  if (given === undefined) return [{at, message: `must be an object with the fields of ${type}`}];
  const fields = sharedCodec().fieldsOf(type);
  return Object.entries(given).flatMap(([name, item]) => {
    const field = fields.get(name);
    const place = `${at}.${name}`;
    if (field === undefined)
      return [{at: place, message: `${type} has no such field; ${hint(name, [...fields.keys()])}`}];
    if (!field.isRepeated) return valueProblems(item, field, place);
    if (!Array.isArray(item)) return [{at: place, message: 'must be a list'}];
    return item.flatMap((one, index) => valueProblems(one, field, `${place}.${index}`));
  });
}

function valueProblems(value: Plain, field: FieldShape, at: string): Problem[] {
  const wrong = (message: string): Problem[] => [{at, message}];
  const reference = fieldsOf(value)?.['$'];
  if (reference !== undefined) {
    const kinds = referenceSchema.safeParse(value).success ? REFERENCE_KINDS[String(reference)] : undefined;
    if (kinds === undefined) return wrong('is no reference that plans know; see docs/plans.md#requests');
    return kinds.includes(field.message ?? field.kind)
      ? []
      : wrong(`a reference to '${reference}' does not fit this field`);
  }
  switch (field.kind) {
    case 'message':
      return messageProblems(value, field.message ?? '', at);
    case 'bool':
      return typeof value === 'boolean' ? [] : wrong('must be true or false');
    case 'string':
      return typeof value === 'string' ? [] : wrong('must be a text');
    case 'bytes':
      return typeof value === 'string' && !/[\u0100-\uffff]/.test(value)
        ? []
        : wrong('must be a text with one character up to \\u00ff for each byte');
    case 'enum':
      return (isInteger(value, 32, true) && typeof value === 'number') || field.values.includes(String(value))
        ? []
        : wrong(`must be a number, or one of ${field.values.join(', ')}`);
    default:
      return isInteger(value, 64, field.kind === 'int64')
        ? []
        : wrong(`must be a number that fits ${field.kind}, or its digits as a text`);
  }
}

/** What each reference can stand for. */
const REFERENCE_KINDS: Readonly<Record<string, readonly string[]>> = {
  lease: ['int64'],
  rev: ['int64'],
  turn: ['int64'],
  member: ['uint64'],
  added: ['uint64'],
  url: ['string'],
  lock: ['bytes'],
  leader: ['LeaderKey'],
  repeat: ['bytes', 'string'],
  numbered: ['bytes', 'string'],
};

function isInteger(value: Plain, bits: number, isSigned: boolean): boolean {
  if (!(Number.isSafeInteger(value) || (typeof value === 'string' && /^-?\d{1,20}$/.test(value)))) return false;
  const number = BigInt(value as number | string);
  return number === (isSigned ? BigInt.asIntN(bits, number) : BigInt.asUintN(bits, number));
}
