// runs/baseline/differential/shrink.ts: removes from a script what its difference does not need.

import {narrowed} from '../../../base/halves.ts';
import {membersIn, walkMove} from '../../../scenarios/plan/walk-plan.ts';
import {costOf, ONE} from '../experiments/draft.ts';
import {causeOf, type Difference} from './differences.ts';
import {draftOf, type Script} from './script.ts';

/** For each list. A trial is a new cluster on both builds. */
const TRIALS_MAX = 14;
/** Of all trials on one build, in the units of costOf(). */
const COST_MAX = 5_000;

/** `compare` runs scripts on both builds. */
export function shrunk(
  given: Script,
  difference: Difference,
  compare: (scripts: readonly Script[]) => Difference[][],
): Script {
  let best = given;
  let cost = 0;
  const holds = (change: Partial<Script>): boolean => {
    const script = {...best, ...change};
    cost += costOf({...draftOf(script), isAlone: true});
    if (cost > COST_MAX) return false;
    const isSame = compare([script])
      .flat()
      .some((one) => causeOf(one) === causeOf(difference));
    if (isSame) best = script;
    return isSame;
  };
  const {action} = difference;
  const own = given.actions.filter((one) => one === action);
  if (given.failedCall === undefined && given.actions.length > own.length && !holds({actions: own})) {
    const before = own.length === 0 ? given.actions : given.actions.slice(0, given.actions.indexOf(own[0] as never));
    if (before.length + own.length > 1)
      narrowed(before, (actions) => holds({actions: [...actions, ...own]}), TRIALS_MAX);
  }
  if (best.looks === 'restart') holds({looks: undefined});
  if ((best.setup ?? []).length > 0) holds({setup: []});
  const {site, server} = best;
  if (site.firstBinary !== undefined) holds({site: {...site, firstBinary: undefined}});
  if (site.memberCount > 1 && !needsPeers(best))
    holds({site: {...best.site, memberCount: ONE.memberCount, member: ONE.member}});
  if (site.setting.length > 0 && !holds({site: {...best.site, setting: []}}))
    narrowed(site.setting, (setting) => holds({site: {...best.site, setting}}), TRIALS_MAX);
  if (server !== undefined && server.options.length > 0 && !holds({server: {...server, options: []}}))
    narrowed(server.options, (options) => holds({server: {...server, options}}), TRIALS_MAX);
  return best;
}

/** Does a move name a member that one alone is not? */
const needsPeers = ({setup = [], actions}: Script): boolean =>
  [...setup, ...actions].some(
    (action) => action.needsPeers === true || membersIn(action.moves, walkMove).some((name) => name !== ONE.member),
  );
