// library/run/inbox.ts: what a stream has delivered to a case and the case has not read yet, as an asynchronous iterator.
import type {EtcdError} from './etcd-error.ts';
import type {CaseTime, Deferred} from './time.ts';

const DONE = {done: true, value: undefined} as const;

/** In order; the end comes after everything that was delivered before it. */
export class Inbox<T> implements AsyncIterableIterator<T, void, void> {
  private readonly time: CaseTime;
  private readonly unread: T[] = [];
  private waiting: Deferred<IteratorResult<T, void>> | undefined;
  /** How it ended: with an error that the reader gets, or in order. */
  private end: EtcdError | 'closed' | undefined;

  constructor(time: CaseTime) {
    this.time = time;
  }

  get hasEnded(): boolean {
    return this.end !== undefined;
  }

  next(): Promise<IteratorResult<T, void>> {
    const value = this.unread.shift();
    if (value !== undefined) return Promise.resolve({done: false, value});
    if (this.end === 'closed') return Promise.resolve(DONE);
    if (this.end !== undefined) return Promise.reject(this.end);
    this.waiting = this.time.defer();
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
