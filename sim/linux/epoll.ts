// sim/linux/epoll.ts: an epoll instance. Go's sockets are edge-triggered, and the descriptor that wakes its poller is not.

import {Descriptor, POLL, type Poller} from './descriptor.ts';
import {E} from './x86-64/abi.ts';

/** struct epoll_event is packed: the events, and 8 bytes of the program's own. */
export const EVENT_BYTES = 12;

interface Interest extends Poller {
  readonly target: Descriptor;
  readonly events: number;
  readonly data: readonly [low: number, high: number];
}

const readyEvents = ({target, events}: Interest): number => (target.readiness() ?? 0) & (events | POLL.ERR | POLL.HUP);

export class Epoll extends Descriptor {
  /** Threads that wait. */
  readonly waiters = new Set<{wake(isEvent: boolean): void}>();
  private readonly interests = new Map<Descriptor, Interest>();
  private readonly signalled = new Set<Interest>();

  add(target: Descriptor, [events = 0, low = 0, high = 0]: Int32Array): number {
    // That is how Go learns that a descriptor is a file.
    if (target.readiness() === undefined) return E.PERM;
    const interest: Interest = {
      target,
      events,
      data: [low, high],
      changed: (isEvent) => this.signal(interest, isEvent),
      closed: () => this.remove(target),
    };
    this.interests.set(target, interest);
    target.pollers.add(interest);
    this.signal(interest, false);
    return 0;
  }

  remove(target: Descriptor): void {
    const interest = this.interests.get(target);
    if (interest === undefined) return;
    this.interests.delete(target);
    this.signalled.delete(interest);
    target.pollers.delete(interest);
  }

  private signal(interest: Interest, isEvent: boolean): void {
    if (readyEvents(interest) === 0) return;
    this.signalled.add(interest);
    // A thread that is woken may run at once, and wait again.
    const [first] = this.waiters;
    first?.wake(isEvent);
  }

  /** Takes the events that are ready, as the 32-bit words of their structures. */
  collect(countMax: number): number[] {
    const found: number[] = [];
    for (const interest of this.signalled) {
      if (found.length * 4 === countMax * EVENT_BYTES) break;
      const events = readyEvents(interest);
      if (events === 0 || (interest.events & POLL.EDGE) !== 0) this.signalled.delete(interest);
      if (events !== 0) found.push(events, interest.data[0], interest.data[1]);
    }
    return found;
  }
}
