// library/run/inbox.ts: what a stream has delivered to a case and the case has not read yet, as an asynchronous iterator.
import {InputError} from '../../base/input-error.ts';
import type {EtcdError} from './etcd-error.ts';
import {withDeepStack} from './source-place.ts';
import type {CaseTime, Deferred} from './time.ts';

const DONE = {done: true, value: undefined} as const;

/** In order; the end comes after everything that was delivered before it. */
export class Inbox<T> implements AsyncIterableIterator<T, void, void> {
  private readonly time: CaseTime;
  private readonly awaited: string | undefined;
  private readonly unread: T[] = [];
  private waiting: Deferred<IteratorResult<T, void>> | undefined;
  /** How it ended: with an error that the reader gets, or in order. */
  private end: EtcdError | 'closed' | undefined;

  /** `awaited`: what a reader waits for, if a mistake in the case can make that wait endless. */
  constructor(time: CaseTime, awaited?: string) {
    this.time = time;
    this.awaited = awaited;
  }

  get hasEnded(): boolean {
    return this.end !== undefined;
  }

  next(): Promise<IteratorResult<T, void>> {
    const value = this.unread.shift();
    if (value !== undefined) return Promise.resolve({done: false, value});
    if (this.end === 'closed') return Promise.resolve(DONE);
    if (this.end !== undefined) return Promise.reject(this.end);
    // The error is created now, because only now does the stack contain the line that waits.
    const {awaited} = this;
    this.waiting = this.time.defer(awaited === undefined ? undefined : withDeepStack(() => neverComes(awaited)));
    return this.waiting.promise;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  deliver(value: T): void {
    const {waiting} = this;
    this.waiting = undefined;
    if (waiting === undefined) this.unread.push(value);
    else waiting.resolve({done: false, value});
  }

  /** Only the first end counts. */
  finish(end: EtcdError | 'closed'): void {
    if (this.end !== undefined) return;
    this.end = end;
    const {waiting} = this;
    this.waiting = undefined;
    if (end === 'closed') waiting?.resolve(DONE);
    else waiting?.reject(end);
  }
}

const neverComes = (awaited: string): InputError =>
  new InputError(
    `the case waits for ${awaited}, but nothing is left to cause one. A watch reports only changes after it was created: create it before the write, or pass startRevision`,
  );
