// cluster/engines/real/endpoint.ts: requests to one client URL of a real etcd, with TLS. It opens each socket itself: so no proxy, resolver or trace
// variable of a gRPC library applies, and a failed connection has Node's error code.
import type {X509Certificate} from 'node:crypto';
import {once} from 'node:events';
import {request} from 'node:http';
import {type ClientHttp2Session, connect as connectHttp2, type IncomingHttpHeaders} from 'node:http2';
import {connect as connectTcp, isIP, type Socket} from 'node:net';
import {text} from 'node:stream/consumers';
import {type ConnectionOptions, connect as connectTls, TLSSocket} from 'node:tls';
import type {Message} from '../../../server-core/etcdserverpb/message.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';

export interface Endpoint {
  readonly url: URL;
  /** For an https URL. */
  readonly tls: Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized'>;
  readonly dialMs: number;
  /** How long the server may be silent during a request. */
  readonly commandMs: number;
  readonly token?: string | undefined;
}

/** The server has answered with an error; the message is etcd's. */
export class CallRejected extends Error {}

/** `code` is Node's, or DIAL_TIMEOUT, COMMAND_TIMEOUT or NOT_GRPC. */
export class EndpointFailed extends Error {
  readonly code: string;
  constructor(code: string, message = code.endsWith('_TIMEOUT') ? 'no answer' : code) {
    super(message);
    this.code = code;
  }
}

const HEAD_SIZE = 5;
/** etcd sends a snapshot in parts of 32 kB. */
const MESSAGE_SIZE_MAX = 1 << 24;

/** Without the brackets of an IPv6 address. */
export const hostOf = ({hostname}: URL): string => hostname.replace(/^\[|\]$/g, '');
export const portOf = ({port, protocol}: URL): number => Number(port || (protocol === 'https:' ? 443 : 80));

/** Does `act` with a new connection, and closes it. Throws EndpointFailed and CallRejected. */
async function withSocket<T>(endpoint: Endpoint, protocol: string, act: (socket: Socket) => Promise<T>): Promise<T> {
  const {url, tls, dialMs, commandMs} = endpoint;
  const place = {host: hostOf(url), port: portOf(url)};
  const isTls = url.protocol === 'https:';
  const socket = isTls
    ? connectTls({...place, ...tls, ALPNProtocols: [protocol], ...(isIP(place.host) ? {} : {servername: place.host})})
    : connectTcp(place);
  let timer: NodeJS.Timeout | undefined;
  let limit = (_ms: number, _code: string): void => undefined;
  const failed = new Promise<never>((_, reject) => {
    socket.on('error', reject);
    limit = (ms, code) => {
      clearInterval(timer);
      let before = socket.bytesRead;
      timer = setInterval(() => {
        if (socket.bytesRead - before < PROGRESS_BYTES) reject(new EndpointFailed(code));
        before = socket.bytesRead;
      }, ms);
    };
  });
  try {
    limit(dialMs, 'DIAL_TIMEOUT');
    await Promise.race([failed, once(socket, isTls ? 'secureConnect' : 'connect')]);
    limit(commandMs, 'COMMAND_TIMEOUT');
    return await Promise.race([failed, act(socket)]);
  } catch (error) {
    const {code, message, cause} = error as NodeJS.ErrnoException & {cause?: {code?: string}};
    throw code === undefined ? error : new EndpointFailed(cause?.code ?? code, message);
  } finally {
    clearInterval(timer);
    socket.destroy();
  }
}

/** Undefined: the endpoint has no TLS. */
export const certificateAt = (endpoint: Endpoint): Promise<X509Certificate | undefined> =>
  withSocket(endpoint, 'h2', async (socket) =>
    socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined,
  );

/** Settings and pings are less than this, so only a response that is still arriving extends a time limit. */
const PROGRESS_BYTES = 16_384;

/** Calls an RPC that takes one request, and passes on each response. */
export function callStream<T>(
  endpoint: Endpoint,
  method: Method,
  fields: object,
  onResponse: (response: T) => void,
): Promise<void> {
  const {url, token} = endpoint;
  return withSocket(endpoint, 'h2', async (socket) => {
    const session = connectHttp2(url.origin, {createConnection: () => socket});
    session.on('error', () => undefined); // the stream gets the same error
    try {
      await callOn(session, {method, fields, token}, onResponse);
    } finally {
      session.destroy();
    }
  });
}

/** The same on a connection that stays open. */
export async function callOn<T>(
  session: ClientHttp2Session,
  {method, fields, token}: {readonly method: Method; readonly fields: object; readonly token: string | undefined},
  onResponse: (response: T) => void,
): Promise<void> {
  const rpc = RPCS[method];
  const body = rpc.request.encode(rpc.request.make(fields));
  const head = Buffer.alloc(HEAD_SIZE);
  head.writeUInt32BE(body.length, 1);
  const stream = session.request({
    ':method': 'POST',
    ':path': method,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(token === undefined ? {} : {token}),
  });
  const headers: IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(headers, more));
  stream.end(Buffer.concat([head, body]));
  for await (const bytes of messagesIn(stream)) onResponse(decoded(rpc.response, bytes) as T);
  const status = headers['grpc-status'];
  if (status === undefined) throw new EndpointFailed(':status' in headers ? 'NOT_GRPC' : 'ECONNRESET');
  if (status !== '0') throw new CallRejected(unescape(`${headers['grpc-message'] ?? `gRPC status ${status}`}`));
}

async function* messagesIn(parts: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const part of parts) {
    rest = Buffer.concat([rest, part]);
    while (rest.length >= HEAD_SIZE) {
      const end = HEAD_SIZE + rest.readUInt32BE(1);
      if (rest[0] !== 0 || end > MESSAGE_SIZE_MAX) throw new EndpointFailed('NOT_GRPC');
      if (rest.length < end) break;
      yield rest.subarray(HEAD_SIZE, end);
      rest = rest.subarray(end);
    }
  }
}

function decoded(codec: Message<object>, bytes: Uint8Array): object {
  try {
    return codec.decode(bytes);
  } catch {
    throw new EndpointFailed('NOT_GRPC');
  }
}

/** Calls a unary RPC. Fields that are not given are zero. */
export async function call<T>(endpoint: Endpoint, method: Method, fields: object = {}): Promise<T> {
  let answer: T | undefined;
  await callStream<T>(endpoint, method, fields, (response) => {
    answer = response;
  });
  if (answer === undefined) throw new EndpointFailed('NOT_GRPC');
  return answer;
}

/** An HTTP request without a body; the text of a response with status 200. */
export function requestText(endpoint: Endpoint, method: string, path: string): Promise<string> {
  return withSocket(endpoint, 'http/1.1', async (socket) => {
    const sent = request({method, path, headers: {host: endpoint.url.host}, createConnection: () => socket}).end();
    const [response] = await once(sent, 'response');
    const body = await text(response);
    if (response.statusCode !== 200) throw new CallRejected(`${method} ${path}: status ${response.statusCode}`);
    return body;
  });
}

export async function requestJson<T>(endpoint: Endpoint, method: string, path: string): Promise<T> {
  const body = await requestText(endpoint, method, path);
  try {
    return JSON.parse(body) as T;
  } catch {
    throw new CallRejected(`${method} ${path}: the response is not JSON`);
  }
}
