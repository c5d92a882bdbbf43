// server-core/rafthttp/payloads.ts: what members send to each other: one payload per frame. etcd uses HTTP here; the
// relevant behaviour is which connection a message takes, what is checked before it may be used, and how large it is.
// Payloads are shared by reference and never changed.

import type {FileData} from '../../base/env/file-image.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import type {Message} from '../raftpb/types.ts';

/** msgapp carries MsgApp only; message carries the rest and, when the other is down, MsgApp too. */
export type StreamKind = 'msgapp' | 'message';

/** The sender and the target cluster and member: the headers of every request between peers. */
export interface PeerHeader {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly clusterId: ClusterId;
  readonly serverVersion: string;
  readonly minClusterVersion: string;
  /** Where the sender listens; empty: not known. etcd: X-PeerURLs. */
  readonly address: string;
}

export type PeerPayload =
  | {readonly kind: 'stream-request'; readonly stream: StreamKind; readonly header: PeerHeader}
  | {readonly kind: 'post'; readonly header: PeerHeader; readonly message: Message}
  | {
      readonly kind: 'snapshot-head';
      readonly header: PeerHeader;
      readonly message: Message;
      /** It has arrived when as many bytes have come in chunks. */
      readonly db: FileData;
    }
  | {readonly kind: 'snapshot-chunk'; readonly sizeBytes: number}
  | {readonly kind: 'status'; readonly status: PeerStatusCode; readonly text: string}
  | {readonly kind: 'raft'; readonly message: Message}
  | {readonly kind: 'link-heartbeat'}
  /** The first frame of a client that is no member; frames of the client port follow. */
  | {readonly kind: 'settings'}
  | {readonly kind: 'http'; readonly method: 'GET' | 'POST'; readonly path: string; readonly body: Uint8Array}
  | {readonly kind: 'http-reply'; readonly status: number; readonly body: Uint8Array};

/** HTTP status codes that rafthttp gives a meaning to. */
export type PeerStatusCode = 200 | 204 | 403 | 404 | 405 | 410 | 412 | 500;

const HEADER_SIZE = 350; // the request line and the X-Etcd headers of rafthttp, roughly
const LENGTH_SIZE = 8;

/** A frame with the size that the payload would have on the wire. */
export function frameOf(payload: PeerPayload, bodySizeBytes: number): Frame {
  return {payload, sizeBytes: bodySizeBytes + (isRequest(payload) ? HEADER_SIZE : LENGTH_SIZE)};
}

/** The size of the message in a frame of a stream. */
export const streamedSizeOf = (frame: Frame): number => frame.sizeBytes - LENGTH_SIZE;

function isRequest(payload: PeerPayload): boolean {
  return payload.kind !== 'raft' && payload.kind !== 'link-heartbeat' && payload.kind !== 'snapshot-chunk';
}

/** The payload of a frame that came in on a peer port. Both ends are ours, so the shape is known. */
export function payloadOf(frame: Frame): PeerPayload {
  return frame.payload as PeerPayload;
}

/** An error answer on a connection; the connection's end is the other side's business. */
export function answer(connection: Connection, status: PeerStatusCode, text: string): void {
  if (connection.ending !== undefined) return;
  connection.trySend(frameOf({kind: 'status', status, text}, text.length));
}
