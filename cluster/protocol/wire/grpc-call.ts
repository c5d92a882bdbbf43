// cluster/protocol/wire/grpc-call.ts: one gRPC call or stream on an HTTP/2 connection, as the payloads of our clients.

import {pooledBytes} from '../../../base/byte-pool.ts';
import {type ByteString, fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import {WireError} from '../../../base/wire.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {certificateNameOf} from '../../../server-core/auth/certificate-token.ts';
import {RPCS, type Rpc} from '../../../server-core/etcdserverpb/rpc.ts';
import {codeOf, type GrpcCode} from '../../../server-core/rpctypes/code.ts';
import {type RpcError, rpcError} from '../../../server-core/rpctypes/error.ts';
import {ByteQueue, ProtocolError} from './byte-queue.ts';
import {encodeHeader} from './header-block.ts';
import type {Http2Client, StreamListener} from './http2-client.ts';
import {numberAt, writeUint32} from './http2-frames.ts';
import {bytesMessage, bytesOf, originalOf, withOriginal} from './wire-bytes.ts';

export type CallStart = Extract<ClientPayload, {kind: 'call' | 'open'}>;

/** In front of each message: whether it is compressed, and its size. */
export const PREFIX_SIZE = 5;
const UTF8 = new TextDecoder('utf-8', {ignoreBOM: true});

/** `:method: POST` and `:scheme: http` from HPACK's static table. */
const POST_HTTP = '\x83\x86';
const GRPC_HEADERS = encodeHeader('content-type', 'application/grpc') + encodeHeader('te', 'trailers');
const REQUIRES_LEADER = encodeHeader('hasleader', 'true');

/** The error codes of HTTP/2, with the status that Go's client makes of each. */
const RESETS: readonly (readonly [string, GrpcCode])[] = [
  ['NO_ERROR', 'Internal'],
  ['PROTOCOL_ERROR', 'Internal'],
  ['INTERNAL_ERROR', 'Internal'],
  ['FLOW_CONTROL_ERROR', 'ResourceExhausted'],
  ['SETTINGS_TIMEOUT', 'Internal'],
  ['STREAM_CLOSED', 'Internal'],
  ['FRAME_SIZE_ERROR', 'Internal'],
  ['REFUSED_STREAM', 'Unavailable'],
  ['CANCEL', 'Canceled'],
];

export function headerBlockOf(
  {method, metadata}: {readonly method: string} & Pick<CallStart, 'metadata'>,
  authority: string,
): Uint8Array {
  let block = POST_HTTP + encodeHeader(':path', method) + encodeHeader(':authority', authority) + GRPC_HEADERS;
  const certified = certificateNameOf(metadata?.token);
  // These connections have no TLS, so the driver makes such a call with that user's certificate.
  if (certified !== undefined) block += encodeHeader('etcdsim-certificate', certified);
  else if (metadata?.token !== undefined) block += encodeHeader('token', fromUtf8Text(metadata.token));
  if (metadata?.requiresLeader === true) block += REQUIRES_LEADER;
  return toBytes(block);
}

function percentDecoded(text: ByteString): string {
  const bytes = text.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return UTF8.decode(toBytes(bytes));
}

/** Undefined for success. */
export function errorOfTrailers(trailers: ReadonlyMap<ByteString, ByteString> | undefined): RpcError | undefined {
  const status = trailers?.get('grpc-status');
  if (status === undefined) return rpcError('Internal', 'server closed the stream without sending trailers');
  if (status === '0') return undefined;
  return rpcError(codeOf(Number(status)), percentDecoded(trailers?.get('grpc-message') ?? ''));
}

/** `code`: an error code of HTTP/2. */
export function errorOfReset(code: number): RpcError {
  const [name, status] = RESETS[code] ?? [String(code), 'Internal'];
  return rpcError(status, `stream terminated by RST_STREAM with error code: ${name}`);
}

/** `unrequested`: a second message for a unary call. `undecodable`: also none at all. `endless`: the same one again and again. */
export type MessageProblem = 'unrequested' | 'undecodable' | 'endless';

/** Each message of a stream with one request must bring it forward, so this many equal ones in a row show that it never ends. */
const EQUAL_MESSAGES_MAX = 100;

/** As grpc-go ends such a call. */
export const ERROR_OF_PROBLEM: Readonly<Record<MessageProblem, RpcError>> = {
  unrequested: rpcError('Internal', 'the server sent more than one response message'),
  undecodable: rpcError('Internal', 'the server sent no response message that can be decoded'),
  endless: rpcError('Canceled', 'the server sent the same message again and again'),
};

/** Undefined: the message is damaged. */
export function responseIn({response}: Rpc, bytes: Uint8Array): object | undefined {
  try {
    return response.decode(bytes);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

interface CallOwner {
  deliver(payload: ClientPayload): void;
  malformed(problem: MessageProblem): void;
}

export class GrpcCall implements StreamListener {
  /** Its number in HTTP/2. */
  readonly stream: number;
  private readonly http2: Http2Client;
  private readonly id: number;
  private readonly rpc: Rpc;
  private readonly isUnary: boolean;
  private readonly deliver: (payload: ClientPayload) => void;
  private readonly malformed: CallOwner['malformed'];
  private isRejected = false;
  private readonly unread = new ByteQueue();
  /** Of the message whose prefix has been read. */
  private messageSize: number | undefined;
  private lastHeaders: ReadonlyMap<ByteString, ByteString> | undefined;
  private response: object | undefined;
  /** Who sends bytes gets bytes. */
  private isRaw = false;
  private keepsOriginals = false;
  private last: {readonly encoded: Uint8Array; count: number} | undefined;
  /** Bytes of messages that the client is willing to take; undefined if it takes everything. */
  private creditBytes: number | undefined;
  /** What the server may still send, if there is a limit. */
  private windowBytes = 0;

  constructor(http2: Http2Client, authority: string, start: CallStart, {deliver, malformed}: CallOwner) {
    this.http2 = http2;
    this.id = start.id;
    this.rpc = RPCS[start.method];
    this.isUnary = start.kind === 'call';
    this.deliver = deliver;
    this.malformed = malformed;
    this.creditBytes = start.kind === 'open' ? start.windowBytes : undefined;
    this.stream = http2.open(headerBlockOf(start, authority), this, this.creditBytes !== undefined);
    this.updateWindow();
    if (start.kind === 'call') this.send(start.request);
  }

  send(message: object): void {
    const raw = bytesOf(message);
    this.isRaw ||= raw !== undefined;
    const original = originalOf(message);
    this.keepsOriginals ||= original !== undefined;
    const bytes = raw ?? original ?? this.rpc.request.encode(message);
    const prefix = writeUint32(pooledBytes(PREFIX_SIZE), 1, bytes.length);
    this.http2.write(this.stream, [prefix, bytes], this.isUnary || this.rpc.kind !== 'bidirectional');
  }

  halfClose(): void {
    this.http2.write(this.stream, [], true);
  }

  credit(bytes: number): void {
    if (this.creditBytes !== undefined) this.creditBytes += bytes;
    this.updateWindow();
  }

  cancel(): void {
    this.http2.cancel(this.stream);
  }

  /** Gives up, and tells both sides. */
  fail(error: RpcError): void {
    this.cancel();
    this.deliver({kind: this.isUnary ? 'failure' : 'end', id: this.id, error});
  }

  onHeaders(headers: ReadonlyMap<ByteString, ByteString>): void {
    this.lastHeaders = headers;
  }

  onData(bytes: Uint8Array): void {
    const {unread} = this;
    unread.push(bytes);
    this.windowBytes -= bytes.length;
    while (unread.length >= (this.messageSize ?? PREFIX_SIZE)) {
      if (this.messageSize === undefined) {
        const prefix = unread.take(PREFIX_SIZE);
        if (prefix[0] !== 0) throw new ProtocolError('a message is compressed, which we did not ask for');
        this.messageSize = numberAt(prefix, 1, 4);
      } else {
        this.takeMessage(unread.take(this.messageSize));
        this.messageSize = undefined;
      }
    }
    this.updateWindow();
  }

  onEnd(): void {
    if (this.isRejected) return;
    const {id, response} = this;
    const error = errorOfTrailers(this.lastHeaders);
    if (error !== undefined) this.fail(error);
    else if (!this.isUnary) this.deliver({kind: 'end', id});
    else if (response === undefined) this.reject('undecodable');
    else this.deliver({kind: 'reply', id, response});
  }

  onReset(code: number): void {
    this.fail(errorOfReset(code));
  }

  private takeMessage(encoded: Uint8Array): void {
    if (this.isRejected) return;
    const {id} = this;
    const message = this.isRaw ? bytesMessage(encoded) : responseIn(this.rpc, encoded);
    if (message === undefined) return this.reject('undecodable');
    if (this.response !== undefined) return this.reject('unrequested');
    if (this.rpc.kind === 'server-stream' && this.repetitionsOf(encoded) >= EQUAL_MESSAGES_MAX)
      return this.reject('endless');
    if (this.isUnary) this.response = this.keepsOriginals ? withOriginal(message, encoded) : message;
    else if (this.creditBytes === undefined) this.deliver({kind: 'message', id, message});
    else {
      this.creditBytes -= encoded.length;
      this.deliver({kind: 'message', id, message, encoded});
    }
  }

  private repetitionsOf(encoded: Uint8Array): number {
    const {last} = this;
    const isSame = last?.encoded.length === encoded.length && last.encoded.every((byte, at) => byte === encoded[at]);
    this.last = isSame ? last : {encoded, count: 0};
    return ++this.last.count;
  }

  private reject(problem: MessageProblem): void {
    this.isRejected = true;
    this.malformed(problem);
    this.fail(ERROR_OF_PROBLEM[problem]);
  }

  /** The client gives credit only for whole messages, so a message that has begun may always be completed. */
  private updateWindow(): void {
    const {creditBytes, unread, messageSize} = this;
    if (creditBytes === undefined || this.isRejected) return;
    const hasBegun = messageSize !== undefined || unread.length > 0;
    const wanted = Math.max(creditBytes, hasBegun ? (messageSize ?? PREFIX_SIZE) : 0) - unread.length;
    if (wanted <= this.windowBytes) return;
    this.http2.widen(this.stream, wanted - this.windowBytes);
    this.windowBytes = wanted;
  }
}
