// tools/ways-in/testing/changed-wire.ts: changes responses on the simulated network, after a correct member has sent them and before any
// client library or recorder sees them. The product has no option for this: the connections that some machines dial are wrapped.
import {vi} from 'vitest';
import {concatBytes, fromBytes, toBytes} from '../../../base/byte-string.ts';
import type {Connection, Frame} from '../../../base/env/network.ts';
import {ClientConnection} from '../../../cluster/protocol/wire/client-connection.ts';
import {PREFIX_SIZE} from '../../../cluster/protocol/wire/grpc-call.ts';
import {encodeHeader} from '../../../cluster/protocol/wire/header-block.ts';
import {
  encodeFrames,
  FLAG,
  FRAME,
  FRAME_SIZE_MAX,
  FrameReader,
  type Http2Frame,
  PREFACE,
  writeUint32,
} from '../../../cluster/protocol/wire/http2-frames.ts';
import {type ClientPayload, clientPayloadOf} from '../../../server-core/api/payloads.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {CODE_NUMBERS} from '../../../server-core/rpctypes/code.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import {SimNetwork} from '../../../sim/network.ts';
import {type Change, ChangedCalls} from './changes.ts';

/** While `run` lasts, the machines whose names match receive changed responses. */
export async function withChangedWire<T>(hosts: RegExp, changes: readonly Change[], run: () => Promise<T>): Promise<T> {
  const {attach} = SimNetwork.prototype;
  const spy = vi.spyOn(SimNetwork.prototype, 'attach').mockImplementation(function (this: SimNetwork, host, process) {
    const network = attach.call(this, host, process);
    if (!hosts.test(host)) return network;
    return {
      ...network,
      *dial(address, timeoutUs) {
        return changedConnection(yield* network.dial(address, timeoutUs), new ChangedCalls(changes));
      },
    };
  });
  try {
    return await run();
  } finally {
    spy.mockRestore();
  }
}

/** The model exchanges payloads with its clients, and a binary exchanges bytes. */
function changedConnection(socket: Connection, calls: ChangedCalls): Connection {
  const bytes = new ChangedBytes(calls);
  const arrived: Frame[] = [];
  let hasEnded = false;
  const sent = (frame: Frame): void => {
    if (frame.payload instanceof Uint8Array) bytes.fromClient(frame.payload);
    else calls.sent(clientPayloadOf(frame));
  };
  const replaced = (frame: Frame): Frame[] => {
    if (!(frame.payload instanceof Uint8Array))
      return calls.received(clientPayloadOf(frame)).map((payload) => ({...frame, payload}));
    // No bytes say that the member has shut down its side.
    if (frame.payload.length === 0) return [frame];
    const payload = bytes.fromServer(frame.payload);
    return payload.length === 0 ? [] : [{payload, sizeBytes: payload.length}];
  };
  const ready = (): boolean => {
    while (arrived.length === 0 && !hasEnded && socket.receive.ready()) {
      const frame = socket.receive.take();
      if (frame === undefined) hasEnded = true;
      else arrived.push(...replaced(frame));
    }
    return arrived.length > 0 || hasEnded;
  };
  return {
    localAddress: socket.localAddress,
    remoteAddress: socket.remoteAddress,
    carrier: socket,
    ended: socket.ended,
    get ending() {
      return socket.ending;
    },
    receive: {ready, take: () => (ready() ? arrived.shift() : undefined), park: (task) => socket.receive.park(task)},
    *send(frame) {
      yield* socket.send(frame);
      sent(frame);
    },
    trySend(frame) {
      const isSent = socket.trySend(frame);
      if (isSent) sent(frame);
      return isSent;
    },
    close: () => socket.close(),
    reset: () => socket.reset(),
  };
}

/** Reads the member's bytes as payloads, and writes the changed payloads as gRPC or HTTP/1. */
class ChangedBytes {
  private readonly reader: ClientConnection;
  private readonly frames = new FrameReader();
  private readonly methods = new Map<number, Method>();
  /** The streams whose first headers are written. */
  private readonly begun = new Set<number>();
  private readonly output: Uint8Array[] = [];
  /** A member can send its settings before the client has sent anything. */
  private isHttp1: boolean | undefined;

  constructor(calls: ChangedCalls) {
    const sent = (payload: ClientPayload): void => {
      if (payload.kind === 'call' || payload.kind === 'open') this.methods.set(payload.id, payload.method);
      calls.sent(payload);
    };
    const received = (payload: ClientPayload): void => {
      const changed = calls.received(payload);
      if (this.isHttp1 === true) this.output.push(...changed.map((one) => toBytes(asHttp1(one))));
      else this.output.push(encodeFrames(changed.flatMap((one, at) => this.asGrpc(one, at === changed.length - 1))));
    };
    this.reader = new ClientConnection({sent, received}, (bytes) => bytes);
  }

  fromClient(bytes: Uint8Array): void {
    this.isHttp1 ??= !fromBytes(bytes).startsWith(PREFACE);
    this.reader.fromClient(bytes);
  }

  fromServer(bytes: Uint8Array): Uint8Array {
    if (this.isHttp1 !== true) this.passControlFrames(bytes);
    this.reader.fromServer(bytes);
    return concatBytes(this.output.splice(0));
  }

  private passControlFrames(bytes: Uint8Array): void {
    const ofCalls: readonly number[] = [FRAME.data, FRAME.headers, FRAME.reset];
    this.frames.push(bytes);
    for (let frame = this.frames.next(); frame !== undefined; frame = this.frames.next())
      if (!ofCalls.includes(frame.type)) this.output.push(encodeFrames([frame]));
  }

  /** `isLast`: no other reply follows for its unary call. */
  private asGrpc(payload: ClientPayload, isLast: boolean): Http2Frame[] {
    if (!('id' in payload)) return [];
    const {id: stream} = payload;
    const headers = (flags: number, block: string): Http2Frame => ({
      type: FRAME.headers,
      flags: flags | FLAG.endHeaders,
      stream,
      body: toBytes(block),
    });
    const frames = this.begun.has(stream) ? [] : [headers(0, FIRST_HEADERS)];
    this.begun.add(stream);
    if (payload.kind === 'reply') frames.push(...this.dataOf(stream, payload.response));
    if (payload.kind === 'message') frames.push(...this.dataOf(stream, payload.message));
    else if (payload.kind !== 'reply' || isLast)
      frames.push(headers(FLAG.endStream, trailersOf('error' in payload ? payload.error : undefined)));
    return frames;
  }

  private dataOf(stream: number, message: object): Http2Frame[] {
    const method = this.methods.get(stream);
    if (method === undefined) throw new Error(`stream ${stream} has no call`);
    const encoded = message instanceof Uint8Array ? message : RPCS[method].response.encode(message);
    const all = concatBytes([writeUint32(new Uint8Array(PREFIX_SIZE), 1, encoded.length), encoded]);
    return Array.from({length: Math.ceil(all.length / FRAME_SIZE_MAX)}, (_, at) => ({
      type: FRAME.data,
      flags: 0,
      stream,
      body: all.subarray(at * FRAME_SIZE_MAX, (at + 1) * FRAME_SIZE_MAX),
    }));
  }
}

const FIRST_HEADERS = encodeHeader(':status', '200') + encodeHeader('content-type', 'application/grpc');

const trailersOf = (error: RpcError | undefined): string =>
  error === undefined
    ? encodeHeader('grpc-status', '0')
    : encodeHeader('grpc-status', String(CODE_NUMBERS[error.code])) + encodeHeader('grpc-message', error.message);

const chunk = (body: string): string => (body === '' ? '' : `${body.length.toString(16)}\r\n${body}\r\n`);
const LAST_CHUNK = '0\r\n\r\n';

function asHttp1(payload: ClientPayload): string {
  if (payload.kind === 'message') return chunk((payload.message as {readonly body: string}).body);
  if (payload.kind !== 'http-reply') return LAST_CHUNK;
  const {status, headers = {}, body, isOpen = false} = payload;
  const {'content-length': _, ...others} = headers;
  const lines = Object.entries({...others, 'transfer-encoding': 'chunked'}).map(
    ([name, text]) => `${name}: ${text}\r\n`,
  );
  return `HTTP/1.1 ${status} \r\n${lines.join('')}\r\n${chunk(body)}${isOpen ? '' : LAST_CHUNK}`;
}
