// commands/recover/repairs.ts: the ways to give a member's log a database from which etcd can replay it.
// etcd begins at its newest .snap file, and needs a database that is at least as new (recoverSnapshotBackend).
import {nameOf} from '../../server-core/datadir/wal-dump.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {DATABASE, type Input} from './inputs.ts';
import type {Base, Reference} from './reference.ts';
import type {Repair} from './steps.ts';

const SNAP_FILE = /^member\/snap\/(?:[0-9a-f]{16}-)?([0-9a-f]{16})\.snap(?:\.db)?$/;

/** Those that need no file from another machine come first, and then the newest. `lastIndex`: the database may be that new. */
export function repairsOf(input: Input, reference: Reference, lastIndex: number, release: string): Repair[] {
  const {log, files} = input;
  if (log?.isUsable !== true) return [];
  // From 3.7 on, the WAL alone says where etcd begins, so no file can move that back.
  const starts = switchesOf(MEMBERSHIP_CHANGES, release).dropsV2Store ? [log.snapshotIndex] : log.starts;
  const orderOf = (base: Base): number => (base.input === input ? 0 : base.input === undefined ? 1 : 2);
  return reference.bases
    .filter(({index}) => index <= lastIndex && starts.some((start) => start <= index))
    .sort((a, b) => orderOf(a) - orderOf(b) || b.index - a.index)
    .map((base) => {
      const isNewer = (path: string): boolean => Number.parseInt(SNAP_FILE.exec(path)?.[1] ?? '0', 16) > base.index;
      const aside = [...files.keys()].filter((path) => isNewer(path) || (path === DATABASE && base.input !== input));
      return {aside: aside.map(nameOf), database: base.input === input ? undefined : base.input?.path};
    })
    .filter(({aside, database}) => aside.length > 0 || database !== undefined);
}
