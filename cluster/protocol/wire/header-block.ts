// cluster/protocol/wire/header-block.ts: the headers of HTTP/2 (HPACK, RFC 7541). Only the two tables come from hpack.js: its
// decoder needs Node's streams and Buffer.
import huffman from 'hpack.js/lib/hpack/huffman.js';
import staticTable from 'hpack.js/lib/hpack/static-table.js';
import {type ByteString, fromBytes} from '../../../base/byte-string.ts';
import {ProtocolError} from './byte-queue.ts';

interface Field {
  readonly name: ByteString;
  readonly value: ByteString;
}

const STATIC_FIELDS: readonly Field[] = staticTable.table;
const TABLE_SIZE_MAX = 4096;
const CODE_BITS_MAX = 30;
/** The byte for each code. A leading 1 in front of the code preserves its length. */
const BYTE_OF_CODE = new Map(huffman.encode.slice(0, 256).map(([bits, code], byte) => [2 ** bits + code, byte]));

const sizeOf = ({name, value}: Field): number => name.length + value.length + 32;

function stringOf(text: ByteString): ByteString {
  if (text.length < 127) return String.fromCharCode(text.length) + text;
  let length = '\x7f';
  let rest = text.length - 127;
  for (; rest >= 128; rest >>>= 7) length += String.fromCharCode((rest & 127) | 128);
  return length + String.fromCharCode(rest) + text;
}

/** One header in the form that changes no table, so that blocks can be joined and reused. */
export const encodeHeader = (name: ByteString, value: ByteString): ByteString =>
  `\0${stringOf(name)}${stringOf(value)}`;

export function decodeHuffman(bytes: Uint8Array): ByteString {
  let text = '';
  let code = 1;
  for (const byte of bytes) {
    for (let shift = 7; shift >= 0; shift--) {
      code = code * 2 + ((byte >> shift) & 1);
      const found = BYTE_OF_CODE.get(code);
      if (found !== undefined) {
        text += String.fromCharCode(found);
        code = 1;
      } else if (code >= 2 ** CODE_BITS_MAX) throw new ProtocolError('a header has an unknown Huffman code');
    }
  }
  // Up to seven ones fill the last byte.
  if (code > 255 || (code & (code + 1)) !== 0) throw new ProtocolError('a header ends within a Huffman code');
  return text;
}

/** Decodes the blocks of one direction of a connection. It must see all of them, in order. */
export class HeaderDecoder {
  /** The newest comes first. */
  private readonly table: Field[] = [];
  private tableSize = 0;
  private tableSizeMax = TABLE_SIZE_MAX;
  private block: Uint8Array = new Uint8Array(0);
  private at = 0;

  /** Of several headers with one name, the last one counts. */
  decode(block: Uint8Array): Map<ByteString, ByteString> {
    const headers = new Map<ByteString, ByteString>();
    this.block = block;
    this.at = 0;
    while (this.at < block.length) {
      const field = this.field(block[this.at] as number);
      if (field !== undefined) headers.set(field.name, field.value);
    }
    return headers;
  }

  /** Undefined for a change of the table's size. */
  private field(first: number): Field | undefined {
    if (first >= 0x80) return this.lookUp(this.integer(0x7f));
    if (first >= 0x40) {
      const field = this.literal(0x3f);
      this.table.unshift(field);
      this.tableSize += sizeOf(field);
      this.evict();
      return field;
    }
    if (first < 0x20) return this.literal(0x0f);
    this.tableSizeMax = this.integer(0x1f);
    if (this.tableSizeMax > TABLE_SIZE_MAX) throw new ProtocolError('the header table is larger than agreed');
    this.evict();
    return undefined;
  }

  private literal(mask: number): Field {
    const index = this.integer(mask);
    const name = index === 0 ? this.string() : this.lookUp(index).name;
    return {name, value: this.string()};
  }

  private lookUp(index: number): Field {
    const field = STATIC_FIELDS[index - 1] ?? this.table[index - 1 - STATIC_FIELDS.length];
    if (field === undefined) throw new ProtocolError(`the header table has no entry ${index}`);
    return field;
  }

  private evict(): void {
    while (this.tableSize > this.tableSizeMax) this.tableSize -= sizeOf(this.table.pop() as Field);
  }

  private string(): ByteString {
    const isHuffman = (this.block[this.at] ?? 0) >= 0x80;
    const size = this.integer(0x7f);
    const start = this.at;
    this.at += size;
    if (!(this.at <= this.block.length)) throw new ProtocolError('a header block ends within a string');
    return isHuffman ? decodeHuffman(this.block.subarray(start, this.at)) : fromBytes(this.block, start, this.at);
  }

  /** It starts in the bits of `mask`, and continues in further bytes if all of them are set. */
  private integer(mask: number): number {
    let value = this.byte() & mask;
    if (value < mask) return value;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.byte();
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  private byte(): number {
    const byte = this.block[this.at++];
    if (byte === undefined) throw new ProtocolError('a header block ends within a number');
    return byte;
  }
}
