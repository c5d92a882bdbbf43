// commands/serve/front/grpc-call.ts: one gRPC call or stream of a real client on its stream of HTTP/2. grpc-go: Server.handleStream, recvAndDecompress.
import type {IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream} from 'node:http2';
import {gunzipSync, gzipSync} from 'node:zlib';
import {originalOf} from '../../../cluster/protocol/wire/wire-bytes.ts';
import type {MessageLimit} from '../../../server-core/api/message-limit.ts';
import type {CallMetadata, ClientPayload} from '../../../server-core/api/payloads.ts';
import {isMethod, type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {CODE_NUMBERS} from '../../../server-core/rpctypes/code.ts';
import {type RpcError, rpcError} from '../../../server-core/rpctypes/error.ts';
import {
  DEADLINE_EXCEEDED,
  END_OF_STREAM,
  unknownMethod,
  unknownService,
} from '../../../server-core/rpctypes/grpc-errors.ts';
import {Call, type CallLine} from './call.ts';

/** One byte for "compressed", four for the length. */
const PREFIX_BYTES = 5;
const HEAD = {':status': 200, 'content-type': 'application/grpc'};
const GZIP_HEAD = {...HEAD, 'grpc-encoding': 'gzip'};
const WITH_TRAILERS = {waitForTrailers: true};
const TIMER_MS_MAX = 2 ** 31 - 1;
const UNIT_MS: Readonly<Record<string, number>> = {H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6};
const SERVICES = new Set(Object.keys(RPCS).map((method) => method.split('/')[1]));

export class GrpcCall extends Call {
  private readonly stream: ServerHttp2Stream;
  private readonly limit: MessageLimit;
  private readonly method: Method;
  private readonly metadata: {readonly metadata?: CallMetadata};
  private readonly encoding: string | undefined;
  private chunks: Buffer[] = [];
  private size = 0;
  private neededBytes = PREFIX_BYTES;
  private messageCount = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(line: CallLine, stream: ServerHttp2Stream, headers: IncomingHttpHeaders, limit: MessageLimit) {
    super(line, stream.id ?? 0);
    this.stream = stream;
    this.limit = limit;
    this.method = String(headers[':path']) as Method;
    this.metadata = metadataOf(headers);
    this.encoding = headers['grpc-encoding']?.toString();
    stream.on('data', (chunk: Buffer) => this.read(chunk));
    stream.on('end', () => this.ended());
    stream.on('close', () => {
      clearTimeout(this.timer);
      this.closed();
    });
    this.start(headers);
  }

  private start(headers: IncomingHttpHeaders): void {
    const timeout = headers['grpc-timeout']?.toString();
    const ms = timeout === undefined ? Infinity : timeoutMsOf(timeout);
    if (typeof ms === 'string') return this.reject(400, `malformed grpc-timeout: transport: ${ms}`);
    const verb = headers[':method'];
    if (verb !== 'POST')
      return this.reject(405, `Received a HEADERS frame with :method "${verb}" which should be POST`);
    const refusal = this.refusal();
    if (refusal !== undefined) return this.finish(refusal);
    if (ms === 0) return this.expire();
    // Node keeps one list for each duration, and clients send what is left of theirs.
    if (ms < TIMER_MS_MAX) this.timer = setTimeout(() => this.expire(), Math.ceil(ms));
    if (RPCS[this.method].kind === 'bidirectional') this.open();
  }

  /** The request is no gRPC. grpc-go: operateHeaders. */
  private reject(status: number, message: string): void {
    this.isAnswered = true;
    this.stream.respond({...HEAD, ':status': status, ...statusOf(rpcError('Internal', message))}, {endStream: true});
  }

  private refusal(): RpcError | undefined {
    const {method, encoding} = this;
    if (!isMethod(method)) return unknownOf(method);
    if (encoding === undefined || encoding === 'identity') return undefined;
    if (encoding === 'gzip' && this.limit.rules?.acceptsGzip === true) return undefined;
    return rpcError('Unimplemented', `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`);
  }

  private expire(): void {
    if (this.isAnswered) return;
    if (this.isSent) this.line.send({t: 'expire', c: this.line.c, id: this.id});
    else this.finish(DEADLINE_EXCEEDED);
  }

  private open(): void {
    this.isSent = true;
    this.line.send({t: 'open', c: this.line.c, id: this.id, method: this.method, ...this.metadata});
  }

  private read(chunk: Buffer): void {
    if (this.isAnswered) return;
    const before = this.size;
    this.chunks.push(chunk);
    this.size += chunk.length;
    if (this.size >= this.neededBytes) {
      const rest = this.split(this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks));
      this.chunks = rest.length === 0 ? [] : [rest];
      this.size = rest.length;
    }
    if (this.size !== before) this.hold(this.size - before);
  }

  /** Takes the complete messages, and returns the rest. */
  private split(bytes: Buffer): Buffer {
    let at = 0;
    this.neededBytes = PREFIX_BYTES;
    while (bytes.length - at >= PREFIX_BYTES && !this.isAnswered) {
      const length = bytes.readUInt32BE(at + 1);
      const end = at + PREFIX_BYTES + length;
      if (length > this.limit.bytesMax) this.refuse(this.limit.refusal(length));
      else if (end > bytes.length) {
        this.neededBytes = end - at;
        break;
      } else {
        const message = this.unpacked(bytes[at] ?? 0, bytes.subarray(at + PREFIX_BYTES, end));
        if (Buffer.isBuffer(message)) this.deliver(message.toString('base64'));
        else this.refuse(message);
      }
      at = end;
    }
    return bytes.subarray(at);
  }

  private unpacked(format: number, message: Buffer): Buffer | RpcError {
    if (format === 0) return message;
    if (format !== 1) return rpcError('Internal', `grpc: received unexpected payload format ${format}`);
    if (this.encoding !== 'gzip')
      return rpcError('Internal', 'grpc: compressed flag set with identity or empty encoding');
    const {bytesMax} = this.limit;
    try {
      return gunzipSync(message, {maxOutputLength: bytesMax});
    } catch (error) {
      return error instanceof RangeError
        ? rpcError('ResourceExhausted', `grpc: received message after decompression larger than max ${bytesMax}`)
        : rpcError('Internal', 'grpc: failed to decompress the message: gzip: invalid header');
    }
  }

  private deliver(data: string): void {
    const {line, id, method} = this;
    const {kind} = RPCS[method];
    if (++this.messageCount > 1 && kind !== 'bidirectional') return;
    if (kind === 'server-stream') this.open();
    this.isSent = true;
    if (kind === 'unary') line.send({t: 'call', c: line.c, id, method, data, ...this.metadata});
    else line.send({t: 'message', c: line.c, id, data});
  }

  private ended(): void {
    if (this.isAnswered || this.stream.aborted) return;
    const {kind} = RPCS[this.method];
    if (this.isSent && kind !== 'bidirectional') return;
    if (this.size > 0) this.refuse(rpcError(kind === 'unary' ? 'Unknown' : 'Internal', 'unexpected EOF'));
    else if (this.isSent) this.line.send({t: 'half-close', c: this.line.c, id: this.id});
    else this.refuse(END_OF_STREAM);
  }

  private refuse(error: RpcError): void {
    this.cancel();
    this.finish(error);
  }

  take(payload: ClientPayload): void {
    const {stream} = this;
    if (this.isAnswered || stream.destroyed || stream.closed) return;
    if (payload.kind === 'reply')
      this.finish(
        undefined,
        this.framed(originalOf(payload.response) ?? RPCS[this.method].response.encode(payload.response)),
      );
    else if (payload.kind === 'failure' || payload.kind === 'end') this.finish(payload.error);
    else if (payload.kind === 'message' && payload.encoded !== undefined) {
      if (!stream.headersSent) stream.respond(this.encoding === 'gzip' ? GZIP_HEAD : HEAD, WITH_TRAILERS);
      stream.write(this.framed(payload.encoded), this.holdPart(payload.encoded.length));
    }
  }

  /** A response is compressed as its request was. */
  private framed(plain: Uint8Array): Buffer {
    const isPacked = this.encoding === 'gzip';
    const message = isPacked ? gzipSync(plain) : plain;
    const frame = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
    frame[0] = isPacked ? 1 : 0;
    frame.writeUInt32BE(message.length, 1);
    frame.set(message, PREFIX_BYTES);
    return frame;
  }

  private finish(error: RpcError | undefined, last?: Buffer): void {
    const {stream} = this;
    this.isAnswered = true;
    if (stream.destroyed || stream.closed) return;
    if (!stream.headersSent && last === undefined)
      return stream.respond({...HEAD, ...statusOf(error)}, {endStream: true});
    if (!stream.headersSent) stream.respond(this.encoding === 'gzip' ? GZIP_HEAD : HEAD, WITH_TRAILERS);
    stream
      .on('wantTrailers', () => stream.destroyed || stream.closed || stream.sendTrailers(statusOf(error)))
      .end(last);
    if (last !== undefined) this.hold(last.length);
  }
}

function metadataOf(headers: IncomingHttpHeaders): {readonly metadata?: CallMetadata} {
  const token = (headers['token'] ?? headers.authorization)?.toString();
  const requiresLeader = headers['hasleader'] === 'true';
  if (token === undefined) return requiresLeader ? {metadata: {requiresLeader}} : {};
  return {metadata: requiresLeader ? {token, requiresLeader} : {token}};
}

function unknownOf(path: string): RpcError {
  const [, service, name] = path.split('/');
  if (name === undefined) return rpcError('Unimplemented', `malformed method name: ${JSON.stringify(path)}`);
  return SERVICES.has(service) ? unknownMethod(path) : unknownService(path);
}

/** Or what is wrong with the header. grpc-go: decodeTimeout. */
function timeoutMsOf(text: string): number | string {
  const unitMs = UNIT_MS[text.slice(-1)];
  if (text.length < 2) return `timeout string is too short: "${text}"`;
  if (text.length > 9) return `timeout string is too long: "${text}"`;
  if (unitMs === undefined) return `timeout unit is not recognized: "${text}"`;
  return /^\d+.$/.test(text) ? Number(text.slice(0, -1)) * unitMs : `timeout is not a number: "${text}"`;
}

const escaped = (byte: string): string => `%${(byte.charCodeAt(0) & 255).toString(16).toUpperCase().padStart(2, '0')}`;

function statusOf(error: RpcError | undefined): OutgoingHttpHeaders {
  if (error === undefined) return {'grpc-status': '0', 'grpc-message': ''};
  return {'grpc-status': CODE_NUMBERS[error.code], 'grpc-message': error.message.replace(/[^ -$&-~]/g, escaped)};
}
