// server-core/watch/serve-watch.ts: one Watch call from start to end. etcd: api/v3rpc/watch.go (watchServer.Watch).
// Not here: errors of the interceptors (learner, no leader, no capability), and ending a call that requires a leader if
// there is none; the host does this through `endedBy`.
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {ServerStream} from '../etcdserverpb/server-stream.ts';
import type {WatchRequest, WatchResponse} from '../etcdserverpb/watch-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {ERR_NO_LEADER, ERR_WATCH_CANCELED} from '../rpctypes/errors.ts';
import {receiveLoop} from './receive-loop.ts';
import {sendLoop} from './send-loop.ts';
import type {WatchHost} from './watch-session.ts';
import {WatchSession} from './watch-session.ts';

/**
 * Serves a Watch call until it has ended for both sides, and returns its status, which is always an error. A client
 * that has closed only its own side still receives.
 */
export function* serveWatch(host: WatchHost, stream: ServerStream<WatchRequest, WatchResponse>): Fiber<RpcError> {
  const session = new WatchSession(host, stream);
  const sending = host.env.spawn('watch send', sendLoop(session));
  const receiving = host.env.spawn('watch receive', receiveLoop(session));
  try {
    yield* until(stream.ended);
  } finally {
    receiving.cancel();
    session.watches.close();
    sending.cancel();
  }
  const {tellsClientEnd} = host.watchable.behaviours;
  return host.endedBy?.() ?? (tellsClientEnd ? ERR_WATCH_CANCELED : ERR_NO_LEADER);
}
