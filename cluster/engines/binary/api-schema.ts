// cluster/engines/binary/api-schema.ts: what a binary says about its API: the routes of its gateway, and the RPCs and fields that our
// .proto files lack. No model knows what those mean, so a campaign must name them. Go's protobuf code contains each file's descriptor.

import {inflateRawSync} from 'node:zlib';
import {WIRE_BYTES, WIRE_VARINT, WireError, WireReader} from '../../../base/wire.ts';
import type {Build} from '../../../history/overrides.ts';
import {programBytes} from '../../../sim/linux/executable/program-bytes.ts';
import {sharedCodec} from '../../protocol/generator/codec.ts';
import {locateBuild} from './build-file.ts';

/** Up to 3.6, descriptors are compressed, always with this header. From 3.7 on, each begins with its name and package. */
const GZIP_HEADER = Buffer.from('1f8b08000000000002ff', 'hex');
const PACKAGES = ['etcdserverpb', 'mvccpb', 'authpb', 'v3lockpb', 'v3electionpb', 'grpc.health.v1'];
const DESCRIPTOR_BYTES_MAX = 200_000;
const NAME_BYTES_MAX = 64;

/** The numbers of descriptor.proto. */
const FILE = {name: 1, package: 2, message: 4, service: 6, syntax: 12};
const MESSAGE = {name: 1, field: 2, nested: 3};
const FIELD = {name: 1, number: 3, type: 5, typeName: 6};
const KINDS: Readonly<Record<number, ApiField['kind']>> = {
  ...Object.fromEntries([3, 4, 5, 8, 13, 14, 17, 18].map((type) => [type, 'number'])),
  9: 'text',
  11: 'message',
  12: 'text',
};
const SERVICE = {name: 1, method: 2};
const METHOD = {name: 1, input: 2, output: 3, options: 4, requestStream: 5, responseStream: 6};
/** The numbers of google/api/annotations.proto and http.proto. */
const HTTP = {option: 72_295_728, post: 4, additional: 11};

type Parts = Map<number, (Uint8Array | number)[]>;

/** The numbers, texts and messages in a message, by field. A descriptor in a binary has no length, but its last field is `last`. */
function partsOf(bytes: Uint8Array, last?: number): Parts {
  const reader = new WireReader(bytes);
  const parts: Parts = new Map();
  while (reader.more() && (last === undefined || !parts.has(last))) {
    const tag = reader.tag();
    const value = (tag & 7) === WIRE_BYTES ? reader.bytes() : (tag & 7) === WIRE_VARINT ? reader.varint() : undefined;
    if (value === undefined) reader.pass(tag);
    else parts.getOrInsert(tag >>> 3, []).push(value);
  }
  return parts;
}

const bytesIn = (parts: Parts, field: number): Uint8Array[] =>
  (parts.get(field) ?? []).filter((one) => typeof one !== 'number');
const numberIn = (parts: Parts, field: number): number => parts.get(field)?.find((one) => typeof one === 'number') ?? 0;
const textIn = (parts: Parts, field: number): string => Buffer.from(bytesIn(parts, field)[0] ?? []).toString();
const listIn = (parts: Parts, field: number): Parts[] => bytesIn(parts, field).map((bytes) => partsOf(bytes));
const lastName = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

function* placesOf(binary: Buffer, wanted: Buffer): Generator<number> {
  for (let at = binary.indexOf(wanted); at >= 0; at = binary.indexOf(wanted, at + 1)) yield at;
}

function* candidatesIn(binary: Buffer): Generator<() => Uint8Array> {
  for (const at of placesOf(binary, GZIP_HEADER))
    yield () =>
      inflateRawSync(binary.subarray(at + GZIP_HEADER.length, at + DESCRIPTOR_BYTES_MAX), {
        maxOutputLength: DESCRIPTOR_BYTES_MAX,
      });
  for (const name of PACKAGES) {
    for (const at of placesOf(binary, Buffer.from(`.proto\x12${String.fromCharCode(name.length)}${name}`))) {
      const end = at + '.proto'.length;
      for (let length = 1; length <= NAME_BYTES_MAX; length++) {
        const start = end - length - 2;
        if (binary[start] === 0x0a && binary[start + 1] === length)
          yield () => binary.subarray(start, start + DESCRIPTOR_BYTES_MAX);
      }
    }
  }
}

function descriptorsIn(binary: Buffer): Parts[] {
  return [...candidatesIn(binary)].flatMap((read) => {
    try {
      const file = partsOf(read(), FILE.syntax);
      return PACKAGES.includes(textIn(file, FILE.package)) ? [file] : [];
    } catch (error) {
      // Other bytes can look like the beginning of one.
      if (error instanceof WireError || 'code' in Object(error)) return [];
      throw error;
    }
  });
}

const methodsIn = (files: readonly Parts[]): {readonly rpc: string; readonly path: string; readonly method: Parts}[] =>
  files.flatMap((file) =>
    listIn(file, FILE.service).flatMap((service) =>
      listIn(service, SERVICE.method).map((method) => {
        const rpc = `${textIn(service, SERVICE.name)}/${textIn(method, METHOD.name)}`;
        return {rpc, path: `/${textIn(file, FILE.package)}.${rpc}`, method};
      }),
    ),
  );

/** The routes of the JSON gateway, each with its RPC. */
export const gatewayRoutesOf = (path: string): {readonly rpc: string; readonly route: string}[] =>
  methodsIn(descriptorsIn(programBytes(path))).flatMap(({rpc, method}) =>
    listIn(method, METHOD.options)
      .flatMap((options) => listIn(options, HTTP.option))
      .flatMap((rule) => [rule, ...listIn(rule, HTTP.additional)])
      .map((rule) => ({rpc, route: textIn(rule, HTTP.post)}))
      .filter(({route}) => route !== ''),
  );

export interface ApiField {
  readonly name: string;
  readonly number: number;
  /** `number`: a varint. `other`: a number of a fixed size. */
  readonly kind: 'number' | 'text' | 'message' | 'other';
  /** The name of its message or its enum. */
  readonly message: string;
}

interface ApiMethod {
  readonly rpc: string;
  readonly path: string;
  readonly input: string;
  readonly output: string;
  readonly isStream: boolean;
}

export interface Api {
  readonly methods: readonly ApiMethod[];
  readonly messages: ReadonlyMap<string, readonly ApiField[]>;
}

const fieldOf = (field: Parts): ApiField => ({
  name: textIn(field, FIELD.name),
  number: numberIn(field, FIELD.number),
  kind: KINDS[numberIn(field, FIELD.type)] ?? 'other',
  message: lastName(textIn(field, FIELD.typeName)),
});

const withNested = (message: Parts): Parts[] => [message, ...listIn(message, MESSAGE.nested).flatMap(withNested)];

/** Undefined: the binary has no descriptors, as before 3.1. */
export function apiIn(binary: Buffer): Api | undefined {
  const files = descriptorsIn(binary);
  const messages = files.flatMap((file) => listIn(file, FILE.message)).flatMap(withNested);
  const methods = methodsIn(files).map(({method, ...names}) => ({
    ...names,
    input: lastName(textIn(method, METHOD.input)),
    output: lastName(textIn(method, METHOD.output)),
    isStream: numberIn(method, METHOD.requestStream) + numberIn(method, METHOD.responseStream) > 0,
  }));
  if (!methods.some(({rpc}) => rpc === 'KV/Range')) return undefined;
  const entries = messages.map((one) => [textIn(one, MESSAGE.name), listIn(one, MESSAGE.field).map(fieldOf)] as const);
  return {methods, messages: new Map(entries)};
}

const known = new Map<string, Api | undefined>();

/** Throws InputError if the file of the build is missing. */
export const apiOf = (build: Build): Api | undefined =>
  known.getOrInsertComputed(build.sha256, () => apiIn(programBytes(locateBuild(build))));

/** An RPC or a field that our .proto files lack. */
export interface NewPart {
  /** Such as `KV/Foo` or `RangeRequest.foo`. */
  readonly name: string;
  readonly method: ApiMethod;
  /** The fields that lead to it, and itself. */
  readonly path: readonly ApiField[];
  readonly isOfResponse: boolean;
}

/** A field is listed once for each RPC that has it. */
export function newPartsOf({methods, messages}: Api): NewPart[] {
  const codec = sharedCodec();
  const pathsIn = (theirs: string, ours: string, seen: Set<string>): Pick<NewPart, 'name' | 'path'>[] => {
    if (seen.has(theirs)) return [];
    seen.add(theirs);
    return (messages.get(theirs) ?? []).flatMap((field) => {
      const own = codec.fieldsOf(ours).get(field.name);
      if (own === undefined) return {name: `${theirs}.${field.name}`, path: [field]};
      const inner = own.message === undefined ? [] : pathsIn(field.message, own.message, seen);
      return inner.map(({name, path}) => ({name, path: [field, ...path]}));
    });
  };
  return methods.flatMap((method): NewPart[] => {
    if (!codec.names.includes(method.rpc)) return [{name: method.rpc, method, path: [], isOfResponse: false}];
    const {requestType, responseType} = codec.rpc(method.rpc);
    return [
      ...pathsIn(method.input, requestType, new Set()).map((one) => ({...one, method, isOfResponse: false})),
      ...pathsIn(method.output, responseType, new Set()).map((one) => ({...one, method, isOfResponse: true})),
    ];
  });
}

export const unknownNamesIn = (api: Api | undefined): string[] =>
  [...new Set(api && newPartsOf(api).map(({name}) => name))].sort();
