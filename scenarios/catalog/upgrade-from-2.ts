// Upgrades of clusters that begin with etcd 2, which has only the v2 API. Later ones begin with 3.0: the rolling-upgrade scenario.
import * as fc from 'fast-check';
import {isOf0} from '../../server-core/release/release.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {lifeScenario, neighbours} from '../operations/draw-life.ts';
import {badPath, checkUpgradePath, rollingSteps} from '../operations/paths.ts';

/** The last patch of each minor, and the first one of the next major. */
const MINORS = [['2.0.13'], ['2.1.3'], ['2.2.5'], ['2.3.8'], ['3.0.17']];

export const upgradeFrom2 = lifeScenario({
  name: 'upgrade-from-2',
  summary: 'members of etcd 2 get newer binaries, one after the other, while clients use the v2 API',
  promise: 'every member joins the others again, and a quorum read returns the last write',
  paths: fc.oneof({weight: 2, arbitrary: neighbours(MINORS, 2, 3)}, {weight: 1, arbitrary: fc.constant(MINORS.flat())}),
  checkPath: (scenario, path) => {
    checkUpgradePath(scenario, path, 'v2-and-v3');
    if (!isV2Only(path[0] ?? '') || isOf0(path[0] ?? ''))
      throw badPath(scenario, path, 'begin with a release of 2.0 to 2.3, as in 2.3.8,3.0.17');
  },
  memberCounts: [3, 3, 5, 1],
  steps: ({path, rolling}) => path.slice(1).flatMap((release) => rollingSteps(release, rolling)),
});
