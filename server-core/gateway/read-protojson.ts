// server-core/gateway/read-protojson.ts: a message from JSON, as releases from 3.6 on read it: google.golang.org/protobuf/encoding/protojson with
// DiscardUnknown. It drops unknown names of enums, rejects a field that stands twice, and takes each form of base64.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import {WireWriter} from '../../base/wire.ts';
import type {FieldValue} from './field-values.ts';
import {checkDepth, fits, writeField} from './field-values.ts';
import type {JsonValue} from './json-values.ts';
import {entriesOf, JsonError, textOf} from './json-values.ts';
import type {Field, Scalar, Schema} from './schema.ts';

export class ProtojsonReader {
  private readonly schema: Schema;
  private readonly text: string;
  private readonly start: number;

  /** `start`: of the outermost message in the text; errors count lines and columns from there. */
  constructor(schema: Schema, text: string, start: number) {
    this.schema = schema;
    this.text = text;
    this.start = start;
  }

  /** In the wire format. Throws JsonError. */
  message(name: string, json: JsonValue, depth = 0): Uint8Array {
    checkDepth(depth);
    if (json.kind !== 'object') this.unexpected(json);
    const fields = this.schema(name);
    const seen = new Set<Field>();
    const writer = new WireWriter();
    let hasOneof = false;
    for (const [key, value] of entriesOf(json)) {
      const given = textOf(key);
      const field = fields.find((one) => one.camelName === given || one.name === given);
      if (field === undefined) continue;
      if (seen.has(field)) this.fail(key, `duplicate field ${key.token}`);
      seen.add(field);
      if (value.kind === 'null') continue;
      if (field.oneof !== undefined && hasOneof)
        this.fail(key, `error parsing ${key.token}, oneof ${field.oneof} is already set`);
      hasOneof ||= field.oneof !== undefined;
      this.write(writer, field, value, depth);
    }
    return writer.finish();
  }

  private write(writer: WireWriter, field: Field, json: JsonValue, depth: number): void {
    if (field.isList && json.kind !== 'array') this.unexpected(json);
    const {type} = field;
    for (const one of field.isList ? json.parts : [json]) {
      if (type.kind === 'message') writeField(writer, field, this.message(type.message, one, depth + 1));
      else if (type.kind === 'scalar')
        writeField(writer, field, scalarOf(type.scalar, one) ?? this.invalid(type.scalar, field, one));
      else if (one.kind !== 'string')
        writeField(writer, field, integerOf(one.token, 'int32') ?? this.invalid('enum', field, one));
      else if (type.values.includes(textOf(one))) writeField(writer, field, BigInt(type.values.indexOf(textOf(one))));
    }
  }

  private invalid(type: string, {camelName}: Field, json: JsonValue): never {
    return this.fail(json, `invalid value for ${type} field ${camelName}: ${json.token}`);
  }

  private unexpected(json: JsonValue): never {
    return this.fail(json, `unexpected token ${json.token}`, 'syntax error ');
  }

  private fail({start}: JsonValue, message: string, kind = ''): never {
    const lines = this.text.slice(this.start, start).split('\n');
    throw new JsonError(`proto: ${kind}(line ${lines.length}:${[...(lines.at(-1) ?? '')].length + 1}): ${message}`);
  }
}

/** Undefined: it is no value of that type. */
function scalarOf(scalar: Scalar, json: JsonValue): FieldValue | undefined {
  const text = json.kind === 'string' ? textOf(json) : undefined;
  switch (scalar) {
    case 'bool':
      return json.kind === 'bool' ? BigInt(json.token === 'true') : undefined;
    case 'string':
      return text && fromUtf8Text(text);
    case 'bytes':
      return text && bytesOf(text);
    default:
      return integerOf(text ?? json.token, scalar);
  }
}

const NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;
/** Of the largest uint64. */
const DIGITS_MAX = 20;

/** Any form of a whole number: 10, 10.0, 1e1. */
function integerOf(text: string, type: string): bigint | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const all = whole + fraction;
  const digits = all.replace(/^0+/, '');
  if (digits === '') return 0n;
  const count = digits.length - fraction.length + Number(exponent);
  if (count < 1 || count > DIGITS_MAX || /[1-9]/.test(digits.slice(count))) return undefined;
  const value = BigInt(sign + digits.slice(0, count).padEnd(count, '0'));
  return fits(value, type) ? value : undefined;
}

/** The standard alphabet or that of URLs, with or without padding. */
function bytesOf(text: string): ByteString | undefined {
  const joined = text.replace(/[\r\n]/g, '');
  const isPadded = text.length % 4 === 0;
  if (isPadded && joined.length % 4 !== 0) return undefined;
  const digits = isPadded ? joined.replace(/={1,2}$/, '') : joined;
  if ((/[-_]/.test(digits) ? /[^\w-]/ : /[^A-Za-z0-9+/]/).test(digits) || digits.length % 4 === 1) return undefined;
  return atob(digits.replaceAll('-', '+').replaceAll('_', '/'));
}
