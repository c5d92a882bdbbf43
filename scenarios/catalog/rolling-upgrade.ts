// Upgrades as in the upgrade guides: member by member, minor by minor, with traffic during the whole upgrade.
import {UPGRADE_PATHS} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkUpgradePath, rollingSteps} from '../operations/paths.ts';

export const rollingUpgrade = lifeScenario({
  name: 'rolling-upgrade',
  summary: 'members get newer binaries, one after the other, minor by minor, during traffic',
  promise: 'the checks of the upgrade guides pass after every member, and clients lose no data',
  paths: UPGRADE_PATHS,
  direction: 'up',
  checkPath: (scenario, path) => checkUpgradePath(scenario, path, 'v2-and-v3'),
  memberCounts: [3, 3, 3, 5, 1],
  steps: ({path, rolling}) => path.slice(1).flatMap((release) => rollingSteps(release, rolling)),
});
