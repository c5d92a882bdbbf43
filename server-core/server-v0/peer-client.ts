// server-core/server-v0/peer-client.ts: HTTP between members of etcd 0.4. Connections are kept, and one that took too long is closed. The frames are those of
// plain requests between newer members, so each side understands that the other is none of its kind.
// etcd 0.4: server/transporter.go, server/client.go; go-httpclient.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import type {RaftReply, RaftRequest} from './goraft/messages.ts';

export interface PeerRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body: Uint8Array;
  /** In place of a body in protobuf. */
  readonly raft?: RaftRequest;
}

export interface PeerReply {
  readonly status: number;
  readonly body: Uint8Array;
  /** The header of a redirection. */
  readonly location?: string;
  readonly raft?: RaftReply;
}

type Payload = ({readonly kind: 'http'} & PeerRequest) | ({readonly kind: 'http-reply'} & PeerReply);

/** Headers of HTTP, roughly. */
const HEADERS_SIZE = 150;

/** `bodySize`: of a message that has no bytes here. */
export const peerFrame = (payload: Payload, bodySize = payload.body.length): Frame => ({
  payload,
  sizeBytes: HEADERS_SIZE + bodySize,
});

/** Undefined: something that 0.4 does not understand. */
export function peerRequestOf({payload}: Frame): PeerRequest | undefined {
  const {kind} = payload as Partial<Payload>;
  return kind === 'http' ? (payload as PeerRequest) : undefined;
}

export interface Limits {
  readonly dialUs: number;
  readonly totalUs: number;
}

export class PeerClient {
  private readonly env: Env;
  private readonly idle = new Map<string, Connection[]>();

  constructor(env: Env) {
    this.env = env;
  }

  /** `bodySize`: see peerFrame. Undefined: the member cannot be reached, or does not reply in time. */
  *send(address: string, request: PeerRequest, limits: Limits, bodySize?: number): Fiber<PeerReply | undefined> {
    const {env} = this;
    const deadline = after(env.clock, limits.totalUs);
    let connection = this.takeIdle(address);
    try {
      connection ??= yield* env.network.dial(address, limits.dialUs);
      yield* connection.send(peerFrame({kind: 'http', ...request}, bodySize));
      const next = yield* select(env, {frame: connection.receive, deadline});
      if (next.kind === 'frame' && next.value !== undefined) {
        this.idle.set(address, [...(this.idle.get(address) ?? []), connection]);
        return next.value.payload as PeerReply;
      }
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
    connection?.close();
    return undefined;
  }

  private takeIdle(address: string): Connection | undefined {
    const idle = this.idle.get(address) ?? [];
    for (;;) {
      const connection = idle.pop();
      if (connection === undefined || connection.ending === undefined) return connection;
    }
  }
}
