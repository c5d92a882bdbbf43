// sim/linux/descriptors/epoll.ts: an epoll instance. Go's sockets are edge-triggered, and the descriptor that wakes its poller is not.

import {removeItem} from '../../../base/remove-item.ts';
import {HOST} from '../processors/processors.ts';
import {Descriptor, POLL, type Poller} from './descriptor.ts';

/** struct epoll_event: the events, and 8 bytes of the program's own. */
export const EVENT_BYTES = HOST.abi.epollEventBytes;
const PADDING: readonly number[] = Array(EVENT_BYTES / 4 - 3).fill(0);

interface Interest extends Poller {
  readonly target: Descriptor;
  events: number;
  /** The words that follow the events. */
  readonly data: readonly number[];
}

interface Waiter {
  wake(isEvent: boolean): void;
}

/** What is left of an interest with EPOLLONESHOT after its event. */
const DISABLED = POLL.EDGE;

const readyEvents = ({target, events}: Interest): number =>
  events === DISABLED ? 0 : (target.readiness() ?? 0) & (events | POLL.ERR | POLL.HUP);

export class Epoll extends Descriptor {
  /** Threads that wait. This and `signalled` are short and change at each poll, which arrays do faster than sets. */
  private readonly waiters: Waiter[] = [];
  private readonly interests = new Map<Descriptor, Interest>();
  private readonly signalled: Interest[] = [];

  addWaiter(waiter: Waiter): void {
    this.waiters.push(waiter);
  }

  removeWaiter(waiter: Waiter): void {
    removeItem(this.waiters, waiter);
  }

  has(target: Descriptor): boolean {
    return this.interests.has(target);
  }

  add(target: Descriptor, event: Int32Array): void {
    const interest: Interest = {
      target,
      events: event[0] ?? 0,
      data: [...PADDING, ...event.subarray(1 + PADDING.length, EVENT_BYTES / 4)],
      changed: (isEvent) => this.signal(interest, isEvent),
      closed: () => this.remove(target),
    };
    this.interests.set(target, interest);
    target.pollers.add(interest);
    this.signal(interest, false);
  }

  remove(target: Descriptor): void {
    const interest = this.interests.get(target);
    if (interest === undefined) return;
    this.interests.delete(target);
    removeItem(this.signalled, interest);
    target.pollers.delete(interest);
  }

  private signal(interest: Interest, isEvent: boolean): void {
    if (readyEvents(interest) === 0) return;
    if (!this.signalled.includes(interest)) this.signalled.push(interest);
    // A thread that is woken may run at once, and wait again.
    this.waiters[0]?.wake(isEvent);
  }

  /** Takes the events that are ready, as the 32-bit words of their structures. */
  collect(countMax: number): number[] {
    const found: number[] = [];
    const {signalled} = this;
    for (let index = 0; index < signalled.length && found.length * 4 !== countMax * EVENT_BYTES;) {
      const interest = signalled[index] as Interest;
      const events = readyEvents(interest);
      if (events !== 0 && (interest.events & POLL.ONESHOT) !== 0) interest.events = DISABLED;
      if (events === 0 || (interest.events & POLL.EDGE) !== 0) removeItem(signalled, interest);
      else index++;
      if (events !== 0) found.push(events, ...interest.data);
    }
    return found;
  }
}
