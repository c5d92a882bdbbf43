// cluster/engines/binary/api-schema.ts: what a binary says about its API: the routes of its gateway, and the RPCs and fields that our
// .proto files lack. No run sends those, so a campaign must name them. Go's protobuf code contains each file's descriptor.

import {inflateRawSync} from 'node:zlib';
import {WireError, WireReader} from '../../../base/wire.ts';
import {programBytes} from '../../../sim/linux/executable/program-bytes.ts';
import {sharedCodec} from '../../protocol/generator/codec.ts';

/** Up to 3.6, descriptors are compressed, always with this header. From 3.7 on, each begins with its name and package. */
const GZIP_HEADER = Buffer.from('1f8b08000000000002ff', 'hex');
const PACKAGES = ['etcdserverpb', 'authpb', 'v3lockpb', 'v3electionpb', 'grpc.health.v1'];
const DESCRIPTOR_BYTES_MAX = 200_000;
const NAME_BYTES_MAX = 64;

/** The numbers of descriptor.proto. */
const FILE = {name: 1, package: 2, message: 4, service: 6, syntax: 12};
const MESSAGE = {name: 1, field: 2};
const FIELD = {name: 1, typeName: 6};
const SERVICE = {name: 1, method: 2};
const METHOD = {name: 1, input: 2, options: 4};
/** The numbers of google/api/annotations.proto and http.proto. */
const HTTP = {option: 72_295_728, post: 4, additional: 11};

type Parts = Map<number, Uint8Array[]>;

/** The texts and messages in a message, by field. A descriptor in a binary has no length, but its last field is `last`. */
function partsOf(bytes: Uint8Array, last?: number): Parts {
  const reader = new WireReader(bytes);
  const parts: Parts = new Map();
  while (reader.more() && (last === undefined || !parts.has(last))) {
    const tag = reader.tag();
    if ((tag & 7) === 2) parts.set(tag >>> 3, [...(parts.get(tag >>> 3) ?? []), reader.bytes()]);
    else reader.pass(tag);
  }
  return parts;
}

const textIn = (parts: Parts, field: number): string => Buffer.from(parts.get(field)?.[0] ?? []).toString();
const listIn = (parts: Parts, field: number): Parts[] => (parts.get(field) ?? []).map((bytes) => partsOf(bytes));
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

const methodsIn = (files: readonly Parts[]): {readonly rpc: string; readonly method: Parts}[] =>
  files
    .flatMap((file) => listIn(file, FILE.service))
    .flatMap((service) =>
      listIn(service, SERVICE.method).map((method) => ({
        rpc: `${textIn(service, SERVICE.name)}/${textIn(method, METHOD.name)}`,
        method,
      })),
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

/** Names such as `KV/Foo` and `RangeRequest.foo`. Undefined: the binary has no descriptors, as before 3.1. */
export function unknownApiIn(binary: Buffer): string[] | undefined {
  const files = descriptorsIn(binary);
  const messages = new Map(
    files.flatMap((file) => listIn(file, FILE.message)).map((one) => [textIn(one, MESSAGE.name), one]),
  );
  const methods = methodsIn(files);
  if (!methods.some(({rpc}) => rpc === 'KV/Range')) return undefined;
  const codec = sharedCodec();
  const unknown = new Set(methods.map(({rpc}) => rpc).filter((rpc) => !codec.names.includes(rpc)));
  const seen = new Set<string>();
  const compare = (theirs: string, ours: string): void => {
    if (seen.has(theirs)) return;
    seen.add(theirs);
    for (const field of listIn(messages.get(theirs) ?? new Map(), MESSAGE.field)) {
      const name = textIn(field, FIELD.name);
      const known = codec.fieldsOf(ours).get(name);
      if (known === undefined) unknown.add(`${theirs}.${name}`);
      else if (known.message !== undefined) compare(lastName(textIn(field, FIELD.typeName)), known.message);
    }
  };
  for (const {rpc, method} of methods)
    if (!unknown.has(rpc)) compare(lastName(textIn(method, METHOD.input)), codec.rpc(rpc).requestType);
  return [...unknown].sort();
}

export const unknownApiOf = (path: string): string[] | undefined => unknownApiIn(programBytes(path));
