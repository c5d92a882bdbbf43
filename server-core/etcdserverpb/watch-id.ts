// server-core/etcdserverpb/watch-id.ts: messages with the id of a watch, which a client may choose from all 64 bits. Beyond 53 bits, `watchId` is a
// number that stands for it, so that nothing else needs a second type, and `wideId` is the id itself.
import type {Id64} from '../../base/ids.ts';
import {idToWords} from '../../base/ids.ts';
import {WireReader} from '../../base/wire.ts';
import type {Message, Shape, ValueOf} from './message.ts';
import {handMessage, id, int, message} from './message.ts';

export interface WatchId {
  readonly watchId: number;
  readonly wideId?: Id64;
}

const WORD = 0x1_0000_0000;

/** From 2^52 on. Ids with the same upper or the same lower half never share it; others do with a chance of 2^-52. */
function standInFor(wideId: Id64): number {
  const {high, low} = idToWords(wideId);
  const mixed = Math.imul(high, 0x9e3779b1);
  return (0x10_0000 + (mixed >>> 12)) * WORD + ((low ^ mixed) >>> 0);
}

/** As message(), with the id as the field of that number. */
export function withWatchId<S extends Shape>(
  number: number,
  shape: S,
): Message<{readonly [K in keyof S]: ValueOf<S[K]>} & WatchId> {
  const narrow = message({...shape, watchId: int(number)}) as unknown as Message<WatchId>;
  const wide = message({...shape, wideId: id(number)}) as unknown as Message<WatchId>;
  const codec = handMessage<WatchId>(
    narrow.make(),
    (writer, value) => (value.wideId === undefined ? narrow : wide).write(writer, value),
    (reader) => {
      const {buffer, at, end} = reader;
      const value = narrow.read(reader);
      if (Math.abs(value.watchId) < Number.MAX_SAFE_INTEGER) return value;
      const wideId = wide.read(new WireReader(buffer, at, end)).wideId as Id64;
      return {...value, watchId: standInFor(wideId), wideId};
    },
  );
  return codec as unknown as ReturnType<typeof withWatchId<S>>;
}
