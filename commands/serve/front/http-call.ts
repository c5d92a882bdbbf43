// commands/serve/front/http-call.ts: one request of a real client that is not gRPC, over HTTP/1 or HTTP/2.
import type {IncomingHttpHeaders} from 'node:http';
import type {Readable, Writable} from 'node:stream';
import type {ClientPayload, HttpPart} from '../../../server-core/api/payloads.ts';
import type {HttpHeaders, HttpRequest} from '../../../server-core/v2api/http.ts';
import {Call, type CallLine} from './call.ts';

/** What node:http and the compatibility API of node:http2 have in common. */
type Request = Readable & {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
};
type Response = Writable & {writeHead(status: number, headers?: Record<string, string>): unknown};

/** Far above any request that etcd accepts. A longer body would only fill the journal. */
const BODY_BYTES_MAX = 32 << 20;
/** Go's server gives a response a length only if it fits into its buffer. net/http: bufferBeforeChunkingSize. */
const UNCHUNKED_BYTES_MAX = 2048;

export class HttpCall extends Call {
  private readonly response: Response;

  constructor(line: CallLine, id: number, request: Request, response: Response) {
    super(line, id);
    this.response = response;
    const chunks: Buffer[] = [];
    let size = 0;
    response.on('close', () => this.closed()).on('error', () => response.destroy());
    request.on('error', () => response.destroy());
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > BODY_BYTES_MAX) return void response.destroy();
      chunks.push(chunk);
      this.hold(chunk.length);
    });
    request.on('end', () => {
      if (this.isAnswered || size > BODY_BYTES_MAX) return;
      this.hold(-size);
      const {method = 'GET', url: target = '/'} = request;
      void this.pass({method, target, headers: headersOf(request.headers)}, Buffer.concat(chunks.splice(0)));
    });
  }

  private async pass(head: Omit<HttpRequest, 'body'>, body: Buffer): Promise<void> {
    const {line, id} = this;
    const refusal = line.refusalOfGateway && (await line.refusalOfGateway({...head, body: body.toString()}));
    if (this.isAnswered) return;
    if (refusal !== undefined)
      return this.take({kind: 'http-reply', id, status: refusal.status, headers: refusal.headers, body: refusal.body});
    this.isSent = true;
    const {method, target: path, headers} = head;
    line.send({t: 'http', c: line.c, id, method, path, headers, data: body.toString('base64')});
  }

  take(payload: ClientPayload): void {
    const {response} = this;
    if (this.isAnswered) return;
    if (payload.kind === 'message') return this.write((payload.message as HttpPart).body);
    if (payload.kind !== 'http-reply') {
      this.isAnswered = true;
      return void response.end();
    }
    const {status, headers, body, isOpen = false} = payload;
    const bytes = Buffer.from(body);
    const hasLength = !isOpen && bytes.length <= UNCHUNKED_BYTES_MAX && status !== 204;
    response.writeHead(status, {...headers, ...(hasLength ? {'content-length': String(bytes.length)} : {})});
    this.hold(body.length);
    this.isAnswered = !isOpen;
    if (isOpen) response.write(bytes, () => this.hold(-body.length));
    else response.end(bytes);
  }

  private write(part: string): void {
    this.response.write(Buffer.from(part), this.holdPart(part.length));
  }
}

function headersOf(given: IncomingHttpHeaders): HttpHeaders {
  const named = Object.entries({host: given[':authority'], ...given});
  return Object.fromEntries(
    named.flatMap(([name, value]) => (value === undefined || name.startsWith(':') ? [] : [[name, String(value)]])),
  );
}
