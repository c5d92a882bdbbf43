// server-core/etcdserverpb/watch-messages.ts: the Watch service's messages. Source: rpc.proto at v3.6.0.
import {WireReader} from '../../base/wire.ts';
import {event, responseHeader} from './header-message.ts';
import type {MessageOf} from './message.ts';
import {bool, handMessage, int, list, manyOf, message, nested, text} from './message.ts';
import {withWatchId} from './watch-id.ts';

export const watchCreateRequest = withWatchId(7, {
  key: text(1),
  rangeEnd: text(2),
  startRevision: int(3),
  progressNotify: bool(4),
  filters: manyOf(5, ['no-put', 'no-delete']),
  prevKv: bool(6),
  fragment: bool(8),
});
export const watchCancelRequest = withWatchId(1, {});
export const watchProgressRequest = message({});
const requestFields = message({
  create: nested(1, watchCreateRequest),
  cancel: nested(2, watchCancelRequest),
  progress: nested(3, watchProgressRequest),
});
/** A oneof: at most one of the three is there. If the wire has more, the last one counts. */
export const watchRequest = handMessage(requestFields.make(), requestFields.write, (reader) => {
  let request = requestFields.make();
  while (reader.more()) {
    const start = reader.at;
    const tag = reader.tag();
    reader.pass(tag);
    if (tag >>> 3 <= 3) request = requestFields.read(new WireReader(reader.buffer, start, reader.at));
  }
  return request;
});
export const watchResponse = withWatchId(2, {
  header: nested(1, responseHeader),
  created: bool(3),
  canceled: bool(4),
  compactRevision: int(5),
  cancelReason: text(6),
  fragment: bool(7),
  events: list(11, event),
});

export type WatchCreateRequest = MessageOf<typeof watchCreateRequest>;
export type WatchRequest = MessageOf<typeof watchRequest>;
export type WatchResponse = MessageOf<typeof watchResponse>;
