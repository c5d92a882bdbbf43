// The checks name the releases of the bugs that they let pass without the ledger. Both must agree.
import {expect, test} from 'vitest';
import {actsAfterPause, expiresByWallClock} from '../checkers/lease/lease-bugs.ts';
import {exemptionFor} from '../checkers/tolerated-bugs.ts';
import type {RuleName} from '../history/findings/rules.ts';
import {leaseBehavioursOf} from '../server-core/lease/behaviours.ts';
import {LEDGER_MINORS} from '../server-core/release/ledger/release-set.ts';
import {isSince} from '../server-core/release/release.ts';
import {releasesOf} from '../server-core/release/released.ts';
import {fixableBugsIn} from './known-bugs/catalogue.ts';

test('the excuses of leases hold in the releases that have their bugs', () => {
  for (const release of LEDGER_MINORS.flatMap((minor) => releasesOf(minor))) {
    const {renewsThroughQuorum, deadlineFollowsWallClock, queueFollowsWallClock} = leaseBehavioursOf(release);
    expect(actsAfterPause(release), release).toBe(!renewsThroughQuorum);
    expect(expiresByWallClock(release), release).toBe(deadlineFollowsWallClock || queueFollowsWallClock);
  }
});

function isTolerated(rule: RuleName, ...releases: string[]): boolean {
  const timeline = releases.map((release) => ({kind: 'start', atUs: 0, member: 'm1', release}) as const);
  return exemptionFor({rule}, {timeline}) !== undefined;
}

test.each<[RuleName, string]>([
  ['no-space-without-put', '13435'],
  ['login-rejected-for-token', '12165'],
  ['token-rejected-without-auth', '13577'],
  ['valid-token-rejected', '13172'],
  ['unstarted-learner-is-voter', '21694'],
])('%s is tolerated in the releases with #%s', (rule, bug) => {
  for (const release of LEDGER_MINORS.flatMap((minor) => releasesOf(minor)).filter((one) => isSince(one, '3.4.0')))
    expect(isTolerated(rule, release), release).toBe(fixableBugsIn([release]).includes(bug));
});

test('only members of 3.4 and 3.5 may reject the tokens of each other', () => {
  expect(isTolerated('valid-token-rejected', '3.4.45', '3.5.37')).toBe(true);
  expect(isTolerated('valid-token-rejected', '3.5.37', '3.6.18')).toBe(false);
});
