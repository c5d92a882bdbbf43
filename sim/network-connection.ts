// sim/network-connection.ts: one TCP-like connection: two sides, and a pipe of frames in each direction. Frames arrive
// in order and once. A partition holds frames back; when it ends they are delivered, or the connection has timed out
// before. A reset overtakes frames in transit and drops them. Bytes that the reader has not taken use up the sender's
// buffer.
import {assert, must} from '../base/assert.ts';
import type {Fiber, Task, Waitable} from '../base/env/fiber.ts';
import {Signal} from '../base/env/fiber.ts';
import type {Connection, Frame} from '../base/env/network.ts';
import {NetworkError} from '../base/env/network.ts';
import {Fifo} from '../base/fifo.ts';
import type {Kernel, KernelEvent} from './kernel.ts';
import type {Link} from './link.ts';
import type {Process} from './process.ts';
import type {TraceRecorder} from './trace.ts';

/** What travels: a frame, or the end of the connection. */
type Item = Frame | 'fin' | 'reset';

/** Arguments of a pipe's kernel event. */
const ARRIVE = 0;
const HOLD_EXPIRES = 1;
const NEVER_ACKNOWLEDGED = -1;
/** And larger numbers, for the later probes. */
const FIRST_PROBE = 2;

/** etcd's time before the first keepalive probe, and Go's interval and number of probes. */
const KEEPALIVE_IDLE_US = 30_000_000;
const KEEPALIVE_INTERVAL_US = 15_000_000;
const KEEPALIVE_PROBES = 9;

/** The network that a connection belongs to. */
export interface ConnectionNetwork {
  readonly kernel: Kernel;
  readonly trace: TraceRecorder;
  readonly sendBufferBytes: number;
  readonly holdUsMax: number;
  /** Sides whose inbound frames are held back by a partition. */
  readonly held: Set<Side>;
  /** A frame was lost and is sent again. */
  readonly onLoss: () => void;
  /** Sees each frame when a side sends it, and when it arrives at a side. It must change nothing. */
  readonly tap: ((verb: 'send' | 'arrive', side: Side, frame: Frame) => void) | undefined;
  isBlocked(link: Link): boolean;
  tellFrame(verb: 'send' | 'arrive', side: Side, frame: Frame): void;
  /** A frame arrived for a side that no longer exists. */
  meetGhost(side: Side): void;
  /** The side has ended. */
  forget(side: Side): void;
}

export class Side implements Connection, KernelEvent {
  readonly traceId: number;
  readonly localAddress: string;
  readonly remoteAddress: string;
  readonly receive: Waitable<Frame | undefined>;
  readonly ended: Waitable<void>;
  ending: 'closed' | 'reset' | undefined;
  readonly process: Process;
  /** The machine lost its power: this side no longer exists, and the other side was not notified. */
  isGhost = false;
  private keepsAlive = false;
  private unacknowledgedUsMax = 0;
  private readonly network: ConnectionNetwork;
  /** The link over which this side receives. */
  private readonly inbound: Link;
  private other_: Side | undefined;

  // Frames in transit to this side, and frames that have arrived and wait for the reader.
  private readonly underWay = new Fifo<{readonly item: Item; readonly dueUs: number}>();
  private lastDueUs = 0;
  private heldSinceUs: number | undefined;
  private readonly arrived = new Fifo<Frame>();
  private unreadBytes = 0;
  private readonly arrivals = new Signal();
  private readonly room = new Signal();

  constructor(
    network: ConnectionNetwork,
    process: Process,
    inbound: Link,
    localAddress: string,
    remoteAddress: string,
  ) {
    this.network = network;
    this.process = process;
    this.inbound = inbound;
    this.localAddress = localAddress;
    this.remoteAddress = remoteAddress;
    this.traceId = network.kernel.nextTraceId();
    this.receive = {
      ready: () => this.hasArrived || this.ending !== undefined,
      take: () => this.take(),
      park: (task: Task) => this.arrivals.park(task),
    };
    this.ended = {
      ready: () => this.ending !== undefined,
      take: () => undefined,
      park: (task: Task) => this.arrivals.park(task),
    };
  }

  connect(other: Side): void {
    this.other_ = other;
  }

  private get other(): Side {
    assert(this.other_ !== undefined, 'half a connection is used');
    return this.other_;
  }

  get roundTripUs(): number {
    return this.inbound.meanDelayUs + this.other.inbound.meanDelayUs;
  }

  private get hasArrived(): boolean {
    return this.arrived.length > 0;
  }

  *send(frame: Frame): Fiber<void> {
    while (!this.trySend(frame)) yield this.other.room;
  }

  trySend(frame: Frame): boolean {
    if (this.ending !== undefined) throw new NetworkError(this.ending, `${this.localAddress} > ${this.remoteAddress}`);
    const {other, network} = this;
    if (other.unreadBytes > 0 && other.unreadBytes + frame.sizeBytes > network.sendBufferBytes) {
      network.trace.mark('network: send buffer full');
      // TCP sends its unacknowledged data again, so a host that is back from a power cut resets the connection. The content does not matter.
      if (other.isGhost && other.underWay.length + this.underWay.length === 0) other.expect('fin', 0);
      return false;
    }
    other.unreadBytes += frame.sizeBytes;
    other.expect(frame, frame.sizeBytes);
    if (network.trace.enabled) network.tellFrame('send', this, frame);
    network.tap?.('send', this, frame);
    return true;
  }

  close(): void {
    if (this.ending !== undefined) return;
    this.end('closed');
    this.other.expect('fin', 0);
  }

  reset(): void {
    if (this.ending !== undefined) return;
    this.end('reset');
    this.other.expectReset();
  }

  /** The process has ended. Its kernel notifies the other side; after a power cut nothing does. */
  abandon(how: 'fin' | 'reset-behind-data' | 'reset' | 'silence'): void {
    if (this.ending !== undefined && how !== 'silence') return;
    const wasOpen = this.ending === undefined;
    this.ending = 'reset';
    this.underWay.clear();
    if (how === 'silence') this.vanish();
    else if (how === 'reset') this.other.expectReset();
    else if (wasOpen) this.other.expect(how === 'fin' ? 'fin' : 'reset', 0);
  }

  keepAlive(): void {
    this.keepsAlive = true;
  }

  limitUnacknowledged(us: number): void {
    this.unacknowledgedUsMax = us;
  }

  /** For how long a partition may hold frames to this side before their sender gives up. */
  private get holdUsMax(): number {
    return Math.min(this.network.holdUsMax, this.other.unacknowledgedUsMax || Number.POSITIVE_INFINITY);
  }

  /** Probes to a side that exists change nothing, so they are only sent from now on. */
  private vanish(): void {
    const {other, network} = this;
    this.isGhost = true;
    if (other.keepsAlive) network.kernel.at(network.kernel.nowUs + KEEPALIVE_IDLE_US, other, FIRST_PROBE);
  }

  private probe(number: number): void {
    if (this.ending !== undefined) return;
    if (number === FIRST_PROBE + KEEPALIVE_PROBES) return this.end('reset');
    const {kernel} = this.network;
    // A host that is up again answers anything with a reset, so the content does not matter.
    this.other.expect('fin', 0);
    kernel.at(kernel.nowUs + KEEPALIVE_INTERVAL_US, this, number + 1);
  }

  /** Something is on its way to this side. */
  private expect(item: Item, sizeBytes: number): void {
    const {kernel, onLoss} = this.network;
    const delayUs = this.inbound.drawDelayUs(sizeBytes, onLoss) + this.inbound.queueUs(this, sizeBytes, kernel.nowUs);
    const dueUs = Math.max(this.lastDueUs, kernel.nowUs + delayUs);
    this.lastDueUs = dueUs;
    this.underWay.push({item, dueUs});
    kernel.at(dueUs, this, ARRIVE);
  }

  /** A reset overtakes data; during a partition it waits like everything else. */
  private expectReset(): void {
    this.underWay.clear();
    this.lastDueUs = this.network.kernel.nowUs;
    this.expect('reset', 0);
  }

  fire(argument: number): void {
    if (argument >= FIRST_PROBE) return this.probe(argument);
    if (argument === NEVER_ACKNOWLEDGED) return this.end('reset');
    if (argument === HOLD_EXPIRES) return this.expireHold();
    if (this.underWay.length === 0) return;
    if (this.network.isBlocked(this.inbound)) return this.hold();
    if (this.heldSinceUs !== undefined) return; // continues when the network releases it
    this.arrive();
  }

  private hold(): void {
    if (this.heldSinceUs !== undefined) return;
    const {kernel, trace} = this.network;
    trace.mark('network: frame delayed by a partition');
    this.heldSinceUs = kernel.nowUs;
    this.network.held.add(this);
    kernel.at(kernel.nowUs + this.holdUsMax, this, HOLD_EXPIRES);
  }

  /** The sender's TCP times out: the sender notices, this side does not. */
  private expireHold(): void {
    const {kernel, trace} = this.network;
    if (this.heldSinceUs === undefined || kernel.nowUs - this.heldSinceUs < this.holdUsMax) return;
    trace.mark('network: connection closed by a partition');
    this.network.held.delete(this);
    this.underWay.clear();
    this.other.end('reset');
    if (this.other.unacknowledgedUsMax === 0) return;
    // With such a limit, the partition usually ends within the run. This side then learns that the other one is gone.
    this.other.unacknowledgedUsMax = 0;
    this.heldSinceUs = undefined;
    this.expectReset();
  }

  /**
   * The partition has ended: frames that it held back continue, after a retransmission timeout unless they were only
   * queued.
   */
  release(isBurst: boolean): void {
    if (this.heldSinceUs === undefined || this.network.isBlocked(this.inbound)) return;
    this.heldSinceUs = undefined;
    this.network.held.delete(this);
    const {kernel} = this.network;
    const atUs = kernel.nowUs + (isBurst ? 1 : this.inbound.drawRetransmitUs());
    this.reschedule(atUs, Math.max);
  }

  /** The frame that was last sent to this side, and all later ones, wait for hurry(). */
  holdLast(): void {
    const {underWay, network} = this;
    this.lastDueUs = network.kernel.nowUs + network.holdUsMax;
    for (let count = underWay.length; count > 0; count--) {
      const next = must(underWay.shift(), 'frames were counted');
      underWay.push(count === 1 ? {item: next.item, dueUs: this.lastDueUs} : next);
    }
  }

  hurry(): void {
    this.reschedule(this.network.kernel.nowUs + this.inbound.meanDelayUs, Math.min);
  }

  /** Each frame in transit is due at its own time or at `atUs`, whichever `choose` returns. */
  private reschedule(atUs: number, choose: (dueUs: number, atUs: number) => number): void {
    this.lastDueUs = choose(this.lastDueUs, atUs);
    for (let count = this.underWay.length; count > 0; count--) {
      const {item, dueUs} = must(this.underWay.shift(), 'frames were counted');
      this.underWay.push({item, dueUs: choose(dueUs, atUs)});
    }
    this.network.kernel.at(atUs, this, ARRIVE);
  }

  private arrive(): void {
    const {nowUs} = this.network.kernel;
    const {underWay} = this;
    const count = underWay.length;
    for (let next = underWay.first; next !== undefined && next.dueUs <= nowUs; next = underWay.first) {
      underWay.shift();
      this.accept(next.item);
    }
    if (underWay.length < count) this.arrivals.notify(true);
  }

  private accept(item: Item): void {
    if (this.isGhost) {
      const {kernel} = this.network;
      const limitUs = this.other.unacknowledgedUsMax;
      if (limitUs > 0) kernel.at(kernel.nowUs + limitUs, this.other, NEVER_ACKNOWLEDGED);
      return this.network.meetGhost(this);
    }
    if (this.ending !== undefined) return;
    if (item === 'fin') this.end('closed');
    else if (item === 'reset') {
      this.arrived.clear(); // a reset drops unread frames
      this.end('reset');
    } else {
      this.arrived.push(item);
      if (this.network.trace.enabled) this.network.tellFrame('arrive', this, item);
      this.network.tap?.('arrive', this, item);
    }
  }

  /** The other side's host responds that this connection does not exist. */
  refuseGhost(): void {
    this.expectReset();
  }

  get peer(): Side {
    return this.other;
  }

  private end(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    this.ending = how;
    if (how === 'reset') this.network.trace.mark('network: connection reset');
    this.network.forget(this);
    this.arrivals.notify();
    this.other.room.notify();
    this.room.notify();
  }

  peek(index: number): Frame | undefined {
    return this.arrived.at(index);
  }

  private take(): Frame | undefined {
    const frame = this.arrived.shift();
    if (frame === undefined) return undefined;
    this.unreadBytes -= frame.sizeBytes;
    this.room.notify();
    return frame;
  }
}
