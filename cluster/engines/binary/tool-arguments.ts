// cluster/engines/binary/tool-arguments.ts: a value that makes sense for an argument or a flag of etcdctl or etcdutl.
import {CLIENT_PORT} from '../../control/members/member-program.ts';

export const BACKUP = '/backup.db';

/** By the placeholder in a line of usage, or the name of a flag. */
const ARGUMENTS: readonly (readonly [RegExp, string])[] = [
  [/range_end|endkey/, 'l'],
  [/permission/, 'read'],
  [/key|prefix/, 'a'],
  [/role/, 'r0'],
  [/user:password/, 'carol:pw'],
  [/user/, 'alice'],
  [/lease/i, '1'],
  [/ttl/, '600'],
  [/rev|limit/, '3'],
  [/ID|member-id/, '7'],
  [/urls/, 'http://127.0.0.41:1'],
  [/destination/, `m1:${CLIENT_PORT}`],
  [/file/, BACKUP],
  [/consistency/, 's'],
  [/order/, 'DESCEND'],
  [/sort-by/, 'VERSION'],
];

export const usualValueOf = (name: string): string => ARGUMENTS.find(([pattern]) => pattern.test(name))?.[1] ?? 'other';
