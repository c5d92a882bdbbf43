// tools/drop-in/real-connection.ts: a connection of a member whose other end is another process on this computer.
import type {Waitable} from '../../base/env/fiber.ts';
import {type Fiber, Signal} from '../../base/env/fiber.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';

/** Runs something between two events of the member. */
export type Inject = (act: () => void) => void;

export const isLoopback = (address: string): boolean => /^(localhost|127(\.\d+){3}|\[::1\]):\d+$/.test(address);

/** It has no limit for what waits to be sent. */
export abstract class RealConnection implements Connection {
  readonly localAddress = 'localhost:0';
  readonly remoteAddress: string;
  readonly receive: Waitable<Frame | undefined>;
  readonly ended: Waitable<void>;
  ending: Connection['ending'];
  private readonly inject: Inject;
  private readonly frames: Frame[] = [];
  private readonly changed = new Signal();

  constructor(remoteAddress: string, inject: Inject) {
    this.remoteAddress = remoteAddress;
    this.inject = inject;
    const {frames, changed} = this;
    const isEnded = () => this.ending !== undefined;
    this.ended = {ready: isEnded, take: () => undefined, park: (task) => changed.park(task)};
    this.receive = {...this.ended, ready: () => frames.length > 0 || isEnded(), take: () => frames.shift()};
  }

  protected abstract write(frame: Frame): void;
  protected abstract hangUp(how: 'closed' | 'reset'): void;

  /** From outside the member's events, as the next. */
  protected arrived(frame: Frame): void {
    this.inject(() => {
      if (this.ending === undefined) this.frames.push(frame);
      this.changed.notify();
    });
  }

  protected lost(how: 'closed' | 'reset'): void {
    this.inject(() => this.end(how));
  }

  trySend(frame: Frame): boolean {
    if (this.ending !== undefined) throw new NetworkError(this.ending, this.remoteAddress);
    this.write(frame);
    return true;
  }

  // biome-ignore lint/correctness/useYield: there is always room.
  *send(frame: Frame): Fiber<void> {
    this.trySend(frame);
  }

  close(): void {
    this.end('closed');
  }

  reset(): void {
    this.end('reset');
  }

  private end(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    this.ending = how;
    this.hangUp(how);
    this.changed.notify();
  }
}
