// sim/linux/descriptors/descriptor.ts: what a virtual descriptor is, and the simple kinds: pipes, eventfd, devices and output.

import type {Fiber} from '../../../base/env/fiber.ts';
import {Fifo} from '../../../base/fifo.ts';
import {E} from '../calls/abi.ts';

export const POLL = {IN: 1, OUT: 4, ERR: 8, HUP: 0x10, RDHUP: 0x2000, ONESHOT: 1 << 30, EDGE: 1 << 31} as const;
const O_RDWR = 2;

/** Bytes that were read, or the result of a call that read none. */
export type ReadResult = Uint8Array | number;

/** Someone who polls a descriptor. */
export interface Poller {
  /** `isEvent`: as in Signal.notify(). */
  changed(isEvent: boolean): void;
  closed(): void;
}

/**
 * By itself, this is /dev/null. Numbers are results of system calls. Only files wait, because Go makes every descriptor
 * that it can poll non-blocking.
 */
export class Descriptor {
  flags = O_RDWR;
  readonly pollers = new Set<Poller>();

  read(_bytesMax: number): ReadResult | Fiber<ReadResult> {
    return 0;
  }

  /** It may keep the bytes. */
  write(bytes: Uint8Array): number | Fiber<number> {
    return bytes.length;
  }

  /** The events of POLL that hold now; undefined: it cannot be polled. */
  readiness(): number | undefined {
    return undefined;
  }

  close(): void {
    for (const poller of this.pollers) poller.closed();
  }

  protected notify(isEvent = false): void {
    for (const poller of this.pollers) poller.changed(isEvent);
  }
}

/** One end of a pipe, whose buffer has no limit. */
export class PipeEnd extends Descriptor {
  private other: PipeEnd = this;
  /** What the other end has written. */
  private readonly queue = new Fifo<number>();
  private isClosed = false;
  private isReading = false;

  static pair(): [reading: PipeEnd, writing: PipeEnd] {
    const [reading, writing] = [new PipeEnd(), new PipeEnd()];
    reading.isReading = true;
    reading.other = writing;
    writing.other = reading;
    return [reading, writing];
  }

  override read(bytesMax: number): ReadResult {
    if (this.queue.length === 0) return this.other.isClosed ? 0 : E.AGAIN;
    return Uint8Array.from({length: Math.min(bytesMax, this.queue.length)}, () => this.queue.shift() ?? 0);
  }

  override write(bytes: Uint8Array): number {
    const {other} = this;
    if (other.isClosed) return E.PIPE;
    for (const byte of bytes) other.queue.push(byte);
    other.notify();
    return bytes.length;
  }

  override readiness(): number {
    if (!this.isReading) return POLL.OUT | (this.other.isClosed ? POLL.ERR : 0);
    return (this.queue.length > 0 ? POLL.IN : 0) | (this.other.isClosed ? POLL.HUP : 0);
  }

  override close(): void {
    super.close();
    this.isClosed = true;
    this.other.notify();
  }
}

export class EventFd extends Descriptor {
  private count: bigint;

  constructor(count = 0) {
    super();
    this.count = BigInt(count);
  }

  override read(): ReadResult {
    if (this.count === 0n) return E.AGAIN;
    const bytes = new Uint8Array(BigUint64Array.of(this.count).buffer);
    this.count = 0n;
    return bytes;
  }

  override write(bytes: Uint8Array): number {
    if (bytes.length < 8) return E.INVAL;
    this.count += new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true);
    this.notify();
    return 8;
  }

  override readiness(): number {
    return POLL.OUT | (this.count > 0n ? POLL.IN : 0);
  }
}

/** /dev/urandom. */
export class RandomDevice extends Descriptor {
  private readonly draw: (length: number) => Uint8Array;

  constructor(draw: (length: number) => Uint8Array) {
    super();
    this.draw = draw;
  }

  override read(bytesMax: number): ReadResult {
    return this.draw(bytesMax);
  }
}

/** Go's stack traces show addresses that the kernel chose at random. Everything else has an address below these. */
const RANDOM_ADDRESS = /0x[57][\da-f]{11}\b/g;

/** Standard output and standard error. */
export class Output extends Descriptor {
  /** If it returns a fiber, the write lasts as long as that does. */
  private readonly receive: (text: string) => Fiber<void> | undefined;
  private readonly decoder = new TextDecoder();

  constructor(receive: Output['receive']) {
    super();
    this.receive = receive;
  }

  override write(bytes: Uint8Array): number | Fiber<number> {
    const wait = this.receive(this.decoder.decode(bytes, {stream: true}).replace(RANDOM_ADDRESS, '0x7fffffffffff'));
    return wait === undefined ? bytes.length : afterwards(wait, bytes.length);
  }
}

function* afterwards(wait: Fiber<void>, result: number): Fiber<number> {
  yield* wait;
  return result;
}
