// cluster/evidence/program-rules/watch-stream.ts: sorts the messages of one stream into its watches.
import {Fifo} from '../../../base/fifo.ts';
import type {WatchEnd} from '../../../history/findings/rules/program-traffic.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';

export interface OpenWatch {
  readonly key: string;
  /** Empty: one key. */
  readonly end: string;
  readonly member: string;
  readonly startRevision: number;
  readonly sentUs: number;
  /** It has received all changes up to this one. */
  revision: number;
  /** Of the last message on its stream. */
  heardUs: number;
}

export interface WatchListener {
  /** `firstRevision`: of the first change that it would get. */
  created(watch: OpenWatch, firstRevision: number): void;
  /** A message has come for its stream. `heardUs` is still that of the one before. */
  heard(watch: OpenWatch): void;
  /** Undefined: the client has wanted that. */
  closed(watch: OpenWatch, ended: WatchEnd | undefined): void;
}

/** A stream can have thousands of watches, so they learn of its messages only this often. */
const HEARD_EVERY_US = 1_000_000;

export class WatchStream {
  private readonly member: string;
  private readonly listener: WatchListener;
  private readonly nowUs: () => number;
  /** A member answers the requests of a stream in their order. */
  private readonly asked = new Fifo<OpenWatch>();
  private readonly watches = new Map<number, OpenWatch>();
  private heardUs = 0;

  constructor(member: string, listener: WatchListener, nowUs: () => number) {
    this.member = member;
    this.listener = listener;
    this.nowUs = nowUs;
  }

  sent({create, cancel}: WatchRequest): void {
    if (cancel !== undefined) this.close(cancel.watchId, undefined);
    if (create === undefined) return;
    const {key, rangeEnd: end, startRevision} = create;
    const sentUs = this.nowUs();
    this.asked.push({key, end, member: this.member, startRevision, sentUs, revision: 0, heardUs: sentUs});
  }

  received(response: WatchResponse): void {
    const {watchId, created, canceled, compactRevision, cancelReason, events, header} = response;
    this.noteMessage();
    const asked = created ? this.asked.shift() : undefined;
    if (asked !== undefined && !canceled) {
      const firstRevision = asked.startRevision > 0 ? asked.startRevision : (header?.revision ?? 0) + 1;
      asked.revision = firstRevision - 1;
      asked.heardUs = this.nowUs();
      this.watches.set(watchId, asked);
      this.listener.created(asked, firstRevision);
    }
    const watch = asked !== undefined && canceled ? undefined : this.watches.get(watchId);
    if (watch === undefined) return;
    watch.revision = Math.max(watch.revision, events.at(-1)?.kv?.modRevision ?? 0);
    if (compactRevision > 0) this.close(watchId, {how: 'compacted', revision: compactRevision});
    else if (canceled) this.close(watchId, {how: 'cancelled', reason: cancelReason});
  }

  ended(ended: WatchEnd | undefined): void {
    for (const id of [...this.watches.keys()]) this.close(id, ended);
  }

  private noteMessage(): void {
    const nowUs = this.nowUs();
    if (nowUs - this.heardUs < HEARD_EVERY_US) return;
    this.heardUs = nowUs;
    for (const watch of this.watches.values()) {
      this.listener.heard(watch);
      watch.heardUs = nowUs;
    }
  }

  private close(id: number, ended: WatchEnd | undefined): void {
    const watch = this.watches.get(id);
    this.watches.delete(id);
    if (watch !== undefined) this.listener.closed(watch, ended);
  }
}
