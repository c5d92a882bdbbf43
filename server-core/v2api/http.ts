// server-core/v2api/http.ts: HTTP requests and responses as Go's net/http treats them: paths, forms, numbers, errors in plain text.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {fromBase64} from '../auth/passwords.ts';

/** By name in lower case. */
export type HttpHeaders = Readonly<Record<string, string>>;

export interface HttpRequest {
  readonly method: string;
  /** Path and query, encoded. */
  readonly target: string;
  readonly headers: HttpHeaders;
  readonly body: string;
}

/** The client's end of a response that comes in parts. */
export interface HttpSink {
  /** False: the client has disconnected. */
  send(part: string): Fiber<boolean>;
  /** Ready when the client has disconnected. */
  readonly ended: Waitable<void>;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: HttpHeaders;
  readonly body: string;
  /** Sends the rest of the body after the headers, for as long as it takes. */
  readonly rest?: (sink: HttpSink) => Fiber<void>;
}

const PLAIN: HttpHeaders = Object.freeze({'content-type': 'text/plain; charset=utf-8'});

/** Plain text. net/http finds the same type for a short text. */
export const plainResponse = (status: number, body: string, headers: HttpHeaders = {}): HttpResponse => ({
  status,
  headers: {...PLAIN, ...headers},
  body,
});

export const jsonResponse = (status: number, body: string, headers: HttpHeaders = {}): HttpResponse => ({
  status,
  headers: {'content-type': 'application/json', ...headers},
  body,
});

/** http.Error. */
export const errorResponse = (status: number, text: string, headers: HttpHeaders = {}): HttpResponse =>
  plainResponse(status, `${text}\n`, {'x-content-type-options': 'nosniff', ...headers});

/** http.NotFound. */
export const NOT_FOUND: HttpResponse = plainResponse(404, '404 page not found\n');

/** http.Redirect. `text`: of the status. */
export function redirected(status: number, text: string, method: string, location: string): HttpResponse {
  const isShown = method === 'GET' || method === 'HEAD';
  return {
    status,
    headers: {location, ...(isShown ? {'content-type': 'text/html; charset=utf-8'} : {})},
    body: method === 'GET' ? `<a href="${location.replaceAll('&', '&amp;')}">${text}</a>.\n\n` : '',
  };
}

/** etcd: allowMethod. Undefined: the method is one of them. */
export function methodRefusal(method: string, allowed: readonly string[]): HttpResponse | undefined {
  if (allowed.includes(method)) return undefined;
  return plainResponse(405, 'Method Not Allowed\n', {allow: allowed.join(',')});
}

/** Thrown for an escape that is none; Go: url.EscapeError. */
export class EscapeError extends Error {}

/** `%41` and, in a query, `+` as bytes. Go: url.unescape. */
function unescaped(text: string, {isQuery}: {readonly isQuery: boolean}): ByteString {
  const bytes = fromUtf8Text(isQuery ? text.replaceAll('+', ' ') : text);
  if (!bytes.includes('%')) return bytes;
  const broken = /%(?![0-9A-Fa-f]{2}).{0,2}/s.exec(bytes);
  if (broken !== null) throw new EscapeError(`invalid URL escape ${JSON.stringify(broken[0])}`);
  return bytes.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** The decoded path of a request. Throws EscapeError. */
export const pathOf = ({target}: HttpRequest): ByteString => unescaped(target.split('?', 1)[0] ?? '', {isQuery: false});

const FORM_TYPE = 'application/x-www-form-urlencoded';

/** The values of a request by name, those of its body first. Go: Request.ParseForm. */
export class HttpForm {
  private readonly values = new Map<ByteString, ByteString>();

  /** Throws EscapeError. */
  constructor({method, target, headers, body}: HttpRequest) {
    const hasBody = method === 'POST' || method === 'PUT' || method === 'PATCH';
    const type = (headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase();
    if (hasBody && type === FORM_TYPE) this.add(body);
    const queryStart = target.indexOf('?');
    if (queryStart >= 0) this.add(target.slice(queryStart + 1));
  }

  private add(text: string): void {
    for (const pair of text.split('&')) {
      if (pair === '') continue;
      const equals = pair.indexOf('=');
      const [name, value] = equals < 0 ? [pair, ''] : [pair.slice(0, equals), pair.slice(equals + 1)];
      const key = unescaped(name, {isQuery: true});
      const decoded = unescaped(value, {isQuery: true});
      // Only the first value of a name is read.
      if (!this.values.has(key)) this.values.set(key, decoded);
    }
  }

  has(name: string): boolean {
    return this.values.has(name);
  }

  /** Empty if there is none. */
  text(name: string): ByteString {
    return this.values.get(name) ?? '';
  }

  /** False if there is none, undefined if it is no truth value. Go: strconv.ParseBool. */
  truth(name: string): boolean | undefined {
    const text = this.values.get(name);
    if (text === undefined || ['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
    return ['1', 't', 'T', 'true', 'TRUE', 'True'].includes(text) ? true : undefined;
  }

  /** Zero if there is none, undefined if it is no number of 64 bits. Go: strconv.ParseUint. */
  whole(name: string): bigint | undefined {
    const text = this.values.get(name) ?? '0';
    if (!/^\d+$/.test(text)) return undefined;
    const value = BigInt(text);
    return value < 1n << 64n ? value : undefined;
  }
}

/** Name and password of HTTP basic authentication; undefined if there are none, or they are malformed. Go: Request.BasicAuth. */
export function basicAuthOf({
  headers,
}: HttpRequest): {readonly name: ByteString; readonly password: ByteString} | undefined {
  const [, encoded] = /^basic (.*)$/is.exec(headers['authorization'] ?? '') ?? [];
  const text = encoded === undefined ? undefined : fromBase64(encoded);
  const colon = text?.indexOf(':') ?? -1;
  return text === undefined || colon < 0 ? undefined : {name: text.slice(0, colon), password: text.slice(colon + 1)};
}
