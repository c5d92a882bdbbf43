// server-core/v2store/watchers.ts: who waits for changes of which key. etcd: v2store/watcher.go, watcher_hub.go.
// Each notification of etcd is one here, also where that gives a stream the removal of its key twice.
import type {ByteString} from '../../base/byte-string.ts';
import type {Waitable} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import type {V2Event} from './events.ts';

export interface V2WatchOptions {
  /** Also all keys below. */
  readonly recursive: boolean;
  /** More than one event. */
  readonly stream: boolean;
  /** The first index of interest. */
  readonly sinceIndex: number;
}

export class V2Watcher {
  /** The store's index when the watch began. */
  readonly startIndex: number;
  readonly options: V2WatchOptions;
  private readonly events: Channel<V2Event>;

  /** `eventsMax`: with more events that were not read, it is removed. */
  constructor(startIndex: number, options: V2WatchOptions, eventsMax: number) {
    this.events = new Channel(eventsMax);
    this.startIndex = startIndex;
    this.options = options;
  }

  /** Ready with the next event. */
  get receive(): Waitable<V2Event | undefined> {
    return this.events.receive;
  }

  /** False: the buffer is full. */
  offer(event: V2Event): boolean {
    return this.events.trySend(event);
  }
}

export class WatcherHub {
  private readonly byPath = new Map<ByteString, Set<V2Watcher>>();
  private watcherCount = 0;

  /** How many wait. */
  get count(): number {
    return this.watcherCount;
  }

  add(path: ByteString, watcher: V2Watcher): void {
    const watchers = this.byPath.get(path) ?? new Set();
    this.byPath.set(path, watchers.add(watcher));
    this.watcherCount++;
  }

  /** Does nothing if the watcher is no longer there. */
  remove(path: ByteString, watcher: V2Watcher): void {
    const watchers = this.byPath.get(path);
    if (watchers?.delete(watcher) !== true) return;
    this.watcherCount--;
    if (watchers.size === 0) this.byPath.delete(path);
  }

  /** Notifies the watchers of the key and of each directory above it. etcd: watcherHub.notify. */
  notify(event: V2Event): void {
    if (this.watcherCount === 0) return;
    let path = '';
    this.notifyAt('/', event, false);
    for (const name of event.node.key.split('/')) {
      if (name === '') continue;
      path += `/${name}`;
      this.notifyAt(path, event, false);
    }
  }

  /** `isRemoved`: the key at the path was removed with a directory above it. etcd: notifyWatchers, watcher.notify. */
  notifyAt(path: ByteString, event: V2Event, isRemoved: boolean): void {
    const isItself = event.node.key === path;
    for (const watcher of this.byPath.get(path) ?? []) {
      const {recursive, stream, sinceIndex} = watcher.options;
      if (!isItself && isHidden(path, event.node.key)) continue;
      if (!(recursive || isItself || isRemoved) || event.node.modifiedIndex < sinceIndex) continue;
      const isTaken = watcher.offer(event);
      if (!isTaken || !stream) this.remove(path, watcher);
    }
  }
}

/** Is there a hidden name between the watched path and the key? etcd: isHidden. */
function isHidden(watched: ByteString, key: ByteString): boolean {
  return watched.length <= key.length && `/${key.slice(watched.length)}`.includes('/_');
}
