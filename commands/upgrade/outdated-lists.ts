// commands/upgrade/outdated-lists.ts: member lists that an upgrade to 3.6 leaves outdated, and the step that renews them.
// With #19557, the database keeps the first record of each member, which has no client URL. A member writes its record again when it starts, but
// only members with the fix store it. So the one that moves last lacks the others' records. Its log hides that until a snapshot and a restart.

import type {Stage} from '../../deployment/steps/route.ts';
import {currentStage, outdatesLists} from '../../deployment/steps/route.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {UpgradeAnswer} from './answer.ts';
import {allOf} from './words.ts';

/** The index of the stage on which the lists stay outdated; -1: none. */
const outdatedStage = (route: readonly Stage[], now: string | undefined): number =>
  route.findIndex(
    ({again, snapshot}, i) => i > currentStage(route, now) && outdatesLists(route, i) && !again && !snapshot,
  );

/**
 * With such a list, a member rejects changes of the membership, and `etcdctl --cluster` skips members. The runs do not
 * show it, because their examination begins with the restarts that repair it. `sizes`: those that the cluster can have.
 */
export function withRenewedLists(answer: UpgradeAnswer, sizes: readonly number[]): UpgradeAnswer {
  const {recommended, upgrade, problems, facts} = answer;
  const {route, now} = upgrade;
  const stage = outdatedStage(route, now);
  const [from, to] = [route[stage - 1]?.release, route[stage]?.release];
  if (recommended === undefined || from === undefined || to === undefined || sizes.every((size) => size === 1))
    return answer;
  // A record that an earlier minor has written stays complete.
  const isOlder = !isSince(route[0]?.release ?? from, '3.5.0');
  const keepsMembers = upgrade.by === 'in-place';
  if (keepsMembers && (facts?.hasWholeRecords === true || !isSince(now ?? from, '3.5.0'))) return answer;
  const conditions = [
    ...(sizes.includes(1) ? ['the cluster has several members'] : []),
    ...(isOlder && keepsMembers ? ['a member has joined on 3.5'] : []),
  ];
  const condition = allOf(conditions);
  const safety = condition === undefined || answer.safety === 'not-safe' ? 'not-safe' : 'not-safe-if';
  const left = outdatedStage(recommended, now);
  const release = recommended[left]?.release ?? to;
  const avoiding = problems.find(({workaround}) => workaround?.route && outdatedStage(workaround.route, now) < 0);
  const workaround = (left < 0 ? avoiding?.workaround : undefined) ?? {
    advice: `On ${release}, restart every member once more`,
  };
  const judged: UpgradeAnswer = {...answer, safety, outdatedLists: {from, to, condition, workaround}};
  if (left < 0) return judged;
  const renewing = recommended.map((one, i) => (i === left ? {...one, again: true} : one));
  return {...judged, recommended: renewing, steps: stepsOf(renewing, upgrade), renewsListsOn: release};
}
