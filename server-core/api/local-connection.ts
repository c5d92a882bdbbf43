// server-core/api/local-connection.ts: a connection of a process to itself, which no fault of the network reaches.
import type {Fiber} from '../../base/env/fiber.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {Channel, Promised} from '../../base/env/sync.ts';

const ADDRESS = 'localhost';

/** Both ends. Their buffers have no limit: streams have windows of their own. */
export function localConnection(): readonly [Connection, Connection] {
  const channels = [0, 1].map(() => new Channel<Frame>(Number.MAX_SAFE_INTEGER)) as [Channel<Frame>, Channel<Frame>];
  const ended = new Promised<void>();
  const close = (): void => {
    ended.resolve();
    for (const channel of channels) channel.close();
  };
  const endOf = (incoming: Channel<Frame>, outgoing: Channel<Frame>): Connection => {
    const trySend = (frame: Frame): boolean => {
      if (ended.ready()) throw new NetworkError('closed', ADDRESS);
      return outgoing.trySend(frame);
    };
    return {
      localAddress: ADDRESS,
      remoteAddress: ADDRESS,
      // biome-ignore lint/correctness/useYield: there is always room
      *send(frame): Fiber<void> {
        trySend(frame);
      },
      trySend,
      receive: incoming.receive,
      ended,
      get ending() {
        return ended.ready() ? ('closed' as const) : undefined;
      },
      close,
      reset: close,
    };
  };
  return [endOf(channels[0], channels[1]), endOf(channels[1], channels[0])];
}
