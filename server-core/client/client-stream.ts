// server-core/client/client-stream.ts: a streaming call as the client holds it, on one connection to one server.
import type {Waitable} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import type {RpcError} from '../rpctypes/error.ts';

/** Messages received on a stream. Nothing follows after an end. */
export type StreamEvent =
  | {readonly kind: 'message'; readonly message: object}
  | {readonly kind: 'end'; readonly failure: RpcError | undefined}
  /** The connection broke. */
  | {readonly kind: 'broken'};

/** How the stream reaches its connection. */
export interface StreamCarrier {
  readonly address: string;
  /** False: the connection has ended, and nothing was sent. */
  send(message: object): boolean;
  halfClose(): void;
  credit?(bytes: number): void;
  cancel(): void;
}

/** Hears of every message that goes out or comes in. */
export interface StreamObserver {
  sent(message: object): void;
  received(message: object): void;
}

export class ClientStream {
  observer: StreamObserver | undefined;
  private readonly carrier: StreamCarrier;
  private readonly events = new Channel<StreamEvent>(Number.MAX_SAFE_INTEGER);

  constructor(carrier: StreamCarrier) {
    this.carrier = carrier;
  }

  /** The server it leads to. */
  get address(): string {
    return this.carrier.address;
  }

  /** Ready with what comes next. */
  readonly receive: Waitable<StreamEvent> = {
    ready: () => this.events.length > 0,
    take: () => this.events.tryReceive() ?? {kind: 'broken'},
    park: (task) => this.events.receive.park(task),
  };

  /** Sends a request, in order; false: the connection has ended, and nothing was sent. */
  send(message: object): boolean {
    const isSent = this.carrier.send(message);
    if (isSent) this.observer?.sent(message);
    return isSent;
  }

  /** Closes the sending side: no more requests follow. */
  halfClose(): void {
    this.carrier.halfClose();
  }

  /** On a stream with a window: the server may send that many more bytes. */
  credit(bytes: number): void {
    this.carrier.credit?.(bytes);
  }

  /** Gives the stream up. */
  cancel(): void {
    this.carrier.cancel();
  }

  /** The connection brought this. For the endpoint. */
  take(event: StreamEvent): void {
    if (event.kind === 'message') this.observer?.received(event.message);
    this.events.trySend(event);
  }
}
