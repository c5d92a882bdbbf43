// server-core/release/ledger/examined.ts: the releases of which the ledger has only a part of the changes. A simulated release behaves like its
// neighbours wherever the ledger has no entry, so there a case can pass although the real release has a bug.
import {spelledOut} from './release-set.ts';

/** Releases whose commits were not all read. */
export interface PartlyExamined {
  /** A set, as release-set.ts describes them. */
  readonly releases: string;
  /** What was examined of them. */
  readonly only: string;
}

/** Oldest first. Of all other releases, the changelog and the commits of the server were read: docs/contributors/new-minor.md. */
export const PARTLY_EXAMINED: readonly PartlyExamined[] = [
  {releases: '0.4-2.3', only: 'selected bugs, and the differences between minors'},
  {
    releases: '3.0-3.1',
    only: 'the changelogs, and fixes to KV, watches, leases, users and restore that lose data, end a member or break a permission',
  },
  {releases: '3.2-3.3', only: 'the changelogs, and selected commits'},
  {
    releases: spelledOut('3.5.34+, 3.6.15+, 3.7.2-'),
    only: 'the changelogs up to 3.5.37, 3.6.18 and 3.7.5, and the behaviour of these three, which was compared with the model',
  },
];
