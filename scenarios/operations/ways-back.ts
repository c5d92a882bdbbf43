// scenarios/operations/ways-back.ts: the results of starting an older binary after a newer one: on a member's files after an
// upgrade (etcd-io/etcd#6457, #9306), and on a restored snapshot of a newer release. etcd: mustDetectDowngrade, schema.Validate.
// Not predicted: an older binary that is more than one minor behind on a member's files.

import {isSince, minorOf} from '../../server-core/release/release.ts';
import {badPath, checkReleases} from './paths.ts';

/** The message of a member of the older minor on files of the next minor, once the cluster version has been raised. */
export const refusalOfNewerFiles = (older: string): string =>
  isSince(older, '3.6.0') ? UNSUPPORTED : 'is lower than determined cluster version';

/**
 * Does the newer binary find its files unchanged, after the older one has exited on them? 3.4 saves the members in the
 * log into the backend, even if it contains them (AddMember, mustSaveMemberToBackend), and a batch with that may be
 * written before it exits. 3.5 does not replay these entries, so its members then have no client URLs. 3.4 itself
 * replays them, and 3.5 checks its index first.
 */
export const survivesOlder = (older: string, newer: string): boolean =>
  minorOf(older) !== '3.4' || minorOf(newer) !== '3.5';

const UNSUPPORTED = 'is not supported';
const UNSUPPORTED_BY_34 = 'unsupported storage version';

/**
 * The result of restoring a snapshot with an older release. `works`: the tool creates a new cluster from it, whose
 * version is set again. `marked`: the same, but the storage version of the newer release stays in the store. `ends`:
 * members exit with this message.
 */
export type OlderRestore = {readonly kind: 'works' | 'marked'} | {readonly kind: 'ends'; readonly text: string};

/** What comes of restoring a snapshot of one release under another. */
export function restoreUnder(from: string, to: string): OlderRestore {
  // Stores contain their version from 3.6 on.
  if (isSince(to, `${minorOf(from)}.0`) || !isSince(from, '3.6.0')) return {kind: 'works'};
  if (isSince(to, '3.6.0')) return {kind: 'ends', text: UNSUPPORTED};
  if (minorOf(to) === '3.4' && isSince(to, '3.4.31')) return {kind: 'ends', text: UNSUPPORTED_BY_34};
  return {kind: 'marked'};
}

/**
 * One release, or two: of the snapshot, and of the members that start from it. Rejects combinations that keep a wrong
 * storage version.
 */
export function checkRecoveryPath(scenario: string, path: readonly string[]): void {
  checkReleases(path, 1);
  if (path.length > 2)
    throw badPath(scenario, path, "one release, or two: the snapshot's, and that of the new cluster");
  const [from = '', to = from] = path;
  if (restoreUnder(from, to).kind !== 'marked') return;
  throw badPath(
    scenario,
    path,
    `${to} begins with a store that says it is of ${from}, and keeps that wrong mark; run etcdutl migrate on it first`,
  );
}
