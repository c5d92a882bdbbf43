// commands/upgrade/restoring.ts: `--by restoring`: a new cluster on any release, from the user's snapshot file.

import {type Alternative, newestPatch, type Stage} from '../../deployment/steps/route.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {hasTrailer} from '../../server-core/datadir/db-file.ts';

/** What can make a restore work, in the order in which the obstacles appear. */
export function restoreAlternatives({backup, facts}: Upgrade, [from, to]: readonly Stage[]): Alternative[] {
  if (from === undefined || to === undefined) return [];
  const newest = newestPatch(to.release);
  const all: readonly (readonly [isPossible: boolean, change: Partial<Stage>, advice: string])[] = [
    [
      backup !== undefined && !hasTrailer(backup.length) && to.skipsHashCheck !== true,
      {skipsHashCheck: true},
      'Restore with --skip-hash-check: the file is a copy of a database, which can lack the last writes',
    ],
    [
      (facts?.alarms?.length ?? 0) > 0 && to.disarms !== true,
      {disarms: true},
      'The backup contains an alarm: remove its cause, and run `etcdctl alarm disarm` after the restore',
    ],
    [newest !== to.release, {release: newest}, `Restore on ${newest} instead of ${to.release}`],
    [
      from.release !== to.release,
      {release: from.release},
      `Restore on ${from.release} instead, and then check the way from there to ${to.release} with --data-dir`,
    ],
  ];
  return all.flatMap(([isPossible, change, advice]) => (isPossible ? {route: [from, {...to, ...change}], advice} : []));
}
