// A build such as 3.5.7+15271 has one fix and nothing else: it passes where its release fails.
import {fileURLToPath} from 'node:url';
import {expect, test} from 'vitest';
import {must} from '../../base/assert.ts';
import {loadCases} from '../file/load-case.ts';
import {outcomeOf} from './outcome.ts';
import {runCase} from './simulate.ts';

test.each([
  ['watch-after-snapshot-8411', '3.3.0', '8411'],
  ['watch-after-snapshot-15271', '3.5.7', '15271'],
  ['watch-future-revision-20221-events', '3.6.1', '20221-events'],
  ['watch-future-revision-9775', '3.3.5', '9775'],
  ['compacted-again-22294', '3.7.5', '22294'],
  ['waiters-share-permissions-23278', '3.7.5', '23278'],
  ['auth-status-ends-3.4', '3.4.30', 'auth-status-in-3.4'],
  ['delete-range-then-put-22376', '3.7.1', '22376'],
  ['nested-txn-permissions-CVE-2026-33343', '3.6.8', 'CVE-2026-33343'],
  ['denied-requests-13937', '3.5.3', '13937'],
  ['zombie-members-20967', '3.5.25', '20967'],
  ['snapshot-loses-index-2245', '0.4.9', '2245'],
  ['sync-on-0.4', '0.4.9', 'sync-on-0.4'],
  ['fsync-error-on-0.4', '0.4.9', 'fsync-error-on-0.4'],
  ['created-on-0.4', '2.0.13', 'created-on-0.4'],
  ['quorum-read-on-0.4', '2.1.3', 'quorum-read-on-0.4'],
  ['ttl-on-0.4', '2.0.13', 'ttl-on-0.4'],
  ['vote-forgotten-2461', '2.0.4', '2461'],
  ['cut-off-log-record-2819', '2.0.13', '2819'],
  ['role-changes-password-5182', '2.3.2', '5182'],
  ['refresh-repeats-events-5460', '2.3.5', '5460'],
  ['refresh-empties-key-5651', '2.3.6', '5651'],
  ['dir-empties-key-518', '2.3.8', '518'],
  ['back-from-3.0-6883', '2.3.8', '6883'],
  ['locksmith', '2.2.5', '14370'],
  ['added-during-upgrade-to-3.0-5833', '3.0.17', '5833'],
  ['data-of-2.3-without-database-5841', '3.0.0', '5841'],
  ['data-of-2.3-without-index-6309', '3.0.6', '6309'],
  ['only-v2-keys-since-2.3-9480', '3.1.20', '9480'],
  ['v2-keys-in-3.6-12913', '3.6.14', '12913'],
  ['canceled-read-14110', '3.5.6', '14110'],
  ['former-lease-deletes-key-6098-restart', '3.0.5', '6098-restart'],
  ['revocation-in-parts-6098-revisions', '3.0.5', '6098-revisions'],
  ['leased-key-remains-6098-snapshot', '3.0.5', '6098-snapshot'],
  ['range-end-permitted-6359', '3.0.8', '6359'],
  ['join-after-restore-6370', '3.0.7', '6370'],
  ['restore-leased-key-7192', '3.0.16', '7192'],
  ['token-ends-member-7722', '3.1.5', '7722'],
  ['txn-deletion-in-3.0', '3.0.17', 'txn-deletion-in-3.0'],
])('%s passes on %s with the fix of %s', async (file, release, id) => {
  const path = fileURLToPath(new URL(`../../scenarios/cases/${file}.case.ts`, import.meta.url));
  const {options, run} = must((await loadCases(path))[0], 'a file has a case', {file});
  const verdictOf = async (build: string): Promise<string> =>
    outcomeOf(await runCase({...options, release: build}, run), options).verdict;
  expect([await verdictOf(release), await verdictOf(`${release}+${id}`)]).toEqual(['violation', 'ok']);
});
