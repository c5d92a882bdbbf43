// checkers/lease/lease-bugs.ts: the releases that have the known bugs which the checks of leases let pass. A release that is not known may have them.

import {numbersOf} from '../tolerated-bugs.ts';

/**
 * Does a leader that continues after a pause revoke and renew leases, although it was replaced (#15247)? Only 3.4.31 to 3.4.33 and 3.5.13 to 3.5.15
 * always contact a quorum first. Later ones trust a leader whose raft clock has just ticked (#18439).
 */
export function actsAfterPause(release: string | undefined): boolean {
  const [major, minor, patch = 0] = numbersOf(release ?? '');
  const asksQuorum = (minor === 4 && patch >= 31 && patch <= 33) || (minor === 5 && patch >= 13 && patch <= 15);
  return !(major === 3 && asksQuorum);
}

/** Does the leader order the ends of leases by its wall clock (#12291)? */
export function expiresByWallClock(release: string | undefined): boolean {
  const [major, minor] = numbersOf(release ?? '');
  return major !== 3 || minor === 0 || minor === 4;
}

/** Does a member that has no expiry times answer LeaseTimeToLive with the longest duration of Go (#17506)? */
export function reportsEndlessTime(release: string | undefined): boolean {
  const [major, minor = 0, patch = 0] = numbersOf(release ?? '');
  return major !== 3 || minor < 4 || (minor === 4 && patch < 32) || (minor === 5 && patch < 14);
}
