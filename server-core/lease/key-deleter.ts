// server-core/lease/key-deleter.ts: what deletes the keys of a revoked lease: the store. etcd: RangeDeleter.
import type {ByteString} from '../../base/byte-string.ts';

export interface KeyDeleter {
  write(): {deleteRange(key: ByteString, rangeEnd: ByteString): number; end(): void};
}
