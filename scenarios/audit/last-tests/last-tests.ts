// scenarios/audit/last-tests/last-tests.ts: the table of the tests that can change users and members, or stop one. A run makes at
// most one of them, with the data that it has left, and only the shutdown follows.

import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {Random} from '../../../base/random.ts';
import type {LastTestName} from '../../../cluster/probes/processes/choices.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';
import {shutDown} from '../shutdown.ts';
import {addArgument, drawOptions, stallMembers} from '../tools/any-command.ts';
import {Bench} from '../tools/bench.ts';
import {defragmentCopy, readBackup, restoreBackup, restoreDamagedBackup, saveBackup} from '../tools/files.ts';
import {startWithEdgeValues} from '../tools/flag-edges.ts';
import {compareGet, comparePermission, compareTxn} from '../tools/meanings.ts';
import {mirrorPrefix} from '../tools/mirror.ts';
import {lookForSecrets} from '../tools/secrets.ts';
import {compareEncodings, compareRanges} from './agreement.ts';
import {requestProgressAfterCompaction} from './compacted-watch.ts';
import {sendNewApi} from './new-api.ts';
import {reducePermissions, revokeWhileWatching, waitForTwoLocks} from './permissions.ts';
import {readAfterWritesThroughProxy} from './proxy-cache.ts';
import {silenceLeader} from './silent-peer.ts';

type LastTest = (auditor: AuditorAfterRun, random: Random) => Fiber<void>;

const withTools = (test: (bench: Bench) => Fiber<void>): LastTest =>
  function* (auditor, random) {
    const bench = new Bench(auditor, random);
    if (!isSince(bench.release, '3.5.0')) throw new Untestable('the release has no etcdutl');
    yield* test(bench);
  };

const TESTS: Readonly<Record<LastTestName, LastTest>> = {
  options: withTools(drawOptions),
  'extra-argument': withTools(addArgument),
  timeout: withTools(stallMembers),
  get: withTools(compareGet),
  txn: withTools(compareTxn),
  permission: withTools(comparePermission),
  save: withTools(saveBackup),
  read: withTools(readBackup),
  restore: withTools(restoreBackup),
  'damaged-backup': withTools(restoreDamagedBackup),
  defrag: withTools(defragmentCopy),
  mirror: withTools(mirrorPrefix),
  secrets: withTools(lookForSecrets),
  'flag-edges': withTools(startWithEdgeValues),
  ranges: compareRanges,
  encodings: compareEncodings,
  'compacted-watch': requestProgressAfterCompaction,
  revocation: revokeWhileWatching,
  reduction: reducePermissions,
  'two-locks': waitForTwoLocks,
  'silent-leader': silenceLeader,
  'new-api': sendNewApi,
  'proxy-cache': readAfterWritesThroughProxy,
};

export function* makeLastTest(auditor: AuditorAfterRun): Fiber<void> {
  const {test, pick} = must(auditor.choices.last, 'the plan has chosen one');
  auditor.begin('its last test');
  auditor.leftOutAs = 'last-test';
  yield* auditor.ifPossible(TESTS[test](auditor, Random.fromSeed(pick)));
  auditor.begin('its shutdown');
  if (auditor.site.members.named(auditor.stopped).isWanted) yield* shutDown(auditor);
}
