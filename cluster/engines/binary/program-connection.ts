// cluster/engines/binary/program-connection.ts: a connection of the user's program to a member. It reports each call before the
// bytes go on, so that a fault can hold them back or cut the connection at exactly that call.
import {gunzipSync} from 'node:zlib';
import {concatBytes} from '../../../base/byte-string.ts';
import {type Fiber, Signal, type Waitable} from '../../../base/env/fiber.ts';
import {type Connection, type Frame, NetworkError} from '../../../base/env/network.ts';
import {Fifo} from '../../../base/fifo.ts';
import {ProtocolError} from '../../protocol/wire/byte-queue.ts';
import {ClientConnection} from '../../protocol/wire/client-connection.ts';
import {FrameCutter, type Portion} from '../../protocol/wire/frame-cutter.ts';
import {FRAME, resetFrame} from '../../protocol/wire/http2-frames.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';

export interface ConnectionOwner extends PayloadTap {
  /** The last call. */
  closed(how: 'closed' | 'reset'): void;
  /** The bytes are of no protocol that can be read. */
  unreadable(reason: string): void;
  /** Runs the fiber in the program's process. */
  spawn(fiber: Fiber<void>): void;
}

const UNREAD: Frame = {payload: {}, sizeBytes: 0};

interface HeldStream {
  holdCount: number;
  readonly frames: Uint8Array[];
}

/** It is the only compression that etcd has. */
function gunzip(bytes: Uint8Array): Uint8Array {
  try {
    return gunzipSync(bytes);
  } catch {
    throw new ProtocolError('a message is compressed, but not with gzip');
  }
}

export class ProgramConnection implements Connection {
  readonly localAddress: string;
  readonly remoteAddress: string;
  /** A fault has reset it. */
  isCut = false;
  readonly ended: Waitable<void>;
  readonly receive: Waitable<Frame | undefined>;
  private readonly socket: Connection;
  private readonly owner: ConnectionOwner;
  /** Undefined: nothing more is reported. */
  private calls: ClientConnection | undefined;
  /** What a fault or a full buffer keeps back. The flow control of HTTP/2 limits it. */
  private readonly unsent = new Fifo<Frame>();
  private holdCount = 0;
  private isWaitingForRoom = false;
  private isClosing = false;
  private readonly cutter = new FrameCutter();
  /** The ids of the open calls that are streams. */
  private readonly streams = new Set<number>();
  private readonly heldStreams = new Map<number, HeldStream>();
  private isReporting = false;
  /** The resets of streams that the program has yet to get. */
  private readonly refusals: Uint8Array[] = [];
  private readonly refused = new Signal();

  constructor(socket: Connection, owner: ConnectionOwner) {
    this.socket = socket;
    this.owner = owner;
    this.localAddress = socket.localAddress;
    this.remoteAddress = socket.remoteAddress;
    this.ended = socket.ended;
    this.receive = {
      ready: () => this.hasRefusal || socket.receive.ready(),
      park: (task) => {
        socket.receive.park(task);
        this.refused.park(task);
      },
      take: () => this.take(),
    };
    // One write can have several calls, and a fault can cut the connection at any of them.
    const tap: PayloadTap = {
      sent: (payload) => {
        if (payload.kind === 'open') this.streams.add(payload.id);
        if (payload.kind === 'cancel') this.streams.delete(payload.id);
        if (!this.isCut) owner.sent(payload);
      },
      received: (payload) => {
        if (payload.kind === 'end') this.streams.delete(payload.id);
        if (!this.isCut) owner.received(payload);
      },
      malformed: (method, problem) => owner.malformed?.(method, problem),
    };
    this.calls = new ClientConnection(tap, gunzip);
  }

  get ending(): Connection['ending'] {
    return this.socket.ending;
  }

  /** Says only that nothing has arrived. What has arrived must be taken to be read, because a fault can act at it. */
  peek(): Frame | undefined {
    return this.receive.ready() ? UNREAD : undefined;
  }

  keepAlive(): void {
    this.socket.keepAlive?.();
  }

  limitUnacknowledged(us: number): void {
    this.socket.limitUnacknowledged?.(us);
  }

  // biome-ignore lint/correctness/useYield: it always has room
  *send(frame: Frame): Fiber<void> {
    this.trySend(frame);
  }

  trySend({payload}: Frame): boolean {
    const bytes = payload as Uint8Array;
    // No bytes say that the program has shut down its side.
    if (bytes.length === 0) this.forward([bytes]);
    else this.forward(this.cutter.cut(bytes).flatMap((portion) => this.passing(portion)));
    return true;
  }

  /** Reports the portion, and returns what can be sent now. */
  private passing({bytes, frame}: Portion): Uint8Array[] {
    this.report('fromClient', bytes);
    const held = frame && this.heldStreams.get(frame.stream);
    if (frame === undefined || held === undefined) return [bytes];
    if (frame.type === FRAME.data) {
      held.frames.push(bytes);
      return [];
    }
    // The member drops data that follows the end of its stream, but still counts it for flow control.
    return frame.type === FRAME.reset ? [bytes, ...held.frames.splice(0)] : [bytes];
  }

  private forward(parts: readonly Uint8Array[]): void {
    const payload = concatBytes(parts);
    if (parts.length > 0) this.unsent.push({payload, sizeBytes: payload.length});
    this.flush();
  }

  private get hasRefusal(): boolean {
    return this.refusals.length > 0 && this.calls?.takesFrame === true;
  }

  private nextFrame(): Frame | undefined {
    if (!this.hasRefusal) return this.socket.receive.take();
    const payload = concatBytes(this.refusals.splice(0));
    return {payload, sizeBytes: payload.length};
  }

  /** Ends a stream of gRPC in both directions, as a load balancer does that has no backend for it. */
  refuse(id: number): void {
    if (!this.streams.delete(id)) return;
    this.forward([resetFrame(id, 'cancel')]);
    this.refusals.push(resetFrame(id, 'refused'));
    this.refused.notify();
  }

  private take(): Frame | undefined {
    const frame = this.isCut ? undefined : this.nextFrame();
    if (frame !== undefined) this.report('fromServer', frame.payload as Uint8Array);
    if (frame !== undefined && !this.isCut) return frame;
    this.forget(this.ending ?? 'closed');
    return undefined;
  }

  private report(direction: 'fromClient' | 'fromServer', bytes: Uint8Array): void {
    this.isReporting = true;
    try {
      this.calls?.[direction](bytes);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.owner.unreadable(error.message);
      this.forget('reset');
    }
    this.isReporting = false;
    if (this.isCut) this.forget('reset');
  }

  /**
   * What the program sends for this call waits until the result is called, once. Other calls overtake the messages of a
   * stream. A single request holds up the whole connection: its headers must wait too, because the member begins to
   * count its timeout when they arrive, and HPACK does not allow headers to overtake each other.
   */
  hold(id: number): () => void {
    if (this.streams.has(id)) return this.holdStream(id);
    this.holdCount++;
    return () => {
      this.holdCount--;
      this.flush();
    };
  }

  private holdStream(id: number): () => void {
    const held = this.heldStreams.getOrInsertComputed(id, () => ({holdCount: 0, frames: []}));
    held.holdCount++;
    return () => {
      if (--held.holdCount > 0) return;
      this.heldStreams.delete(id);
      this.forward(held.frames);
    };
  }

  private flush(): void {
    const {socket, unsent} = this;
    if (socket.ending !== undefined) return unsent.clear();
    if (this.holdCount > 0 || this.isWaitingForRoom) return;
    for (let frame = unsent.shift(); frame !== undefined; frame = unsent.shift()) {
      if (socket.trySend(frame)) continue;
      this.isWaitingForRoom = true;
      return this.owner.spawn(this.sendWithRoom(frame));
    }
    if (this.isClosing) socket.close();
  }

  private *sendWithRoom(frame: Frame): Fiber<void> {
    try {
      yield* this.socket.send(frame);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
    this.isWaitingForRoom = false;
    this.flush();
  }

  close(): void {
    this.isClosing = true;
    this.forget('closed');
    this.flush();
  }

  reset(): void {
    this.forget('closed');
    this.socket.reset();
  }

  /** A fault resets it. */
  cut(): void {
    this.isCut = true;
    this.socket.reset();
    if (!this.isReporting) this.forget('reset');
  }

  /** Reports the end of the connection, once. */
  forget(how: 'closed' | 'reset'): void {
    if (this.calls === undefined) return;
    this.calls = undefined;
    this.owner.closed(how);
  }
}
