// cluster/protocol/wire/http2-client.ts: the client's side of an HTTP/2 connection: streams, settings and flow control. It does
// no I/O. Its user feeds it the bytes that arrive, and sends what it has to say.
import {pooledBytes} from '../../../base/byte-pool.ts';
import {type ByteString, concatBytes, equalBytes, toBytes} from '../../../base/byte-string.ts';
import {ByteQueue, NO_BYTES} from './byte-queue.ts';
import {HeaderDecoder} from './header-block.ts';
import type {Http2Frame, ReceivedFrame} from './http2-frames.ts';
import {
  encodeFrames,
  FLAG,
  FRAME,
  FRAME_SIZE_MAX,
  FrameReader,
  numberAt,
  PREFACE,
  uint31At,
  writeUint32,
} from './http2-frames.ts';

const STREAMS_MAX_SETTING = 3;
const INITIAL_WINDOW_SETTING = 4;
const DEFAULT_WINDOW = 65_535;
/** So large that hardly any connection ever needs an update. */
const WIDE_WINDOW = 2 ** 30;
const CANCEL = 8;
/**
 * Go's gRPC measures the bandwidth with this ping, after each request unless one is still unanswered. That would double
 * the system calls of a small request, so we answer only when a larger window would help.
 */
const BANDWIDTH_PING = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);

export interface StreamListener {
  onHeaders(headers: ReadonlyMap<ByteString, ByteString>): void;
  onData(bytes: Uint8Array): void;
  /** The server has sent everything. */
  onEnd(): void;
  /** With an error code of HTTP/2. */
  onReset(code: number): void;
}

export interface ConnectionListener {
  /** The server's first settings have arrived. */
  onReady(): void;
  /** The server will not process streams above this number. */
  onGoAway(lastStream: number): void;
}

interface Stream {
  readonly listener: StreamListener;
  readonly unsent: ByteQueue;
  sending: 'open' | 'ending' | 'ended';
  sendWindow: number;
  /** Undefined if the user manages the window, with widen(). */
  receiveWindow: number | undefined;
}

/** A stream that the server does not know yet, because it has as many as it allows. */
interface WaitingStream {
  readonly stream: Stream;
  readonly headerBlock: Uint8Array;
  readonly isLimited: boolean;
  /** What widen() has allowed meanwhile. */
  widening: number;
}

export class Http2Client {
  private readonly listener: ConnectionListener;
  private readonly reader = new FrameReader();
  private readonly headers = new HeaderDecoder();
  private readonly streams = new Map<number, Stream>();
  /** They begin in the order of their numbers, as HTTP/2 requires. Go's client also lets calls wait for a stream. */
  private readonly waiting = new Map<number, WaitingStream>();
  private streamsMax = Number.POSITIVE_INFINITY;
  /** For each of our SETTINGS frames that the server has not acknowledged yet: who waits for that. */
  private readonly unacknowledged: ((() => void) | undefined)[] = [];
  private output: Http2Frame[] = [];
  private nextStream = 1;
  private hasSentPreface = false;
  private isReady = false;
  private owesBandwidthPing = false;
  private sendWindow = DEFAULT_WINDOW;
  private receiveWindow = DEFAULT_WINDOW;
  private initialSendWindow = DEFAULT_WINDOW;
  private initialReceiveWindow = DEFAULT_WINDOW;

  constructor(listener: ConnectionListener) {
    this.listener = listener;
    this.setInitialReceiveWindow(WIDE_WINDOW);
    this.receiveWindow = this.refilled(0, this.receiveWindow);
  }

  /** What must be sent now, if anything. */
  takeOutput(): Uint8Array | undefined {
    if (this.output.length === 0) return undefined;
    const bytes = encodeFrames(this.output);
    this.output = [];
    if (this.hasSentPreface) return bytes;
    this.hasSentPreface = true;
    return concatBytes([toBytes(PREFACE), bytes]);
  }

  /** Returns the number of the new stream. `isLimited`: the server may send only what widen() allows. */
  open(headerBlock: Uint8Array, listener: StreamListener, isLimited: boolean): number {
    const id = this.nextStream;
    this.nextStream += 2;
    const stream: Stream = {
      listener,
      unsent: new ByteQueue(),
      sending: 'open',
      sendWindow: 0,
      receiveWindow: undefined,
    };
    this.waiting.set(id, {stream, headerBlock, isLimited, widening: 0});
    this.beginWaiting();
    return id;
  }

  private beginWaiting(): void {
    for (const [id, {stream, headerBlock, isLimited, widening}] of this.waiting) {
      if (this.streams.size >= this.streamsMax) return;
      this.waiting.delete(id);
      if (isLimited && this.initialReceiveWindow > 0) this.setInitialReceiveWindow(0);
      for (let at = 0; at < headerBlock.length; at += FRAME_SIZE_MAX) {
        const end = at + FRAME_SIZE_MAX;
        const flags = end < headerBlock.length ? 0 : FLAG.endHeaders;
        this.emit(at === 0 ? FRAME.headers : FRAME.continuation, flags, id, headerBlock.subarray(at, end));
      }
      if (!isLimited) stream.receiveWindow = this.refilled(id, this.initialReceiveWindow);
      stream.sendWindow = this.initialSendWindow;
      this.streams.set(id, stream);
      if (widening > 0) this.widen(id, widening);
      this.sendData(id, stream);
    }
  }

  /** Does nothing after the last part, or after the end of the stream. */
  write(id: number, parts: readonly Uint8Array[], isLast: boolean): void {
    const stream = this.streams.get(id) ?? this.waiting.get(id)?.stream;
    if (stream?.sending !== 'open') return;
    for (const part of parts) stream.unsent.push(part);
    if (isLast) stream.sending = 'ending';
    if (!this.waiting.has(id)) this.sendData(id, stream);
  }

  /** Lets the server send that many more bytes. */
  widen(id: number, size: number): void {
    const waiting = this.waiting.get(id);
    if (waiting === undefined) this.emit(FRAME.windowUpdate, 0, id, writeUint32(pooledBytes(4), 0, size));
    else waiting.widening += size;
  }

  cancel(id: number): void {
    this.waiting.delete(id);
    if (this.streams.delete(id)) this.emit(FRAME.reset, 0, id, writeUint32(pooledBytes(4), 0, CANCEL));
    this.beginWaiting();
  }

  /** Asks for a sign of life, with empty settings. etcd ends a connection that sends pings while no call is open. */
  probe(onAnswer: () => void): void {
    this.emit(FRAME.settings, 0, 0, NO_BYTES);
    this.unacknowledged.push(onAnswer);
  }

  /** Throws ProtocolError. */
  receive(bytes: Uint8Array): void {
    const {reader} = this;
    reader.push(bytes);
    for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
      if (frame.type === FRAME.data) this.receiveWindow = this.refilled(0, this.receiveWindow - frame.paddedSize);
      if (frame.stream === 0) this.takeForConnection(frame);
      else this.takeForStream(frame);
    }
    this.beginWaiting();
  }

  private takeForConnection({type, flags, body}: ReceivedFrame): void {
    const isAck = (flags & FLAG.ack) !== 0;
    if (type === FRAME.windowUpdate) {
      this.sendWindow += uint31At(body, 0);
      this.sendAllData();
    } else if (type === FRAME.goAway) this.takeGoAway(uint31At(body, 0));
    else if (type === FRAME.settings && isAck) this.unacknowledged.shift()?.();
    else if (type === FRAME.settings) this.takeSettings(body);
    else if (type === FRAME.ping && !isAck) {
      if (equalBytes(body, BANDWIDTH_PING)) this.owesBandwidthPing = true;
      else this.emit(FRAME.ping, FLAG.ack, 0, body);
    }
  }

  /** No stream may begin after this frame, so those that wait are unprocessed, whatever number the server names. */
  private takeGoAway(lastStream: number): void {
    const [firstWaiting = Number.POSITIVE_INFINITY] = this.waiting.keys();
    this.waiting.clear();
    this.listener.onGoAway(Math.min(lastStream, firstWaiting - 1));
  }

  private takeSettings(body: Uint8Array): void {
    for (let at = 0; at < body.length; at += 6) {
      const [setting, size] = [numberAt(body, at, 2), numberAt(body, at + 2, 4)];
      if (setting === STREAMS_MAX_SETTING) this.streamsMax = size;
      if (setting !== INITIAL_WINDOW_SETTING) continue;
      for (const stream of this.streams.values()) stream.sendWindow += size - this.initialSendWindow;
      this.initialSendWindow = size;
    }
    this.emit(FRAME.settings, FLAG.ack, 0, NO_BYTES);
    this.sendAllData();
    if (!this.isReady) this.listener.onReady();
    this.isReady = true;
  }

  private takeForStream({type, flags, stream: id, body, paddedSize}: ReceivedFrame): void {
    // The headers of a cancelled stream change the table too.
    const headers = type === FRAME.headers ? this.headers.decode(body) : undefined;
    const stream = this.streams.get(id);
    if (stream === undefined) return;
    if (headers !== undefined) stream.listener.onHeaders(headers);
    else if (type === FRAME.data) {
      if (stream.receiveWindow !== undefined)
        stream.receiveWindow = this.refilled(id, stream.receiveWindow - paddedSize);
      else if (paddedSize > body.length) this.widen(id, paddedSize - body.length);
      stream.listener.onData(body);
    } else if (type === FRAME.windowUpdate) {
      stream.sendWindow += uint31At(body, 0);
      this.sendData(id, stream);
    } else if (type === FRAME.reset) {
      this.streams.delete(id);
      stream.listener.onReset(numberAt(body, 0, 4));
    }
    if (type > FRAME.headers || (flags & FLAG.endStream) === 0 || !this.streams.has(id)) return;
    // A stream counts against the server's limit until both sides have ended it.
    if (stream.sending !== 'ended') this.cancel(id);
    this.streams.delete(id);
    stream.listener.onEnd();
  }

  private sendAllData(): void {
    for (const [id, stream] of this.streams) this.sendData(id, stream);
  }

  private sendData(id: number, stream: Stream): void {
    const {unsent} = stream;
    while (unsent.length > 0 || stream.sending === 'ending') {
      const size = Math.max(0, Math.min(unsent.length, stream.sendWindow, this.sendWindow, FRAME_SIZE_MAX));
      if (size === 0 && unsent.length > 0) {
        if (this.owesBandwidthPing) this.emit(FRAME.ping, FLAG.ack, 0, BANDWIDTH_PING);
        this.owesBandwidthPing = false;
        return;
      }
      stream.sendWindow -= size;
      this.sendWindow -= size;
      if (size === unsent.length && stream.sending === 'ending') stream.sending = 'ended';
      this.emit(FRAME.data, stream.sending === 'ended' ? FLAG.endStream : 0, id, unsent.take(size));
    }
  }

  /** This setting also changes the windows of open streams. */
  private setInitialReceiveWindow(size: number): void {
    this.emit(FRAME.settings, 0, 0, writeUint32(Uint8Array.of(0, INITIAL_WINDOW_SETTING, 0, 0, 0, 0), 2, size));
    this.unacknowledged.push(undefined);
    for (const [id, stream] of this.streams) {
      if (stream.receiveWindow === undefined) continue;
      stream.receiveWindow = this.refilled(id, stream.receiveWindow + size - this.initialReceiveWindow);
    }
    this.initialReceiveWindow = size;
  }

  /** Widens a window that is half used, and returns its size. Stream 0 is the connection. */
  private refilled(id: number, window: number): number {
    if (window > WIDE_WINDOW / 2) return window;
    this.widen(id, WIDE_WINDOW - window);
    return WIDE_WINDOW;
  }

  private emit(type: number, flags: number, stream: number, body: Uint8Array): void {
    this.output.push({type, flags, stream, body});
  }
}
