// cluster/protocol/wire/http1.ts: a request of HTTP/1.1 as bytes, and requests and responses from bytes (RFC 9112).
import {type ByteString, fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {ByteQueue, ProtocolError} from './byte-queue.ts';

export type HttpCall = Extract<ClientPayload, {kind: 'http'}>;

const LINE_FEED = 10;
/** A real client's headers about its own connection. Both bodies are plain text here. */
const OF_TRANSFER = ['transfer-encoding', 'accept-encoding', 'expect'];

/** The only request of its connection. */
export function encodeRequest({method, path, headers = {}, body = ''}: HttpCall, host: string): Uint8Array {
  const content = fromUtf8Text(body);
  const given = Object.entries(headers)
    .map(([name, value]) => [name.toLowerCase(), value] as const)
    .filter(([name]) => !OF_TRANSFER.includes(name));
  const all = {host, ...Object.fromEntries(given), 'content-length': content.length, connection: 'close'};
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return toBytes(`${fromUtf8Text(`${method} ${path} HTTP/1.1\r\n${lines.join('')}`)}\r\n${content}`);
}

export interface ResponseHead {
  readonly status: number;
  /** By their names in lower case. */
  readonly headers: ReadonlyMap<string, string>;
}

type Expected = 'status' | 'header' | 'body' | 'rest' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailer' | 'nothing';

/** Reads one request or response. */
export class MessageReader {
  /** Set when all headers have arrived. A request has the status 0. */
  head: ResponseHead | undefined;
  /** The request line or the status line, once it has arrived. */
  firstLine: ByteString = '';
  private readonly method: string | undefined;
  private readonly unread = new ByteQueue();
  private readonly headers = new Map<string, string>();
  private expected: Expected = 'status';
  private status = 0;
  private line: ByteString = '';
  /** Of the body or the chunk. */
  private missingBytes = 0;

  /** `method`: of the request to which the message responds. Undefined: the message is a request. */
  constructor(method: string | undefined) {
    this.method = method;
  }

  get isComplete(): boolean {
    return this.expected === 'nothing';
  }

  /** Returns what these bytes add to the body. No bytes: the sender has closed. Throws ProtocolError. */
  readBody(bytes: Uint8Array): Uint8Array[] {
    const {unread} = this;
    if (bytes.length === 0 && !this.isComplete) {
      if (this.expected !== 'rest') throw new ProtocolError('the connection ended within a response');
      this.expected = 'nothing';
    }
    unread.push(bytes);
    const parts: Uint8Array[] = [];
    while (unread.length > 0 && !this.isComplete) {
      if (this.missingBytes > 0) parts.push(this.readContent());
      else this.readLine();
    }
    return parts;
  }

  private readContent(): Uint8Array {
    const part = this.unread.take(Math.min(this.missingBytes, this.unread.length));
    this.missingBytes -= part.length;
    if (this.missingBytes === 0) this.expected = this.expected === 'chunk' ? 'chunk-end' : 'nothing';
    return part;
  }

  private readLine(): void {
    const text = this.line + this.unread.takeUntil(LINE_FEED);
    const isWhole = text.endsWith('\n');
    this.line = isWhole ? '' : text;
    if (isWhole) this.expected = this.afterLine(text.slice(0, text.endsWith('\r\n') ? -2 : -1));
  }

  private afterLine(line: ByteString): Expected {
    switch (this.expected) {
      case 'status':
        this.firstLine = line;
        if (this.method !== undefined) this.status = numberIn(line, /^HTTP\/1\.[01] (\d{3})/, 10);
        this.headers.clear();
        return 'header';
      case 'header':
        if (line === '') return this.afterHeaders();
        this.addHeader(line);
        return 'header';
      case 'chunk-size':
        this.missingBytes = numberIn(line, /^([0-9a-f]+)(?:$|[; ])/i, 16);
        return this.missingBytes > 0 ? 'chunk' : 'trailer';
      case 'chunk-end':
        if (line !== '') throw new ProtocolError('a chunk is longer than announced');
        return 'chunk-size';
      default:
        return line === '' ? 'nothing' : 'trailer';
    }
  }

  private addHeader(line: ByteString): void {
    const colon = line.indexOf(':');
    if (colon < 0) throw new ProtocolError(`a header has no name: ${line}`);
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    const earlier = this.headers.get(name);
    this.headers.set(name, earlier === undefined ? value : `${earlier}, ${value}`);
  }

  private afterHeaders(): Expected {
    const {status, headers} = this;
    const isRequest = this.method === undefined;
    if (!isRequest && status < 200) return 'status';
    this.head = {status, headers};
    if (this.method === 'HEAD' || status === 204 || status === 304) return 'nothing';
    if (headers.get('transfer-encoding') === 'chunked') return 'chunk-size';
    const length = headers.get('content-length') ?? (isRequest ? '0' : undefined);
    this.missingBytes = length === undefined ? Number.POSITIVE_INFINITY : numberIn(length, /^(\d+)$/, 10);
    if (length === undefined) return 'rest';
    return this.missingBytes > 0 ? 'body' : 'nothing';
  }
}

/** Reads a response whose body is text. */
export class ResponseReader extends MessageReader {
  private readonly decoder = new TextDecoder('utf-8', {ignoreBOM: true});

  /** Returns the text that these bytes add to the body. No bytes: the server has closed. Throws ProtocolError. */
  read(bytes: Uint8Array): string {
    const texts = this.readBody(bytes).map((part) => this.decoder.decode(part, {stream: true}));
    return texts.join('') + (this.isComplete ? this.decoder.decode() : '');
  }
}

function numberIn(line: ByteString, pattern: RegExp, radix: number): number {
  const digits = pattern.exec(line)?.[1];
  if (digits === undefined) throw new ProtocolError(`a response has an unexpected line: ${line}`);
  return Number.parseInt(digits, radix);
}
