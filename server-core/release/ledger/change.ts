// server-core/release/ledger/change.ts: one change of etcd that clients or operators can observe, the patch releases that have
// it, and the switches that the code reads.
import {must} from '../../../base/assert.ts';
import {fixesOf} from '../release.ts';
import {isIn} from './release-set.ts';

/** What an operator must know before the members get or lose a change, because it breaks clients or changes a default. `upgrade` prints it. */
export interface Notice {
  readonly kind: 'clients' | 'default';
  /** For a cluster that goes to a release with the change, and for one that leaves these releases. Whole sentences. */
  readonly gained?: string;
  readonly lost?: string;
  /** It does not concern members that have one of these flags. */
  readonly unlessSet?: readonly string[];
  /** It concerns only clusters with keys of the v2 API, or with authentication. All notices of the parts `auth` and `tokens` need the latter. */
  readonly needs?: 'v2-keys' | 'auth';
}

interface Facts {
  /** The behaviour before and after. */
  readonly what: string;
  /** The smallest way to observe it. */
  readonly see: string;
  /** File and function of etcd. */
  readonly where: string;
  /** Issues and pull requests (`#13766`), commits, CVEs; separated by spaces. The first one names the change. */
  readonly ids: string;
  /** Why no simulated release shows it. Without this, it is a switch. */
  readonly notSimulated?: string;
  /**
   * `upgrade` reports each bug that a cluster gets as a regression, unless it has a notice. `none`: upstream wants it so, or it concerns only
   * the step between two releases, which `upgrade` simulates.
   */
  readonly notice?: Notice | 'none';
}

/**
 * A change, with its releases as release-set.ts describes them: `since` lists those with the new behaviour, `bugIn` those with a defect.
 */
export type Change = Facts &
  ({readonly since: string; readonly bugIn?: never} | {readonly bugIn: string; readonly since?: never});

/** Changes by the name of their switch. */
export type Changes = Readonly<Record<string, Change>>;

/** The switches of a table: true if the release has the change or the bug. */
export type Switches<Table extends Changes> = {
  readonly [Name in keyof Table as Table[Name] extends {readonly notSimulated: string} ? never : Name]: boolean;
};

/** The releases of a change or a bug. */
export const releasesOfChange = ({since, bugIn}: Change): string => must(since ?? bugIn, 'a change has releases');

/** The ids of a change, as a build names them: `13766`, `CVE-2026-33413`. */
export const idsOf = ({ids}: Change): string[] => ids.split(' ').map((id) => id.replace(/^#/, ''));

/**
 * Does the release have the change? A build `3.5.2+13766` is release 3.5.2 with the fix of #13766: it has the new behaviour of each
 * change with that id.
 */
export function isOn(change: Change, release: string): boolean {
  const fixes = fixesOf(release);
  if (fixes.length > 0 && idsOf(change).some((id) => fixes.includes(id))) return change.since !== undefined;
  return isIn(releasesOfChange(change), release);
}

const known = new WeakMap<Changes, Map<string, object>>();

/** The switches of a release, frozen. */
export function switchesOf<Table extends Changes>(table: Table, release: string): Switches<Table> {
  const found = known.get(table)?.get(release);
  if (found !== undefined) return found as Switches<Table>;
  const byRelease = known.getOrInsertComputed(table, () => new Map<string, object>());
  const simulated = Object.entries(table).filter(([, {notSimulated}]) => notSimulated === undefined);
  const made = Object.freeze(Object.fromEntries(simulated.map(([name, change]) => [name, isOn(change, release)])));
  byRelease.set(release, made);
  return made as Switches<Table>;
}
