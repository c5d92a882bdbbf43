// runs/causes/listed-causes.ts: what is known about the causes of tonight's build, and so needs no further run.
// Guarantee: with any other build, nothing is taken over, because a change can bring a new bug with an old symptom.

import type {Diagnosis} from '../../explain/cause/failure.ts';
import {traitsOf} from '../../explain/cause/triggers.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {clientPackageOf} from '../../scenarios/plan/without-through.ts';
import {type CampaignSpec, isUnchanged} from '../spec.ts';
import {type EarlierCause, nightsBefore, pastOf, type State} from '../state/state.ts';
import {packageInName, withoutPackage} from './names.ts';

export type ListedCause = Pick<EarlierCause, 'name' | 'trigger' | 'publicBug'>;

/** The open causes that a night has seen on tonight's build, or has known to be there. */
export function listedCauses({state, spec}: {readonly state: State; readonly spec: CampaignSpec}): ListedCause[] {
  if (!isUnchanged(spec)) return [];
  const nights = nightsBefore(state, spec.id);
  const ofBuild = nights.slice(
    nights.findLastIndex(({builds}) => builds?.join() !== nights.at(-1)?.builds?.join()) + 1,
  );
  const isListed = (name: string): boolean =>
    ofBuild.some(({causes, spared = []}) => Object.hasOwn(causes, name) || spared.includes(name)) &&
    pastOf([name], nights)?.resolvedOn === undefined;
  return state.causes
    .filter(({name}) => isListed(name))
    .map(({name, trigger, publicBug}) => ({name, trigger, publicBug}));
}

/** Those that a finding with this name can have. The name has the client or proxy, and the place of a crash or a hang. */
export const listedLike = (findingName: string, listed: readonly ListedCause[]): ListedCause[] =>
  listed.filter(({name}) => withoutPackage(name) === findingName);

/**
 * The blame for a failure of this plan, if one of those causes has its package and its trigger. A cause of the plain
 * client does not fit a plan with a package, which can have a bug of its own.
 */
export function listedBlame(plan: Plan, like: readonly ListedCause[]): Pick<Diagnosis, 'package'> | undefined {
  const used = clientPackageOf(plan);
  const traits = traitsOf(plan);
  const fits = ({name, trigger}: ListedCause): boolean =>
    packageInName(name) === used && (trigger === undefined || traits.includes(trigger));
  return like.some(fits) ? {...(used && {package: used})} : undefined;
}
