// cluster/protocol/wire/http-transfer.ts: one HTTP request of a client, on a TCP connection of its own.
import type {Fiber} from '../../../base/env/fiber.ts';
import {until} from '../../../base/env/fiber.ts';
import type {Connection, Network} from '../../../base/env/network.ts';
import {Cell} from '../../../base/env/sync.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import type {HttpHeaders} from '../../../server-core/v2api/http.ts';
import {NO_BYTES} from './byte-queue.ts';
import {encodeRequest, type HttpCall, type ResponseHead, ResponseReader} from './http1.ts';

/** As in Go's http.DefaultTransport. */
const DIAL_TIMEOUT_US = 30_000_000;
/** Headers that simulated members send too. */
const SHOWN =
  /^(?:content-type|allow|location|x-etcd-.*|x-raft-.*|access-control-.*|grpc-metadata-.*|www-authenticate)$/;

const shownHeaders = ({headers}: ResponseHead): HttpHeaders =>
  Object.fromEntries([...headers].filter(([name]) => SHOWN.test(name)));

export class HttpTransfer {
  private readonly call: HttpCall;
  private readonly deliver: (payload: ClientPayload) => void;
  private readonly reader: ResponseReader;
  private readonly creditBytes: Cell<number>;

  constructor(call: HttpCall, deliver: (payload: ClientPayload) => void) {
    this.call = call;
    this.deliver = deliver;
    this.reader = new ResponseReader(call.method);
    this.creditBytes = new Cell(call.windowBytes ?? Number.POSITIVE_INFINITY);
  }

  credit(bytes: number): void {
    this.creditBytes.set(this.creditBytes.value + bytes);
  }

  /** Throws NetworkError or ProtocolError if the response does not arrive completely. */
  *run(network: Network, address: string): Fiber<void> {
    const socket = yield* network.dial(address, DIAL_TIMEOUT_US);
    try {
      const request = encodeRequest(this.call, address);
      yield* socket.send({payload: request, sizeBytes: request.length});
      // A request without headers is a call of the client, which takes its response in one piece.
      yield* this.call.headers === undefined ? this.passWhole(socket) : this.passParts(socket);
    } finally {
      socket.close();
    }
  }

  private *passWhole(socket: Connection): Fiber<void> {
    const {reader} = this;
    let body = '';
    while (reader.head === undefined || !reader.isComplete) body += yield* this.read(socket);
    this.deliver({kind: 'http-reply', id: this.call.id, status: reader.head.status, body});
  }

  private *passParts(socket: Connection): Fiber<void> {
    const {reader} = this;
    const {id} = this.call;
    let body = '';
    while (reader.head === undefined) body = yield* this.read(socket);
    const {head} = reader;
    this.deliver({kind: 'http-reply', id, status: head.status, headers: shownHeaders(head), body: '', isOpen: true});
    for (;;) {
      if (body !== '') this.deliver({kind: 'message', id, message: {body}});
      if (reader.isComplete) return this.deliver({kind: 'end', id});
      this.credit(-body.length);
      yield* until(this.creditBytes.satisfies((bytes) => bytes > 0));
      body = yield* this.read(socket);
    }
  }

  private *read(socket: Connection): Fiber<string> {
    const frame = yield* until(socket.receive);
    return this.reader.read(frame === undefined ? NO_BYTES : (frame.payload as Uint8Array));
  }
}
