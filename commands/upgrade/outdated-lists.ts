// commands/upgrade/outdated-lists.ts: member lists that an upgrade to 3.6 leaves outdated, and the step that renews them.
// With #19557, the database keeps the first record of each member, which has no client URL. A member writes its record again when it starts, but
// only members with the fix store it. So the one that moves last lacks the others' records. Its log hides that until a snapshot and a restart.
import {isOn} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {UpgradeAnswer} from './answer.ts';
import {stagesFrom} from './route.ts';
import {stepsOf} from './steps.ts';

/**
 * The answer with one more restart at the end of its steps, if the lists need it. No member stops and no request fails without it, so the verdict
 * stays. The examination at the end of a simulated upgrade has the same restarts, but large data gets none (data-search.ts).
 */
export function withRenewedLists(answer: UpgradeAnswer, memberCount: number): UpgradeAnswer {
  const {recommended, upgrade} = answer;
  if (recommended === undefined || memberCount === 1) return answer;
  const [before, last] = stagesFrom(recommended, upgrade.now).slice(-2);
  if (before === undefined || last === undefined || last.again === true || last.snapshot === true) return answer;
  if (!isOn(LEDGER.membership.backendKeepsFirstRecord, before.release) || !isSince(last.release, '3.6.0'))
    return answer;
  const steps = stepsOf([...recommended.slice(0, -1), {...last, again: true}], upgrade);
  return {...answer, steps, renewsListsOn: last.release};
}
