// The checks name the releases of the bugs that they let pass without the ledger. Both must agree.
import {expect, test} from 'vitest';
import {actsAfterPause, expiresByWallClock} from '../checkers/lease/lease-bugs.ts';
import {leaseBehavioursOf} from '../server-core/lease/behaviours.ts';
import {LEDGER_MINORS} from '../server-core/release/ledger/release-set.ts';
import {releasesOf} from '../server-core/release/released.ts';

test('the excuses of leases hold in the releases that have their bugs', () => {
  for (const release of LEDGER_MINORS.flatMap((minor) => releasesOf(minor))) {
    const {renewsThroughQuorum, deadlineFollowsWallClock, queueFollowsWallClock} = leaseBehavioursOf(release);
    expect(actsAfterPause(release), release).toBe(!renewsThroughQuorum);
    expect(expiresByWallClock(release), release).toBe(deadlineFollowsWallClock || queueFollowsWallClock);
  }
});
