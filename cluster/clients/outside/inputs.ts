// cluster/clients/outside/inputs.ts: what programs outside the simulation do to a cluster, and what they get back. Inputs are plain JSON, and records store them.
import type {ByteString} from '../../../base/byte-string.ts';
import type {CallMetadata, ClientPayload} from '../../../server-core/api/payloads.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import type {HttpHeaders} from '../../../server-core/v2api/http.ts';

/** One input. `c` counts the connections, and `id` names a call on its connection. `data` is a message or a body, in base64. */
export type OutsideInput = {readonly c: number} & (
  | {
      readonly t: 'connect';
      readonly member: string;
      readonly listener: ListenerName;
      /** Of the verified certificate of the client, if the member runs with --client-cert-auth. */
      readonly commonName?: ByteString;
      /** The process that has opened the connection. Absent: it is not known. */
      readonly process?: number;
    }
  | {readonly t: 'close'}
  | {
      readonly t: 'call';
      readonly id: number;
      readonly method: Method;
      readonly data: string;
      readonly metadata?: CallMetadata;
    }
  | {readonly t: 'open'; readonly id: number; readonly method: Method; readonly metadata?: CallMetadata}
  | {readonly t: 'message'; readonly id: number; readonly data: string}
  /** `expire`: the time of the call's `grpc-timeout` is over. */
  | {readonly t: 'half-close' | 'cancel' | 'expire'; readonly id: number}
  /** The client has taken that many more bytes of a stream. */
  | {readonly t: 'credit'; readonly id: number; readonly bytes: number}
  | {
      readonly t: 'http';
      readonly id: number;
      readonly method: string;
      /** With the query. */
      readonly path: string;
      readonly headers: HttpHeaders;
      readonly data: string;
    }
);

/** The connection has ended. `refused`: it never began. */
export interface LineEnd {
  readonly kind: 'closed';
  readonly how: 'closed' | 'reset' | 'refused';
}

/** `silent`: the member is paused, powered off or cut off, so a new connection gets no answer at all. */
export type ListenerState = 'open' | 'refused' | 'silent';

/**
 * `frozen`: nothing is answered, not even a ping. `full`: nothing more can be sent either.
 * `forgotten`: the machine is back from a power cut, and answers the next bytes with a reset.
 */
export type LineFlow = 'flowing' | 'frozen' | 'full' | 'forgotten';

export type OutsideOutput =
  | {readonly kind: 'frame'; readonly c: number; readonly payload: ClientPayload | LineEnd}
  /** A fault pauses the user's program, or lets it continue. */
  | {readonly kind: 'pause'; readonly isPaused: boolean}
  | {readonly kind: 'flow'; readonly c: number; readonly flow: LineFlow}
  | {
      readonly kind: 'listener';
      readonly member: string;
      readonly listener: ListenerName;
      readonly state: ListenerState;
    };

/** What a member may send on a stream before it needs credit. grpc-go: defaultWriteQuota. */
export const STREAM_WINDOW_BYTES = 64 * 1024;
