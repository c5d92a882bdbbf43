// cluster/protocol/wire/client-connection.ts: the calls in the bytes that a real client and a real member exchange, as the
// payloads of our own clients. It reads gRPC and HTTP/1, and only listens.
import {type ByteString, concatBytes, fromBytes, toBytes} from '../../../base/byte-string.ts';
import {WireError} from '../../../base/wire.ts';
import type {CallMetadata} from '../../../server-core/api/payloads.ts';
import {isMethod, type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import {ByteQueue, ProtocolError} from './byte-queue.ts';
import {
  ERROR_OF_PROBLEM,
  errorOfReset,
  errorOfTrailers,
  type MessageProblem,
  PREFIX_SIZE,
  responseIn,
} from './grpc-call.ts';
import {HeaderDecoder} from './header-block.ts';
import {MessageReader, ResponseReader} from './http1.ts';
import {FLAG, FRAME, FrameReader, numberAt, PREFACE, type ReceivedFrame} from './http2-frames.ts';
import type {PayloadTap} from './wire-network.ts';

const TLS_HANDSHAKE = 0x16;
const UTF8 = new TextDecoder('utf-8', {ignoreBOM: true});

/** Takes a message that gRPC has compressed. Throws ProtocolError. */
export type Decompress = (bytes: Uint8Array) => Uint8Array;

/** Both methods take the bytes in any portions. They throw ProtocolError if the connection cannot be read. */
interface Directions {
  fromClient(bytes: Uint8Array): void;
  fromServer(bytes: Uint8Array): void;
}

export class ClientConnection implements Directions {
  private readonly tap: PayloadTap;
  private readonly decompress: Decompress;
  private protocol: Directions | undefined;
  /** What has passed before the client's first bytes show the protocol. */
  private start: ByteString = '';
  private readonly early: Uint8Array[] = [];

  constructor(tap: PayloadTap, decompress: Decompress) {
    this.tap = tap;
    this.decompress = decompress;
  }

  fromClient(bytes: Uint8Array): void {
    if (this.protocol !== undefined) return this.protocol.fromClient(bytes);
    this.start += fromBytes(bytes);
    const {start} = this;
    if (start.charCodeAt(0) === TLS_HANDSHAKE) throw new ProtocolError('it uses TLS');
    if (start.length < PREFACE.length && PREFACE.startsWith(start)) return;
    const isGrpc = start.startsWith(PREFACE);
    this.protocol = isGrpc ? new GrpcCalls(this.tap, this.decompress) : new HttpRequests(this.tap);
    this.protocol.fromClient(toBytes(isGrpc ? start.slice(PREFACE.length) : start));
    for (const early of this.early.splice(0)) this.protocol.fromServer(early);
  }

  fromServer(bytes: Uint8Array): void {
    if (this.protocol === undefined) this.early.push(bytes);
    else this.protocol.fromServer(bytes);
  }

  /** Could the client get a frame of HTTP/2 now, without a part of another one before it? */
  get takesFrame(): boolean {
    return this.protocol instanceof GrpcCalls && this.protocol.takesFrame;
  }
}

/** The messages in one direction of a gRPC call. */
class Messages {
  private readonly unread = new ByteQueue();
  /** Of the message that has begun. */
  private prefix: Uint8Array | undefined;

  /** Returns the messages that these bytes complete. */
  read(bytes: Uint8Array, decompress: Decompress): Uint8Array[] {
    const {unread} = this;
    const messages: Uint8Array[] = [];
    unread.push(bytes);
    for (;;) {
      const {prefix} = this;
      const size = prefix === undefined ? PREFIX_SIZE : numberAt(prefix, 1, 4);
      if (unread.length < size) return messages;
      const part = unread.take(size);
      this.prefix = prefix === undefined ? part : undefined;
      if (prefix !== undefined) messages.push(prefix[0] === 0 ? part : decompress(part));
    }
  }
}

interface Call {
  readonly method: Method;
  readonly metadata: CallMetadata;
  readonly requests: Messages;
  readonly responses: Messages;
  /** Of a unary call. It counts only if the status after it is OK. */
  response?: object;
}

class GrpcCalls implements Directions {
  private readonly tap: PayloadTap;
  private readonly decompress: Decompress;
  private readonly client = {frames: new FrameReader(), headers: new HeaderDecoder()};
  private readonly server = {frames: new FrameReader(), headers: new HeaderDecoder()};
  /** By their streams. */
  private readonly calls = new Map<number, Call>();

  constructor(tap: PayloadTap, decompress: Decompress) {
    this.tap = tap;
    this.decompress = decompress;
  }

  fromClient(bytes: Uint8Array): void {
    const {frames} = this.client;
    frames.push(bytes);
    for (let frame = frames.next(); frame !== undefined; frame = frames.next()) this.takeOfClient(frame);
  }

  fromServer(bytes: Uint8Array): void {
    const {frames} = this.server;
    frames.push(bytes);
    for (let frame = frames.next(); frame !== undefined; frame = frames.next()) this.takeOfServer(frame);
  }

  get takesFrame(): boolean {
    return this.server.frames.isBetweenFrames;
  }

  private takeOfClient({type, flags, stream: id, body}: ReceivedFrame): void {
    if (type === FRAME.headers) this.begin(id, this.client.headers.decode(body));
    const call = this.calls.get(id);
    if (call === undefined) return;
    if (type === FRAME.reset) return this.cancel(id);
    if (type !== FRAME.data) return;
    for (const message of call.requests.read(body, this.decompress)) this.request(id, call, message);
    if ((flags & FLAG.endStream) !== 0 && RPCS[call.method].kind === 'bidirectional')
      this.tap.sent({kind: 'half-close', id});
  }

  /** A method that etcd does not have, such as gRPC's own health check, changes no data. */
  private begin(id: number, headers: ReadonlyMap<ByteString, ByteString>): void {
    const method = headers.get(':path') ?? '';
    if (!isMethod(method)) return;
    const token = headers.get('token') ?? headers.get('authorization');
    const metadata = {
      ...(token === undefined ? {} : {token}),
      ...(headers.get('hasleader') === 'true' ? {requiresLeader: true} : {}),
    };
    this.calls.set(id, {method, metadata, requests: new Messages(), responses: new Messages()});
    if (RPCS[method].kind !== 'unary') this.tap.sent({kind: 'open', id, method, metadata});
  }

  private request(id: number, {method, metadata}: Call, bytes: Uint8Array): void {
    const request = decoded(RPCS[method].request, bytes);
    if (RPCS[method].kind === 'unary') this.tap.sent({kind: 'call', id, method, request, metadata});
    else this.tap.sent({kind: 'message', id, message: request});
  }

  private cancel(id: number): void {
    this.calls.delete(id);
    this.tap.sent({kind: 'cancel', id});
  }

  private takeOfServer({type, flags, stream: id, body}: ReceivedFrame): void {
    // The headers of a cancelled call change the table too.
    const headers = type === FRAME.headers ? this.server.headers.decode(body) : undefined;
    const call = this.calls.get(id);
    if (call === undefined) return;
    if (type === FRAME.reset) return this.end(id, call, errorOfReset(numberAt(body, 0, 4)));
    if (type === FRAME.data)
      for (const message of call.responses.read(body, this.decompress)) this.respond(id, call, message);
    if (type <= FRAME.headers && (flags & FLAG.endStream) !== 0) this.end(id, call, errorOfTrailers(headers));
  }

  private respond(id: number, call: Call, bytes: Uint8Array): void {
    if (!this.calls.has(id)) return;
    const message = responseIn(RPCS[call.method], bytes);
    if (message === undefined) return this.reject(id, call, 'undecodable');
    if (call.response !== undefined) return this.reject(id, call, 'unrequested');
    if (RPCS[call.method].kind === 'unary') call.response = message;
    else this.tap.received({kind: 'message', id, message});
  }

  private reject(id: number, call: Call, problem: MessageProblem): void {
    this.tap.malformed?.(call.method, problem);
    this.end(id, call, ERROR_OF_PROBLEM[problem]);
  }

  private end(id: number, call: Call, error: RpcError | undefined): void {
    const {method, response} = call;
    if (RPCS[method].kind === 'unary' && error === undefined && response === undefined)
      return this.reject(id, call, 'undecodable');
    if (!this.calls.delete(id)) return;
    if (RPCS[method].kind !== 'unary') this.tap.received({kind: 'end', id, ...(error === undefined ? {} : {error})});
    else if (error !== undefined) this.tap.received({kind: 'failure', id, error});
    else if (response !== undefined) this.tap.received({kind: 'reply', id, response});
  }
}

function decoded(codec: {decode(bytes: Uint8Array): object}, bytes: Uint8Array): object {
  try {
    return codec.decode(bytes);
  } catch (error) {
    throw error instanceof WireError ? new ProtocolError(`a message is damaged: ${error.message}`) : error;
  }
}

/** Go sends the next request of a connection only after the last response. */
class HttpRequests implements Directions {
  private readonly tap: PayloadTap;
  private request = new MessageReader(undefined);
  private body: Uint8Array[] = [];
  private response: ResponseReader | undefined;
  private id = 0;

  constructor(tap: PayloadTap) {
    this.tap = tap;
  }

  fromClient(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const {request} = this;
    this.body.push(...request.readBody(bytes));
    if (request.head === undefined || !request.isComplete) return;
    const [method = '', path = ''] = request.firstLine.split(' ');
    const headers = Object.fromEntries(request.head.headers);
    this.tap.sent({kind: 'http', id: ++this.id, method, path, headers, body: UTF8.decode(concatBytes(this.body))});
    this.request = new MessageReader(undefined);
    this.body = [];
    this.response = new ResponseReader(method);
  }

  fromServer(bytes: Uint8Array): void {
    const {response, id, tap} = this;
    if (response === undefined || bytes.length === 0) return;
    const hadHead = response.head !== undefined;
    const body = response.read(bytes);
    const {head, isComplete} = response;
    if (head === undefined) return;
    if (isComplete) this.response = undefined;
    if (!hadHead) {
      const reply = {kind: 'http-reply', id, status: head.status, headers: Object.fromEntries(head.headers)} as const;
      return tap.received(isComplete ? {...reply, body} : {...reply, body, isOpen: true});
    }
    if (body !== '') tap.received({kind: 'message', id, message: {body}});
    if (isComplete) tap.received({kind: 'end', id});
  }
}
