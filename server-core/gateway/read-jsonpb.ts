// server-core/gateway/read-jsonpb.ts: a message from JSON, as releases up to 3.5 read it: github.com/golang/protobuf/jsonpb, which leaves each
// value to encoding/json. Of two values for one field the last counts, and the name in camel case beats the other.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import {WireWriter} from '../../base/wire.ts';
import type {FieldValue} from './field-values.ts';
import {checkDepth, fits, writeField} from './field-values.ts';
import type {JsonValue} from './json-values.ts';
import {entriesOf, JsonError, JsonValues, textOf} from './json-values.ts';
import type {GatewaySwitches} from './routes.ts';
import type {EnumType, FieldType, Scalar, Schema} from './schema.ts';

type Rules = Pick<GatewaySwitches, 'gatewaySkipsUnknownFields' | 'gatewayNamesEnumsAsProto'>;

function mismatch(what: string, type: string): never {
  throw new JsonError(`json: cannot unmarshal ${what} into Go value of type ${type}`);
}

export class JsonpbReader {
  private readonly schema: Schema;
  private readonly rules: Rules;

  constructor(schema: Schema, rules: Rules) {
    this.schema = schema;
    this.rules = rules;
  }

  /** In the wire format. Throws JsonError. */
  message(name: string, json: JsonValue, depth = 0): Uint8Array {
    checkDepth(depth);
    if (json.kind !== 'object' && json.kind !== 'null') mismatch(json.kind, 'map[string]json.RawMessage');
    const given = new Map([...entriesOf(json)].map(([key, value]) => [textOf(key), value]));
    const writer = new WireWriter();
    for (const field of this.schema(name)) {
      const value = given.get(field.camelName) ?? given.get(field.name);
      given.delete(field.camelName);
      given.delete(field.name);
      if (value === undefined || value.kind === 'null') continue;
      if (field.isList && value.kind !== 'array') mismatch(value.kind, '[]json.RawMessage');
      for (const one of field.isList ? value.parts : [value])
        writeField(writer, field, this.value(field.type, one, depth));
    }
    const [unknown] = given.keys();
    if (unknown !== undefined && !this.rules.gatewaySkipsUnknownFields)
      throw new JsonError(`unknown field ${JSON.stringify(unknown)} in etcdserverpb.${name}`);
    return writer.finish();
  }

  private value(type: FieldType, json: JsonValue, depth: number): FieldValue {
    if (type.kind === 'message') return this.message(type.message, json, depth + 1);
    return type.kind === 'enum' ? this.enumOf(type, json) : scalarOf(type.scalar, json);
  }

  private enumOf({fullName, values}: EnumType, json: JsonValue): bigint {
    const asProto = this.rules.gatewayNamesEnumsAsProto;
    const goName = fullName.replace(/^(\w+\.\w+)\./, '$1_');
    if (json.kind !== 'string') return integerOf(json, 'int32', asProto ? 'protoreflect.EnumNumber' : goName);
    const name = json.token.slice(1, -1);
    if (values.includes(name)) return BigInt(values.indexOf(name));
    throw new JsonError(
      `unknown value ${JSON.stringify(asProto ? json.token : name)} for enum ${asProto ? fullName : goName}`,
    );
  }
}

function scalarOf(scalar: Scalar, json: JsonValue): FieldValue {
  const {kind, token} = json;
  switch (scalar) {
    case 'bool':
      return kind === 'bool' ? BigInt(token === 'true') : mismatch(kind, 'bool');
    case 'string':
      if (kind === 'null') return '';
      return kind === 'string' ? fromUtf8Text(textOf(json)) : mismatch(kind, 'string');
    case 'bytes':
      if (kind === 'array') return Uint8Array.from(json.parts, (part) => Number(integerOf(part, 'uint8')));
      return kind === 'string' ? bytesOf(fromUtf8Text(textOf(json))) : mismatch(kind, '[]uint8');
    default:
      return integerOf(kind === 'string' ? JsonValues.whole(token.slice(1, -1)) : json, scalar);
  }
}

function integerOf({kind, token}: JsonValue, type: string, shown = type): bigint {
  if (kind === 'null') return 0n;
  if (kind !== 'number') return mismatch(kind, shown);
  return /^-?\d{1,20}$/.test(token) && fits(BigInt(token), type) ? BigInt(token) : mismatch(`number ${token}`, shown);
}

/** Padding is required, and line ends are skipped. An error names the first byte that Go rejects. encoding/base64: decodeQuantum. */
function bytesOf(text: ByteString): ByteString {
  const illegalAt = (at: number): never => {
    throw new JsonError(`illegal base64 data at input byte ${at}`);
  };
  const found = text.search(/[^A-Za-z0-9+/\r\n]/);
  const digits = (found < 0 ? text : text.slice(0, found)).replace(/[\r\n]/g, '');
  const rest = digits.length % 4;
  if (found < 0) return rest === 0 ? atob(digits) : illegalAt(text.length - rest);
  if (text[found] !== '=' || rest < 2) illegalAt(found);
  const after = (at: number): number => at + 1 + text.slice(at + 1).search(/[^\r\n]|$/);
  let end = after(found);
  if (rest === 2) end = text[end] === '=' ? after(end) : illegalAt(end === text.length ? end : end - 1);
  return end < text.length ? illegalAt(end) : atob(digits);
}
