// server-core/client/watcher.ts: watches of a client. Watches with the same metadata share one stream. etcd: client/v3 watch.go.
import type {Client} from './client.ts';
import type {StreamObserver} from './client-stream.ts';
import {WatchConnection} from './watch-connection.ts';
import type {WatchHandle, WatchOptions} from './watch-subscription.ts';
import {WatchSubscription} from './watch-subscription.ts';

export type {WatchEnd, WatchEvent, WatchHandle, WatchOptions} from './watch-subscription.ts';

export class Watcher {
  private readonly client: Client;
  /** By whether a leader is required: the metadata that a watch's user can choose here. */
  private readonly connections = new Map<boolean, WatchConnection>();

  constructor(client: Client) {
    this.client = client;
  }

  /** Starts a watch; it continues after broken connections until it ends or is cancelled. */
  watch(options: WatchOptions): WatchHandle {
    const subscription = new WatchSubscription(options, this.client.behaviours);
    const connection = this.connection(options.requiresLeader ?? false);
    connection.add(subscription);
    return {receive: subscription.receive, cancel: () => connection.cancel(subscription)};
  }

  /** Requests a progress notification for all watches of one kind. */
  requestProgress(requiresLeader = false): void {
    this.connection(requiresLeader).requestProgress();
  }

  /** Has the server created all watches, on the present stream? clientv3 does not say so. */
  isComplete(requiresLeader = false): boolean {
    return this.connections.get(requiresLeader)?.isComplete ?? false;
  }

  /** Ends all watches. */
  close(): void {
    for (const connection of [...this.connections.values()]) connection.close();
  }

  /** Hears the messages of a new stream. `requested` returns the watch whose creation is being sent. */
  protected observerOf(_address: string, _requested: () => WatchOptions | undefined): StreamObserver | undefined {
    return undefined;
  }

  private connection(requiresLeader: boolean): WatchConnection {
    const known = this.connections.get(requiresLeader);
    if (known !== undefined) return known;
    const made = new WatchConnection(this.client, requiresLeader, {
      onOver: () => this.connections.delete(requiresLeader),
      observerOf: (address, requested) => this.observerOf(address, requested),
    });
    this.connections.set(requiresLeader, made);
    this.client.env.spawn('watch stream', made.run());
    return made;
  }
}
