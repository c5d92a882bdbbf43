// base/env/network.ts: the network interface of a server: TCP-like connections that carry frames.
// Delivery: inside one connection frames arrive in order and at most once, or the connection ends. A reset may lose any
// tail. An orderly close delivers what was sent before it. If a peer disappears without a reset (power cut, partition),
// only missing frames show it: the user of the connection needs timeouts. Simulated processes share frames by
// reference: a payload must not change after it was sent.
import type {Fiber, Waitable} from './fiber.ts';

export type NetworkErrorCode = 'refused' | 'timeout' | 'reset' | 'closed' | 'address-in-use';

/** Dialling or sending failed. */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
  readonly code: NetworkErrorCode;
  constructor(code: NetworkErrorCode, detail: string) {
    // Members dial others that are down all the time, and a stack trace takes longer than the rest of the dial.
    const {stackTraceLimit} = Error;
    Error.stackTraceLimit = 0;
    super(`${code}: ${detail}`);
    Error.stackTraceLimit = stackTraceLimit;
    this.code = code;
  }
}

/** One message on a connection. The size counts against bandwidth and buffers. */
export interface Frame {
  readonly payload: object;
  readonly sizeBytes: number;
}

export interface Connection {
  /** 'host:port' of this side and of the other. */
  readonly localAddress: string;
  readonly remoteAddress: string;
  /** The mean time there and back for a small frame, as of now, where it is known. TCP_INFO. */
  readonly roundTripUs?: number;
  /** The connection that carries its bytes, if this one translates frames. */
  readonly carrier?: Connection;
  /** Waits while the send buffer is full; throws NetworkError once the connection is closed or reset. */
  send(frame: Frame): Fiber<void>;
  /** Sends if the buffer has room; false if not; throws as send(). */
  trySend(frame: Frame): boolean;
  /** Ready when a frame waits or the connection has ended; takes the frame, or undefined at the end. */
  readonly receive: Waitable<Frame | undefined>;
  /** MSG_PEEK: a frame that `receive` has ready, by its place in the queue. */
  peek?(index: number): Frame | undefined;
  /** Ready once this side has noticed that the connection ended, read or not. For writers, which never receive. */
  readonly ended: Waitable<void>;
  /** How it ended, if this side has noticed; undefined while it is open. */
  readonly ending: 'closed' | 'reset' | undefined;
  /** SO_KEEPALIVE: this side notices a peer that has lost its power even if it never sends. */
  keepAlive?(): void;
  /** TCP_USER_TIMEOUT: this side ends the connection if what it has sent does not arrive for so long. 0: the default. */
  limitUnacknowledged?(us: number): void;
  /** Orderly: frames sent before still arrive. */
  close(): void;
  /** Immediately: frames in transit may be lost. */
  reset(): void;
}

export interface Listener {
  readonly address: string;
  /** Ready when a dialled connection waits or the listener is closed; undefined when closed. */
  readonly accept: Waitable<Connection | undefined>;
  close(): void;
}

export interface Network {
  /** The name under which others reach this machine. */
  readonly host: string;
  /** The network that carries its bytes, if its connections translate frames. */
  readonly carrier?: Network;
  /** Throws NetworkError 'address-in-use'. */
  listen(port: number): Listener;
  /** Connects to 'host:port'; throws NetworkError 'refused' or, after timeoutUs, 'timeout'. */
  dial(address: string, timeoutUs: number): Fiber<Connection>;
  /** Go's error for a host name that does not resolve now. Absent: only a dial shows that. */
  lookupError?(name: string): string | undefined;
}
