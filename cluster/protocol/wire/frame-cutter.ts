// cluster/protocol/wire/frame-cutter.ts: cuts what a client writes at the borders of HTTP/2's frames, and changes no byte.
import {concatBytes, fromBytes} from '../../../base/byte-string.ts';
import {ByteQueue} from './byte-queue.ts';
import {HEAD_SIZE, numberAt, PREFACE, uint31At} from './http2-frames.ts';

export interface Portion {
  readonly bytes: Uint8Array;
  /** Absent: it is the preface, or the connection has another protocol. */
  readonly frame?: {readonly type: number; readonly stream: number};
}

export class FrameCutter {
  private readonly unread = new ByteQueue();
  /** Undefined before the first write. Go writes the preface in one piece. */
  private isHttp2: boolean | undefined;
  /** Of the frame whose body is not complete. */
  private head: Uint8Array | undefined;

  /** Returns the portions that these bytes complete. */
  cut(bytes: Uint8Array): Portion[] {
    const {unread} = this;
    const isFirst = this.isHttp2 === undefined;
    this.isHttp2 ??= fromBytes(bytes.subarray(0, PREFACE.length)) === PREFACE;
    if (!this.isHttp2) return [{bytes}];
    unread.push(bytes);
    const portions: Portion[] = isFirst ? [{bytes: unread.take(PREFACE.length)}] : [];
    for (;;) {
      const {head} = this;
      const size = head === undefined ? HEAD_SIZE : numberAt(head, 0, 3);
      if (unread.length < size) return portions;
      const part = unread.take(size);
      this.head = head === undefined ? part : undefined;
      if (head !== undefined)
        portions.push({bytes: concatBytes([head, part]), frame: {type: head[3] as number, stream: uint31At(head, 5)}});
    }
  }
}
