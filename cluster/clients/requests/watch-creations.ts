// cluster/clients/requests/watch-creations.ts: lets one creation of a watch at a time be open on a stream, as clientv3 does.
// Only their order says which request a response belongs to. Members keep it, but rpc.proto does not promise that
// (WatchCreateRequest.watch_id), so behind grpc-proxy a caller that relied on it would mix up its own watches.
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select, type Waitable} from '../../../base/env/fiber.ts';
import type {ClientStream} from '../../../server-core/client/client-stream.ts';

export class WatchCreations {
  private readonly unanswered = new WeakSet<ClientStream>();
  private readonly ended = new WeakSet<ClientStream>();

  /** A creation was just sent. */
  begin(stream: ClientStream): void {
    this.unanswered.add(stream);
  }

  /** Drops the responses so far; they were recorded on the connection. True: the stream has ended. */
  drain(stream: ClientStream): boolean {
    while (stream.receive.ready()) {
      const event = stream.receive.take();
      if (event.kind !== 'message' || Reflect.get(event.message, 'created') === true) this.unanswered.delete(stream);
      if (event.kind !== 'message') this.ended.add(stream);
    }
    return this.ended.has(stream);
  }

  /** False: the last creation has had no response in this time. */
  *awaitTurn(env: Env, stream: ClientStream, limitUs: number): Fiber<boolean> {
    const {receive} = stream;
    const late = after(env.clock, limitUs);
    const changed: Waitable<boolean> = {
      ready: () => receive.ready() || !this.unanswered.has(stream),
      park: (task) => receive.park(task),
      take: () => this.drain(stream),
    };
    while (this.unanswered.has(stream)) if ((yield* select(env, {changed, late})).kind === 'late') return false;
    return true;
  }
}
