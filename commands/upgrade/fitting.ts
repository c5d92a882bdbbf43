// commands/upgrade/fitting.ts: the settings that fit what is known about the user's cluster, if its data directories are not at hand.

import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import {staleLearners, voterCountOf} from '../../deployment/data/cluster-facts.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import type {Allowed, Property, Setting} from '../../deployment/steps/setting.ts';
import {isLimited, PROPERTIES, sizeValueOf} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {isSince} from '../../server-core/release/release.ts';
import {possibleSettings} from './explore.ts';

/** From this release on, a promotion reaches the database (#19557). */
const STORES_PROMOTIONS = '3.5.20';

/** `chosen` without what the facts rule out. A property that the user has limited stays as it is. */
export function fitting(chosen: Allowed, upgrade: Upgrade): Allowed {
  const {facts, data} = upgrade;
  if (facts === undefined || data !== undefined) return chosen;
  const known: Allowed = {members: sizesOf(facts), past: pastsOf(facts, upgrade), use: usesOf(facts)};
  let allowed = chosen;
  for (const [name, values] of Object.entries(known) as [Property, readonly string[]][]) {
    const narrowed = {...allowed, [name]: values};
    if (!isLimited(chosen, name) && possibleSettings(upgrade, narrowed).length > 0) allowed = narrowed;
  }
  return allowed;
}

function sizesOf(facts: ClusterFacts): readonly Setting['members'][] {
  const count = voterCountOf(facts);
  return count === 0 ? PROPERTIES.members : [sizeValueOf(count)];
}

const usesOf = ({hasAuth}: ClusterFacts): readonly Setting['use'][] =>
  PROPERTIES.use.filter((use) => hasAuth !== false || (use !== 'users' && use !== 'tokens'));

function pastsOf(facts: ClusterFacts, {route, now}: Upgrade): readonly Setting['past'][] {
  const others = PROPERTIES.past.filter((past) => past !== 'promoted-learner');
  // The first past is the usual one. The cluster can have been through others as well.
  if (staleLearners(facts).length > 0)
    return ['promoted-learner', ...others.filter((past) => past !== 'fresh' && past !== 'replaced-member')];
  const releases = stagesFrom(route, now).map(({release}) => release);
  const [current = ''] = releases;
  const showsPromotions =
    facts.members !== undefined &&
    facts.sources.includes('snapshot') &&
    isSince(current, '3.5.0') &&
    !isSince(current, STORES_PROMOTIONS);
  // A promoted member that was removed is not in the database, and still stops these releases (#20340).
  return showsPromotions && !fixableBugsIn(releases).includes('20340') ? others : PROPERTIES.past;
}
