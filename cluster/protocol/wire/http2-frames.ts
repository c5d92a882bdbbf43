// cluster/protocol/wire/http2-frames.ts: the frames of HTTP/2 (RFC 9113), to and from bytes.
import {pooledBytes} from '../../../base/byte-pool.ts';
import {concatBytes} from '../../../base/byte-string.ts';
import {ByteQueue, ProtocolError} from './byte-queue.ts';

/** What a client sends before its first frame. */
export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

export const FRAME = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
export const FLAG = {endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32} as const;

/** Every peer accepts frames of this size. */
export const FRAME_SIZE_MAX = 16_384;
export const HEAD_SIZE = 9;
const PRIORITY_SIZE = 5;

export interface Http2Frame {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  readonly body: Uint8Array;
}

export interface ReceivedFrame extends Http2Frame {
  /** What it takes of a window: the body with its padding. */
  readonly paddedSize: number;
}

/** A big-endian number. */
export function numberAt(bytes: Uint8Array, at: number, size: number): number {
  if (at + size > bytes.length) throw new ProtocolError('a frame is too short for its type');
  let value = 0;
  for (let i = at; i < at + size; i++) value = value * 256 + (bytes[i] as number);
  return value;
}

/** A stream id or a window increment, without the reserved first bit. */
export const uint31At = (bytes: Uint8Array, at: number): number => numberAt(bytes, at, 4) & 0x7fffffff;

export function writeUint32(bytes: Uint8Array, at: number, value: number): Uint8Array {
  for (let i = 0; i < 4; i++) bytes[at + i] = value >>> (24 - 8 * i);
  return bytes;
}

export function encodeFrames(frames: readonly Http2Frame[]): Uint8Array {
  const bytes = pooledBytes(frames.reduce((size, {body}) => size + HEAD_SIZE + body.length, 0));
  let at = 0;
  for (const {type, flags, stream, body} of frames) {
    writeUint32(bytes, at, body.length * 256 + type);
    bytes[at + 4] = flags;
    writeUint32(bytes, at + 5, stream);
    bytes.set(body, at + HEAD_SIZE);
    at += HEAD_SIZE + body.length;
  }
  return bytes;
}

/** RFC 9113, section 7. */
const RESET_CODES = {refused: 7, cancel: 8} as const;

export const resetFrame = (stream: number, reason: keyof typeof RESET_CODES): Uint8Array =>
  encodeFrames([{type: FRAME.reset, flags: 0, stream, body: writeUint32(new Uint8Array(4), 0, RESET_CODES[reason])}]);

/** Yields frames without padding and priority, and a block of headers as one frame. */
export class FrameReader {
  private readonly bytes = new ByteQueue();
  /** Of the frame whose body has not arrived yet. */
  private head: Uint8Array | undefined;
  /** Headers that wait for their continuation. */
  private unfinished: ReceivedFrame | undefined;

  push(chunk: Uint8Array): void {
    this.bytes.push(chunk);
  }

  /** After next() has returned undefined: could another frame follow now? */
  get isBetweenFrames(): boolean {
    return this.head === undefined && this.unfinished === undefined && this.bytes.length === 0;
  }

  /** Undefined until more bytes arrive. Throws ProtocolError. */
  next(): ReceivedFrame | undefined {
    for (let part = this.nextPart(); part !== undefined; part = this.nextPart()) {
      const frame = this.joined(part);
      const isWhole = frame.type !== FRAME.headers || (part.flags & FLAG.endHeaders) !== 0;
      this.unfinished = isWhole ? undefined : frame;
      if (isWhole) return frame;
    }
    return undefined;
  }

  private joined(part: ReceivedFrame): ReceivedFrame {
    const {unfinished} = this;
    if (unfinished === undefined && part.type !== FRAME.continuation) return part;
    if (part.type !== FRAME.continuation || part.stream !== unfinished?.stream) {
      throw new ProtocolError('the frames of a header block do not follow each other');
    }
    return {...unfinished, body: concatBytes([unfinished.body, part.body])};
  }

  private nextPart(): ReceivedFrame | undefined {
    const {bytes} = this;
    if (this.head === undefined && bytes.length < HEAD_SIZE) return undefined;
    this.head ??= bytes.take(HEAD_SIZE);
    const {head} = this;
    const paddedSize = numberAt(head, 0, 3);
    if (bytes.length < paddedSize) return undefined;
    this.head = undefined;
    const type = head[3] as number;
    const flags = head[4] as number;
    return {type, flags, stream: uint31At(head, 5), body: contentOf(type, flags, bytes.take(paddedSize)), paddedSize};
  }
}

function contentOf(type: number, flags: number, body: Uint8Array): Uint8Array {
  const isPadded = type <= FRAME.headers && (flags & FLAG.padded) !== 0;
  const hasPriority = type === FRAME.headers && (flags & FLAG.priority) !== 0;
  if (!isPadded && !hasPriority) return body;
  const start = (isPadded ? 1 : 0) + (hasPriority ? PRIORITY_SIZE : 0);
  const end = body.length - (isPadded ? numberAt(body, 0, 1) : 0);
  if (end < start) throw new ProtocolError('a frame is shorter than its padding');
  return body.subarray(start, end);
}
