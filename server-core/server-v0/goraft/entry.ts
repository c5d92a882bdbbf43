// server-core/server-v0/goraft/entry.ts: an entry of the log of etcd 0.4, in memory and in the file `log`. Each record is the length of a protobuf message
// in eight hexadecimal digits, padded with spaces, a line end, and the message. There is no checksum.
// goraft: log_entry.go, protobuf/log_entry.proto.
import type {ByteString} from '../../../base/byte-string.ts';
import {WIRE_BYTES, WIRE_VARINT, WireError, WireReader, WireWriter, wireTag} from '../../../base/wire.ts';

/** What clients and members do to the cluster. */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  /** As in `etcd:set`. */
  readonly command: ByteString;
  /** JSON with a line end; undefined: the command has no content. */
  readonly content: Uint8Array | undefined;
}

const HEADER_SIZE = 9;

/** The record of an entry in the file. */
export function encodeRecord({index, term, command, content}: LogEntry): Uint8Array {
  const writer = new WireWriter(64 + (content?.length ?? 0));
  writer.uint(1, index);
  writer.uint(2, term);
  writer.text(3, command);
  if (content !== undefined) writer.bytes(4, content);
  const message = writer.finish();
  const record = new Uint8Array(HEADER_SIZE + message.length);
  record.set(new TextEncoder().encode(`${message.length.toString(16).padStart(HEADER_SIZE - 1)}\n`));
  record.set(message, HEADER_SIZE);
  return record;
}

/** The entries of a file, and where each record begins. */
export interface ReadEntries {
  readonly entries: readonly LogEntry[];
  readonly positions: readonly number[];
  /** The end of the last record that could be read. */
  readonly endsAt: number;
  /** Something follows that is no record. */
  readonly isBroken: boolean;
}

/** Reads up to the first record that cannot be read, or whose entry is not intact. goraft: Log.open. */
export function decodeRecords(file: Uint8Array, isIntact: (entry: LogEntry) => boolean = () => true): ReadEntries {
  const entries: LogEntry[] = [];
  const positions: number[] = [];
  let at = 0;
  while (at < file.length) {
    const next = decodeRecord(file, at);
    if (next === undefined || !isIntact(next.entry)) break;
    entries.push(next.entry);
    positions.push(at);
    at = next.endsAt;
  }
  return {entries, positions, endsAt: at, isBroken: at < file.length && !isBlank(file.subarray(at))};
}

/** Go's Fscanf treats spaces at the end of a file as its end. */
const isBlank = (rest: Uint8Array): boolean => rest.length < HEADER_SIZE && rest.every((byte) => byte === 0x20);

function decodeRecord(file: Uint8Array, at: number): {readonly entry: LogEntry; readonly endsAt: number} | undefined {
  const header = String.fromCharCode(...file.subarray(at, at + HEADER_SIZE));
  const [, digits] = /^ *([0-9a-f]+)\n$/.exec(header) ?? [];
  if (digits === undefined || header.length < HEADER_SIZE) return undefined;
  const from = at + HEADER_SIZE;
  const endsAt = from + Number.parseInt(digits, 16);
  if (endsAt > file.length) return undefined;
  try {
    const entry = decodeEntry(new WireReader(file, from, endsAt));
    return entry && {entry, endsAt};
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** Undefined: a required field is missing. */
function decodeEntry(reader: WireReader): LogEntry | undefined {
  let index: number | undefined;
  let term: number | undefined;
  let command: ByteString | undefined;
  let content: Uint8Array | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === wireTag(1, WIRE_VARINT)) index = reader.varint();
    else if (tag === wireTag(2, WIRE_VARINT)) term = reader.varint();
    else if (tag === wireTag(3, WIRE_BYTES)) command = reader.text();
    else if (tag === wireTag(4, WIRE_BYTES)) content = reader.bytes().slice();
    else return undefined;
  }
  if (index === undefined || term === undefined || command === undefined) return undefined;
  return {index, term, command, content};
}
