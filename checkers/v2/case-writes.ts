// checkers/v2/case-writes.ts: the keys of the v2 API that the HTTP requests of a case have certainly left. Unlike traffic, a case may use directories.
import {z} from 'zod';
import type {LoggedCall, LoggedFields} from '../../history/call-log.ts';
import {isWithin, type V2Change} from './v2-history.ts';

const shownChange = z.object({
  node: z.object({
    key: z.string(),
    modifiedIndex: z.int(),
    value: z.string().optional(),
    expiration: z.string().optional(),
    dir: z.boolean().optional(),
  }),
});

const hasNodeOrError = ({node, errorCode}: LoggedFields): boolean => node !== undefined || errorCode !== undefined;

/** The last change of each such key. */
export function keysLeftBy(calls: readonly LoggedCall[]): V2Change[] {
  const last = new Map<string, V2Change>();
  /** Keys and directories that were removed, or may be, with the index up to which that concerns writes. */
  const removals: {readonly path: string; readonly index: number}[] = [];
  for (const {method, request, outcome} of calls) {
    const isPlainWrite = method === 'V2/PUT' || method === 'V2/DELETE';
    if (!method.startsWith('HTTP/') && !isPlainWrite) continue;
    // The record of a plain write has no node if that was a directory.
    const isUnknown = outcome.kind !== 'ok' || (isPlainWrite && !hasNodeOrError(outcome.response));
    if (isUnknown) {
      removals.push({path: String(request['key']), index: Number.POSITIVE_INFINITY});
      continue;
    }
    const node = shownChange.safeParse(outcome.response).data?.node;
    if (node === undefined) continue;
    const {key, modifiedIndex: index, value = '', expiration, dir = false} = node;
    // A directory takes its keys with it when it expires, also those that were written later.
    if (dir && expiration !== undefined) removals.push({path: key, index: Number.POSITIVE_INFINITY});
    if (method.endsWith('/DELETE')) removals.push({path: key, index});
    else if (index > (last.get(key)?.index ?? 0))
      last.set(key, {key, index, value: dir ? undefined : value, expires: expiration !== undefined});
  }
  return [...last.values()].filter(
    ({key, index}) => !removals.some((removal) => removal.index >= index && isWithin(key, removal.path)),
  );
}
