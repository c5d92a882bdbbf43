// tools/docs/exemptions.ts: the table of exemptions in docs/checks.md. Its releases come from the functions that the checks ask.

import {actsAfterPause, expiresByWallClock, reportsEndlessTime} from '../../checkers/lease/lease-bugs.ts';
import {isToleratedIn} from '../../checkers/tolerated-bugs.ts';
import {EXEMPTION_NAMES, type ExemptionName, exemptionNamed} from '../../history/left-out.ts';
import {describeReleases, releasesIn} from '../../library/file/release-range.ts';
import {membershipBehaviours} from '../../server-core/membership/behaviours.ts';
import {ALL_RELEASES} from '../../server-core/release/released.ts';
import {code, plain, tableOf} from './markdown.ts';

/** Those that tolerate more or less than one whole rule. */
const APPLIES: Partial<Record<ExemptionName, (release: string) => boolean>> = {
  'paused-leader': actsAfterPause,
  'clock-step': expiresByWallClock,
  'endless-ttl': reportsEndlessTime,
  'panic-after-removal': (release) => membershipBehaviours(release).statusExitsWhenRemoved,
};

export function exemptionTable(): string[] {
  const releases = releasesIn(ALL_RELEASES, 'the table of exemptions');
  const rows = EXEMPTION_NAMES.map((name) => {
    const {bugs, tolerated} = exemptionNamed(name);
    const applies = APPLIES[name] ?? ((release: string): boolean => isToleratedIn(name, [release]));
    return [`${code(name)} (${bugs.join(', ')})`, describeReleases(releases.filter(applies)), plain(tolerated)];
  });
  return tableOf(['exemption', 'releases', 'what is tolerated'], rows);
}
