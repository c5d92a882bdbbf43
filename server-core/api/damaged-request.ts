// server-core/api/damaged-request.ts: what a release makes of a request that our codecs reject. Up to 3.6, the code that gogo/protobuf generates
// reads it; from 3.7 on, and in gRPC's health service, google.golang.org/protobuf, which skips a known field that has another wire type.
import {WIRE_BYTES, WIRE_VARINT, WireError, WireReader, WireWriter} from '../../base/wire.ts';
import type {Method} from '../etcdserverpb/rpc.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import {routeTo} from '../gateway/routes.ts';
import type {Field, Schema} from '../gateway/schema.ts';
import {schemaOf} from '../gateway/schema.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';

/** The release cannot read the request; with Go's text. */
export class Undecodable extends Error {}

/** As in txn-codec.ts, where a transaction and its operation are one level. */
const DEPTH_MAX = 2_000;

/** The request as the release reads it. Throws Undecodable. */
export function readDamaged(release: string, method: Method, bytes: Uint8Array): object {
  const skips = switchesOf(GRPC_CHANGES, release).skipsWrongWireType || method.startsWith('/grpc.health.');
  const name = routeTo(method === '/etcdserverpb.KV/RangeStream' ? '/etcdserverpb.KV/Range' : method)?.request;
  try {
    const kept = keptOf(schemaOf(release), name ?? 'Name', new WireReader(bytes), skips, 0);
    return RPCS[method].request.decode(kept);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    if (skips) throw new Undecodable('proto: cannot parse invalid wire-format data');
    if (error.message.includes('past the end')) throw new Undecodable('unexpected EOF');
    throw new Undecodable(`proto: ${error.message.includes('ten bytes') ? 'integer overflow' : error.message}`);
  }
}

/** The known fields that have their wire type. Throws Undecodable or WireError. */
function keptOf(schema: Schema, name: string, reader: WireReader, skips: boolean, depth: number): Uint8Array {
  if (depth > DEPTH_MAX) throw new Undecodable('proto: exceeded maximum recursion depth');
  const writer = new WireWriter();
  while (reader.more()) {
    const start = reader.at;
    const tag = reader.tag();
    const field = schema(name).find(({number}) => number === tag >>> 3);
    const isKept = field !== undefined && takes(field, tag & 7);
    if (field !== undefined && !isKept && !skips) {
      const goName = field.camelName.replace(/^./, (letter) => letter.toUpperCase());
      throw new Undecodable(`proto: wrong wireType = ${tag & 7} for field ${goName}`);
    }
    if (isKept && field.type.kind === 'message') {
      writer.bytes(field.number, keptOf(schema, field.type.message, reader.message(), skips, depth + 1));
      continue;
    }
    reader.pass(tag);
    if (isKept) writer.raw(reader.buffer.subarray(start, reader.at));
  }
  return writer.finish();
}

function takes({type, isList}: Field, wireType: number): boolean {
  const isNumber =
    type.kind === 'enum' || (type.kind === 'scalar' && type.scalar !== 'bytes' && type.scalar !== 'string');
  return wireType === WIRE_VARINT ? isNumber : wireType === WIRE_BYTES && (!isNumber || isList);
}
