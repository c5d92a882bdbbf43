// cluster/real/grpc-connection.ts: the frames of server-core's client (server-core/api/payloads.ts) over gRPC and HTTP to a real etcd.
import {
  type ClientDuplexStream,
  connectivityState,
  credentials,
  Client as GrpcClient,
  Metadata,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import type {Fiber} from '../../env/fiber.ts';
import type {Connection} from '../../env/network.ts';
import {NetworkError} from '../../env/network.ts';
import {Promised} from '../../env/sync.ts';
import type {CallMetadata, ClientPayload} from '../../server-core/api/payloads.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {codeOf} from '../../server-core/rpctypes/code.ts';
import {type RpcError, rpcError} from '../../server-core/rpctypes/error.ts';
import {bytesMessage, bytesOf} from '../wire/wire-bytes.ts';
import type {Open} from './http-connection.ts';
import {HttpConnection} from './http-connection.ts';

const DIAL_MS_MAX = 1_000;

/** A connection of its own to that address; throws NetworkError if no process accepts it in time. */
export function* dial(address: string, timeoutUs: number): Fiber<Connection> {
  const client = new GrpcClient(address, credentials.createInsecure(), {
    'grpc.max_receive_message_length': -1,
    'grpc.max_send_message_length': -1,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0,
    // Members are on this machine, whatever https_proxy says.
    'grpc.enable_http_proxy': 0,
  });
  const ready = new Promised<Error | undefined>();
  client.waitForReady(Date.now() + Math.min(timeoutUs / 1000, DIAL_MS_MAX), (error) => ready.resolve(error));
  while (!ready.ready()) yield ready;
  if (ready.take() === undefined) return new GrpcConnection(client, address);
  client.close();
  throw new NetworkError('refused', address);
}

type Duplex = ClientDuplexStream<object, object>;

const isStream = (open: Open | undefined): open is Duplex => open !== undefined && 'write' in open;

class GrpcConnection extends HttpConnection {
  private readonly client: GrpcClient;

  constructor(client: GrpcClient, address: string) {
    super(address);
    this.client = client;
    this.watchState();
  }

  private watchState(): void {
    if (this.ending !== undefined) return;
    const channel = this.client.getChannel();
    const state = channel.getConnectivityState(false);
    if (state !== connectivityState.READY) return this.finish('reset');
    channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => this.watchState());
  }

  protected override take(payload: ClientPayload): void {
    switch (payload.kind) {
      case 'call':
        this.call(payload);
        break;
      case 'open':
        this.open.set(payload.id, this.openStream(payload.id, payload.method, payload.metadata));
        break;
      case 'message': {
        const stream = this.open.get(payload.id);
        if (isStream(stream)) stream.write(payload.message);
        break;
      }
      case 'half-close': {
        const stream = this.open.get(payload.id);
        if (isStream(stream)) stream.end();
        break;
      }
      default:
        break; // only servers send the others
    }
  }

  private call({id, method, request, metadata}: Extract<ClientPayload, {kind: 'call'}>): void {
    const message = messageCodec(method);
    const done = (error: ServiceError | null, response?: object): void => {
      this.open.delete(id);
      if (error === null) this.deliver({kind: 'reply', id, response: response ?? {}});
      else this.deliver({kind: 'failure', id, error: errorOf(error)});
    };
    this.open.set(
      id,
      this.client.makeUnaryRequest(method, message.encode, message.decode, request, metadataOf(metadata), done),
    );
  }

  private openStream(id: number, method: Method, metadata: CallMetadata | undefined): Duplex {
    const message = messageCodec(method);
    const stream = this.client.makeBidiStreamRequest(method, message.encode, message.decode, metadataOf(metadata));
    stream.on('data', (message: object) => this.deliver({kind: 'message', id, message}));
    stream.on('error', () => undefined); // 'status' brings the same
    stream.on('status', (end: {readonly code: number; readonly details: string}) => {
      this.open.delete(id);
      this.deliver(end.code === status.OK ? {kind: 'end', id} : {kind: 'end', id, error: errorOf(end)});
    });
    return stream;
  }

  protected override finish(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    super.finish(how);
    this.client.close();
  }
}

const errorOf = ({code, details}: {readonly code: number; readonly details: string}): RpcError =>
  rpcError(codeOf(code), details);

function metadataOf({token, requiresLeader}: CallMetadata = {}): Metadata {
  const made = new Metadata();
  if (token !== undefined) made.set('token', token);
  if (requiresLeader === true) made.set('hasleader', 'true');
  return made;
}

/** How the messages of one call are encoded. Who sends bytes gets bytes. */
function messageCodec(method: Method): {encode(message: object): Buffer; decode(bytes: Buffer): object} {
  const {request, response} = RPCS[method];
  let isRaw = false;
  return {
    encode(message) {
      const bytes = bytesOf(message);
      isRaw ||= bytes !== undefined;
      return bufferOf(bytes ?? request.encode(message));
    },
    decode: (bytes) => (isRaw ? bytesMessage(bytes) : response.decode(bytes)),
  };
}

const bufferOf = (made: Uint8Array): Buffer => Buffer.from(made.buffer, made.byteOffset, made.byteLength);
