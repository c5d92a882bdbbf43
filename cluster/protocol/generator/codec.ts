// cluster/protocol/generator/codec.ts: the wire format of every request and response, from our own .proto files and protobufjs. Both
// clusters only exchange protobuf bytes, which are encoded and decoded here. So the server-core's hand-written codecs
// are tested with a second implementation. In plain form a bytes field is a string with one character per byte, so that
// plans are JSON.
// Guarantee: encode(decode(x)) is the same message; unknown enum numbers stay numbers.
import {createHash} from 'node:crypto';
import {existsSync, readFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import type {loadSync as LoadSync, MethodDefinition} from '@grpc/proto-loader';
import {assert, must} from '../../../base/assert.ts';

/** In the published package they are next to the bundle. */
function protoFolder(): string {
  const [source, bundled] = ['../proto/', './proto/'].map((path) => fileURLToPath(new URL(path, import.meta.url)));
  return source !== undefined && existsSync(source) ? source : (bundled ?? '');
}

/** JSON as in plans. */
export type Plain = null | boolean | number | string | readonly Plain[] | {readonly [field: string]: Plain};

const FILES = [
  'kv-service.proto',
  'lease-service.proto',
  'cluster-service.proto',
  'auth-service.proto',
  'election.proto',
  'lock.proto',
  'health.proto',
];

/** Longer byte strings are compared and shown by length and digest. */
const SHOWN_BYTES_MAX = 512;

/** One field of a message, as the .proto files declare it. */
export interface FieldShape {
  readonly kind: 'bool' | 'bytes' | 'string' | 'int64' | 'uint64' | 'uint32' | 'enum' | 'message';
  /** The name of its message. */
  readonly message: string | undefined;
  /** The names of its enum. */
  readonly values: readonly string[];
  readonly isRepeated: boolean;
  /** At most one field with this name is set. */
  readonly oneof: string | undefined;
}
type MessageShape = ReadonlyMap<string, FieldShape>;

/** One RPC: `KV/Range` has the path /etcdserverpb.KV/Range. */
export interface Rpc {
  readonly name: string;
  readonly path: string;
  readonly streaming: boolean;
  readonly definition: MethodDefinition<object, object>;
  readonly requestType: string;
  readonly responseType: string;
}

export interface Codec {
  rpc(name: string): Rpc;
  /** Names of all RPCs, in the order of the files. */
  readonly names: readonly string[];
  /** The fields of a message, by name. */
  fieldsOf(type: string): MessageShape;
  encode(rpc: Rpc, request: Plain): Uint8Array;
  /** The response with every field present, bytes as strings. */
  decode(rpc: Rpc, response: Uint8Array): Plain;
}

interface EnumDescriptor {
  readonly name: string;
  readonly value: readonly {readonly name: string}[];
}

interface MessageDescriptor {
  readonly field: readonly {
    readonly name: string;
    readonly type: string;
    readonly typeName: string;
    readonly label: string;
  }[];
  readonly enumType: readonly EnumDescriptor[];
  readonly nestedType: readonly (MessageDescriptor & {readonly name: string})[];
  readonly oneofDecl: readonly {readonly name: string}[];
}

/** Each as the name of its oneof and its own. The descriptors give every field of such a message the index of its first oneof. */
function fieldsInOneofs(): Set<string> {
  const text = FILES.map((file) => readFileSync(join(protoFolder(), file), 'utf8')).join('\n');
  const fields = [...text.matchAll(/\boneof (\w+) \{([^}]*)\}/g)].flatMap(([, oneof, body = '']) =>
    [...body.matchAll(/(\w+) = \d+;/g)].map(([, name]) => `${oneof} ${name}`),
  );
  return new Set(fields);
}

/** `enums`: those that are declared outside of messages. */
function shapeOf(
  {field, enumType, oneofDecl}: MessageDescriptor,
  enums: readonly EnumDescriptor[],
  inOneofs: ReadonlySet<string>,
): MessageShape {
  return new Map(
    field.map((one) => {
      const kind = one.type.replace('TYPE_', '').toLowerCase() as FieldShape['kind'];
      const typeName = one.typeName.split('.').at(-1);
      const declared = kind === 'enum' ? [...enumType, ...enums].find(({name}) => name === typeName) : undefined;
      const shape = {
        kind,
        message: kind === 'message' ? typeName : undefined,
        values: declared?.value.map(({name}) => name) ?? [],
        isRepeated: one.label === 'LABEL_REPEATED',
        oneof: oneofDecl.find(({name}) => inOneofs.has(`${name} ${one.name}`))?.name,
      };
      return [one.name, shape];
    }),
  );
}

let loaded: Codec | undefined;

/** Reading the .proto files takes longer than many requests. */
export const sharedCodec = (): Codec => (loaded ??= loadCodec());

/** Reads the .proto files next to this module. */
export function loadCodec(): Codec {
  // Only here: threads of other runs start sooner without it.
  const {loadSync} = createRequire(import.meta.url)('@grpc/proto-loader') as {readonly loadSync: typeof LoadSync};
  const definition = loadSync(FILES, {
    includeDirs: [protoFolder()],
    keepCase: true,
    longs: String,
    enums: String,
    bytes: Buffer,
    defaults: true,
    oneofs: true,
  });
  const shapes = new Map<string, MessageShape>();
  const rpcs = new Map<string, Rpc>();
  const inOneofs = fieldsInOneofs();
  const enums = Object.values(definition).flatMap((entry) =>
    entry.format === 'Protocol Buffer 3 EnumDescriptorProto' ? [entry.type as EnumDescriptor] : [],
  );
  const addMessage = (name: string, type: MessageDescriptor): void => {
    shapes.set(name, shapeOf(type, enums, inOneofs));
    for (const nested of type.nestedType) addMessage(nested.name, nested);
  };
  for (const [fullName, entry] of Object.entries(definition)) {
    const shortName = fullName.split('.').at(-1) ?? fullName;
    if ('format' in entry) {
      const type = entry.type as MessageDescriptor | EnumDescriptor;
      if ('field' in type) addMessage(shortName, type);
      continue;
    }
    for (const [method, given] of Object.entries(entry as Readonly<Record<string, MethodDefinition<object, object>>>)) {
      const name = `${shortName}/${method}`;
      const requestType = (given.requestType.type as {name: string}).name;
      const responseType = (given.responseType.type as {name: string}).name;
      const streaming = given.requestStream || given.responseStream;
      rpcs.set(name, {name, path: given.path, streaming, definition: given, requestType, responseType});
    }
  }
  return {
    names: [...rpcs.keys()],
    rpc(name) {
      const found = rpcs.get(name);
      assert(found !== undefined, 'no such RPC', {name});
      return found;
    },
    fieldsOf: (type) => must(shapes.get(type), 'no such message', {type}),
    encode: (rpc, request) => rpc.definition.requestSerialize(toMessage(shapes, rpc.requestType, request) as object),
    decode: (rpc, response) => toPlain(rpc.definition.responseDeserialize(Buffer.from(response))),
  };
}

function toMessage(shapes: ReadonlyMap<string, MessageShape>, type: string, value: Plain): unknown {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => toMessage(shapes, type, item));
  const shape = shapes.get(type);
  assert(shape !== undefined, 'no such message', {type});
  const message: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(value)) {
    const field = shape.get(name);
    assert(field !== undefined, 'no such field', {type, name});
    // proto3 encoders omit empty bytes; only in a oneof is an empty value a value.
    if (field.kind === 'bytes' && item === '' && !(type === 'Compare' && name === 'value')) continue;
    if (field.kind === 'bytes') message[name] = Array.isArray(item) ? item.map(toBuffer) : toBuffer(item);
    else message[name] = field.message === undefined ? item : toMessage(shapes, field.message, item);
  }
  return message;
}

function toBuffer(text: Plain): Buffer {
  assert(typeof text === 'string', 'a bytes field takes text', {text});
  return Buffer.from(text, 'latin1');
}

function toPlain(value: unknown): Plain {
  if (Buffer.isBuffer(value)) return bytesText(value);
  if (Array.isArray(value)) return value.map(toPlain);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, toPlain(item)]));
  }
  return value as Plain;
}

/** Bytes as a string, one character per byte; long ones as their start, length and digest. */
export function bytesText(bytes: Buffer): string {
  if (bytes.length <= SHOWN_BYTES_MAX) return bytes.toString('latin1');
  const digest = createHash('sha256').update(bytes).digest('hex').slice(0, 16);
  return `${bytes.toString('latin1', 0, 16)}… ${bytes.length} bytes, sha256 ${digest}`;
}
