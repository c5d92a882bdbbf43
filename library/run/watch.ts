// library/run/watch.ts: a watch in a case's hands: `for await (const event of client.watch('a'))`. What it receives is also recorded, for the
// checks of etcd's watch guarantees. It resumes on another member after a broken connection, as clientv3 does.

import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {WatchRecording} from '../../cluster/evidence/record-watch.ts';
import {recordWatchEvent, startRecording} from '../../cluster/evidence/record-watch.ts';
import type {WatchLogRequest} from '../../history/watch-log.ts';
import type {WatchEnd, WatchHandle} from '../../server-core/client/watcher.ts';
import type {Event} from '../../server-core/etcdserverpb/types.ts';
import {ERR_COMPACTED} from '../../server-core/rpctypes/errors.ts';
import type {ClientParts, Connection} from './connection.ts';
import {EtcdError} from './etcd-error.ts';
import {Inbox} from './inbox.ts';
import {mapStrings, toText} from './text.ts';
import type {Stage} from './time.ts';

interface WatchStart {
  readonly request: WatchLogRequest;
  readonly requiresLeader: boolean;
}

/** The events of one watch, in order. Throws EtcdError when etcd ends it, for example because the revision was compacted. */
export class Watch implements AsyncIterableIterator<Event, void, void> {
  private readonly stage: Stage;
  private readonly recording: WatchRecording;
  private readonly inbox: Inbox<Event>;
  private readonly progress: Inbox<number>;
  private readonly creation: Inbox<number>;
  private createdAt: Promise<number | undefined> | undefined;
  private handle: WatchHandle | undefined;
  private readonly onCancel: () => void;

  constructor(connection: Connection, stage: Stage, {request, requiresLeader}: WatchStart, onCancel: () => void) {
    this.stage = stage;
    this.onCancel = onCancel;
    this.inbox = new Inbox(stage.time, `an event of the watch on ${JSON.stringify(toText(request.key))}`);
    this.progress = new Inbox(stage.time);
    this.creation = new Inbox(stage.time);
    const {watches} = connection.history;
    this.recording = startRecording({watches, nowUs: stage.port.nowUs}, connection.index, connection.user, request);
    connection
      .run('watch', (parts) => this.receive(parts, requiresLeader))
      .catch((error: unknown) => {
        this.finish(error instanceof EtcdError ? error : 'closed');
      });
  }

  /** The next event; done after cancel(). */
  next(): Promise<IteratorResult<Event, void>> {
    return this.inbox.next();
  }

  /** The revision at which a member has created the watch. */
  created(): Promise<number | undefined> {
    this.createdAt ??= this.creation.next().then(({value}) => value ?? undefined);
    return this.createdAt;
  }

  /** The revision of the next progress notification. */
  async nextProgress(): Promise<number | undefined> {
    return (await this.progress.next()).value ?? undefined;
  }

  /** Ends the watch, as `break` in a for-await loop does. */
  async return(): Promise<IteratorResult<Event, void>> {
    this.cancel();
    return {done: true, value: undefined};
  }

  /** Ends the watch. */
  cancel(): void {
    if (!this.inbox.hasEnded) this.onCancel();
  }

  /** For the driver: ends it without another input. */
  close(): void {
    this.handle?.cancel();
    this.finish('closed');
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  private *receive({watcher}: ClientParts, requiresLeader: boolean): Fiber<void> {
    if (this.inbox.hasEnded) return;
    const handle = watcher.watchFor(this.recording, requiresLeader);
    this.handle = handle;
    for (;;) {
      const event = yield* until(handle.receive);
      recordWatchEvent(this.recording, event, this.stage.port.nowUs());
      if (event.kind === 'events') for (const one of event.events) this.inbox.deliver(mapStrings(one, toText));
      if (event.kind === 'created') this.creation.deliver(event.header.revision);
      if (event.kind === 'progress') this.progress.deliver(event.header.revision);
      if (event.kind !== 'ended') continue;
      this.finish(errorOf(event.end) ?? 'closed');
      return;
    }
  }

  private finish(end: EtcdError | 'closed'): void {
    this.recording.closedUs ??= this.stage.port.nowUs();
    for (const inbox of [this.inbox, this.progress, this.creation]) inbox.finish(end);
  }
}

function errorOf(end: WatchEnd): EtcdError | undefined {
  if (end.kind === 'compacted') {
    const text = `${ERR_COMPACTED.message} (compact revision ${end.compactRevision})`;
    return new EtcdError(ERR_COMPACTED.code, text, 'none');
  }
  return end.kind === 'failed' ? new EtcdError(end.code, end.message, 'none') : undefined;
}
