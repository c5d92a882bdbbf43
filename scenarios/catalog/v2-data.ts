// Data of the v2 API leaves its cluster: `etcdctl migrate` copies it to the v3 store, or a new cluster starts from `etcdctl backup`.
import * as fc from 'fast-check';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {LifeDraw} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {badPath, checkUpgradePath, rollingSteps} from '../operations/paths.ts';

const LAST_OF_2 = '2.3.8';
const OLDEST_WITH_MEMBERS = ['3.0.17', '3.0.14'];

/** No client writes from here until the data has moved. The v3 store must be empty, so no v3 client may have written. */
const pause: readonly Step[] = [{kind: 'traffic', flow: 'pause'}, {kind: 'wait-healthy'}];
const resume: readonly Step[] = [{kind: 'wait-healthy'}, {kind: 'traffic', flow: 'resume'}];

function migrated([, to = '']: readonly string[], {rolling}: LifeDraw): Step[] {
  const members = [...rolling.order];
  return [
    ...pause,
    ...rollingSteps(to, rolling),
    ...members.map((member): Step => ({kind: 'stop', member})),
    {kind: 'migrate', members},
    ...members.map((member): Step => ({kind: 'start', member})),
    ...resume,
  ];
}

function backedUp([release = '']: readonly string[], {rolling: {order}, newName, lot}: LifeDraw): Step[] {
  const [member = ''] = order;
  // 2.0 reads no log that is in use.
  const isStopped = release.startsWith('2.0.') || lot < 50;
  return [
    ...pause,
    ...(isStopped ? [{kind: 'stop', member} as const] : []),
    {kind: 'backup-save', member},
    {kind: 'backup-restore', member: newName(0), release},
    ...resume,
    ...order.slice(1).flatMap((_, index): Step[] => {
      const joining = newName(index + 1);
      return [
        {kind: 'add', member: joining, release, learner: false},
        {kind: 'start', member: joining},
        {kind: 'wait-healthy'},
      ];
    }),
  ];
}

export const v2Data = lifeScenario({
  name: 'v2-data',
  summary: 'keys of the v2 API move to the v3 store with etcdctl migrate, or to a new cluster with etcdctl backup',
  promise: 'no acknowledged write of the v2 API is missing in the v3 store, and clients can continue',
  paths: fc.oneof(
    fc.constantFrom(...OLDEST_WITH_MEMBERS).map((release) => [LAST_OF_2, release]),
    fc.constantFrom('2.0.13', '2.1.3', '2.2.5', LAST_OF_2).map((release) => [release]),
  ),
  takesOneRelease: true,
  checkPath: (scenario, path) => {
    const [from = '', to] = path;
    const isRight = isV2Only(from) && (to === undefined || (path.length === 2 && to.startsWith('3.0.')));
    if (!isRight)
      throw badPath(
        scenario,
        path,
        'one release of 2.0 to 2.3 for a backup, or 2.3 and 3.0 to migrate, as in 2.3.8,3.0.17',
      );
    if (to !== undefined) checkUpgradePath(scenario, path, 'v2-and-v3');
  },
  memberCounts: [3, 3, 1],
  steps: (draw) => (draw.path.length === 1 ? backedUp(draw.path, draw) : migrated(draw.path, draw)),
});
