// library/case/watch-responses.ts: a watch without clientv3: every response as it arrives, as clients in other languages see it.
import type {Fiber} from '../../env/fiber.ts';
import {until} from '../../env/fiber.ts';
import type {Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import type {WatchCreateRequest, WatchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {WatchResponse} from '../api/kv.ts';
import type {Connection} from './connection.ts';
import {EtcdError} from './etcd-error.ts';
import {Inbox} from './inbox.ts';
import {mapStrings, toText} from './text.ts';
import type {CaseTime} from './time.ts';

/** Sends one create request on a stream of its own. The stream stays open until the end of the run, or until etcd ends it. */
export function openWatchStream(
  connection: Connection,
  time: CaseTime,
  create: WatchCreateRequest,
): Inbox<WatchResponse> {
  const inbox = new Inbox<WatchResponse>(time);
  connection
    .run('watch stream', ({client}) => receive(client, create, inbox))
    .then(
      () => inbox.finish('closed'),
      (error: unknown) => inbox.finish(error instanceof EtcdError ? error : 'closed'),
    );
  return inbox;
}

function* receive(client: Client, create: WatchCreateRequest, inbox: Inbox<WatchResponse>): Fiber<void> {
  const stream = yield* client.openStream('/etcdserverpb.Watch/Watch', false, client.contextOf({timeoutUs: 'none'}));
  if (!(stream instanceof ClientStream)) throw new EtcdError(stream.code, stream.message, 'none');
  const request: WatchRequest = {create, cancel: undefined, progress: undefined};
  stream.send(request);
  for (;;) {
    const event = yield* until(stream.receive);
    if (event.kind === 'broken') throw new EtcdError('Unavailable', 'the connection broke', 'none');
    if (event.kind === 'message') inbox.deliver(mapStrings(event.message as WatchResponse, toText));
    else if (event.failure === undefined) return;
    else throw new EtcdError(event.failure.code, event.failure.message, 'none');
  }
}
