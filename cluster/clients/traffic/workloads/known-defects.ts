// cluster/clients/traffic/workloads/known-defects.ts: requests that fail without any fault in some releases, because of known bugs of etcd. Almost every
// run would end with the same finding, so clients do not send them there, and the record says so. history/left-out.ts names the bugs; each has a case
// of its own in scenarios/cases/.
import type {LeftOutName, TrafficName} from '../../../../history/left-out.ts';
import {isServed} from '../../../../server-core/api/methods.ts';
import {leaseBehavioursOf} from '../../../../server-core/lease/behaviours.ts';
import {mvccBehaviours} from '../../../../server-core/mvcc/behaviours.ts';
import {serverBehaviours} from '../../../../server-core/server/behaviours.ts';
import {watchBehaviours} from '../../../../server-core/watch/behaviours.ts';
import {checkedBy} from '../users.ts';

/** Does the release have a bug that this traffic would show? */
const HAS_BUG = {
  'progress-requests': (release) => {
    const {progressBeforeEvents, progressBeforeStart} = watchBehaviours(release);
    return progressBeforeEvents || progressBeforeStart;
  },
  'progress-from-revision': (release) => watchBehaviours(release).progressBeforeStart,
  'deletes-in-txns': (release) => mvccBehaviours(release).announcesNextRevision,
  'past-reads-in-txns': (release) => mvccBehaviours(release).stripsRangesOfForeignTxns,
  'negative-lease-ids': (release) => leaseBehavioursOf(release).forgetsNegativeIds,
  'compacted-deletions': (release) => !mvccBehaviours(release).keepsTombstoneAtCompaction,
  'nested-puts-at-quota': (release) => mvccBehaviours(release).ignoresNestedPuts,
  'locks-of-ended-sessions': (release) => !leaseBehavioursOf(release).locksConfirmTheirKey,
  'users-without-space': (release) => serverBehaviours(release).bypassesAuthDuringAlarm,
  'forbidden-requests': (release) => {
    const {nestedTxns, putsInTxns, openWatches, otherCalls} = checkedBy([release]);
    return !(nestedTxns && putsInTxns && openWatches && otherCalls);
  },
  'changed-permissions': (release) => !checkedBy([release]).changedPermissions,
  // No release with the v2 API has a fix.
  'keys-as-directories': () => true,
} satisfies Partial<Record<TrafficName, (release: string) => boolean>>;

export type AvoidedTraffic = keyof typeof HAS_BUG;

/** Traffic that a release cannot have, with or without a bug. */
const EXISTS: Partial<Record<AvoidedTraffic, (release: string) => boolean>> = {
  'progress-requests': (release) => watchBehaviours(release).knowsProgressRequest,
  'locks-of-ended-sessions': (release) => isServed(release, '/v3lockpb.Lock/Lock'),
};

/** A recorder, or what a plan says before there is one. */
interface Exemptions {
  readonly hasExemptions: boolean;
  readonly leftOut?: Set<LeftOutName>;
}

/** May clients send this to members of these releases? If a bug forbids it, its name is added to `leftOut`. */
export function maySend(
  traffic: AvoidedTraffic,
  releases: readonly string[],
  {hasExemptions, leftOut}: Exemptions,
): boolean {
  if (!releases.every((release) => EXISTS[traffic]?.(release) !== false)) return false;
  if (!hasExemptions || !releases.some(HAS_BUG[traffic])) return true;
  leftOut?.add(traffic);
  return false;
}
