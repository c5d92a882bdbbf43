// cluster/evidence/program-rules/key-ranges.ts: one key, or the keys from `key` below `end`, as requests name them.

export interface Keys {
  readonly key: string;
  /** Absent or empty: only `key`. A zero byte: all keys from `key` on. */
  readonly end?: string | undefined;
}

const isBelowEnd = (key: string, keys: Keys): boolean =>
  keys.end === undefined || keys.end === '' ? key <= keys.key : keys.end === '\0' || key < keys.end;

export const overlap = (a: Keys, b: Keys): boolean => isBelowEnd(a.key, b) && isBelowEnd(b.key, a);

export const nameOfKeys = ({key, end = ''}: Keys): string => `${key.length} ${key}${end}`;

/** `/services/api/` for `/services/api/7`. Instances often have their lease or their address in the last part. */
export const parentOf = (key: string): string => key.slice(0, key.lastIndexOf('/') + 1);

/** Keys of clientv3/concurrency end with their lease, in hexadecimal. */
export const isSessionKey = (key: string): boolean => /\/-?[\da-f]{8,16}$/.test(key);
