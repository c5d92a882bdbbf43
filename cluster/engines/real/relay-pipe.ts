// cluster/engines/real/relay-pipe.ts: one direction of a relayed connection: bytes in their order, each chunk when its link lets it pass. The end of the
// connection waits like data; a reset overtakes the data in transit.
import type {Socket} from 'node:net';
import type {RelayLink} from './relay-link.ts';

type Item = Buffer | 'fin' | 'reset';

/** Bytes in transit before the sender has to wait, as with a full send buffer. */
const TRANSIT_BYTES_MAX = 2_500_000;

export class RelayPipe {
  private readonly currentLink: () => RelayLink;
  private readonly source: Socket;
  private sink: Socket | undefined;
  private underWay: {readonly item: Item; dueMs: number}[] = [];
  private transitBytes = 0;
  private lastDueMs = 0;
  private isHeld = false;
  private timer: NodeJS.Timeout | undefined;

  /** Reads from `source` at once; everything waits until there is a sink. */
  constructor(currentLink: () => RelayLink, source: Socket) {
    this.currentLink = currentLink;
    this.source = source;
    source.on('data', (chunk: Buffer) => this.accept(chunk));
    source.on('end', () => this.accept('fin'));
    source.on('error', () => {
      this.drop();
      this.accept('reset');
    });
  }

  private get link(): RelayLink {
    return this.currentLink();
  }

  /** The sender has closed the connection. */
  get hasEnded(): boolean {
    return typeof this.underWay.at(-1)?.item === 'string';
  }

  connect(sink: Socket): void {
    this.sink = sink;
    sink.on('drain', () => this.readOn());
    this.forward();
  }

  private accept(item: Item): void {
    const delayMs = this.link.drawDelayMs() + this.link.queueMs(this, sizeOf(item));
    if (delayMs === 0 && this.underWay.length === 0 && this.sink !== undefined && !this.link.isBlocked) {
      return this.deliver(this.sink, item);
    }
    this.lastDueMs = Math.max(this.lastDueMs, performance.now() + delayMs);
    this.underWay.push({item, dueMs: this.lastDueMs});
    this.transitBytes += sizeOf(item);
    if (this.transitBytes >= TRANSIT_BYTES_MAX) this.source.pause();
    if (this.timer === undefined) this.forward();
  }

  /** Delivers what is due, and comes back for the rest. */
  private forward(): void {
    this.timer = undefined;
    const {sink, underWay} = this;
    if (sink === undefined || underWay.length === 0) return;
    this.isHeld = this.link.isBlocked;
    if (this.isHeld) return;
    const nowMs = performance.now();
    const later = underWay.findIndex(({dueMs}) => dueMs > nowMs);
    for (const {item} of underWay.splice(0, later < 0 ? underWay.length : later)) {
      this.transitBytes -= sizeOf(item);
      this.deliver(sink, item);
    }
    const [next] = underWay;
    if (next !== undefined) this.timer = setTimeout(() => this.forward(), Math.ceil(next.dueMs - nowMs));
    this.readOn();
  }

  private deliver(sink: Socket, item: Item): void {
    if (item === 'fin') sink.end();
    else if (item === 'reset') sink.resetAndDestroy();
    else if (!sink.write(item)) this.source.pause();
  }

  private readOn(): void {
    if (this.transitBytes < TRANSIT_BYTES_MAX && this.sink?.writableNeedDrain === false) this.source.resume();
  }

  /** A fault has ended. What it held back continues after a retransmission timeout, or immediately if it was only queued. */
  release(isBurst: boolean): void {
    if (!this.isHeld || this.link.isBlocked) return;
    this.isHeld = false;
    const atMs = performance.now() + (isBurst ? 0 : this.link.drawRetransmitMs());
    this.lastDueMs = Math.max(this.lastDueMs, atMs);
    for (const one of this.underWay) one.dueMs = Math.max(one.dueMs, atMs);
    this.forward();
  }

  /** A limit of the bandwidth has ended. */
  hurry(): void {
    clearTimeout(this.timer);
    this.lastDueMs = 0;
    for (const one of this.underWay) one.dueMs = 0;
    this.forward();
  }

  /** Forgets what is in transit. */
  drop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.underWay = [];
    this.transitBytes = 0;
  }
}

const sizeOf = (item: Item): number => (typeof item === 'string' ? 0 : item.length);
