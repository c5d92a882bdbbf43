// cluster/evidence/recorded-watcher.ts: the watcher of clientv3, with a look at its streams. The library discards responses that it does
// not expect, and joins fragments, so what its user receives cannot show those.
import {hostOf} from '../../base/address.ts';
import type {Fiber, Task} from '../../base/env/fiber.ts';
import type {Client} from '../../server-core/client/client.ts';
import type {StreamObserver} from '../../server-core/client/client-stream.ts';
import {Watcher, type WatchHandle, type WatchOptions} from '../../server-core/client/watcher.ts';
import type {WatchRequest, WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {recordWatchEvent, type WatchRecording} from './record-watch.ts';
import type {Recorder} from './recorder.ts';
import {WatchStream} from './watch-stream.ts';

export class RecordedWatcher extends Watcher {
  recorder: Recorder;
  private readonly recordings = new WeakMap<WatchOptions, WatchRecording>();

  constructor(client: Client, recorder: Recorder) {
    super(client);
    this.recorder = recorder;
  }

  /** Starts the watch of a recording. The caller records what the handle receives. Each new stream reports where it resumes. */
  watchFor(recording: WatchRecording, requiresLeader = false): WatchHandle {
    const {request} = recording;
    const given = Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined));
    const options: WatchOptions = {...given, key: request.key, createdNotify: 'each-stream', requiresLeader};
    this.recordings.set(options, recording);
    return this.watch(options);
  }

  protected override observerOf(address: string, requested: () => WatchOptions | undefined): StreamObserver {
    const stream = new WatchStream(this.recorder, hostOf(address));
    return {
      sent: (message) => {
        const options = requested();
        stream.sent(message as WatchRequest, options && this.recordings.get(options));
      },
      received: (message) => {
        const response = message as WatchResponse;
        if (response.created) stream.created(response);
        else stream.received(response);
      },
    };
  }
}

/** When the user cancels a watch. */
export interface Cancellation {
  ready(): boolean;
  park(task: Task): void;
}

/** Watches until the watch ends or is cancelled; without `cancel`, the user never does that. Watches of one watcher share a stream. */
export function* recordWatch(
  watcher: RecordedWatcher,
  recording: WatchRecording,
  nowUs: () => number,
  cancel?: Cancellation,
): Fiber<void> {
  const handle = watcher.watchFor(recording);
  const wait = {
    park: (task: Task) => {
      handle.receive.park(task);
      cancel?.park(task);
    },
  };
  for (;;) {
    while (!handle.receive.ready() && cancel?.ready() !== true) yield wait;
    const atUs = nowUs();
    if (!handle.receive.ready()) {
      handle.cancel();
      recordWatchEvent(recording, {kind: 'ended', end: {kind: 'cancelled'}}, atUs);
      return;
    }
    const event = handle.receive.take();
    recordWatchEvent(recording, event, atUs);
    if (event.kind === 'ended') return;
  }
}
