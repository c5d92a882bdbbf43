// server-core/api/payloads.ts: gRPC calls and streams between client and server, as frames. A call has its own id on
// its connection; responses come in any order. The server's first frame shows that it is ready (HTTP/2 settings).
import type {ByteString} from '../../base/byte-string.ts';
import type {Frame} from '../../base/env/network.ts';
import type {Method} from '../etcdserverpb/rpc.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {HttpHeaders} from '../v2api/http.ts';
import type {MessageLimit} from './message-limit.ts';

export type {Method} from '../etcdserverpb/rpc.ts';

/** gRPC metadata that etcd reads. */
export interface CallMetadata {
  /** `token`: identifies the user. */
  readonly token?: string;
  /** `hasleader: true`: return an error, or end a stream, while no leader is known. */
  readonly requiresLeader?: boolean;
}

export type ClientPayload =
  /** `limit` lets a real port reject a message by its first bytes, as gRPC does. */
  | {readonly kind: 'settings'; readonly limit?: MessageLimit}
  /** The server is stopping: it answers calls up to this id, and no others (HTTP/2 GOAWAY). */
  | {readonly kind: 'goaway'; readonly lastId: number}
  | {
      readonly kind: 'call';
      readonly id: number;
      readonly method: Method;
      readonly request: object;
      readonly metadata?: CallMetadata;
    }
  | {readonly kind: 'reply'; readonly id: number; readonly response: object}
  | {readonly kind: 'failure'; readonly id: number; readonly error: RpcError}
  /** A stream begins; requests and responses are `message` frames. */
  | {
      readonly kind: 'open';
      readonly id: number;
      readonly method: Method;
      readonly metadata?: CallMetadata;
      /** The server sends this many bytes, and then only as far as it gets credit. Absent: the client reads everything at once. */
      readonly windowBytes?: number;
    }
  /** `encoded`: on a stream of gRPC with a window. */
  | {readonly kind: 'message'; readonly id: number; readonly message: object; readonly encoded?: Uint8Array}
  /** The client has read that many more bytes of a stream (WINDOW_UPDATE). */
  | {readonly kind: 'credit'; readonly id: number; readonly bytes: number}
  /** The time of the call's `grpc-timeout` is over. */
  | {readonly kind: 'expire'; readonly id: number}
  /** The client sends no more on its stream. */
  | {readonly kind: 'half-close'; readonly id: number}
  /** The client gives a call or a stream up (RST_STREAM). */
  | {readonly kind: 'cancel'; readonly id: number}
  /** The server has ended a stream; without a failure it ended well. */
  | {readonly kind: 'end'; readonly id: number; readonly error?: RpcError}
  /** An HTTP request on the client port. */
  | {
      readonly kind: 'http';
      readonly id: number;
      readonly method: string;
      /** With the query. */
      readonly path: string;
      readonly headers?: HttpHeaders;
      readonly body?: string;
      /** Of the client's certificate, with --client-cert-auth. */
      readonly commonName?: ByteString;
      /** As for `open`. */
      readonly windowBytes?: number;
      /** It stands in for a keep-alive ping, and any response will do. */
      readonly isPing?: true;
    }
  /** Its response. `isOpen`: more of the body follows as `message` frames, up to an `end`. */
  | {
      readonly kind: 'http-reply';
      readonly id: number;
      readonly status: number;
      readonly headers?: HttpHeaders;
      readonly body: string;
      readonly isOpen?: true;
    };

/** The first message of a response that a client reads as a stream; then come HttpParts. */
export interface HttpHead extends HttpPart {
  readonly status: number;
  readonly headers: HttpHeaders;
}

/** More of the body. */
export interface HttpPart {
  readonly body: string;
}

/** HTTP/2 and gRPC framing around a message, roughly. */
const FRAMING_SIZE = 60;

/** The message in a frame, without the framing. */
export const messageSizeOf = (frame: Frame): number => frame.sizeBytes - FRAMING_SIZE;

export const clientFrame = (payload: ClientPayload, bodySizeBytes: number): Frame => ({
  payload,
  sizeBytes: FRAMING_SIZE + bodySizeBytes,
});

/** The payload of a frame on a client connection. Both ends are ours, so the shape is known. */
export const clientPayloadOf = (frame: Frame): ClientPayload => frame.payload as ClientPayload;
