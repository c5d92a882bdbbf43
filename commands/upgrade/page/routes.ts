// commands/upgrade/page/routes.ts: the routes that the page draws: the user's own, and the one with all workarounds.

import type {Stage} from '../../../deployment/steps/route.ts';
import {stagesFrom} from '../../../deployment/steps/route.ts';
import type {DrawnRoute, RouteStop} from '../../../reports/upgrade/upgrade-page.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {Problem, UpgradeAnswer} from '../answer.ts';
import {doneOn} from '../document/problems.ts';
import {untriedIn} from '../unknown-releases.ts';

type Move = NonNullable<RouteStop['move']>;

export function routesOf(answer: UpgradeAnswer): DrawnRoute[] {
  const {upgrade, problems, recommended, safety, undecided, unsimulatedFlags = []} = answer;
  const ofConfigs = answer.configProblems ?? [];
  const hasProblems = problems.length + ofConfigs.length > 0 || answer.outdatedLists !== undefined;
  const isOpen = safety === 'undecided' || undecided.length + unsimulatedFlags.length + untriedIn(answer).length > 0;
  const passed: Move = isOpen ? {tone: 'open', labels: ['undecided']} : {tone: 'good', labels: ['no problem found']};
  const stages = stagesFrom(upgrade.route, upgrade.now);
  const placed = problems.map((problem) => ({...problem, at: placeOf(problem, upgrade.route, stages)}));
  const own = stopsOf(stages, (i) => {
    const here = placed.filter(({at}) => at === i);
    if (here.length > 0) return {tone: 'bad', labels: labelsOf(here)};
    const settings = ofConfigs.filter(({release}) => placeIn(stages, release) === i);
    if (settings.some(({effect}) => effect === 'rejected'))
      return {tone: 'bad', labels: ['rejects your settings', 'fails']};
    if (stages[i]?.release === answer.outdatedLists?.to)
      return {tone: 'bad', labels: ['leaves wrong member lists', 'wrong lists']};
    if (settings.length > 0) return {tone: 'bad', labels: ['ignores a setting that protects you', 'ignores a setting']};
    const isBlocked = placed.some(({at, condition, flags}) => at < i && condition === undefined && flags === undefined);
    // Without a problem of its own, an answer is not safe because of a state of the cluster.
    const isUntried = !hasProblems && safety.startsWith('not-safe');
    return isBlocked || isUntried ? {tone: 'open', labels: ['not reached']} : passed;
  });
  if (!hasProblems || recommended === undefined) return [{title: 'Your route', stops: own}];
  return [
    {title: 'Your route', stops: own},
    {title: 'With the workarounds', stops: stopsOf(stagesFrom(recommended, upgrade.now), () => passed)},
  ];
}

const stopsOf = (stages: readonly Stage[], moveTo: (index: number) => Move): RouteStop[] =>
  stages.map((stage, i) => ({release: stage.release, notes: doneOn(stage), ...(i === 0 ? {} : {move: moveTo(i)})}));

/** The move of `stages` that has the problem. Its stage is one of the user's route, also if it was found on another. */
function placeOf({flags, cause}: Problem, route: readonly Stage[], stages: readonly Stage[]): number {
  const release = flags?.release ?? route[cause.ways[0].failure.stage]?.release ?? '';
  return placeIn(stages, release);
}

function placeIn(stages: readonly Stage[], release: string): number {
  const exact = stages.findLastIndex((stage) => stage.release === release);
  return Math.max(
    1,
    exact === -1 ? stages.findLastIndex((stage) => minorOf(stage.release) === minorOf(release)) : exact,
  );
}

function labelsOf(problems: readonly Problem[]): string[] {
  if (problems.every(({flags}) => flags !== undefined)) return ['rejects your flags', 'fails'];
  if (problems.some(({condition}) => condition === undefined)) return ['fails'];
  return [
    `fails if ${problems.map(({condition}) => condition).join(', or if ')}`,
    'fails in some clusters',
    'can fail',
  ];
}
