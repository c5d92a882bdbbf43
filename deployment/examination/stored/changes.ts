// deployment/examination/stored/changes.ts: how two databases differ, in counts and names.
import {type ByteString, toBytes} from '../../../base/byte-string.ts';
import {printable} from '../../../base/printable.ts';
import type {Changes, PrefixChanges} from '../../../reports/recover/recovery-answer.ts';
import {type Contents, isSameValue} from './contents.ts';

type Kind = Exclude<keyof PrefixChanges, 'prefix'>;

export type Change = readonly [key: ByteString, kind: Kind];

const PREFIXES_MAX = 50;
const PREFIX_SIZE_MAX = 60;

/** `/registry/pods/`; without slashes, what comes before the first digit or separator. */
const prefixOf = (key: ByteString): ByteString =>
  (/^\/?(?:[^/]+\/){1,2}/.exec(key) ?? /^[^\d:._-]*[:._-]?/.exec(key))?.[0].slice(0, PREFIX_SIZE_MAX) ?? '';

const shown = (text: ByteString): string => printable(new TextDecoder().decode(toBytes(text)));

function* differing<T>(older: ReadonlyMap<string, T>, newer: ReadonlyMap<string, T>): Generator<[string, Kind]> {
  for (const [key, value] of newer)
    if (older.get(key) !== value) yield [key, older.has(key) ? 'changedCount' : 'createdCount'];
  for (const key of older.keys()) if (!newer.has(key)) yield [key, 'deletedCount'];
}

const countIn = (one: PrefixChanges): number => one.createdCount + one.changedCount + one.deletedCount;

export function authChangesBetween(own: Contents, ...others: readonly Contents[]): Pick<Changes, 'users' | 'roles'> {
  const namesIn = (part: 'users' | 'roles'): string[] => {
    const changed = others.flatMap((one) => [...differing<unknown>(own[part], one[part])]);
    return [...new Set(changed.map(([name]) => shown(name)))];
  };
  return {users: namesIn('users'), roles: namesIn('roles')};
}

interface Besides {
  /** Further keys that the older data lacks, such as those of requests after the newer. */
  readonly more?: Iterable<Change>;
  /** Other data whose leases, users and roles count too. */
  readonly rivals?: readonly Contents[];
  /** One missed write shifts all later revisions. */
  readonly ignoresRevisions?: boolean;
}

export function changesBetween(older: Contents, newer: Contents, besides: Besides = {}): Changes {
  const {more = [], rivals = [], ignoresRevisions = false} = besides;
  const isShifted = ([key, kind]: Change): boolean =>
    ignoresRevisions && kind === 'changedCount' && isSameValue(older.keys.get(key) ?? 0, newer.keys.get(key) ?? 0);
  const keys = new Map([...differing(older.keys, newer.keys)].filter((change) => !isShifted(change)));
  for (const [key, kind] of more) if (!keys.has(key)) keys.set(key, kind);
  const byPrefix = new Map<ByteString, Record<Kind, number>>();
  for (const [key, kind] of keys) {
    const counts = byPrefix.get(prefixOf(key)) ?? {createdCount: 0, changedCount: 0, deletedCount: 0};
    counts[kind]++;
    byPrefix.set(prefixOf(key), counts);
  }
  const prefixes = [...byPrefix].map(([prefix, counts]) => ({prefix: shown(prefix), ...counts}));
  const onlyIn = (a: Contents, b: Contents): number => [...a.leases].filter((id) => !b.leases.has(id)).length;
  return {
    revisionCount: Math.max(0, newer.revision - older.revision),
    keyCount: keys.size,
    deletedKeyCount: [...keys.values()].filter((kind) => kind === 'deletedCount').length,
    prefixes: prefixes.sort((a, b) => countIn(b) - countIn(a)).slice(0, PREFIXES_MAX),
    leaseCount: onlyIn(older, newer) + Math.max(...[newer, ...rivals].map((one) => onlyIn(one, older))),
    ...authChangesBetween(older, newer, ...rivals),
    authChangeCount: Math.max(Number(older.hasAuth !== newer.hasAuth), newer.authRevision - older.authRevision),
  };
}

/** The things that differ, without the revisions. */
export const sizeOf = ({keyCount, leaseCount, users, roles, authChangeCount}: Changes): number =>
  keyCount + leaseCount + Math.max(users.length + roles.length, authChangeCount);

export const unlessEmpty = (changes: Changes): Changes | undefined =>
  sizeOf(changes) + changes.revisionCount > 0 ? changes : undefined;

/** Up to 3.4, a restart can raise the revision of the users on one member, so that is not compared. */
export const areEqual = (a: Contents, b: Contents): boolean =>
  a.revision === b.revision && sizeOf(changesBetween(a, {...b, authRevision: a.authRevision})) === 0;
