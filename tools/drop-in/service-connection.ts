// tools/drop-in/service-connection.ts: a starting member's frames for its discovery service, as real gRPC or HTTP. The service may be a real etcd.
import {readFileSync} from 'node:fs';
import {request} from 'node:http';
import {type ClientHttp2Session, type ClientHttp2Stream, connect, type IncomingHttpHeaders} from 'node:http2';
import {text} from 'node:stream/consumers';
import type {Frame} from '../../base/env/network.ts';
import type {ClientPayload} from '../../server-core/api/payloads.ts';
import {clientFrame, clientPayloadOf} from '../../server-core/api/payloads.ts';
import {RPCS, type Rpc} from '../../server-core/etcdserverpb/rpc.ts';
import {codeOf} from '../../server-core/rpctypes/code.ts';
import {rpcError} from '../../server-core/rpctypes/error.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {type Inject, RealConnection} from './real-connection.ts';

type Payload<Kind> = Extract<ClientPayload, {kind: Kind}>;

/** gRPC's prefix of a message: a flag and the length. */
const PREFIX_SIZE = 5;

export class ServiceConnection extends RealConnection {
  private readonly url: URL;
  private readonly flags: Flags;
  private readonly streams = new Map<number, {readonly stream: ClientHttp2Stream; readonly rpc: Rpc}>();
  private session: ClientHttp2Session | undefined;

  constructor(url: URL, flags: Flags, inject: Inject) {
    super(url.host, inject);
    this.url = url;
    this.flags = flags;
  }

  protected write(frame: Frame): void {
    const payload = clientPayloadOf(frame);
    if (payload.kind === 'http') this.ask(payload);
    if (payload.kind === 'call' || payload.kind === 'open') this.open(payload);
    if (payload.kind === 'call') this.writeMessage(payload.id, payload.request)?.end();
    if (payload.kind === 'message') this.writeMessage(payload.id, payload.message);
  }

  protected hangUp(): void {
    this.session?.destroy();
  }

  private tell(payload: ClientPayload): void {
    this.arrived(clientFrame(payload, 0));
  }

  /** For v2 discovery, without TLS. */
  private ask({id, method, path, headers, body}: Payload<'http'>): void {
    const lost = () => this.lost('reset');
    request(new URL(path, this.url), {method, headers, agent: false}, (response) => {
      const {statusCode: status = 0, headers: got} = response;
      const index = {'x-etcd-index': String(got['x-etcd-index'] ?? 0)};
      text(response).then((all) => this.tell({kind: 'http-reply', id, status, headers: index, body: all}), lost);
    })
      .on('error', lost)
      .end(body);
  }

  private connect(): ClientHttp2Session {
    const file = (flag: string) => (this.flags[flag] ? readFileSync(this.flags[flag]) : undefined);
    const session = connect(this.url, {
      ca: file('discovery-cacert'),
      cert: file('discovery-cert'),
      key: file('discovery-key'),
      rejectUnauthorized: this.flags['discovery-insecure-skip-tls-verify'] !== 'true',
    });
    return session.on('error', () => this.lost('reset')).on('close', () => this.lost('closed'));
  }

  private open({kind, id, method, metadata}: Payload<'call' | 'open'>): void {
    this.session ??= this.connect();
    if (this.session.closed || this.session.destroyed) return;
    const rpc = RPCS[method];
    const token = metadata?.token === undefined ? {} : {token: metadata.token};
    const headers = {':method': 'POST', ':path': method, 'content-type': 'application/grpc', te: 'trailers', ...token};
    const stream = this.session.request(headers);
    this.streams.set(id, {stream, rpc});
    let rest = Buffer.alloc(0);
    stream.on('data', (chunk: Buffer) => {
      for (rest = Buffer.concat([rest, chunk]); rest.length >= PREFIX_SIZE; ) {
        const end = PREFIX_SIZE + rest.readUInt32BE(1);
        if (rest.length < end) return;
        const message = rpc.response.decode(new Uint8Array(rest.subarray(PREFIX_SIZE, end)));
        rest = rest.subarray(end);
        this.tell(kind === 'call' ? {kind: 'reply', id, response: message} : {kind: 'message', id, message});
      }
    });
    const ended = ({'grpc-status': status = '0', 'grpc-message': message = ''}: IncomingHttpHeaders): void => {
      if (status === '0') return;
      const error = rpcError(codeOf(Number(status)), decodeURIComponent(String(message)));
      this.tell({kind: kind === 'call' ? 'failure' : 'end', id, error});
    };
    stream.on('response', ended).on('trailers', ended);
    stream.on('error', () => this.lost('reset'));
  }

  private writeMessage(id: number, message: object): ClientHttp2Stream | undefined {
    const open = this.streams.get(id);
    if (open === undefined) return undefined;
    const bytes = open.rpc.request.encode(message);
    const prefix = Buffer.alloc(PREFIX_SIZE);
    prefix.writeUInt32BE(bytes.length, 1);
    open.stream.write(Buffer.concat([prefix, bytes]));
    return open.stream;
  }
}
