// explain/script/messages.ts: requests and responses with the fields of etcd's .proto files, which etcdctl, the gateway and Go share.

import {rpcNameOf} from '../../base/rpcs.ts';
import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import {type FieldShape, type Plain, sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {variableOf} from '../script/script.ts';

export const requestTypeOf = (rpc: string): string => sharedCodec().rpc(rpc).requestType;

export const responseTypeOf = (rpc: string): string =>
  (sharedCodec().rpc(rpc).definition.responseType.type as {readonly name: string}).name;

export function plainRequest(method: Method, request: object): Fields {
  const {definition, requestType} = sharedCodec().rpc(rpcNameOf(method));
  return setFields(requestType, definition.requestDeserialize(Buffer.from(RPCS[method].request.encode(request))));
}

export function plainResponse(method: Method, response: object): Fields {
  const rpc = rpcNameOf(method);
  const bytes = Buffer.from(RPCS[method].response.encode(response));
  return setFields(responseTypeOf(rpc), sharedCodec().rpc(rpc).definition.responseDeserialize(bytes));
}

export function defaultOf({kind, values}: FieldShape): Plain {
  return {bool: false, bytes: '', string: '', int64: '0', uint64: '0', uint32: 0, enum: values[0] ?? 0, message: null}[
    kind
  ];
}

/** Without the fields that have their default. In a oneof, the default is a value too. */
function setFields(type: string, decoded: object): Fields {
  const entries = [...sharedCodec().fieldsOf(type)].flatMap(([name, field]) => {
    const given = (decoded as Readonly<Record<string, unknown>>)[name];
    if (given === undefined || given === null) return [];
    const plain = (one: unknown): Plain => {
      if (field.message !== undefined) return setFields(field.message, one as object);
      return Buffer.isBuffer(one) ? one.toString('latin1') : (one as Plain);
    };
    if (Array.isArray(given)) return given.length === 0 ? [] : [[name, given.map(plain)]];
    const value = plain(given);
    return field.oneof === undefined && value === defaultOf(field) ? [] : [[name, value]];
  });
  return Object.fromEntries(entries);
}

/** The message with another value for each field that is no message. A variable counts as a value. */
export function withEachValue(
  type: string,
  message: Fields,
  change: (value: Plain, name: string, field: FieldShape) => Plain,
): Fields {
  const entries = [...sharedCodec().fieldsOf(type)].flatMap(([name, field]) => {
    const given = message[name];
    if (given === undefined) return [];
    const changed = (one: Plain): Plain =>
      field.message === undefined || variableOf(one) !== undefined
        ? change(one, name, field)
        : withEachValue(field.message, fieldsOf(one) ?? {}, change);
    return [[name, Array.isArray(given) ? given.map(changed) : changed(given)]];
  });
  return Object.fromEntries(entries);
}

export const valueAt = (message: Fields, path: readonly string[]): Plain | undefined =>
  path.reduce<Plain | undefined>((value, name) => fieldsOf(value)?.[name], message);

export const listAt = (message: Fields, name: string): readonly Plain[] => (message[name] ?? []) as readonly Plain[];

export const messagesAt = (message: Fields, name: string): readonly Fields[] => listAt(message, name) as Fields[];

/** The same character so often at the end of a value is written as a repetition. */
const RUN_MIN = 64;

/** A text as its beginning, followed by `count` times `filler`. */
export function splitFiller(text: string): {readonly head: string; readonly filler: string; readonly count: number} {
  const filler = text.slice(-1);
  let start = text.length;
  while (start > 0 && text[start - 1] === filler) start--;
  const count = text.length - start;
  return count < RUN_MIN ? {head: text, filler: '', count: 0} : {head: text.slice(0, start), filler, count};
}

/** One character for each byte, as fields of the type `bytes` have it. */
export const bytesOfText = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');

/** Printable ASCII stays; `special` gets a backslash. Go and bash read the result alike. */
export const escapedBytes = (bytes: string, special: RegExp): string =>
  bytes
    .replaceAll(special, '\\$&')
    .replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
