// scenarios/known-bugs/catalogue.ts: all known bugs of etcd. How to add one: docs/contributors/new-minor.md, part 2.

import {releasesIn} from '../../library/file/release-range.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {isFixable, modelOf} from '../../server-core/release/released.ts';
import {AUTH_BUGS} from './auth.ts';
import {ETCD_2_BUGS} from './etcd-2.ts';
import type {KnownBug, KnownBugs} from './known-bug.ts';
import {LEASE_BUGS} from './lease.ts';
import {MEMBERSHIP_BUGS} from './membership.ts';
import {BUGS_ON_BINARIES} from './on-binaries.ts';
import {PROCESS_BUGS} from './processes.ts';
import {RAFT_BUGS} from './raft.ts';
import {RECOVERY_BUGS} from './recovery.ts';
import {STORE_BUGS} from './store.ts';
import {UPGRADE_BUGS} from './upgrade.ts';
import {WATCH_BUGS} from './watch.ts';

const ALL: KnownBugs = {
  ...AUTH_BUGS,
  ...BUGS_ON_BINARIES,
  ...ETCD_2_BUGS,
  ...LEASE_BUGS,
  ...MEMBERSHIP_BUGS,
  ...PROCESS_BUGS,
  ...RAFT_BUGS,
  ...RECOVERY_BUGS,
  ...STORE_BUGS,
  ...UPGRADE_BUGS,
  ...WATCH_BUGS,
};

/** Numbers first. */
const rankOf = (id: string): number =>
  /^\d+(?:-[a-z]+)?$/.test(id) ? Number.parseInt(id, 10) : Number.POSITIVE_INFINITY;

/** By id, in the order of the ids. */
export const KNOWN_BUGS: ReadonlyMap<string, KnownBug> = new Map(
  Object.entries(ALL)
    .map(([id, bug]) => [id, {...bug, releases: spelledOut(bug.releases)}] as const)
    .sort(([a], [b]) => (rankOf(a) === rankOf(b) ? (a < b ? -1 : 1) : rankOf(a) - rankOf(b))),
);

/** The bugs that a simulated member can have alone, or not have, with their releases: those of few releases first. */
const FIXABLE: readonly (readonly [id: string, releases: readonly string[]])[] = [...KNOWN_BUGS]
  .filter(([id]) => isFixable(id))
  .map(([id, {releases}]) => [id, releasesIn(releases, id)] as const)
  .sort(([, a], [, b]) => a.length - b.length);

/** Ids of the known bugs of these releases that a simulated member can have alone, or not have. Those that fewer releases have come first. */
export const fixableBugsIn = (releases: readonly string[]): string[] =>
  FIXABLE.flatMap(([id, affected]) => (releases.some((release) => affected.includes(modelOf(release))) ? [id] : []));
