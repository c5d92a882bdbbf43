// checkers/auth/permissions.ts: ranges of keys, and whether permissions cover them. etcd documentation: Role-based access control. Key ranges
// begin with their key and end before their end.
import type {ByteString} from '../../base/byte-string.ts';

export type Access = 'read' | 'write';

/** Absent end: one key. `\0`: no end. */
export interface KeyRange {
  readonly key: ByteString;
  readonly end?: ByteString | undefined;
}

/** A permission of a role. */
export interface Grant extends KeyRange {
  readonly access: readonly Access[];
  /** The range was granted again with another type: the server may still use this one (#21845, which a last test reports). */
  readonly isReplaced?: boolean;
}

const OPEN_END = '\0';

/** The first key after the range; undefined: it has no end. */
const endOf = ({key, end = ''}: KeyRange): ByteString | undefined =>
  end === '' ? `${key}\0` : end === OPEN_END ? undefined : end;

export const isSameRange = (a: KeyRange, b: KeyRange): boolean => a.key === b.key && (a.end ?? '') === (b.end ?? '');

/** Is there a key in it? What a permission for no key means, or a request for one, depends on the release (#15294). */
export function isEmptyRange(range: KeyRange): boolean {
  const end = endOf(range);
  return range.key === '' || (end !== undefined && end <= range.key);
}

/** Is every key of the range in one of these? */
export function isCovered(asked: KeyRange, ranges: readonly KeyRange[]): boolean {
  const last = endOf(asked);
  let from = asked.key;
  for (const range of ranges.toSorted((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))) {
    if (range.key > from) return false;
    const end = endOf(range);
    if (end === undefined) return true;
    if (end > from) from = end;
    if (last !== undefined && from >= last) return true;
  }
  return false;
}
