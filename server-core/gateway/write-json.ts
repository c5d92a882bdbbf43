// server-core/gateway/write-json.ts: a response as JSON: the names of the .proto files, no zero values, 64-bit numbers as strings, bytes in
// base64, enums by name. From 3.6 on, some builds of etcd put a space after each comma, on purpose and by chance; here none does.
import {must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import {toBytes} from '../../base/byte-string.ts';
import {WireReader} from '../../base/wire.ts';
import {goJsonString} from '../v2store/go-json.ts';
import type {GatewaySwitches} from './routes.ts';
import type {Field, FieldType} from './schema.ts';
import {schemaOf} from './schema.ts';

const SCHEMA = schemaOf();

/** encoding/json escapes the characters of HTML, and protojson does not. */
export function jsonString({gatewayReadsProtojson}: GatewaySwitches, bytes: ByteString): string {
  if (!gatewayReadsProtojson) return goJsonString(bytes);
  return JSON.stringify(new TextDecoder('utf-8', {ignoreBOM: true}).decode(toBytes(bytes)));
}

/** `wire`: as our codecs write it, without zero values and with the fields in order. */
export const messageJson = (switches: GatewaySwitches, name: string, wire: Uint8Array): string =>
  objectJson(switches, name, new WireReader(wire));

function objectJson(switches: GatewaySwitches, name: string, reader: WireReader): string {
  const fields = SCHEMA(name);
  const values = new Map<Field, string[]>();
  while (reader.more()) {
    const number = reader.tag() >>> 3;
    const field = must(
      fields.find((one) => one.number === number),
      'a response has only fields of the schema',
    );
    const texts = values.getOrInsert(field, []);
    texts.push(valueJson(switches, field.type, reader));
  }
  const entries = [...values].map(([{name, isList}, texts]) => `"${name}":${isList ? `[${texts}]` : texts}`);
  return `{${entries}}`;
}

function valueJson(switches: GatewaySwitches, type: FieldType, reader: WireReader): string {
  if (type.kind === 'message') return objectJson(switches, type.message, reader.message());
  if (type.kind === 'enum') {
    const number = reader.nearestInt();
    return JSON.stringify(type.values[number] ?? number);
  }
  switch (type.scalar) {
    case 'bool':
      return String(reader.bool());
    case 'bytes':
      return `"${btoa(reader.text())}"`;
    case 'string':
      return jsonString(switches, reader.text());
    case 'uint32':
      return String(reader.varint());
    case 'uint64':
      return `"${BigInt(`0x${reader.varintId()}`)}"`;
    case 'int64':
      return `"${BigInt.asIntN(64, BigInt(`0x${reader.varintId()}`))}"`;
  }
}
