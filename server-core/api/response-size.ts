// server-core/api/response-size.ts: the bytes of a response, without the work of encoding it: keys and values exactly, the rest by its usual size.
import type {Event, KeyValue, ResponseOp} from '../etcdserverpb/types.ts';

/** Two ids of ten bytes, revision and term. */
const HEADER_BYTES = 28;
/** Inside a transaction, a header has only the revision. */
const OPERATION_BYTES = 8;
/** Tags, lengths, two revisions and the version. */
const PAIR_BYTES = 14;

/** The fields of all responses whose size has no limit. */
interface Parts {
  readonly kv?: KeyValue | undefined;
  readonly kvs?: readonly KeyValue[];
  readonly prevKv?: KeyValue | undefined;
  readonly prevKvs?: readonly KeyValue[];
  readonly events?: readonly Event[];
  readonly responses?: readonly ResponseOp[];
}

const pairSize = (pair: KeyValue | undefined): number =>
  pair === undefined ? 0 : PAIR_BYTES + pair.key.length + pair.value.length;

function partsSize({kv, kvs, prevKv, prevKvs = kvs, events, responses}: Parts): number {
  let size = pairSize(kv) + pairSize(prevKv);
  if (prevKvs !== undefined) for (const pair of prevKvs) size += pairSize(pair);
  if (events !== undefined) for (const event of events) size += 2 + pairSize(event.kv) + pairSize(event.prevKv);
  if (responses !== undefined)
    for (const op of responses) size += OPERATION_BYTES + (op.kind === 'none' ? 0 : partsSize(op.response as Parts));
  return size;
}

export const estimatedSize = (response: object): number =>
  HEADER_BYTES + partsSize(response) + ((response as {readonly blob?: Uint8Array}).blob?.length ?? 0);
